// Connects the player to the run that is shown: its faults, explanations, diagram, words and invitations.
/* global $, Pessimist, WordList, PROGRAM, SCENARIO_FILE, CHALLENGE, STOPPED, complain, drawQrCode, isChallenge, listBranches, markDiagram, messageOf,
   notify, openChanges, readDrawing, withKeys */
/* exported Stage */
'use strict';

/** @typedef {{ file: string, line: number, handler: string, words: string }} Step The line of code that has made an event, and the event's words. */

/** The milliseconds between two looks at the current step, while a run plays. */
const STEP_PAUSE = 400;

/** @type {LiveHand} */
const CRASH = ['Crash', node => `Crash("${node}")`, 'crashes'];

/** @type {Record<string, LiveHand[]>} The faults that the visitor can inject into a node, by the node's state. */
const HANDS = {
  up: [
    CRASH,
    ['Pause', node => `Pause("${node}")`, 'is paused'],
    ['Cut off', node => `Isolate("${node}")`, 'is cut off'],
    ['Delay its messages', node => `Lag(Around("${node}"), "50ms")`, 'sends and receives everything 50 ms later'],
    ['Set its clock forward', node => `Clock("${node}", Step("5s"))`, 'has a clock that is 5 s ahead'],
    ['Heal all links', () => 'Heal(All)', 'and all others are connected again'],
  ],
  down: [['Restart', node => `Restart("${node}")`, 'restarts']],
  paused: [['Resume', node => `Resume("${node}")`, 'resumes'], CRASH],
};

/** Returns the command that shows the same run in the terminal. @param {Branch} branch */
function commandFor({ film: { name, seed, variant }, wish: { text, code, folder, deeds } }) {
  // A stranger's code can forge the film, and the visitor may paste this command into a shell.
  const word = (/** @type {unknown} */ value) => String(value).replace(/[^\w.-]/g, '_');
  const options = `${variant ? `--variant ${word(variant)} ` : ''}--seed ${word(seed)}`;
  // The tests write the run of a story, and a download does not have it.
  if (folder && String(name).startsWith('.')) return 'pessimist test';
  if (folder) return `pessimist view ${String(name).split('/').map(word).join('/')} ${options} --program .${deeds.length ? '  # without your faults by hand' : ''}`;
  if (text === null && deeds.length === 0 && name !== CHALLENGE) return `pessimist view ${name} ${options}`;
  // A file that is saved with injected faults has the variant and the seed too.
  return [`pessimist view ${SCENARIO_FILE}`, code === null ? '' : `--program ${PROGRAM}`, deeds.length ? '' : options].filter(Boolean).join(' ');
}

/** Returns whether a run accepts only a crash, or no change at all. @param {Branch} branch */
const isLimited = branch => branch.isScheduled || isChallenge(branch.wish);

class Stage {
  /** @type {{ runs: Runs, branch: Branch, player: LivePlayer } | null} */
  shown = null;
  words = new WordList(() => this.shown?.player.pause());
  /** @type {LivePlayer | null} */
  #player = null;
  /** @type {Branch | null} The player asks about its film while it is still being created. */
  #branch = null;
  #hands = { ...HANDS };
  #events;
  #isLocating = false;

