// Draws the logs of all nodes as a grid, with a row for each node and a column for each index, so that they can be compared.
'use strict';
/* global Pessimist */
Object.assign(Pessimist, (() => {
const { shape, shortName, textWidth } = Pessimist;

// Lengths are in units of the grid's text size: the height of the row of indexes, the least and the largest height of a row, the
// height from which a row has two lines, and the gap between two cells.
const HEAD = 1.2;
const ROW = { least: 1.3, oneLine: 1.7, twoLines: 2.3, most: 2.45 };
const GAP = 0.16;
// The size of operations and indexes, and the width of the widest operation and of the widest name.
const SMALL = 0.82;
const WIDEST = { operation: 11, name: 5 };
// Numbers of columns: the fewest that are worth a grid, those for which it asks for room for operations, and the most that it asks for.
const FEWEST = 4;
const SHORT = 8;
const MOST_WANTED = 14;
// The least number of columns that are divided between the long logs and one that has fallen behind.
const DIVISIBLE = 7;
// The number of colours for terms in `ring.css`.
const COLOURS = 6;

/** @typedef {{ node: number, isUp: boolean, leads: boolean, log: LogEnd }} Row */
/** @typedef {{ index: number, isGap: boolean, x: number, width: number, hasOperations: boolean }} Column */

/** Unpacks the detail of a gauge. A node without one has an empty log. @param {Reading['detail'] | undefined} detail @returns {LogEnd} */
function logOf(detail) {
  if (detail?.length !== 5) return { last: 0, committed: null, snapshot: 0, terms: [], operations: [] };
  const [last, committed, snapshot, terms, operations] = detail;
  return { last, committed, snapshot, terms: terms.flatMap(([term, count]) => Array(count).fill(term)), operations };
}

/** Returns the term and the operation at an index, if the film has them. @param {Film} film @param {LogEnd} log @param {number} index */
function entryAt(film, { last, terms, operations }, index) {
  const place = terms.length - 1 - (last - index);
  return place in terms ? { term: terms[place], operation: film.texts[operations[place]] ?? '' } : null;
}

/** Describes a log for a screen reader, and for a label if the grid has no room. @type {PictureParts['logWords']} */
function logWords({ detail }) {
  const { last, committed } = logOf(detail);
  if (last === 0) return ['empty log'];
  return [...committed === null ? [] : [`log to ${last}, committed to ${committed}`], `log to ${last}`];
}

class LogGrid {
  /** @param {Film} film @param {SVGElement} parent */
  constructor(film, parent) {
    this.film = film;
    this.group = shape('g', { class: 'logs', 'aria-hidden': true }, parent);
    const gauges = film.gauges.filter(gauge => gauge.kind === 'log');
    const logs = gauges.flatMap(gauge => gauge.readings.map(reading => logOf(reading[3])));
    /** @param {(log: LogEnd) => number} measure */
    const most = measure => logs.reduce((found, log) => Math.max(found, measure(log)), 0);
    this.members = gauges.map(gauge => gauge.node);
    this.hasCommits = logs.some(log => log.committed !== null);
    /** The terms of a chain only choose the colours of its blocks. */
    this.isChain = gauges.some(({ readings }) => film.texts[readings[0][1] ?? -1] === 'chain');
    this.hasTerms = !this.isChain && most(log => Math.max(0, ...log.terms)) > 0;
    this.hasSnapshots = most(log => log.snapshot) > 0;
    /** The number of columns that the film can fill. */
    this.longest = most(log => log.terms.length + Math.min(log.snapshot, 2));
    const digits = Math.max(String(most(log => Math.max(0, ...log.terms))).length, SMALL * String(most(log => log.last)).length);
    this.cellWidth = Math.max(1.6, 0.62 * digits + 0.6);
    this.hasOperations = most(log => log.operations.length) > 0;
    /** The width that the cells of any log should have together: with the operations beside the terms, and below them. */
    this.bestWidths = [false, true].map(isTall => Math.max(Math.min(this.longest, MOST_WANTED) * this.cellWidth, most(({ operations }) => {
      const widths = operations.slice(-SHORT).map(text => Math.min(textWidth(film.texts[text], SMALL, false), WIDEST.operation));
      return widths.reduce((sum, width) => sum + this.widthFor(width, isTall), 0);
    })));
    this.nameWidth = Math.min(Math.max(0, ...this.members.map(node => textWidth(film.nodes[node][0], 1, true))), WIDEST.name) + 0.5;
    /** The room of the grid and the size of its text; null if there is no room. @type {Room | null} */
    this.room = null;
    /** The rows that the grid shows, as JSON. */
    this.drawn = '';
  }

  /** Returns the width of a cell with an operation of a width. @param {number} operation @param {boolean} isTall */
  widthFor(operation, isTall) {
    return Math.max(operation + (isTall || !this.hasTerms ? 0.6 : this.cellWidth), this.cellWidth);
  }

  /** Returns the forms that the grid can take: rows of one line, and of two if there are operations. @returns {GridNeeds[]} */
  needs() {
    const height = (/** @type {number} */ row) => HEAD + this.members.length * row;
    const forms = !this.members.length ? [] : [[ROW.least, ROW.oneLine], ...this.hasOperations ? [[ROW.twoLines, ROW.most]] : []];
    return forms.map(([least, best], form) => ({
      isWhole: this.longest <= SHORT,
      least: { width: this.nameWidth + Math.min(this.longest, FEWEST) * this.cellWidth, height: height(least) },
      best: { width: this.nameWidth + this.bestWidths[form], height: height(best) },
    }));
  }

  /** @param {Room | null} room */
  place(room) {
    this.room = room;
    this.drawn = '';
    this.group.replaceChildren();
    this.group.setAttribute('font-size', String(room?.em ?? 0));
  }

  /** @param {(Reading | undefined)[]} readings the log of each node @param {NodeStatus[]} statuses */
  draw(readings, statuses) {
    if (!this.room) return;
    const rows = this.members.map(node => {
      return { node, isUp: statuses[node].up, leads: statuses[node].leads, log: logOf(readings[node]?.detail) };
    });
    const wanted = JSON.stringify(rows);
    if (wanted === this.drawn) return;
    this.drawn = wanted;
    const { box, em } = this.room;
    const pitch = Math.min((box.height / em - HEAD) / rows.length, ROW.most);
    const columns = this.columns(rows, box.width / em, pitch >= ROW.twoLines);
    this.group.replaceChildren();
    for (const { index, isGap, x, width } of columns) {
      const place = { x: box.x + (x + (width - GAP) / 2) * em, y: box.y + (HEAD - 0.35) * em };
      shape('text', { ...place, class: 'index', 'font-size': SMALL * em }, this.group, isGap ? '…' : String(index));
    }
    rows.forEach((row, place) => {
      const style = `row${row.isUp ? '' : ' faint'}${row.leads ? ' leader' : ''}`;
      const group = shape('g', { class: style, transform: `translate(${box.x} ${box.y + (HEAD + place * pitch) * em})` }, this.group);
      this.drawRow(group, row, columns, (pitch - GAP) * em, em);
    });
  }

  /**
   * Returns the last indexes, at most `most`. If a log ends before them, half of the columns are for its end; null stands for the gap.
   * @param {Row[]} rows @param {number} most
   */
  indexes(rows, most) {
    /** @param {number} last @param {number} count */
    const upTo = (last, count) => Array.from({ length: Math.min(count, last) }, (_, place) => last - Math.min(count, last) + 1 + place);
    const ends = rows.map(({ log }) => log.last);
    const last = Math.max(...ends);
    // Where all logs have a snapshot, two columns are enough to show it.
    const earliest = Math.max(1, Math.min(...rows.map(({ log }) => log.last - log.terms.length - (log.snapshot ? 1 : -1))));
    const count = Math.min(last - earliest + 1, most);
    const behind = Math.max(0, ...ends.filter(end => end <= last - count));
    if (behind === 0 || count < DIVISIBLE) return upTo(last, count);
    const early = upTo(behind, Math.floor((count - 1) / 2));
    return [...early, null, ...upTo(last, count - 1 - early.length)];
  }

  /**
   * Returns the columns that fit. The room that is left goes to operations, the latest first.
   * @param {Row[]} rows @param {number} width @param {boolean} isTall whether an operation is written below its term
   * @returns {Column[]}
   */
  columns(rows, width, isTall) {
    const indexes = this.indexes(rows, Math.min(Math.floor((width - this.nameWidth) / this.cellWidth + 1e-6), this.longest));
    const columns = indexes.map((index, place) => {
      return { index: index ?? Number(indexes[place + 1]) - 1, isGap: index === null, x: 0, width: this.cellWidth, hasOperations: false };
    });
    let free = width - this.nameWidth - columns.length * this.cellWidth + 1e-6;
    for (const column of columns.filter(({ isGap }) => !isGap).reverse()) {
      const widest = Math.max(...rows.map(({ log }) => textWidth(entryAt(this.film, log, column.index)?.operation ?? '', SMALL, false)));
      const needed = this.widthFor(widest, isTall);
      if (widest === 0 || widest > WIDEST.operation) continue;
      if (needed - column.width > free) break;
      free -= needed - column.width;
      Object.assign(column, { width: needed, hasOperations: true });
    }
    columns.reduce((x, column) => (column.x = x) + column.width, this.nameWidth);
    return columns;
  }

  /** @param {SVGElement} group @param {Row} row @param {Column[]} columns @param {number} height @param {number} em */
  drawRow(group, { node, log }, columns, height, em) {
    const baseline = height / 2 + 0.36 * em;
    const name = shortName(this.film.nodes[node][0], 1, WIDEST.name);
    shape('text', { class: 'owner bold', x: (this.nameWidth - 0.4) * em, y: baseline }, group, name);
    if (!columns.length) return;
    const left = columns[0].x * em;
    const small = { y: baseline, 'font-size': SMALL * em };
    if (log.last > 0 && log.last < columns[0].index) shape('text', { ...small, class: 'behind', x: left }, group, `ends at ${log.last}`);
    const covered = columns.filter(({ index }) => index <= log.snapshot);
    if (covered.length) {
      const width = (covered.reduce((sum, column) => sum + column.width, 0) - GAP) * em;
      const cell = shape('g', { class: 'snapshot' }, group);
      shape('rect', { x: left, width, height, rx: 0.2 * em }, cell);
      const word = ['snapshot', 'snap'].find(text => textWidth(text, SMALL * em, false) < width - 0.2 * em);
      if (word) shape('text', { ...small, x: left + width / 2 }, cell, word);
    }
    for (const column of columns.filter(({ index }) => log.snapshot < index && index <= log.last)) this.drawCell(group, log, column, height, em);
  }

  /** @param {SVGElement} row @param {LogEnd} log @param {Column} column @param {number} height @param {number} em */
  drawCell(row, log, column, height, em) {
    const x = column.x * em;
    const width = (column.width - GAP) * em;
    const termAt = { x: x + width / 2, y: height / 2 + 0.36 * em };
    if (column.isGap) {
      shape('text', { ...termAt, class: 'index' }, row, '…');
      return;
    }
    const entry = entryAt(this.film, log, column.index);
    const state = log.committed === null ? 'plain' : column.index <= log.committed ? 'committed' : 'open';
    const cell = shape('g', { class: `entry ${state} term-${(entry?.term ?? 0) % COLOURS}` }, row);
    shape('rect', { x: x + 0.5, y: 0.5, width: width - 1, height: height - 1, rx: 0.2 * em }, cell);
    const term = entry && this.hasTerms ? String(entry.term) : '';
    const operation = column.hasOperations ? entry?.operation : '';
    const operationAt = { ...termAt, y: termAt.y - 0.04 * em };
    if (term && operation && height >= (ROW.twoLines - GAP) * em - 1e-6) {
      termAt.y -= 0.48 * em;
      operationAt.y += 0.42 * em;
    } else if (term && operation) {
      termAt.x = x + (this.cellWidth - 0.5) / 2 * em;
      operationAt.x += (this.cellWidth - 0.7) / 2 * em;
    }
    if (term) shape('text', { ...termAt, class: 'bold' }, cell, term);
    if (operation) shape('text', { ...operationAt, 'font-size': SMALL * em }, cell, operation);
  }
}

return { LogGrid, logWords };
})());
