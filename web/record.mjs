// Completes the page in a folder, so that it can play before its simulator has loaded:  node web/record.mjs FOLDER WASM
//
// It copies the built-in scenarios into `scenarios/`, records them with the page's own simulator into `runs/`, lists them in `catalog.js`,
// and copies the book's word list and chapters into the pages.
import { mkdirSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Worker, isMainThread, workerData } from 'node:worker_threads';
import { availableParallelism } from 'node:os';

/** @typedef {(request: object) => any} Ask @typedef {{ name: string, variant?: string, isScene: boolean }} Recording */

/** @param {string} path A path below `web/`. */
const read = path => readFileSync(new URL(path, import.meta.url), 'utf8');

/** @param {string} name A built-in scenario, or the challenge. */
const textOf = name => read(name === 'challenge' ? 'challenge.ron' : `../scenarios/${name}.ron`);

/** Returns the runs that `pessimist list` has: the core lessons in order, and then all further scenarios. */
function courseRows() {
  const lines = read('../src/cli/catalog/course.tsv').trim().split(/\r?\n/).filter(line => !line.startsWith('#'));
  const optional = (/** @type {string} */ cell) => (cell === '-' ? undefined : cell);
  return lines.map(line => {
    const [heading, name, variant, lesson] = line.split('\t');
    return { heading, name, variant: optional(variant), lesson: optional(lesson) };
  });
}

/** Returns the chapter of the book that begins with each scenario, such as `order/vector-clocks`. */
function chaptersByScenario() {
  const rows = read('../src/cli/catalog/book.tsv').trim().split(/\r?\n/).filter(line => !line.startsWith('#')).map(line => line.split('\t'));
  return Object.fromEntries(rows.filter(([, , , chapter]) => chapter !== '-').map(([name, , , chapter]) => [name, chapter]).reverse());
}

