// Makes the runs of one scenario: the original, and its branches with injected faults. A run comes from a recording if `web/record.mjs` has
// made one, and otherwise from a simulator: `worker.js`, or `sandbox.js` if it has the visitor's own code.
/* global CATALOG, REFUSED, Simulator, codeOf, sandboxFor, startBuiltIn, awaited, download, writeAddress */
/* exported Runs, STOPPED */
'use strict';

/**
 * @typedef {object} Made The simulator's answer to the request `run`: see `web/src/desk.rs`.
 * @property {number} run
 * @property {LiveFilm} film
 * @property {string} text
 * @property {string} written The scenario with its variant, seed and injected faults.
 * @property {string[]} variants
 * @property {string[]} deeds
 * @property {number} done The time of the fault that was injected by this request.
 * @property {string | null} failure The error with which the code has ended the run.
 * @property {boolean} hasIdleDeed Whether an injected fault never happens, as the loss of a message that this run does not send.
 * @property {boolean} isScheduled Whether the scenario prescribes each step, so that no fault can be injected.
 * @property {string | null} later A later end of the run, if more time would add events.
 * @property {number} effects The number of effects on the outside world.
 *
 * @typedef {Made & { wish: Wish, address: string, generation: number, from?: Branch }} Branch
 *   `run` is valid only in this generation of the simulator.
 */

const STOPPED = 'Stopped.';

/** Maximum number of runs that a simulator keeps: `KEPT` in `web/src/desk.rs`. */
const KEPT_RUNS = 8;

/**
 * @param {Wish} wish @param {string} text The scenario. @param {boolean} showsFailure
 * @param {[number, number, string]} [now] The run, the time and the fault to inject.
 */
function runRequest(wish, text, showsFailure, now) {
  const { name, seed, variant, deeds } = wish;
  return { ask: 'run', name, text, seed, variant, program: codeOf(wish)?.name, shows_failure: showsFailure, deeds: deeds.map(({ entry }) => entry), now };
}

/** Returns the file with the recording of a run, if there is one. @param {Wish} wish */
function recordingOf({ name, text, seed, variant, code, deeds }) {
  const file = variant ? `${name}.${variant}` : name;
  const isRecorded = text === null && code === null && seed === null && deeds.length === 0 && CATALOG.recorded.includes(file);
  return isRecorded ? `runs/${file}.json` : null;
}

/** Returns whether the simulator has refused a place in a scenario. @param {unknown} error @returns {error is Error} */
const isScenarioError = error => error instanceof Error && error.cause === REFUSED && /^ *--> /m.test(error.message);

/** Each of these has its own workers, so a long run of one scenario never delays another. A worker starts with its first request. */
class Runs {
  /** @type {Branch[]} The original comes first. */
  branches = [];
  /** @type {string | null} The reason why injected faults of the wish are missing. */
  misfit = null;
  #wish;
  #showsFailure;
  /** @type {Start} */
  #start;
  #simulator;
  /** @type {Set<Simulator>} The simulators that answer questions about many runs. */
  #counters = new Set();
  #downloads = new AbortController();
  #newestRun = 0;

  /** All code starts here. @param {Wish} wish @param {boolean} showsFailure Whether a run whose code fails is shown up to there, and not refused. */
  constructor(wish, showsFailure) {
    const code = codeOf(wish);
    if (code && !wish.isAllowed) throw new Error('The code of this link may not run yet.');
    this.#wish = wish;
    this.#showsFailure = showsFailure;
    this.#start = code ? receive => sandboxFor(code).start(code, receive) : startBuiltIn;
    this.#simulator = new Simulator(this.#start);
  }

