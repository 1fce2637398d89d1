// Connects the editors of the live page to their draft: that of the visitor's protocol, or that of a lesson's scenario.
//
// The editors can show other texts than the draft's: those of a link, or of an earlier entry of the history. An edit of these never just
// overwrites the draft. An edit of a link is kept beside it, and any other edit keeps the draft as an earlier version.
/* global $, field, Draft, PROGRAM, Pane, SCENARIO_FILE, differ, drawDraft, followOtherTabs */
/* exported Bench, panes, ownProtocol */
'use strict';

const panes = { code: new Pane($('code'), PROGRAM), text: new Pane($('text'), SCENARIO_FILE) };

const ownProtocol = new Draft('protocol');

/** @typedef {{ code: string | null, text: string }} Texts A lesson has no code. */

/** @param {Texts} texts @returns {Files} */
const filesOf = ({ code, text }) => ({ [SCENARIO_FILE]: text, ...(code === null ? {} : { [PROGRAM]: code }) });

class Bench {
  /** @type {Draft | null} */
  draft = null;
  /** Whether the editors have the visitor's own texts and not a link's, and whether their code may run. */
  origin = { isOwn: true, isAllowed: true };
  /** @type {Files} The files in the editors before the next edit. */
  #shown = {};
  /** @type {Files} The files of the draft, as this tab has last seen them. */
  #seen = {};
  #events;

  /** @param {{ edited(): void, restored(): void, followed(): void }} events The last one is for a change by another tab. */
  constructor(events) {
    this.#events = events;
    panes.code.onEdit = panes.text.onEdit = () => this.#onEdit();
    followOtherTabs(() => this.#follow());
  }

  /** Returns the texts of a draft, or `null` if the visitor has not begun it. @param {{ files: Files }} draft @returns {Texts | null} */
  static textsOf({ files }) {
    return SCENARIO_FILE in files ? { code: files[PROGRAM] ?? null, text: files[SCENARIO_FILE] } : null;
  }

  /** @returns {Texts} */
  get texts() {
    return { code: this.draft === ownProtocol ? panes.code.text : null, text: panes.text.text };
  }

  /** Puts texts into the editors. Their edits go to this draft. @param {Draft} draft @param {Texts} texts */
  open(draft, texts, origin = { isOwn: true, isAllowed: true }) {
    [this.draft, this.origin] = [draft, { isOwn: origin.isOwn, isAllowed: origin.isAllowed }];
    this.show(texts);
  }

  /** Puts texts into the editors, and leaves the draft as it is. @param {Texts} texts */
  show({ code, text }) {
    [panes.code.text, panes.text.text] = [code ?? '', text];
    this.#draw();
  }

  /** Notes that the code of a link may run, also for an edit of it that is stored. */
  allow() {
    this.origin = { ...this.origin, isAllowed: true };
    if (this.draft?.stored.earlier.some(version => !differ(version.changed, this.#shown))) this.draft.keepAside(this.#shown, this.#shown, true);
  }

  #onEdit() {
    const [{ draft }, files] = [this, filesOf(this.texts)];
    if (!draft) return;

    if (!this.origin.isOwn) {
      draft.keepAside(this.#shown, files, this.origin.isAllowed);
    } else if (differ(this.#shown, draft.files)) {
      draft.replace(files, 'editing another text');
    } else {
      draft.write(files);
    }
    this.#draw();
    this.#events.edited();
  }

  #follow() {
    if (!this.draft) return;
    const texts = Bench.textsOf(this.draft);
    if (!texts || !this.origin.isOwn || !differ(this.#seen, this.draft.files)) return this.#draw();

    this.show(texts);
    this.#events.followed();
  }

  #draw() {
    const { draft } = this;
    if (!draft) return;
    [this.#shown, this.#seen] = [filesOf(this.texts), draft.files];

    drawDraft(draft, this.#shown, field(draft === ownProtocol ? 'restore-protocol' : 'restore'), unallowed => {
      if (unallowed) this.open(draft, Bench.textsOf({ files: unallowed }) ?? this.texts, { isOwn: false, isAllowed: false });
      else this.open(draft, Bench.textsOf(draft) ?? this.texts);
      this.#events.restored();
    });
  }
}
