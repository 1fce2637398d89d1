// Makes tables and blocks of code readable on a narrow screen, and lets the copy button of a console block copy only its commands.
/* exported keepMovesInside */
'use strict';

/** The blocks that have commands with their output. */
const CONSOLES = 'code.language-console, code.language-shell-session';

/** The columns before the sentence of a verdict. */
const VERDICT = /^ {2}(?:held|shown|BROKEN) {2,}(?=\S)/;

/** The columns before the sentence in a row of a diagram: its event, its time and its lanes. */
const LANES = /^(?: *e\d+)? +(?:\d+\.\d+)?[^\p{L}\d]*[│┊░●○■◀▶×!~] {2,}(?=[\p{L}\d"?[(])/u;

/** The columns before a further line of a sentence, in which nothing happens. */
const QUIET = /^[ │┊░]*$/;

/**
 * Hides swipes and arrow keys from mdBook, which would open its sidebar or go to another chapter.
 * @param {HTMLElement} element
 * @param {() => boolean} canMove
 */
function keepMovesInside(element, canMove) {
  element.addEventListener('touchmove', event => canMove() && event.stopPropagation(), { passive: true });
  element.addEventListener('keydown', event => canMove() && event.key.startsWith('Arrow') && event.stopPropagation());
}

/** @param {string} className @param {(string | Node)[]} parts */
function span(className, ...parts) {
  const element = Object.assign(document.createElement('span'), { className });
  element.append(...parts);
  return element;
}

/** Splits output into entries: a line that has a lead, with the lines that continue it, or any other line. @param {string} output */
function entriesOf(output) {
  /** @type {{ lead: string, lines: string[] }[]} */
  const entries = [];
  for (const line of output.split('\n')) {
    const last = entries.at(-1);
    // The summary of a gap has no full stop, so the next sentence must not join it.
    if (last?.lead && !last.lead.includes('~') && line.length > last.lead.length && QUIET.test(line.slice(0, last.lead.length))) {
      last.lines.push(line);
    } else {
      entries.push({ lead: (VERDICT.exec(line) ?? LANES.exec(line))?.[0] ?? '', lines: [line] });
    }
  }
  return entries;
}

/** Returns the node that shows an entry. If it is a sentence, book.css can wrap it anew. @param {{ lead: string, lines: string[] }} entry */
function nodeOf({ lead, lines }) {
  const [first, ...others] = lines;
  if (!lead) return first;

  const rest = others.flatMap(line => ['\n', span('quiet', line.slice(0, lead.length)), line.slice(lead.length)]);
  const words = [first.slice(lead.length), ...rest];
  return VERDICT.test(lead) ? span('sentence', span('lead', lead), ...words) : span('row', lead, span('sentence', ...words));
}

/** Marks the sentences in the output of a console block. Its text stays the same. @param {Element} code */
function markSentences(code) {
  // The highlighter has put the commands into elements, so the texts between those are the output.
  for (const output of [...code.childNodes].filter(node => node instanceof Text)) {
    const entries = entriesOf(output.data).map(nodeOf);
    output.replaceWith(...entries.flatMap((entry, index) => (index ? ['\n', entry] : [entry])));
  }
}

/** Puts a hidden hint above a box, and returns it. @param {HTMLElement} box */
function addHint(box) {
  const hint = Object.assign(span('scrolls', 'Scroll sideways for more →'), { hidden: true, ariaHidden: 'true' });
  (box.closest('pre') ?? box).before(hint);
  keepMovesInside(box, () => !hint.hidden);
  return hint;
}

/** Shows a hint above each box whenever its content is too wide for it. @param {HTMLElement[]} boxes */
function hintAtScrolling(boxes) {
  const hints = boxes.map(addHint);
  const update = () => {
    // Measure all boxes first: after each change, a measurement would lay out the page again.
    const fit = boxes.map(box => box.scrollWidth <= box.clientWidth + 1);
    fit.forEach((fits, index) => {
      hints[index].hidden = fits;
      boxes[index].tabIndex = fits ? -1 : 0;
    });
  };

  const observer = new ResizeObserver(update);
  boxes.forEach(box => observer.observe(box));
  document.fonts.addEventListener('loadingdone', update);
}

/** Replaces the function from which mdBook's copy button gets its text. */
function copyOnlyCommands() {
  const page = /** @type {any} */ (window);
  const wholeText = page.playground_text;
  page.playground_text = (/** @type {Element} */ block, /** @type {boolean} */ hidden) => {
    const commands = block.querySelector(CONSOLES)?.textContent?.match(/(?<=^\$ ).*/gm);
    return commands?.join('\n') ?? wholeText(block, hidden);
  };
}

document.querySelectorAll(CONSOLES).forEach(markSentences);
hintAtScrolling(Array.from(document.querySelectorAll('main .table-wrapper, main pre > code')));
copyOnlyCommands();
