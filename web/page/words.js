// Links the words of a text to their lines in the word list. `web/record.mjs` copies the list from the book into the page.
/* global $, create */
/* exported WordList */
'use strict';

class WordList {
  /** @type {Map<string, HTMLElement>} The line for each form of a word, in lower case. */
  #lines = new Map();
  #pattern;
  #onOpen;

  /** @param {() => void} onOpen Is called before the list covers the page. */
  constructor(onOpen) {
    this.#onOpen = onOpen;
    for (const line of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll('#words [data-forms]'))) {
      for (const form of line.dataset.forms?.split(',') ?? []) this.#lines.set(form, line);
    }
    const longestFirst = [...this.#lines.keys()].sort((a, b) => b.length - a.length);
    this.#pattern = new RegExp(`\\b(${longestFirst.join('|')})\\b`, 'i');
  }

  /** Returns the nodes that show a text. A word is a link only where it first occurs. @param {string} text */
  linked(text) {
    const seen = new Set();
    return text.split(this.#pattern).map((piece, index) => {
      const line = index % 2 ? this.#lines.get(piece.toLowerCase()) : undefined;
      if (!line || seen.has(line)) return piece;
      seen.add(line);
      const onclick = (/** @type {Event} */ event) => {
        event.preventDefault();
        event.stopPropagation();
        this.open(line);
      };
      return create('a', { className: 'word', href: `book/words.html#${line.dataset.anchor}`, onclick }, piece);
    });
  }

  /** Opens the list over the page. @param {HTMLElement} [line] The line to mark. */
  open(line) {
    this.#onOpen();
    $('words').querySelector('.marked')?.classList.remove('marked');
    /** @type {HTMLDialogElement} */ ($('words')).showModal();
    line?.classList.add('marked');
    line?.focus({ preventScroll: true });
    line?.scrollIntoView({ block: 'center' });
  }
}