  /** Makes the original run and, if the wish has injected faults, their branch. Returns the run of the wish. */
  open() {
    const made = async () => {
      const original = await this.#make({ ...this.#wish, deeds: [] });
      this.branches = [original];
      if (this.#wish.deeds.length) await this.#addBranchOfWish(original);
      return this.branches[this.branches.length - 1];
    };
    return awaited({ doing: recordingOf(this.#wish) ? 'Loading the run ..' : 'Running ..', cancel: () => this.close() }, made());
  }

  /** Ends all work. Open requests fail. */
  close() {
    this.#downloads.abort();
    for (const simulator of [this.#simulator, ...this.#counters]) simulator.stop(STOPPED);
  }

  /**
   * Injects a fault at a time, and returns the new branch. It keeps the faults of `from` up to that time.
   * @param {Branch} from @param {number} time @param {string} fault @param {string} label
   */
  inject(from, time, fault, label) {
    const injected = async () => {
      const earlier = from.wish.deeds.filter(deed => deed.time === undefined || deed.time <= time + 1);
      const made = await this.#run({ ...from.wish, deeds: earlier }, [await this.#numberOf(from), Math.round(time), fault]);
      const wish = { ...from.wish, deeds: [...earlier, { entry: made.deeds[made.deeds.length - 1], label, time: made.done }] };
      const branch = { ...made, wish, address: await writeAddress(wish), from };
      this.branches.push(branch);
      return branch;
    };
    return this.#awaited('Running ..', injected());
  }

  /** Sends a request about a branch. @param {Branch} branch @param {object} request @param {string} doing */
  inquire(branch, request, doing) {
    return this.#awaited(doing, this.#numberOf(branch).then(run => this.#simulator.ask({ ...request, run })));
  }

  /** Answers a question about many runs. That can take minutes, so it has a worker of its own. @param {Branch} branch @param {object} request */
  async count(branch, request) {
    const counter = new Simulator(this.#start);
    const task = { doing: 'Running many seeds ..', cancel: () => counter.stop(STOPPED) };
    let seed = '';
    counter.onCounted = (done, seeds) => { [seed, task.doing] = [`Seed ${done}: `, `Running seed ${done + 1} of ${seeds} ..`]; };
    this.#counters.add(counter);
    try {
      return await awaited(task, counter.ask(runRequest(branch.wish, branch.text, true)).then(({ run }) => counter.ask({ ...request, run })));
    } catch (error) {
      if (error instanceof Error && error.message !== STOPPED) error.message = seed + error.message;
      throw error;
    } finally {
      counter.stop(STOPPED);
      this.#counters.delete(counter);
    }
  }

  /** An edit can remove the node or the time of an injected fault. Then the original run is the only one. @param {Branch} original */
  async #addBranchOfWish(original) {
    try {
      const branch = { ...await this.#make(this.#wish), from: original };
      this.branches.push(branch);
      if (branch.hasIdleDeed) this.misfit = 'A fault by hand does not fit this run, and never happens in it.';
    } catch (error) {
      if (!isScenarioError(error)) throw error;
      // The rest of the message quotes a text that the visitor has not written.
      const [reason] = error.message.replace(/^error: /, '').split('\n');
      this.misfit = `This run is without the faults by hand, because they do not fit its scenario: ${reason}`;
    }
  }

  /** @template T @param {string} doing @param {Promise<T>} result */
  #awaited(doing, result) {
    return awaited({ doing, cancel: () => this.#simulator.stop(STOPPED) }, result);
  }

  /** @param {Wish} wish @returns {Promise<Branch>} */
  async #make(wish) {
    const [file, { signal }] = [recordingOf(wish), this.#downloads];
    try {
      const made = file ? { ...await (await download(file, { signal })).json(), generation: -1 } : await this.#run(wish);
      const address = await writeAddress(wish);
      signal.throwIfAborted();
      return { ...made, wish, address };
    } catch (error) {
      throw signal.aborted ? new Error(STOPPED) : error;
    }
  }

  /** @param {Wish} wish @param {[number, number, string]} [now] */
  async #run(wish, now) {
    const text = wish.text ?? this.branches[0]?.text ?? await this.#builtInText(wish.name);
    /** @type {Made} */
    const made = await this.#simulator.ask(runRequest(wish, text, this.#showsFailure, now));
    this.#newestRun = made.run;
    // The scenario with the injected faults has no variants any more.
    const { variants } = this.branches[0] ?? made;
    return { ...made, variants, generation: this.#simulator.generation };
  }

  /** @param {string} name */
  async #builtInText(name) {
    const { signal } = this.#downloads;
    const text = await (await download(`scenarios/${name}.ron`, { signal })).text();
    signal.throwIfAborted();
    return text;
  }

  /** Returns the number of a branch's run. If the simulator does not have the run, it is repeated first. @param {Branch} branch */
  async #numberOf(branch) {
    if (branch.generation !== this.#simulator.generation || this.#newestRun - branch.run >= KEPT_RUNS) {
      const { run, generation } = await this.#run(branch.wish);
      Object.assign(branch, { run, generation });
    }
    return branch.run;
  }
}
