// The state of the live page: which run is shown, and how the address and the history follow it.
//
// A run is one value, its `Wish`: a text, a variant, a seed, the faults by hand, and perhaps code. Each control changes one part of it and
// keeps the others, and each change is an entry of the history.
//
// A wish changes nothing until its run exists. So after an error or a cancelled run, the fields, the buttons and the address all belong to the
// run that is shown. The exception is a visitor's code: the address and the link have it even if it does not run.
/* global $, Bench, CATALOG, Draft, REFUSED, Runs, STOPPED, Stage, arrange, complain, drawBesides, drawChallenge, drawControls, drawOutcome,
   focusError, forgetSeeds, isChallenge, messageOf, notify, ownProtocol, panes, readAddress, simulatorFile, varied, withKeys, writeAddress */
/* exported page, lessonOf, variantIn */
'use strict';

/**
 * @typedef {'push' | 'replace' | 'type'} Entry How the history changes. With `type`, the edits in a row share one new entry.
 *
 * @typedef {object} EntryState What an entry of the history knows besides its address. A link cannot set it.
 * @property {boolean} [isOwn]
 * @property {boolean} [isAllowed]
 * @property {boolean} [isLinked] Whether the editor has the text of another's link.
 * @property {boolean} [isAhead] Whether the draft has an edit that the address lacks.
 */

/** The pause in typing after which a protocol runs, in milliseconds. */
const TYPING_PAUSE = 300;

/** Minimum time between two changes of the address by the player, in milliseconds. Safari allows 100 in 30 s. */
const ADDRESS_PAUSE = 350;

/** @param {number | undefined} time */
const secondsOf = time => (time === undefined ? undefined : (time / 1e6).toFixed(6));

const EDITED = ', edited';

/** Returns the name of the lesson from which a wish was made. @param {Wish} wish */
const lessonOf = ({ name }) => name.replace(EDITED, '');

/** Returns a variant if a scenario has it. @param {string} text @param {string | null} variant */
const variantIn = (text, variant) => (text.includes(`"${variant}"`) ? variant : null);

/** Returns the seeds that a scenario names. @param {string} text */
const seedsIn = text => String(text.match(/(?<=\bseed:\s*)\w+/g));

