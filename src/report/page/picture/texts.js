// Measures the texts of the picture, and breaks them into lines.
'use strict';
/* global Pessimist */
Object.assign(Pessimist, (() => {

// More letters than any line has.
const LONGEST_LINE = 80;

/** @type {CanvasRenderingContext2D | null | undefined} */
let ruler;

/** Measures a text in the font that `ring.css` sets. @type {PictureParts['textWidth']} */
function textWidth(text, size, bold) {
  ruler ??= document.createElement('canvas').getContext('2d');
  if (!ruler) return text.length * size * 0.65;
  ruler.font = `${bold ? 700 : 400} 100px system-ui, "DejaVu Sans", sans-serif`;
  return ruler.measureText(text).width * size / 100;
}

/**
 * Splits a text after spaces, and before a list or a quotation. A short quotation stays in one piece, and so does a number with its
 * unit or with the word before it.
 * @param {string} text
 */
const wordsOf = text => text.match(/(?:"[^"]{0,12}"|(?:term|token) (?=\d)|\d (?=(?:m?s|times|more)\b)|=(?!["[])|[^\s=])*=?\s*/g)?.filter(Boolean) ?? [];

/**
 * Breaks words into lines. Returns null if they need more than `rows`, or if a word is too wide.
 * @param {string[]} words @param {(text: string) => boolean} fits @param {number} rows
 */
function wrap(words, fits, rows) {
  const lines = [''];
  for (const word of words) {
    if (fits((lines[lines.length - 1] + word).trim())) lines[lines.length - 1] += word;
    else if (lines.push(word) > rows || !fits(word.trim())) return null;
  }
  return lines.map(line => line.trim());
}

/**
 * Returns the lines of the first wording that fits. Leaves out whole words if the entry allows it, and never parts of a word.
 * @type {PictureParts['linesOf']}
 */
function linesOf({ texts, elides, style }, fits, rows) {
  for (const text of texts) {
    const lines = wrap(wordsOf(text), fits, rows);
    if (lines) return lines;
  }
  const words = elides ? wordsOf(texts[0]) : [];
  for (let kept = words.length - 1; kept >= 2; kept -= 1) {
    // An effect begins with its count. Other texts begin with a name and end with the latest value.
    const start = style.startsWith('effect') ? kept : 1;
    const lines = wrap([...words.slice(0, start), '… ', ...words.slice(words.length - kept + start)], fits, rows);
    if (lines) return lines;
  }
  return null;
}

/**
 * Breaks a user's text into lines: at its own breaks, after spaces, and within words that are too wide. Returns null if it needs more
 * than `rows`.
 * @param {string} text @param {(text: string) => boolean} fits @param {number} rows
 */
function breakText(text, fits, rows) {
  const lines = [''];
  for (const word of text.match(/\n|[^ \n]+ *| +/g) ?? []) {
    for (const piece of fits(word.trimEnd()) ? [word] : word) {
      if (piece !== '\n' && fits((lines[lines.length - 1] + piece).trimEnd())) lines[lines.length - 1] += piece;
      else if (lines.push(piece.replace('\n', '')) > rows) return null;
    }
  }
  return lines.map(line => line.trimEnd());
}

/**
 * Returns the lines of a user's text. It keeps its line breaks if there are enough rows, and otherwise marks them. A text that is still
 * too long loses its middle.
 * @type {PictureParts['linesOfText']}
 */
function linesOfText(text, fits, rows) {
  const letters = [...text];
  let lines = breakText(text, fits, rows);
  for (let kept = Math.min(letters.length, LONGEST_LINE * rows); !lines && kept >= 0; kept -= Math.ceil(kept / 16) || 1) {
    const end = letters.length - Math.floor(kept / 2);
    const shown = kept < letters.length ? [...letters.slice(0, Math.ceil(kept / 2)), '…', ...letters.slice(end)] : letters;
    lines = breakText(shown.join('').replaceAll('\n', '↵'), fits, rows);
  }
  return lines;
}

/** Shortens a name to a width. @type {PictureParts['shortName']} */
function shortName(name, size, width) {
  let short = name;
  while (short.length > 3 && textWidth(short, size, true) > width) short = `${short.slice(0, -2)}…`;
  return short;
}

return { linesOf, linesOfText, shortName, textWidth };
})());