  /** @param {{ branched(): void, moved?(): void, stepped(step: Step | null): void }} events */
  constructor(events) {
    this.#events = events;
    setInterval(() => this.shown?.player.playing && this.#locate(), STEP_PAUSE);
  }

  /** The player's position in the run, once the visitor has moved it. */
  get time() {
    const player = this.shown?.player;
    return player?.begun ? player.timeline.run(player.at) : undefined;
  }

  /** @param {Runs} runs @param {Branch} branch @param {number} [time] */
  show(runs, branch, time) {
    if (runs !== this.shown?.runs) this.clear();
    Object.assign(this.#hands, isLimited(branch) ? { up: branch.isScheduled ? [] : [CRASH], down: [], paused: [] } : HANDS);
    this.#branch = branch;
    this.#player?.load(branch.film, time);
    const player = this.#player ??= new Pessimist.Player($('player'), branch.film, this.#options());
    this.shown = { runs, branch, player };
    if (time !== undefined && !player.begun) player.seek(player.timeline.shown(time));
    listBranches(runs.branches, branch, other => this.showBranch(other, player.timeline.run(player.at)));
    return player;
  }

  /** Shows another branch of the same run. @param {Branch} branch @param {number} [time] */
  showBranch(branch, time) {
    if (this.shown) this.show(this.shown.runs, branch, time);
    this.#events.branched();
  }

  clear() {
    this.#player?.pause();
    this.shown?.runs.close();
    this.shown = null;
    this.#events.stepped(null);
  }

  /** Finds the line of the visitor's code for the player's position. */
  async #locate() {
    const { shown } = this;
    if (!shown || shown.branch.wish.code === null || this.#isLocating) return;
    const time = shown.player.time();
    this.#isLocating = true;
    const step = await shown.runs.inquire(shown.branch, { ask: 'step', time }, 'Finding the line ..').catch(() => null);
    this.#isLocating = false;
    if (shown === this.shown) this.#events.stepped(step);
    if (!this.shown?.player.playing && (shown !== this.shown || time !== shown.player.time())) this.#locate();
  }

  #options() {
    const current = () => /** @type {Branch} */ (this.#branch);
    return {
      hands: this.#hands,
      picture: drawQrCode,
      moved: () => {
        this.#events.moved?.();
        this.#locate();
      },
      words: (/** @type {string} */ text) => this.words.linked(text),
      command: () => commandFor(current()),
      invite: (/** @type {number} */ question) => new URL(withKeys(current().address, { question }), location.href).href,
      state: (/** @type {number} */ node, /** @type {number} */ time) =>
        (current().wish.code === null ? undefined : this.shown?.runs.inquire(current(), { ask: 'state', node, time }, 'Reading the state ..')),
      why: (/** @type {number} */ event) => this.#attempt(({ runs, branch }) => runs.inquire(branch, { ask: 'why', event }, 'Asking why ..'), null),
      judge: (/** @type {number} */ question) => this.#attempt(({ runs, branch }) => runs.count(branch, { ask: 'judge', question }), null),
      diagram: (/** @type {HTMLElement} */ panel) => this.shown && this.#drawDiagram(this.shown, panel.attachShadow({ mode: 'open' })),
      act: (/** @type {number} */ time, /** @type {string} */ fault, /** @type {string} */ label) => this.#act(time, fault, label),
      later: () => (isLimited(current()) ? null : current().later),
      canChange: () => !isLimited(current()),
      change: (/** @type {number} */ time, /** @type {number | undefined} */ message) => this.#attempt(async ({ runs, branch }) => {
        const targets = await runs.inquire(branch, { ask: 'targets', time }, 'Reading the messages ..');
        if (branch === this.shown?.branch) openChanges(branch.film, time, targets, (change, label, at = time) => this.#act(at, change, label), message);
      }, undefined),
    };
  }

  /** Changes the run at a time, and plays the new branch. @param {number} time @param {string} change @param {string} label */
  #act(time, change, label) {
    return this.#attempt(async ({ runs, branch, player }) => {
      // The challenge allows one crash, so a second one is a new attempt.
      const injected = await runs.inject(isChallenge(branch.wish) ? runs.branches[0] : branch, time, change, label);
      if (runs !== this.shown?.runs) return;
      this.showBranch(injected, injected.done);
      // At the end, playing would start the run again.
      if (player.at < player.timeline.last.shown) player.play();
    }, undefined);
  }

  /**
   * Does some work on the run that is shown. If it fails, tells the visitor and returns `otherwise`.
   * @template T @param {(shown: NonNullable<Stage['shown']>) => Promise<T>} work @param {T} otherwise
   */
  async #attempt(work, otherwise) {
    const { shown } = this;
    try {
      return shown ? await work(shown) : otherwise;
    } catch (error) {
      if (shown?.runs === this.shown?.runs) (messageOf(error) === STOPPED ? notify : complain)(messageOf(error));
      return otherwise;
    }
  }

  /** Returns the function that marks a moment in the diagram. @param {NonNullable<Stage['shown']>} shown @param {ShadowRoot} root */
  async #drawDiagram({ runs, branch }, root) {
    try {
      const { markup, data } = await runs.inquire(branch, { ask: 'diagram' }, 'Drawing ..');
      root.append(readDrawing(markup));
      return markDiagram(root, JSON.parse(data));
    } catch (error) {
      root.textContent = messageOf(error);
      return undefined;
    }
  }
}
