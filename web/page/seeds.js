// Shows the verdicts of the run in an editor, and tries its scenario with many seeds.
/* global $, field, create, STOPPED, complain, messageOf, notify, varied */
/* exported drawOutcome, trySeeds, typedSeed, forgetSeeds */
'use strict';

/**
 * @typedef {object} Swept The simulator's answer to the request `seeds`, in the words of `pessimist sweep`.
 * @property {'held' | 'broken' | 'unjudged' | 'note'} how With `note`, the scenario requires nothing.
 * @property {string} counts
 * @property {string[]} notes
 * @property {[number, string][]} failures
 */

/** The number of seeds that are tried, and the maximum number of failing ones that get a button. */
const [SEEDS, OFFERED_SEEDS] = [200, 8];

/** @type {Record<string, string>} The signs of the verdicts that have not held. */
const VERDICT_SIGNS = { broken: '✕', unjudged: 'Not judged:', note: 'Note:' };

/** @type {Branch | null} The run whose code and scenario were tried. */
let triedBranch = null;

/** Returns the seed that is nearest to the text in its field. */
const typedSeed = () => Math.min(Math.abs(Math.trunc(+field('seed').value)) || 0, 1e15 - 1);

/** Shows the verdicts, so that the author of a protocol need not wait for the end of the film. @param {LiveFilm} [film] */
function drawOutcome(film) {
  const line = (/** @type {string[]} */ [how, text]) => create('span', { className: how === 'broken' ? how : '' }, `${VERDICT_SIGNS[how] ?? '✓'} ${text}`);
  const lines = film?.verdicts.filter(([how]) => how !== 'lesson').map(line) ?? [];
  $('outcome').replaceChildren(...lines.length ? ['In this one run:'] : [], ...lines);
  if (film) $('outcome').dataset.digest = film.digest;
}

/** Removes the result of the seeds, unless this run differs from the tried one only in its seed. @param {Branch} [branch] */
function forgetSeeds(branch) {
  const content = (/** @type {Branch | null | undefined} */ it) => JSON.stringify(it && varied(it.wish, { text: it.text, seed: null }));
  if (content(branch) === content(triedBranch)) return;
  triedBranch = null;
  $('seeds').replaceChildren();
}

/** Repeats the run that is shown with many seeds. @param {{ runs: Runs, branch: Branch }} shown @param {(seed: number) => void} watch */
async function trySeeds({ runs, branch }, watch) {
  forgetSeeds();
  triedBranch = branch;
  const faults = branch.wish.deeds.length ? ' with your faults by hand' : '';
  try {
    /** @type {Swept} */
    const { how, counts, notes, failures } = await runs.count({ ...branch, wish: varied(branch.wish, {}) }, { ask: 'seeds', seeds: SEEDS });
    if (branch !== triedBranch) return;
    const buttons = failures.slice(0, OFFERED_SEEDS).map(([seed, why]) => create('button', { type: 'button', title: why, onclick: () => watch(Number(seed)) }, String(seed)));
    const verdict = create('span', { className: how === 'broken' ? how : '' }, `${VERDICT_SIGNS[how] ?? '✓'} ${SEEDS} seeds${faults}: ${counts}.`);
    $('seeds').replaceChildren(verdict, ...notes.map(note => ` ${note}.`), ...buttons.length ? [' Watch seed '] : [], ...buttons);
  } catch (error) {
    (messageOf(error) === STOPPED ? notify : complain)(messageOf(error));
  }
}
