// A text area with line numbers, in which one line can be marked. Tab leaves it, as it leaves any other field.
/* exported Pane */
'use strict';

class Pane {
  #area;
  #numbers = Object.assign(document.createElement('div'), { className: 'numbers', ariaHidden: 'true' });
  #marked = 0;

  /** @param {HTMLTextAreaElement} area */
  constructor(area) {
    this.#area = area;
    area.before(this.#numbers);
    area.addEventListener('input', () => this.mark(0));
    area.addEventListener('scroll', () => this.#align());
    area.addEventListener('keydown', event => this.#keepIndentation(event));
    this.mark(0);
  }

  get text() {
    return this.#area.value;
  }

  set text(text) {
    if (text === this.text) return;
    this.#area.value = text;
    this.mark(0);
  }

  /** Marks a line, or none for 0. Scrolls to it, unless the visitor is typing here. @param {number} line */
  mark(line) {
    const rows = this.#numbers.children, count = this.text.split('\n').length;
    rows[this.#marked - 1]?.classList.remove('marked');
    while (rows.length > count) rows[count].remove();
    for (let number = rows.length + 1; number <= count; number++) {
      this.#numbers.append(Object.assign(document.createElement('div'), { textContent: number }));
    }
    this.#marked = line;
    const row = /** @type {HTMLElement | undefined} */ (rows[line - 1]);
    row?.classList.add('marked');
    if (row && document.activeElement !== this.#area) this.#area.scrollTop = row.offsetTop - this.#area.clientHeight / 2;
    this.#align();
  }

  /** Puts the cursor at a position, which counts from 1. @param {number} line @param {number} column */
  goTo(line, column) {
    const start = this.text.split('\n').slice(0, line - 1).reduce((sum, text) => sum + text.length + 1, 0) + column - 1;
    this.#area.blur();
    this.#area.setSelectionRange(start, start);
    this.mark(line);
    this.#area.focus();
  }

  #align() {
    this.#numbers.style.top = `${-this.#area.scrollTop}px`;
  }

  /** Starts a new line with the indentation of the current one. @param {KeyboardEvent} event */
  #keepIndentation(event) {
    if (event.key !== 'Enter' || event.ctrlKey || event.metaKey || event.isComposing) return;
    const before = this.text.slice(0, this.#area.selectionStart);
    const indentation = before.slice(before.lastIndexOf('\n') + 1).match(/^[ \t]*/)?.[0];
    // Unlike a change of the value, this command can be undone.
    if (document.execCommand('insertText', false, `\n${indentation}`)) event.preventDefault();
  }
}