/** Writes a file, and creates its folder first. @param {string} file @param {string} text */
function write(file, text) {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

/** @param {{ name: string, variant?: string }} run */
const fileOf = ({ name, variant }) => (variant ? `${name}.${variant}` : name);

/** Starts a simulator, which is called in the same way as in the page. @param {WebAssembly.Module} module @returns {Ask} */
function startSimulator(module) {
  const [askSimulator, attemptTrial] = new Function(`${read('page/wasm.js')}; return [askSimulator, attemptTrial]`)();
  const page = { counted() {}, attempt(/** @type {number} */ work) { attemptTrial(exports, work); } };
  const { exports } = new WebAssembly.Instance(module, { page });
  return request => {
    const { answer, broken } = askSimulator(exports, request);
    if (broken !== undefined || answer?.wrong !== undefined) throw new Error(`${JSON.stringify(request)}: ${broken ?? answer.wrong}`);
    return answer;
  };
}

/** Records a run. The scenes of the lecture also get the answers that need many seeds. @param {Ask} ask @param {Recording} recording @param {string} folder */
function record(ask, recording, folder) {
  const made = ask({ ask: 'run', name: recording.name, text: textOf(recording.name), variant: recording.variant });
  for (const [number, question] of made.film.questions.entries()) {
    if (recording.isScene && question.many) question.answer = ask({ ask: 'judge', run: made.run, question: number });
  }
  write(join(folder, 'runs', `${fileOf(recording)}.json`), JSON.stringify({ ...made, run: 0 }));
}

/** @param {string} text */
const escaped = text => text.replace(/[&<>"]/g, letter => `&#${letter.charCodeAt(0)};`);

/** Returns a dialog with the book's word list. */
function wordList() {
  const [words] = read('../book/src/words.md').split('\n## Other names\n');
  const entries = words.split(/^## /m).slice(1).map(entry => {
    const [, word, forms, text] = /^([a-z ]+)\n\n(?:<!-- Other forms: ([a-z, ]+) -->\n)?([^<`*[]+)$/.exec(entry) ?? [];
    if (!word) throw new Error(`book/src/words.md: expected a word in lower case, its forms and plain text, found:\n${entry}`);
    const attributes = `tabindex="-1" data-anchor="${word.replaceAll(' ', '-')}" data-forms="${[word, ...forms?.split(', ') ?? []].join(',')}"`;
    return `<div ${attributes}><dt>${word}</dt><dd>${escaped(text.trim().replace(/\s+/g, ' '))}</dd></div>`;
  });
  return `<dialog id="words" closedby="any" aria-labelledby="words-title">
<form method="dialog"><h2 id="words-title">Words</h2> <button>Close</button></form>
<dl>\n${entries.join('\n')}\n</dl></dialog>`;
}

/** Returns a link to the first chapter of each part of the book. */
function chapterList() {
  const parts = [...read('../book/src/SUMMARY.md').matchAll(/^# (.+)\n\n- \[.+\]\((.+)\.md\)/gm)];
  return parts.map(([, title, path]) => `<li><a href="book/${path}.html">${escaped(title)}</a></li>`).join('\n');
}

/** @param {string} folder @param {string} wasm */
async function complete(folder, wasm) {
  for (const page of ['index.html', 'film.html', 'assignment.html']) {
    writeFileSync(join(folder, page), read(`page/${page}`).replace('<!-- words -->', wordList).replace('<!-- chapters -->', chapterList));
  }

  const module = new WebAssembly.Module(readFileSync(wasm));
  const ask = startSimulator(module);
  const rows = courseRows();
  const builtIn = [...new Set(rows.map(({ name }) => name))];
  const texts = [...builtIn, 'challenge'];
  for (const name of texts) write(join(folder, 'scenarios', `${name}.ron`), textOf(name));
  // A search has no run that could be played, so the list leaves it out.
  /** @type {{ name: string, title: string, variants: string[] }[]} */
  const scenarios = builtIn.filter(name => !name.includes('/search')).map(name => ask({ ask: 'outline', name, text: textOf(name) }));
  const scenes = [...read('page/index.html').matchAll(/data-scene="[^"]*" href="#s=([^"]+)"/g)].map(found => found[1]);
  const names = new Set([...scenes, ...scenarios.map(({ name }) => name)]);
  const recordings = [...names].flatMap(name => {
    const isScene = scenes.includes(name);
    const listed = rows.filter(row => row.name === name).flatMap(row => row.variant ?? []);
    const variants = isScene ? scenarios.find(scenario => scenario.name === name)?.variants ?? [] : listed;
    return [undefined, ...variants].map(variant => ({ name, variant, isScene }));
  });

  rmSync(join(folder, 'runs'), { recursive: true, force: true });
  const next = new Int32Array(new SharedArrayBuffer(4));
  const work = () => new Promise((resolve, reject) => {
    new Worker(new URL(import.meta.url), { workerData: { module, recordings, folder, next } }).on('exit', resolve).on('error', reject);
  });
  await Promise.all(Array.from({ length: Math.min(availableParallelism(), 4) }, work));

  const packed = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(name => name.endsWith('.lz')).sort();
  const titles = new Map(scenarios.map(({ name, title }) => [name, title]));
  const catalog = {
    scenarios: rows.filter(row => titles.has(row.name)).map(row => [fileOf(row), row.lesson ?? titles.get(row.name), row.heading]),
    chapters: chaptersByScenario(),
    texts,
    recorded: recordings.map(fileOf),
    bytes: Object.fromEntries(packed.map(name => [name, statSync(join(folder, name)).size])),
  };
  writeFileSync(join(folder, 'catalog.js'), `const CATALOG = ${JSON.stringify(catalog)};\n`);
}

if (isMainThread) {
  await complete(process.argv[2], process.argv[3]);
} else {
  const { module, recordings, folder, next } = workerData;
  const ask = startSimulator(module);
  for (let recording; (recording = recordings[Atomics.add(next, 0, 1)]);) record(ask, recording, folder);
}
