// Shows a student's files in the editor, and leads from a message to its line.
/* global $, field, create, Pane, MAIN_FILE, TESTED_WITH, drawDraft */
/* exported FIXED_FILES, HANDOUT_FILES, FileEditor, withHelpLinks */
'use strict';

/** The files that grading replaces with its own. */
const FIXED_FILES = ['pessimist.py', 'tests.txt'];

/** The file that students write in an assignment about a proof. */
const CONDITIONS = 'invariant.txt';

/** The files that the tab of the hand-out shows. */
const HANDOUT_FILES = ['HANDOUT.md', 'GUIDE.md'];

/** The files that the list leaves out. */
const UNLISTED_FILES = [...HANDOUT_FILES, TESTED_WITH, '.gitignore'];

/** The paths of new files that the tests can use. */
const NEW_FILE = /^(scenarios\/[\w-]+\.ron|[A-Za-z_]\w*\.py)$/;

/** A place in a message, such as `main.py:37`. */
const PLACE = /((?:[\w-]+\/)*[\w-]+\.(?:py|ron|txt|toml)(?::|,? line )\d+)/;

/** Returns the nodes that show a text. Each command for help links to its output, which `web/build` has saved. @param {string} text */
const withHelpLinks = text => text.split(/pessimist\s+help\s+(scenario|faults|words|operations|conditions|invariants|properties|measures|facts)\b/)
  .map((piece, index) => (index % 2 ? create('a', { href: `help/${piece}.txt`, target: '_blank' }, `pessimist help ${piece}`) : piece));

class FileEditor {
  pane = new Pane($('code'), MAIN_FILE);
  /** @type {Work | null} */
  #work = null;
  #events;

  /** @param {{ changed(): void, complain(message: string): void }} events */
  constructor(events) {
    this.#events = events;
    this.pane.onEdit = () => this.#change(work => work.write({ [this.pane.name]: this.pane.text }));
    $('file').onchange = () => this.show(field('file').value);
    $('add').onclick = () => this.#add();
    $('reset').onclick = () => this.#change(work => {
      const others = work.files;
      delete others[this.pane.name];
      work.replace(others, `${this.pane.name in work.given ? 'resetting' : 'removing'} ${this.pane.name}`, this.pane.name);
    });
  }

  /** Shows the file with which an assignment begins. @param {Work} work */
  open(work) {
    this.#work = work;
    this.show(CONDITIONS in work.given ? CONDITIONS : MAIN_FILE);
    this.pane.load().catch(error => this.#events.complain(error.message));
  }

  /** Shows a file, or the main one if it does not exist any more. @param {string} [wanted] */
  show(wanted = this.pane.name) {
    if (!this.#work) return;
    const { files, given } = this.#work;
    const path = wanted in files ? wanted : MAIN_FILE;
    const isFixed = FIXED_FILES.includes(path);
    const rank = (/** @type {string} */ it) => (it === MAIN_FILE ? 0 : FIXED_FILES.includes(it) ? 2 : 1);
    const paths = Object.keys(files).filter(it => !UNLISTED_FILES.includes(it)).sort().sort((a, b) => rank(a) - rank(b));
    $('file').replaceChildren(...paths.map(it => new Option(it, it, false, it === path)));
    if (path !== this.pane.name || files[path] !== this.pane.text) this.pane.open(path, files[path], isFixed);
    Object.assign($('reset'), { textContent: path in given ? 'Reset this file' : 'Remove this file', hidden: files[path] === given[path] });
    $('fixed').hidden = !isFixed;
    drawDraft(this.#work, files, field('restore'), () => this.#change(() => {}));
  }

  /** Returns the nodes that show a message. Each place in the student's files is a button that leads there. @param {string} message */
  linked(message) {
    return message.split(PLACE).map((piece, index) => {
      const place = index % 2 ? this.#place(piece) : null;
      const onclick = () => {
        this.show(place?.path);
        this.markError(piece);
        this.pane.focus(place?.line);
      };
      return place ? [create('button', { type: 'button', onclick }, piece)] : withHelpLinks(piece);
    }).flat();
  }

  /**
   * Marks the line of the open file that an error names last, because that is the innermost call. It opens no other file: an error can
   * arrive late, while the student is typing.
   * @param {string} message
   */
  markError(message) {
    const place = message.split(PLACE).map((piece, index) => (index % 2 ? this.#place(piece) : null)).findLast(it => it?.path === this.pane.name);
    this.pane.mark('marked', place?.line ?? 0);
  }

  /** @param {string} text */
  #place(text) {
    const [path, line] = text.split(/:|,? line /);
    return this.#work && path in this.#work.files ? { path, line: Number(line) } : null;
  }

  #add() {
    const path = prompt('The name of the new file, such as scenarios/mine.ron or helpers.py:', 'scenarios/mine.ron')?.trim();
    const files = this.#work?.files;
    if (!path || !files) return;
    if (!NEW_FILE.test(path)) return this.#events.complain(`Expected a name such as scenarios/mine.ron or helpers.py, without spaces, found "${path}".`);
    const twin = Object.keys(files).find(it => it !== path && it.toLowerCase() === path.toLowerCase());
    if (twin) return this.#events.complain(`There is a file ${twin} already, and many systems cannot tell it from ${path}. Choose another name.`);
    // A new scenario begins as a copy of the one that is open, or of the first one.
    const original = [this.pane.name, ...Object.keys(files)].find(it => it.endsWith('.ron'));
    if (!(path in files)) this.#change(work => work.write({ [path]: path.endsWith('.ron') && original ? files[original] : '' }));
    this.show(path);
    this.pane.focus();
  }

  /** @param {(work: Work) => void} change */
  #change(change) {
    if (this.#work) change(this.#work);
    this.show();
    this.#events.changed();
  }
}
