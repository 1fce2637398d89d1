// The label of a node: what it says at a time, and how that fits into the node's cell as text, bars, dials and curves.
'use strict';
/* global Pessimist */
Object.assign(Pessimist, (() => {
const { LINE, clock, fineSpan, shape } = Pessimist;

/** The kinds of gauges, the most important first. @type {GaugeKind[]} */
const KINDS = ['decision', 'lock', 'effect', 'queue', 'value', 'field', 'bound', 'estimate', 'request', 'losses', 'total'];
// The ranks of entries that are not gauges. A gauge's rank is its index in KINDS.
const RANKS = { state: -2, clock: 5.5, knows: 20, term: 21, rightClock: 22, role: 23 };
// In a larger cluster, only wrong clocks are drawn, unless the scenario asks for all.
const MOST_WITH_CLOCKS = 4;
// A queue that may be longer than this is drawn relative to the longest one so far.
const LONGEST_LIMIT = 100;
// The number of readings in a curve, and the time of one turn of a dial's hand.
const CURVE = 40;
const TURN = 60e6;

/** @param {Reading} reading @param {Nodes} nodes @param {number} time @returns {Entry} */
function gaugeEntry({ kind, text, amount, limit, past }, nodes, time) {
  const entry = { texts: [text], style: kind, rank: KINDS.indexOf(kind), elides: true };
  if (kind === 'queue') {
    const isLimited = limit > 0 && limit <= LONGEST_LIMIT;
    const texts = [...isLimited ? [`${text}: ${amount} of ${limit}`] : [], `${text}: ${amount}`, String(amount)];
    const bar = Math.min(amount / (isLimited ? limit : Math.max(nodes.longestQueue(time), 10)), 1);
    return { ...entry, texts, bar, style: limit && amount >= limit ? 'queue alarming' : 'queue' };
  }
  if (kind === 'bound') {
    // A bound is rounded up, so that it never looks smaller than it is.
    const bound = `±${fineSpan(Math.ceil(amount / 100) * 100)}`;
    return { ...entry, texts: [`${text} ${bound}`, bound], curve: curveOf(past().slice(-CURVE)) };
  }
  if (kind === 'estimate') return { ...entry, texts: [`${text} ${fineSpan(amount)}`] };
  const isAlarming = kind === 'effect' ? amount > 1 : kind === 'losses' || amount > 0;
  return { ...entry, style: isAlarming ? `${kind} alarming` : kind };
}

/** @param {FilmGauge['readings']} readings @returns {Point[] | undefined} */
function curveOf(readings) {
  const [first, last] = [readings[0][0], readings[readings.length - 1][0]];
  const highest = Math.max(1, ...readings.map(reading => reading[2]));
  return last > first ? readings.map(([time, , amount]) => [(time - first) / (last - first), amount / highest]) : undefined;
}

/** @param {Film} film @param {number | null} lead @param {number} time @returns {Entry[]} */
function clockEntries(film, lead, time) {
  if (lead === null) return [];
  const isWanted = film.all_clocks || film.nodes.length <= MOST_WITH_CLOCKS;
  const isWrong = Math.abs(lead) >= (isWanted ? 50 : 1000);
  if (!isWrong && !isWanted) return [];
  const end = film.pace[film.pace.length - 1][0];
  const [reading, error] = [time + lead, fineSpan(Math.abs(lead))];
  const texts = [
    `${reading < 0 ? '−' : ''}${clock(Math.abs(reading), end)}`,
    isWrong ? `${error} ${lead < 0 ? 'behind' : 'ahead'}` : 'on time',
    isWrong ? `${lead < 0 ? '−' : '+'}${error}` : 'on time',
  ];
  const rank = isWrong || film.all_clocks ? RANKS.clock : RANKS.rightClock;
  return [{ texts, style: isWrong ? 'timepiece wrong' : 'timepiece', rank, dial: [time, reading] }];
}

/** Returns the entries of a node's label, from top to bottom. @type {PictureParts['entriesOf']} */
function entriesOf(film, nodes, node, time) {
  const status = nodes.at(node, time);
  // Effects have happened outside of the node, so a crash does not undo them.
  const readings = nodes.readings(node, time).filter(({ kind }) => status.up || kind === 'effect' || kind === 'total');
  const entries = readings.map(reading => gaugeEntry(reading, nodes, time));
  if (status.up) entries.push(...clockEntries(film, nodes.lead(node, time), time));
  entries.sort((a, b) => a.rank - b.rank);
  // These gauges take the place of the node's first phrase, and so do the requests of a client. A node's own queue leaves room for
  // its second phrase.
  const isTold = film.nodes[node][1] === 'client' || readings.some(({ kind }) => ['value', 'field', 'queue'].includes(kind));
  const hasOwnQueue = readings.some(({ kind, limit }) => kind === 'queue' && !limit);
  const phrase = hasOwnQueue ? status.knows[1] : isTold ? undefined : status.knows[0];
  if (phrase) entries.push({ texts: [phrase], style: 'knows', rank: RANKS.knows });
  const words = nodes.words(status);
  if (words && words !== film.nodes[node][0]) {
    const isTelling = !status.up || status.paused || status.leads || status.role.endsWith('candidate');
    const rank = isTelling ? RANKS.state : status.term === null ? RANKS.role : RANKS.term;
    const texts = [words, nodes.words({ ...status, term: null }), status.paused ? 'paused' : ''].filter(Boolean);
    entries.unshift({ texts, style: 'role', rank });
  }
  return entries;
}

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
const wordsOf = text => text.match(/(?:"[^"]{0,12}"|(?:term|token) (?=\d)|\d (?=m?s\b)|=(?!["[])|[^\s=])*=?\s*/g)?.filter(Boolean) ?? [];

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
 * @param {Entry} entry @param {(text: string) => boolean} fits @param {number} rows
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

/** @typedef {{ width: number, rows: number, em: number, above: boolean }} Room */
/** @typedef {{ entry: Entry, lines: string[], rows: number, width: number }} Fitted An entry with the room that it takes. */

/** @param {Entry} entry */
const isBold = ({ style, rank }) => rank === RANKS.state || /decision|lock|effect|alarming/.test(style);

/**
 * Fits a dial with its reading and its error. In a single row, only the error is written.
 * @param {Entry} entry @param {Room} room @param {number} rows @returns {Fitted | null}
 */
function fitClock(entry, { width, em }, rows) {
  const [reading, error, shortError] = entry.texts;
  /** @type {[number, string[]][]} */
  const forms = [[2, [reading, error]], [2, [reading, shortError]], [1, [error]], [1, [shortError]]];
  // The size of a dial depends on the room and not on the text, so that the dials of a picture are alike.
  if (width > 13 * em && rows >= 5) forms.unshift([3, [reading, error]]);
  const fitted = forms.map(([height, lines]) => {
    // All digits count as zeros, so that the dial stands still while they change.
    const widest = Math.max(...lines.map(line => textWidth(line.replace(/\d/g, '0'), em, true)));
    return { entry, lines, rows: height, width: (height * LINE + 0.3) * em + widest };
  });
  return fitted.find(form => form.rows <= rows && form.width <= width) ?? null;
}

/** @param {Entry} entry @param {Room} room @param {number} rows @returns {Fitted | null} */
function fitEntry(entry, room, rows) {
  if (entry.dial) return fitClock(entry, room, rows);
  const measure = (/** @type {string} */ text) => textWidth(text, room.em, isBold(entry));
  const isOneLine = entry.bar !== undefined || entry.curve || (entry.style === 'role' && (entry.rank > 0 || rows < 3));
  const lines = linesOf(entry, text => measure(text) <= room.width, isOneLine ? 1 : Math.min(rows, 4));
  if (!lines) return null;
  const chart = entry.curve && rows > 2 ? Math.min(rows - 1, 3) : 0;
  const least = entry.bar !== undefined || chart ? Math.min(room.width, 10 * room.em) : 0;
  return { entry, lines, rows: lines.length + chart, width: Math.max(least, ...lines.map(measure)) };
}

/**
 * Shares the rows among the entries by rank. An entry leaves a row for each later gauge if it can.
 * @param {Entry[]} entries @param {Room} room
 */
function fitAll(entries, room) {
  const ranked = [...entries].sort((a, b) => a.rank - b.rank);
  let free = room.rows;
  const fitted = ranked.flatMap((entry, place) => {
    const later = ranked.slice(place + 1).filter(({ rank }) => rank < KINDS.indexOf('request')).length;
    const isWordy = entry.elides && entry.bar === undefined && !entry.curve;
    const modest = free > 0 && !isWordy ? fitEntry(entry, room, Math.max(free - later * 2, 1)) : null;
    const found = modest ?? (free > 0 ? fitEntry(entry, room, free) : null);
    free -= found?.rows ?? 0;
    return found ? [found] : [];
  });
  return entries.flatMap(entry => fitted.filter(found => found.entry === entry));
}

/**
 * Draws a dial with a hand for the seconds. A wedge reaches from the true time to the hand.
 * @param {SVGElement} group @param {[number, number]} times @param {Point} centre @param {number} radius
 */
function drawDial(group, [time, reading], [cx, cy], radius) {
  /** @param {number} micros @param {number} share */
  const tip = (micros, share) => {
    const angle = 2 * Math.PI * micros / TURN;
    return `${cx + share * radius * Math.sin(angle)} ${cy - share * radius * Math.cos(angle)}`;
  };
  shape('circle', { class: 'face', cx, cy, r: radius }, group);
  const lead = Math.max(-0.999 * TURN, Math.min(reading - time, 0.999 * TURN));
  const arc = `A${radius} ${radius} 0 ${Number(Math.abs(lead) > TURN / 2)} ${Number(lead > 0)} ${tip(time + lead, 1)}`;
  shape('path', { class: 'wedge', d: `M${cx} ${cy}L${tip(time, 1)}${arc}z` }, group);
  const hours = Array.from({ length: 12 }, (_, hour) => `M${tip(hour * TURN / 12, 0.8)}L${tip(hour * TURN / 12, 1)}`);
  shape('path', { class: 'ticks', d: hours.join('') }, group);
  shape('path', { class: 'hand', d: `M${tip(reading, -0.15)}L${tip(reading, 0.85)}` }, group);
}

/** @param {SVGElement} label @param {Fitted} fitted @param {number} top @param {number} em */
function drawEntry(label, { entry, lines, rows, width }, top, em) {
  const group = shape('g', { class: `${entry.style}${isBold(entry) ? ' bold' : ''}` }, label);
  const [line, left] = [LINE * em, -width / 2];
  let [x, y] = [0, top];
  if (entry.dial) {
    drawDial(group, entry.dial, [left + rows * line / 2, top + rows * line / 2], rows * line / 2 - 0.1 * em);
    [x, y] = [left + rows * line + 0.3 * em, top + (rows - lines.length) * line / 2];
  } else if (entry.bar !== undefined) {
    const bar = { x: left, y: top + 0.5, height: line - 1, rx: 0.2 * em };
    shape('rect', { ...bar, class: 'trough', width }, group);
    shape('rect', { ...bar, class: 'filled', width: width * entry.bar }, group);
  } else if (entry.curve && rows > lines.length) {
    const [floor, height] = [top + (rows - 0.15) * line, (rows - lines.length - 0.3) * line];
    const points = entry.curve.map(([across, up]) => `${left + across * width} ${floor - up * height}`);
    shape('path', { class: 'curve', d: `M${left} ${floor}L${points.join('L')}V${floor}z` }, group);
  } else if (/decision|lock|effect/.test(entry.style)) {
    shape('rect', { class: 'tag', x: left - 0.25 * em, y: top + 0.5, width: width + 0.5 * em, height: rows * line - 1, rx: 0.3 * em }, group);
  }
  lines.forEach((text, row) => shape('text', { x, y: y + row * line + 0.96 * em }, group, text));
}

/** Draws a label below or above the origin, and returns its box. @type {PictureParts['drawLabel']} */
function drawLabel(group, entries, room) {
  const fitted = fitAll(entries, room);
  const height = fitted.reduce((sum, { rows }) => sum + rows, 0) * LINE * room.em;
  const width = Math.max(0, ...fitted.map(found => found.width));
  const y = room.above ? -height : 0;
  group.replaceChildren();
  let top = y;
  for (const found of fitted) {
    drawEntry(group, found, top, room.em);
    top += found.rows * LINE * room.em;
  }
  return { x: -width / 2, y, width, height };
}

return { drawLabel, entriesOf, textWidth };
})());
