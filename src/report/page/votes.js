// The vote of a class on one question, without a server.
//
// Each option has a short code, which follows from the run and the question alone. So a student's phone and the
// lecturer's page compute the same codes, and students send them through any channel that the class already has.
//
// The page cannot tell two students from one who posts twice, so votes are for discussion and not for marks.
'use strict';
/* global Pessimist */
/* exported PessimistVote */
const PessimistVote = (() => {

// A code has two letters and two digits. Without vowels it spells no word, and without 0 and 1 it is not misread.
const LETTERS = 'BCDFGHJKLMNPQRSTVWXZ';
const DIGITS = '23456789';
const CODES = LETTERS.length ** 2 * DIGITS.length ** 2;
/** The distance between the codes of two options. It has no factor in common with `CODES`, so no two options share a code. */
const STRIDE = 7919;
// Some scripts have no spaces between words, so only a Latin letter continues a code.
const CODE_IN_CHAT = new RegExp(`(?<![\\p{sc=Latin}\\d])([${LETTERS}]{2})([ -]?)([${DIGITS}]{2})(?![\\p{sc=Latin}\\d])`, 'gu');
/**
 * The ways in which a chat repeats a message: `Replying to "KD47"`, `Liked “KD47”`, or a line after `>`. The words depend on the chat's
 * language, so any word before a quotation counts. After a name and a colon, and after "is" or "code", a quotation is the student's own message.
 */
const QUOTATION = /(?<=[\p{L}\p{Extended_Pictographic}] +)(?<!\b(?:is|ist|est|es|code|answer) +)["“„«「][^\n]*["”“»」]|^[ \t]*>.*/gmu;
/** The heading with which a chat announces a message that follows: `KD47 by Ann`. */
const HEADING = /^(.+?)(?:\.\.\.)? (?:by|von|par|de) .+\n(?=(?:.*\n){0,4}\1)/gm;

/**
 * Returns the FNV-1a hash of a text.
 * @param {string} text
 */
function hash(text) {
  return new TextEncoder().encode(text).reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193) >>> 0, 0x811c9dc5);
}

/** @param {number} number */
function spell(number) {
  let rest = number % CODES;
  return [LETTERS, LETTERS, DIGITS, DIGITS].map(signs => {
    const sign = signs[rest % signs.length];
    rest = Math.floor(rest / signs.length);
    return sign;
  }).join('');
}

return class Vote {
  /**
   * @param {Film} film
   * @param {number} number
   */
  constructor(film, number) {
    const { text, options } = film.questions[number];
    const identity = hash(JSON.stringify([film.digest, film.seed, number, text, options]));
    this.options = options;
    this.codes = options.map((_, option) => spell(identity + option * STRIDE));
    this.key = `vote ${identity}`;
    const [chat, ...hands] = Pessimist.recall(this.key)?.split('\0') ?? [''];
    /** The text that the lecturer has pasted. */
    this.chat = chat;
    /** The number of hands that the lecturer has counted for each option. */
    this.hands = options.map((_, option) => Number(hands[option]) || 0);
  }

  /** Keeps the vote for a reload of the page. */
  save() {
    Pessimist.remember(this.key, [this.chat.replaceAll('\0', ' '), ...this.hands].join('\0'));
  }

  /**
   * Returns the codes in a text, each with its option, or -1 if it is not this question's.
   * @param {string} text
   */
  codesIn(text) {
    const found = [...text.toUpperCase().matchAll(CODE_IN_CHAT)];
    return found.map(([, letters, gap, digits]) => ({ option: this.codes.indexOf(letters + digits), hasGap: gap !== '' }));
  }

  /** Returns the votes for each option and their sum. Also counts the codes that are no votes: those of other questions, and quoted ones. */
  tally() {
    // This gives full-width letters their usual form.
    const chat = this.chat.normalize('NFKC').replace(HEADING, '');
    const posted = this.codesIn(chat.replace(QUOTATION, '\n'));
    const counts = this.hands.map((hands, option) => hands + posted.filter(code => code.option === option).length);
    // With a gap it is more likely ordinary text, such as "PM 25".
    const foreign = posted.filter(({ option, hasGap }) => option < 0 && !hasGap).length;
    const quoted = this.codesIn(chat.match(QUOTATION)?.join('\n') ?? '').filter(({ option }) => option >= 0).length;
    return { counts, total: counts.reduce((sum, count) => sum + count, 0), foreign, quoted };
  }
};
})();
