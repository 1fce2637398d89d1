// The tab "Tests": runs the tests of `pessimist test` in the sandbox, and lists their results. `web/src/folder.rs` is the other side.
/* global $, create, MAIN_FILE, STOPPED, Simulator, awaited, complain, differ, messageOf, sandboxFor */
/* exported Tests */
'use strict';

/**
 * @typedef {object} TestResult
 * @property {'passed' | 'new' | 'mispredicted' | 'changed' | 'failed'} how
 * @property {string | null} remark
 * @property {string | null} finding
 * @property {string} scenario
 * @property {{ verb: 'view' | 'prove', file: string, seed: number | null }[]} commands The commands that show the failure. A short run comes first.
 * @property {Files} written The short runs and the snapshots.
 * @property {string | null} details The part of the finding that names the line of an error.
 *
 * @typedef {object} Failure A run that shows why a test has failed.
 * @property {Files} folder
 * @property {string} file The scenario of the run.
 * @property {number | null} seed
 * @property {TestOrigin} origin
 *
 * @typedef {{ test: string, scenario: string, seed: number | null }} TestOrigin The name of a test, its scenario or script, and its failing seed.
 *
 * @typedef {object} Outline The simulator's answer to the request `folder`.
 * @property {string[]} tests
 * @property {string[]} refusals
 * @property {string[]} notes
 * @property {string | null} record The text of `TESTED_WITH`, for the case that the code starts.
 *
 * @typedef {object} TestEvents
 * @property {() => Files} files
 * @property {() => Files} given
 * @property {(files: Files) => void} write
 * @property {(text: string) => void} record
 * @property {(failure: Failure) => void} watch
 */

/** @param {Files} folder */
const simulatorFor = folder => new Simulator(receive => sandboxFor({ folder }).start({ name: MAIN_FILE, code: folder[MAIN_FILE], folder }, receive));

/** Returns the runs that show a failure, the short one first. @param {Files} folder @param {string} test @param {TestResult} result @returns {Failure[]} */
function failuresOf(folder, test, { scenario, commands, written }) {
  const views = commands.filter(({ verb }) => verb === 'view');
  const origin = { test, scenario, seed: views.find(({ file }) => file === scenario)?.seed ?? null };
  return views.map(({ file, seed }) => ({ folder: { ...folder, ...written }, file, seed, origin }));
}

class Tests {
  /** @type {Simulator | null} The simulator of the tests that are running. */
  #simulator = null;
  /** @type {Files | null} */
  #tested = null;
  /** @type {(TestResult | undefined)[]} */
  #results = [];
  #editor;
  #events;

  /** @param {FileEditor} editor @param {TestEvents} events */
  constructor(editor, events) {
    this.#editor = editor;
    this.#events = events;
  }

