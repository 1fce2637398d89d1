// The rules that the nodes apply at the instant at which the player is paused.
'use strict';
/* exported pessimistRulesAt */
const pessimistRulesAt = (() => {

/** Maximum number of lines, so that the picture keeps its room. */
const MOST_LINES = 2;

/** @typedef {{ node: number, text: string, tone: string }} Rule */

/**
 * Returns the number of letters at the start that two texts share, whatever their case.
 * @param {string} one
 * @param {string} other
 */
function sharedStart(one, other) {
  const [mine, theirs] = [one.toLowerCase(), other.toLowerCase()];
  let length = 0;
  while (length < mine.length && mine[length] === theirs[length]) length += 1;
  return length;
}

/**
 * Returns the position at which the name of a rule ends: at the colon, or, in a sentence about a broken rule, at the second comma.
 * @param {string} text
 */
const endOfName = text => (text.includes(': ') ? text.indexOf(': ') : text.split(', ', 2).join(', ').length - 1);

/**
 * Returns the rule that a line of the story tells, if there is one. The story has its own words after the rule's name, and begins them
 * with the node. So if several nodes apply that rule, the longest common start decides.
 * @param {string} line
 * @param {Rule[]} rules
 */
function toldBy(line, rules) {
  const named = rules.filter(({ text }) => sharedStart(text, line) > endOfName(text));
  return named.sort((a, b) => sharedStart(b.text, line) - sharedStart(a.text, line))[0];
}

/**
 * Returns the rules of an instant, each text once.
 * @param {Film} film
 * @param {number} time
 * @returns {Rule[]}
 */
function appliedAt(film, time) {
  const rules = film.rules.filter(([at]) => at === time).map(([, node, text, tone]) => ({ node, text: film.texts[text], tone }));
  return [...new Map(rules.map(rule => [rule.text, rule])).values()];
}

/**
 * Returns the lines for the rules of an instant, and whether these rules are all routine.
 * @param {Film} film
 * @param {number} time
 * @param {number} chosen the node whose rules the user wants to see, or -1
 * @param {string[]} told the lines that the caption has already
 */
function rulesAt(film, time, chosen, told) {
  const all = appliedAt(film, time);
  const rules = chosen < 0 ? all : all.filter(({ node }) => node === chosen);
  if (all.length && !rules.length) {
    const text = `${film.nodes[chosen][0]} applies no rule at this instant.`;
    return { lines: [{ node: chosen, text, tone: 'routine' }], more: 0, isRoutine: true };
  }

  // A broken rule is never left out. Of a heartbeat, one line is enough.
  const news = rules.filter(({ tone }) => tone !== 'routine');
  const ranked = [...news.filter(({ tone }) => tone === 'broken'), ...news.filter(({ tone }) => tone !== 'broken')];
  const toldRules = told.map(line => toldBy(line, all));
  const untold = (news.length ? ranked : rules.slice(0, 1)).filter(rule => !toldRules.includes(rule));

  // The rules of a chosen node are all shown.
  const lines = chosen < 0 ? untold.slice(0, MOST_LINES) : untold;
  return { lines, more: untold.length - lines.length, isRoutine: !news.length };
}

return rulesAt;
})();
