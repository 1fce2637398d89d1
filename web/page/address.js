// The value that determines a run, and its form in the part of an address after `#`.
/* exported wishFor, varied, readAddress, writeAddress, withKeys */
'use strict';

/**
 * @typedef {object} Deed A fault that the visitor has injected.
 * @property {string} entry The fault as an entry of the scenario's faults.
 * @property {string} label
 * @property {number} [time] In microseconds. Some links do not have it.
 *
 * @typedef {object} Wish Everything that determines a run.
 * @property {string} name
 * @property {string | null} text The scenario, if it is not the built-in one.
 * @property {number | null} seed
 * @property {string | null} variant
 * @property {Deed[]} deeds
 * @property {string | null} code The visitor's protocol.
 * @property {Record<string, string>} [folder] The files of an assignment in Python. `code` is then its main file.
 * @property {boolean} isAllowed Whether the code may run. The code of a link may not, until the visitor presses the button.
 * @property {boolean} isOwn Whether the code is the visitor's own protocol, and not that of a link.
 *
 * @typedef {{ time?: number, question?: number, plays?: boolean, showsFailure?: boolean }} Position Where a run opens, whether it plays at once,
 *   and whether it replaces the last run even if its code fails.
 */

/** The scenario of an address that names none. */
const DEFAULT_SCENARIO = 'raft/leader-crash';

/** @param {string} name @returns {Wish} */
const wishFor = name => ({ name, text: null, seed: null, variant: null, deeds: [], code: null, isAllowed: false, isOwn: false });

/** In the links of earlier releases, a fault follows one event of one run. Gives it a time instead, which other runs have too. @param {Deed} deed */
function timed(deed) {
  if (deed.time === undefined) return deed;
  return { ...deed, entry: deed.entry.replace(/^\(after: \(event: \d+, expect: "(?:[^"\\]|\\.)*"\)/gm, `(at: "${deed.time + 1}us"`) };
}

/** Returns a wish with a change. The rest of it stays, also its injected faults. @param {Wish} wish @param {Partial<Wish>} change @returns {Wish} */
const varied = (wish, change) => ({ ...wish, deeds: wish.deeds.map(timed), ...change });

/** @param {BlobPart} bytes @param {GenericTransformStream} stream */
const piped = (bytes, stream) => new Response(new Blob([bytes]).stream().pipeThrough(stream));

/** @param {string} text */
async function packed(text) {
  const bytes = new Uint8Array(await piped(text, new CompressionStream('deflate-raw')).arrayBuffer());
  return btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join('')).replace(/\+/g, '-').replace(/\//g, '_').replace(/=/g, '');
}

/** @param {string} text */
function unpacked(text) {
  const bytes = Uint8Array.from(atob(text.replace(/-/g, '+').replace(/_/g, '/')), letter => letter.charCodeAt(0));
  return piped(bytes, new DecompressionStream('deflate-raw')).text();
}

/** Returns the number of parts that are long enough to be lost whole if a link is cut off. @param {Wish} wish */
const longParts = ({ text, code, deeds }) => deeds.length + Number(text !== null) + Number(code !== null);

/** @param {string} reason */
const damaged = reason => new Error(`This link is damaged: ${reason}. Was its end cut off when it was copied? Ask for the link again.`);

/** @param {URLSearchParams} parts @param {string} key @param {RegExp} form */
function numberIn(parts, key, form = /^\d{1,15}$/) {
  const text = parts.get(key);
  if (text !== null && !form.test(text)) throw damaged(`expected a number after "${key}=", found "${text}"`);
  return text === null ? undefined : Number(text);
}

/** @param {string} text @returns {Deed} */
function readDeed(text) {
  const [entry, label, time] = JSON.parse(text);
  if (typeof entry !== 'string' || typeof label !== 'string') throw new TypeError('expected two texts');
  return { entry, label, time: typeof time === 'number' ? time : undefined };
}

/** Returns the run and the position that an address describes. Throws if it is damaged. @param {string} hash */
async function readAddress(hash) {
  const parts = new URLSearchParams(hash.slice(1));
  const wish = { ...wishFor(parts.get('s') ?? DEFAULT_SCENARIO), seed: numberIn(parts, 'seed') ?? null, variant: parts.get('variant') };
  try {
    for (const key of /** @type {const} */ (['text', 'code'])) {
      const value = parts.get(key);
      if (value !== null) wish[key] = await unpacked(value);
    }
    wish.deeds = parts.getAll('do').map(readDeed);
  } catch {
    throw damaged('a part of it cannot be read');
  }
  if (longParts(wish) < (numberIn(parts, 'parts') ?? 0)) throw damaged('a part of it is missing');
  if (!['s', 'text', 'seed', 'variant', 'do', 't', 'play', 'question', 'large'].some(key => parts.has(key))) throw damaged('it names no scenario');
  const seconds = numberIn(parts, 't', /^\d+(\.\d*)?$/);
  /** @type {Position} */
  const position = { time: seconds === undefined ? undefined : Math.round(seconds * 1e6), question: numberIn(parts, 'question'), plays: parts.has('play') };
  return { wish, position };
}

/** Returns the address of a run. Its first parts announce the long ones, so that a reader notices if they are missing. @param {Wish} wish */
async function writeAddress(wish) {
  const parts = new URLSearchParams({ s: wish.name });
  if (longParts(wish) > 0) parts.set('parts', String(longParts(wish)));
  if (wish.seed !== null) parts.set('seed', String(wish.seed));
  if (wish.variant) parts.set('variant', wish.variant);
  if (wish.text !== null) parts.set('text', await packed(wish.text));
  if (wish.code !== null) parts.set('code', await packed(wish.code));
  for (const { entry, label, time } of wish.deeds) parts.append('do', JSON.stringify([entry, label, time]));
  return `#${parts}`.replaceAll('%2F', '/');
}

/** Adds the keys that have a value to an address. @param {string} hash @param {Record<string, string | number | undefined>} keys */
function withKeys(hash, keys) {
  const added = Object.entries(keys).filter(([, value]) => value !== undefined);
  return hash + added.map(([key, value]) => `&${key}=${value}`).join('');
}
