// The tab "Tests": runs the tests of `pessimist test` in the sandbox, and lists their results. `web/src/folder.rs` is the other side.
/* global $, create, MAIN_FILE, STOPPED, Simulator, awaited, differ, messageOf, sandboxFor */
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
 * @typedef {object} TestEvents
 * @property {() => Files} files
 * @property {(files: Files) => void} write
 * @property {(folder: Files, file: string, seed: number | null, origin: string) => void} watch
 */

/** @param {Files} folder */
const simulatorFor = folder => new Simulator(receive => sandboxFor({ folder }).start({ name: MAIN_FILE, code: folder[MAIN_FILE], folder }, receive));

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
    for (const id of ['results', 'refusals']) $(id).replaceChildren();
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

  /** Runs all tests, or repeats one. @param {Files} folder @param {{ number: number, accepts: boolean }} [only] */
  async #run(folder, only) {
    this.#simulator?.stop(STOPPED);
    const simulator = this.#simulator = simulatorFor(folder);
    const task = { doing: 'Starting Python ..', cancel: () => simulator.stop(STOPPED) };
    const take = async () => {
      /** @type {{ tests: string[], refusals: string[] }} */
      const { tests, refusals } = await simulator.ask({ ask: 'folder', files: folder });
      if (!only) this.#list(tests, refusals);
      for (const number of only ? [only.number] : tests.keys()) {
        task.doing = $('summary').textContent = `Test ${number + 1} of ${tests.length} ..`;
        Object.assign($('tested'), { hidden: false, value: number, max: tests.length });
        // As in the terminal, only the first mistake gets a short story, because that takes seconds.
        const isExplained = Boolean(only) || !this.#results.some(result => result?.how === 'failed');
        const result = await simulator.ask({ ask: 'test', program: MAIN_FILE, number, is_explained: isExplained, accepts: only?.accepts ?? false });
        this.#show(folder, number, tests[number], result, isExplained);
      }
    };
    $('summary').textContent = task.doing;
    const failure = await awaited(task, take()).then(() => null, messageOf);
    if (simulator !== this.#simulator) return [];
    simulator.stop(STOPPED);
    this.#conclude(failure);
    return this.#results;
  }

  /** @param {string[]} tests @param {string[]} refusals */
  #list(tests, refusals) {
    this.#results = tests.map(() => undefined);
    $('results').replaceChildren(...tests.map(name => create('li', {}, create('b', {}, '·'), name)));
    $('refusals').replaceChildren(...refusals.map(note => create('li', {}, ...this.#editor.linked(note))));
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
    const views = commands.filter(({ verb }) => verb === 'view');
    const buttons = views.map(({ file, seed }) =>
      button(file === scenario ? 'Watch the whole run' : 'Watch the story', () => this.#events.watch({ ...folder, ...written }, file, seed, scenario)));
    if (how === 'failed' && !isExplained && views.length) buttons.push(button('Find a shorter story', () => this.#run(folder, { number, accepts: false })));
    if (how === 'new' || how === 'changed') buttons.push(button('Accept the snapshot', () => this.#run(folder, { number, accepts: true })));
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