  /** Stops the tests, and removes their results. */
  clear() {
    this.#simulator?.stop(STOPPED);
    [this.#simulator, this.#tested, this.#results] = [null, null, []];
    $('summary').textContent = 'No test has run yet.';
    for (const id of ['results', 'refusals', 'notes']) $(id).replaceChildren();
    $('tested').hidden = $('outdated').hidden = true;
  }

  /** Says so if the results are about other files than the current ones. */
  noteChange() {
    $('outdated').hidden = !this.#tested || !differ(this.#tested, this.#events.files());
  }

  /** Runs all tests. Returns their results. */
  runAll() {
    this.clear();
    this.#tested = this.#events.files();
    return this.#run(this.#tested);
  }

  /** Runs one test with the current files, and leaves the list as it is. Returns its result and its runs. @param {string} name */
  async repeat(name) {
    const folder = this.#events.files();
    const simulator = simulatorFor(folder);
    const take = async () => {
      const number = (await simulator.ask({ ask: 'folder', files: folder })).tests.indexOf(name);
      if (number < 0) throw new Error(`Your files have no test "${name}" any more.`);
      /** @type {TestResult} */
      const result = await simulator.ask({ ask: 'test', program: MAIN_FILE, number, is_explained: true, accepts: false });
      return { result, failures: failuresOf(folder, name, result) };
    };
    return awaited({ doing: 'Running the test ..', cancel: () => simulator.stop(STOPPED) }, take()).finally(() => simulator.stop(STOPPED));
  }

  /** Accepts a snapshot, unless it is that of earlier files. @param {Files} folder @param {number} number */
  #accept(folder, number) {
    if (differ(folder, this.#events.files())) complain('Nothing was accepted: this snapshot is from before your last change. Run the tests again, and read the new one.');
    else this.#run(folder, { number, accepts: true });
  }

  /** Runs all tests, or repeats one. @param {Files} folder @param {{ number: number, accepts: boolean }} [only] */
  async #run(folder, only) {
    this.#simulator?.stop(STOPPED);
    const simulator = this.#simulator = simulatorFor(folder);
    const task = { doing: 'Starting Python ..', cancel: () => simulator.stop(STOPPED) };
    const take = async () => {
      /** @type {Outline} */
      const outline = await simulator.ask({ ask: 'folder', files: folder, given: Object.entries(this.#events.given()) });
      const { tests, record } = outline;
      if (!only) this.#list(outline);
      for (const number of only ? [only.number] : tests.keys()) {
        task.doing = $('summary').textContent = `Test ${number + 1} of ${tests.length} ..`;
        Object.assign($('tested'), { hidden: false, value: number, max: tests.length });
        // As in the terminal, only the first mistake gets a short story, because that takes seconds.
        const isExplained = Boolean(only) || !this.#results.some(result => result?.how === 'failed');
        const result = await simulator.ask({ ask: 'test', program: MAIN_FILE, number, is_explained: isExplained, accepts: only?.accepts ?? false });
        this.#show(folder, number, tests[number], result, isExplained);
        // A test has a result only if the code has started.
        if (record && !only && number === 0) this.#events.record(String(record));
      }
    };
    $('summary').textContent = task.doing;
    const failure = await awaited(task, take()).then(() => null, messageOf);
    if (simulator !== this.#simulator) return [];
    simulator.stop(STOPPED);
    this.#conclude(failure);
    return this.#results;
  }

  /** @param {Outline} outline */
  #list({ tests, refusals, notes }) {
    this.#results = tests.map(() => undefined);
    $('results').replaceChildren(...tests.map(name => create('li', {}, create('b', {}, '·'), name)));
    $('refusals').replaceChildren(...refusals.map(note => create('li', {}, ...this.#editor.linked(note))));
    $('notes').replaceChildren(...notes.map(note => create('li', {}, 'Note: ', ...this.#editor.linked(note))));
  }

  /** @param {string | null} failure The reason why the tests have ended early. */
  #conclude(failure) {
    const count = (/** @type {string[]} */ hows) => this.#results.filter(result => hows.includes(result?.how ?? 'left')).length;
    const passed = `${count(['passed', 'new'])} of ${this.#results.length} tests passed${count(['left']) ? `, and ${count(['left'])} did not run` : ''}.`;
    const refused = $('refusals').childElementCount ? ' But grading does not accept your files as they are.' : '';
    $('summary').textContent = failure === STOPPED ? `Stopped. ${this.#results.length ? passed : ''}` : failure ? 'The tests cannot run.' : passed + refused;
    $('tested').hidden = true;
    // Without a mistake, a wrong prediction or a snapshot is the next thing to read.
    if (!$('results').querySelector('[open]')) $('results').querySelector('details')?.setAttribute('open', '');
    if (!failure || failure === STOPPED) return;
    $('results').prepend(create('li', { className: 'failed' }, create('pre', {}, ...this.#editor.linked(failure))));
    this.#editor.markError(failure);
  }

  /** @param {Files} folder @param {number} number @param {string} name @param {TestResult} result @param {boolean} isExplained */
  #show(folder, number, name, result, isExplained) {
    const { how, remark, finding, scenario, commands, written } = result;
    this.#results[number] = result;
    this.#keepAccepted(written);
    const button = (/** @type {string} */ text, /** @type {() => unknown} */ onclick) => create('button', { type: 'button', onclick }, text);
    const views = failuresOf(folder, name, result);
    const buttons = views.map(view => button(view.file === scenario ? 'Watch the whole run' : 'Watch the story', () => this.#events.watch(view)));
    if (how === 'failed' && !isExplained && views.length) buttons.push(button('Find a shorter story', () => this.#run(folder, { number, accepts: false })));
    if (how === 'new' || how === 'changed') buttons.push(button('Accept the snapshot', () => this.#accept(folder, number)));
    const text = how === 'new' ? Object.values(written).join('') : finding;
    const hasPassed = how === 'passed' || how === 'new';
    const head = [create('b', { role: 'img', ariaLabel: hasPassed ? 'passed' : 'failed' }, hasPassed ? '✓' : '✕'), name, create('small', {}, remark ? ` (${remark})` : '')];
    const isFirstMistake = how === 'failed' && isExplained;
    const proof = create('pre', { hidden: true });
    const proofs = commands.length > views.length ? [false, true] : [];
    const provers = proofs.map(withHint => button(`pessimist prove${withHint ? ' --hint' : ''}`, () => this.#prove(folder, number, withHint, proof)));
    const body = text && [create('p', {}, ...buttons), create('pre', {}, ...this.#editor.linked(text.trimEnd())), create('p', {}, ...provers), proof];
    const line = body ? [create('details', { open: isFirstMistake }, create('summary', {}, ...head), ...body)] : head;
    // An error that has ended the tests stands before their lines.
    [...$('results').children].slice(-this.#results.length)[number].replaceWith(create('li', { className: String(how) }, ...line));
    if (isFirstMistake && $('outdated').hidden) this.#editor.markError(String(result.details));
  }

  /** Explains the proof of a test. @param {Files} folder @param {number} number @param {boolean} withHint @param {HTMLElement} place */
  async #prove(folder, number, withHint, place) {
    const simulator = simulatorFor(folder);
    const asked = simulator.ask({ ask: 'folder', files: folder }).then(() => simulator.ask({ ask: 'prove', program: MAIN_FILE, number, with_hint: withHint }));
    const text = await awaited({ doing: 'Proving ..', cancel: () => simulator.stop(STOPPED) }, asked).catch(messageOf);
    simulator.stop(STOPPED);
    Object.assign(place, { hidden: false, textContent: String(text).trim() }).scrollIntoView({ block: 'nearest' });
  }

  /** Adds accepted snapshots to the student's files. The sandbox may change no other file. @param {Files} written */
  #keepAccepted(written) {
    const accepted = Object.fromEntries(Object.entries(written).filter(([path]) => /^snapshots\/[^/\\]+\.txt$/.test(path)).map(([path, text]) => [path, String(text)]));
    if (Object.keys(accepted).length === 0) return;
    Object.assign(this.#tested ?? {}, accepted);
    this.#events.write(accepted);
  }
}
