// Writes a student's folder as a zip archive, and reads it from an archive or from the disk.
/* global formatsLibrary */
/* exported zipOf, filesInZip, filesInFolder, studentFolder */
'use strict';

/** @typedef {{ path: string, size: number, read(): Promise<Uint8Array> }} Found A file that the student has chosen. */

const SETTINGS = 'pessimist.toml';

/** Maximum size of all texts of a folder, in bytes: our choice. Browsers store about 5 MB for a site. */
const LARGEST_FOLDER = 2e6;

/** The files that tests and grading read. */
const TEXT_FILE = /\.(py|ron|md|txt|toml)$/i;

/** The files that tools leave behind. */
const LEFTOVER = /(^|\/)(\.|__MACOSX\/|__pycache__\/|venv\/)|\.new$/;

/** Returns an archive with one folder. @param {string} name @param {Files} files */
function zipOf(name, files) {
  const entries = Object.entries(files).map(([path, text]) => [`${name}/${path}`, new TextEncoder().encode(text)]);
  return /** @type {Uint8Array<ArrayBuffer>} */ (formatsLibrary.zipSync(Object.fromEntries(entries)));
}

/** @param {File} file @returns {Promise<Found[]>} */
async function filesInZip(file) {
  const bytes = new Uint8Array(await file.arrayBuffer());
  /** @type {Found[]} */
  const found = [];
  /** Notes each file without unpacking it. @param {{ name: string, originalSize: number }} entry */
  const filter = ({ name, originalSize }) => {
    const read = async () => formatsLibrary.unzipSync(bytes, { filter: other => other.name === name })[name];
    // Some programs for Windows write backslashes.
    if (!/[/\\]$/.test(name)) found.push({ path: name.replaceAll('\\', '/'), size: originalSize, read });
    return false;
  };
  try {
    formatsLibrary.unzipSync(bytes, { filter });
  } catch {
    throw new Error(`${file.name} is no zip archive, or it is damaged. Choose the file that Download gave you, or press "Open a folder".`);
  }
  return found;
}

/** @param {File[]} files @returns {Found[]} */
const filesInFolder = files => files.map(file => ({ path: file.webkitRelativePath, size: file.size, read: async () => new Uint8Array(await file.arrayBuffer()) }));

/** Reads a text as editors save it: in UTF-8, UTF-16 or Latin-1, and with the line ends of any system. @param {Uint8Array} bytes */
function decoded(bytes) {
  const encoding = { '255,254': 'utf-16le', '254,255': 'utf-16be' }[String(bytes.slice(0, 2))] ?? 'utf-8';
  let text;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    text = new TextDecoder('latin1').decode(bytes);
  }
  return text.replace(/\r\n?/g, '\n');
}

/** Finds a student's folder among files. Returns its assignment, its texts, and the paths of its other files. @param {Found[]} found */
async function studentFolder(found) {
  const roots = found.map(({ path }) => path).filter(path => path.split('/').at(-1) === SETTINGS && !path.includes('__MACOSX/'));
  if (roots.length === 0 && found.some(({ path }) => path.split('/').at(-1) === 'Cargo.toml')) {
    throw new Error('This page runs Python, and this is a folder for Rust. Create one with  pessimist new NAME --assignment NAME --language python');
  }
  if (roots.length !== 1) {
    throw new Error(`Expected the folder of one assignment, with its file ${SETTINGS}, and found ${roots.length ? roots.join(' and ') : 'no such file'}.`);
  }
  const root = roots[0].slice(0, -SETTINGS.length);
  const own = found.filter(({ path }) => path.startsWith(root)).map(file => ({ ...file, path: file.path.slice(root.length) })).filter(({ path }) => !LEFTOVER.test(path));
  const texts = own.filter(({ path }) => TEXT_FILE.test(path));
  const size = texts.reduce((sum, file) => sum + file.size, 0);
  if (size > LARGEST_FOLDER) throw new Error(`Expected at most ${LARGEST_FOLDER / 1e6} MB of code and texts, found ${(size / 1e6).toFixed(1)} MB.`);
  /** @type {Files} */
  const files = Object.fromEntries(await Promise.all(texts.map(async ({ path, read }) => [path, decoded(await read())])));
  if (files['main.py'] === undefined) throw new Error('This page runs Python, and the folder has no file main.py.');
  // The name of a teacher's own assignment begins with "./".
  const name = /^\s*["']?assignment["']?\s*=\s*["']?(?:\.\/)?([^"'\s#]+)/m.exec(files[SETTINGS])?.[1];
  if (!name) throw new Error(`${SETTINGS}: expected a line  assignment = "NAME", found none.`);
  return { name, files, others: own.map(({ path }) => path).filter(path => !TEXT_FILE.test(path)) };
}