class Page {
  stage = new Stage({ branched: () => this.#onBranch('push'), moved: () => this.#onMove(), stepped: step => this.#onStep(step) });
  bench = new Bench({ edited: () => this.#onEdit(), restored: () => this.#onRestore(), followed: () => this.#onEdit({}) });
  /** @type {{ wish: Wish, position: Position } | null} The code in the editor, as long as it has no run. */
  unrun = null;
  /** @type {Runs | null} The run that is being made. */
  #coming = null;
  /** The number of the newest wish. Results of older ones are dropped. */
  #turn = 0;
  /** The address that the page has last read or written. If the browser has another one, the visitor is leaving this run. */
  #hash = '';
  /** The current entry of the history: the address of its run without a position, and whether typing has made it. */
  #entry = { address: '', isTyped: false };
  /** Whether the page is opening the run of its address, which must then stay as it is. */
  #isFollowing = false;
  #moveTimer = 0;
  #typingTimer = 0;

  /** The wish on which the buttons work. */
  get wish() {
    return this.stage.shown?.branch.wish ?? this.unrun?.wish ?? null;
  }

  /** Whether the run that is shown has the texts that are in the editors. */
  get showsEdit() {
    const [branch, { code, text }] = [this.stage.shown?.branch, this.bench.texts];
    return branch?.text === text && branch.wish.code === code;
  }

  /** Shows what the address describes. If that fails, shows the start page with the reason. */
  async follow() {
    const turn = this.#begin();
    this.stopTyping();
    [this.#hash, this.#isFollowing, this.#entry] = [location.hash, true, { address: '', isTyped: false }];
    if (location.hash === '') return this.#showStart();
    document.body.classList.add('opens');
    scrollTo(0, 0);
    try {
      const { wish, position } = await readAddress(location.hash);
      if (turn !== this.#turn) return;
      if (wish.code !== null) return await this.#followCode(wish, position);
      const isKnown = wish.text !== null || CATALOG.texts.includes(wish.name);
      if (!isKnown) throw new Error(`This link is damaged: there is no scenario "${wish.name}". Ask for the link again, or choose a scenario.`);
      await this.#open(wish, position, 'replace');
    } catch (error) {
      if (turn !== this.#turn) return;
      this.#showStart();
      const isRefused = error instanceof Error && error.cause === REFUSED;
      complain((isRefused ? 'This link is damaged, or from another version. Ask for the link again.\n' : '') + messageOf(error));
    }
  }

  /** Runs a wish and shows it. After an error the last run stays. @param {Wish} wish @param {Position} position @param {Entry} entry */
  async want(wish, position = {}, entry = 'push') {
    this.remember();
    const turn = this.#begin();
    try {
      await this.#open(wish, position, entry);
    } catch (error) {
      if (turn !== this.#turn) return;
      this.#isFollowing = false;
      this.#draw();
      this.remember();
      if (messageOf(error) === STOPPED) notify(this.stage.shown ? 'Stopped. You see the run from before.' : STOPPED);
      else complain(messageOf(error));
      if (this.unrun) this.#noteOlderRun();
      // A late error must not move the cursor of a visitor who has typed on.
      else if (wish.text === panes.text.text) focusError();
    }
  }

  /** Changes a part of the run that is shown. @param {Partial<Wish>} change @param {Position} position */
  async vary(change, position = {}) {
    if (!this.wish) return;
    const wish = varied(this.wish, change);
    await (this.stage.shown ? this.want(wish, position) : this.#runCode(wish, position, 'push'));
  }

  /** Runs the texts in the editors. @param {Position} position Only for code: a lesson waits at its beginning. */
  async runEdited(position = { plays: true }) {
    this.stopTyping();
    if (!this.wish) return;
    const wish = this.#edited(this.wish);
    await (wish.code === null ? this.want(wish) : this.#runCode(wish, position, 'type'));
  }

  /** Cancels the run that would follow the last edit. */
  stopTyping() {
    clearTimeout(this.#typingTimer);
  }

  /** Fills the editors with another protocol, and hides the last run. @param {Wish} wish @param {Position} position @param {Entry} entry */
  async openCode(wish, position, entry) {
    this.stopTyping();
    this.remember();
    this.stage.clear();
    this.bench.open(ownProtocol, { code: wish.code, text: wish.text ?? '' }, wish);
    drawOutcome();
    forgetSeeds();
    complain();
    await this.#runCode(wish, position, entry);
  }

  /** Runs the code of a link, with the visitor's consent. */
  allow() {
    if (!this.unrun) return;
    const { wish, position } = this.unrun;
    this.bench.allow();
    this.#runCode({ ...wish, isAllowed: true }, { ...position, plays: position.time === undefined && position.question === undefined }, 'replace');
  }

  /** Returns the address to send: that of the code in the editor, or else that of the run that is shown, at the player's position. */
  async link() {
    const { wish } = this;
    return wish && wish.code !== null && !this.showsEdit ? writeAddress(this.#edited(wish)) : this.#shownLink();
  }

  /** Writes the run and its position into the address, so that a reload keeps them. @param {Entry} entry */
  remember(entry = 'replace') {
    const { shown } = this.stage;
    if (!shown || this.unrun || this.#isFollowing || location.hash !== this.#hash) return;
    // A student who has not left the vote keeps its link.
    this.#setAddress(shown.player.isVoter ? location.hash : this.#shownLink(), shown.branch, entry);
  }

  #shownLink() {
    const { shown, time } = this.stage;
    return shown ? withKeys(shown.branch.address, { t: secondsOf(time) }) : '';
  }

  /** Returns a wish with the texts in the editors. It keeps the rest, so that the same case is tried again. @param {Wish} wish */
  #edited(wish) {
    const { code, text } = this.bench.texts;
    const before = wish.text ?? this.stage.shown?.branch.text ?? '';
    if (text === before) return code === wish.code ? wish : varied(wish, { code });

    const name = code === null ? lessonOf(wish) + EDITED : wish.name;
    // A seed that the visitor writes into the text is newer than the one in the field.
    const seed = seedsIn(text) === seedsIn(before) ? wish.seed : null;
    return varied(wish, { name, code, text, seed, variant: variantIn(text, wish.variant) });
  }

  /** Stops the run that is being made, and returns the number of the next wish. */
  #begin() {
    this.#coming?.close();
    this.#coming = null;
    return this.#turn += 1;
  }

  /** Opens an address with code, which runs only if the visitor has written or allowed it. @param {Wish} linked @param {Position} position */
  #followCode(linked, position) {
    /** @type {EntryState} */
    const state = history.state ?? {};
    const own = Bench.textsOf(ownProtocol);
    const isOwn = state.isOwn ?? (linked.code === own?.code && linked.text === own.text);
    const isAllowed = Boolean(state.isAllowed) || linked.code === own?.code;

    const wish = { ...linked, isOwn, isAllowed };
    return this.openCode(isOwn && state.isAhead && own ? varied(wish, own) : wish, position, 'replace');
  }

  /** Runs the code in the editor, if that is allowed. @param {Wish} wish @param {Position} position @param {Entry} entry */
  async #runCode(wish, position, entry) {
    this.remember();
    this.#begin();
    this.#isFollowing = false;
    const isNewest = await this.#setUnrun(wish, position, entry);
    if (isNewest && wish.isAllowed) await this.want(wish, position, 'replace');
  }

  /** Puts code without a run into the address. Returns whether it is still the newest wish. @param {Wish} wish @param {Position} position @param {Entry} entry */
  async #setUnrun(wish, position, entry) {
    const [turn, hash] = [this.#turn, location.hash];
    this.unrun = { wish, position };
    this.#draw();

    const address = await writeAddress(wish);
    if (turn !== this.#turn || hash !== location.hash) return false;
    this.#setAddress(withKeys(address, { t: secondsOf(position.time), question: position.question }), { wish, address }, entry);
    return true;
  }

  /** @param {Wish} wish @param {Position} position @param {Entry} entry */
  async #open(wish, { time, question, plays, showsFailure }, entry) {
    // An error while typing leaves the last run in view, if there is one. With a chosen seed, the visitor wants to see that run.
    const runs = this.#coming = new Runs(wish, wish.code !== null && (showsFailure || wish.seed !== null || !this.stage.shown));
    const branch = await runs.open().catch(error => {
      runs.close();
      throw error;
    });
    if (runs !== this.#coming) return;
    this.#coming = null;
    if (wish.code === null || wish === this.unrun?.wish) this.unrun = null;
    if (wish.code === null) this.#openLesson(branch);

    arrange(wish, branch);
    const player = this.stage.show(runs, branch, time);
    // The vote comes before the address is written, which would otherwise lose its question.
    const lacksQuestion = question !== undefined && !player.ask(question);
    this.#isFollowing = false;
    this.#onBranch(entry);

    if (runs.misfit) complain(runs.misfit);
    if (lacksQuestion) complain(`This link is damaged: the run has no question ${question}. Ask for the link again.`);
    if (plays && question === undefined && !matchMedia('(prefers-reduced-motion)').matches) player.play();
    // A class that only answers a question would load the simulator for nothing, and all at once.
    if (question === undefined) simulatorFile.module().catch(() => {});
  }

  /** Fills the editor for the run that is about to be shown. Within a lesson, only the history replaces the visitor's text. @param {Branch} branch */
  #openLesson({ wish, text }) {
    const draft = new Draft(`scenario ${lessonOf(wish)}`);
    const isSameLesson = draft.key === this.bench.draft?.key && (this.bench.origin.isOwn || wish.text !== null);
    if (isSameLesson && (!this.#isFollowing || text === this.stage.shown?.branch.text)) return;

    // The text of a friend's link never takes the place of the visitor's own.
    const own = Bench.textsOf(draft);
    const isLinked = this.#isFollowing && wish.text !== null && own !== null && own.text !== text && (history.state?.isLinked ?? true);
    const showsDraft = !isLinked && ((this.#isFollowing && history.state?.isAhead) || (!isSameLesson && wish.text === null));
    this.bench.open(draft, (showsDraft && own) || { code: null, text }, { isOwn: !isLinked, isAllowed: true });
  }

  #showStart() {
    this.stage.clear();
    [this.unrun, this.bench.draft, this.#isFollowing] = [null, null, false];
    this.#draw();
    complain();
  }

  #draw() {
    const { shown } = this.stage;
    arrange(this.unrun?.wish ?? this.wish, shown?.branch ?? null);
    drawControls(this.wish, shown?.branch ?? null);
    drawBesides(shown?.branch ?? null);
    if (shown && isChallenge(shown.branch.wish)) drawChallenge(shown.branch, shown.player);
  }

  /** @param {Entry} entry */
  #onBranch(entry) {
    // An error in the editor's code stays until that code runs.
    if (this.unrun && this.wish) {
      this.#setUnrun(this.#edited(this.wish), {}, entry);
      return this.#noteOlderRun();
    }

    this.#draw();
    this.remember(entry);
    complain(this.stage.shown?.branch.failure ?? '');
    drawOutcome(this.stage.shown?.branch.film);
    forgetSeeds(this.stage.shown?.branch);
  }

  /** Notes an edit in the history, and runs a protocol after a pause in typing. @param {Position} [position] */
  #onEdit(position) {
    if (location.hash === this.#hash && !history.state?.isAhead) history.replaceState({ ...history.state, isAhead: true }, '');
    drawBesides(this.stage.shown?.branch ?? null);

    this.stopTyping();
    if (this.bench.texts.code !== null) this.#typingTimer = setTimeout(() => this.runEdited(position), TYPING_PAUSE);
  }

  /** Runs an earlier version. If the editor had the code of a link, it now has the visitor's own, unless that has never been allowed to run. */
  #onRestore() {
    if (!this.wish) return;
    const wish = this.#edited(this.wish);
    if (wish.code === null) this.want(wish); else this.openCode({ ...wish, ...this.bench.origin }, { plays: true }, 'push');
  }

  /** @param {Step | null} step */
  #onStep(step) {
    const { shown } = this.stage;
    panes.code.mark('stepped', step && shown?.branch.wish.code === panes.code.text ? step.line : 0, !shown?.player.playing);
  }

  #noteOlderRun() {
    $('outcome').replaceChildren(this.stage.shown ? 'The run that you see is the last one that worked.' : '');
  }

  /** Follows the player when it has come to rest. */
  #onMove() {
    if (this.#moveTimer) return;
    this.#moveTimer = setTimeout(() => {
      this.#moveTimer = 0;
      this.tick();
    }, ADDRESS_PAUSE);
  }

  /** Brings the address and the result of the challenge up to the player's position. */
  tick() {
    const { shown } = this.stage;
    if (shown && isChallenge(shown.branch.wish)) drawChallenge(shown.branch, shown.player);
    this.remember();
  }

  /** @param {string} hash @param {{ wish: Wish, address: string }} run @param {Entry} entry */
  #setAddress(hash, { wish, address }, entry) {
    const isOtherRun = address !== this.#entry.address;
    const isPushed = isOtherRun && (entry === 'push' || (entry === 'type' && !this.#entry.isTyped));
    const { code, text } = this.bench.texts;
    const hasEdit = code === wish.code && text === (wish.text ?? this.stage.shown?.branch.text);
    /** @type {EntryState} */
    const state = { isOwn: wish.isOwn, isAllowed: wish.isAllowed, isLinked: !this.bench.origin.isOwn, isAhead: !hasEdit };

    if (isPushed) {
      // The edit goes on in the new entry.
      if (history.state?.isAhead) history.replaceState({ ...history.state, isAhead: false }, '');
      history.pushState(state, '', hash);
    } else if (hash !== location.hash || JSON.stringify(state) !== JSON.stringify(history.state)) {
      history.replaceState(state, '', hash);
    }
    this.#hash = location.hash;
    if (isOtherRun) this.#entry = { address, isTyped: entry === 'type' };
  }
}

const page = new Page();
