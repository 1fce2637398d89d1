// Explains the signs of the picture that have no words of their own: the arcs of timers, the arrows of relations, and the cells of logs.
'use strict';
/* global Pessimist */
Object.assign(Pessimist, (() => {
const { TimerArc, shape, textWidth } = Pessimist;

// The height of a line, the width of a sign with the space after it, and the space between two items, in units of the text's size.
const LEGEND_LINE = 1.45;
const SIGN = 1.45;
const SPACE = 0.9;

/** @typedef {{ style: string, text: string }} Item */

class Legend {
  /** @param {Film} film @param {LogGrid} grid @param {SVGElement} parent */
  constructor(film, grid, parent) {
    this.group = shape('g', { class: 'legend', 'aria-hidden': true }, parent);
    /** @param {GaugeKind} kind */
    const namesOf = kind => {
      const texts = film.gauges.filter(gauge => gauge.kind === kind).flatMap(gauge => gauge.readings.map(reading => reading[1]));
      return [...new Set(texts)].flatMap(text => text === null ? [] : [film.texts[text]]);
    };
    this.timers = namesOf('timer');
    this.relations = namesOf('arrows').map((text, place) => ({ style: place ? 'relation further' : 'relation', text, isShown: true }));
    this.grid = grid;
  }

  /** Returns the items in lines of at most a width, each with its position. @param {number} width @param {boolean} hasGrid */
  lines(width, hasGrid) {
    const { isChain, hasTerms, hasCommits, hasSnapshots } = this.grid;
    const ofLogs = [
      { style: 'entry plain', text: hasTerms ? 'entry of term 2' : isChain ? 'block' : 'log entry', isShown: hasTerms || !hasCommits },
      { style: 'entry committed', text: 'committed', isShown: hasCommits },
      { style: 'entry open', text: 'not committed', isShown: hasCommits },
      { style: 'snapshot', text: 'snapshot', isShown: hasSnapshots },
    ];
    const timer = { style: 'timer', text: this.timers.length > 1 ? 'timer' : this.timers[0], isShown: this.timers.length > 0 };
    /** @type {(Item & { x: number, end: number })[][]} */
    const lines = [];
    for (const { style, text } of [...hasGrid ? ofLogs : [], timer, ...this.relations].filter(item => item.isShown)) {
      const length = SIGN + textWidth(text, 1, false);
      const x = (lines.at(-1)?.at(-1)?.end ?? Infinity) + SPACE;
      if (x + length <= width) lines[lines.length - 1].push({ style, text, x, end: x + length });
      else lines.push([{ style, text, x: 0, end: length }]);
    }
    return lines;
  }

  /**
   * Returns the height that the legend needs in a width, or infinity if an item is too wide. Both are in units of its text.
   * @param {number} width @param {boolean} hasGrid
   */
  height(width, hasGrid) {
    const lines = this.lines(width, hasGrid);
    return lines.flat().some(item => item.end > width) ? Infinity : lines.length * LEGEND_LINE;
  }

  /** @param {Room | null} room @param {boolean} hasGrid */
  draw(room, hasGrid) {
    this.group.replaceChildren();
    if (!room) return;
    const { box, em } = room;
    this.group.setAttribute('font-size', String(em));
    const lines = this.lines(box.width / em + 1e-6, hasGrid);
    const left = box.x + (box.width - Math.max(...lines.flat().map(item => item.end)) * em) / 2;
    lines.forEach((line, row) => line.forEach(({ style, text, x }) => {
      const middle = `translate(${left + (x + 0.55) * em} ${box.y + (row + 0.55) * LEGEND_LINE * em})`;
      const item = shape('g', { transform: middle }, this.group);
      this.drawSign(item, style, em);
      shape('text', { class: 'meaning', x: (SIGN - 0.55) * em, y: 0.36 * em }, item, text);
    }));
  }

  /** @param {SVGElement} item @param {string} style @param {number} em */
  drawSign(item, style, em) {
    if (style === 'timer') {
      const arc = new TimerArc(item);
      arc.place(0.55 * em, 0.55 * em, 0.24 * em);
      arc.show(0.7);
      return;
    }
    if (style.startsWith('relation')) {
      shape('path', { class: style, d: `M${-0.55 * em} 0H${0.55 * em}m${-0.4 * em} ${-0.3 * em}l${0.4 * em} ${0.3 * em}l${-0.4 * em} ${0.3 * em}` }, item);
      return;
    }
    const sign = shape('g', { class: style }, item);
    shape('rect', { x: -0.55 * em, y: -0.58 * em, width: 1.1 * em, height: 1.16 * em, rx: 0.2 * em }, sign);
    if (style === 'entry plain' && this.grid.hasTerms) shape('text', { class: 'bold', y: 0.32 * em, 'font-size': 0.88 * em }, sign, '2');
  }
}

return { Legend };
})());
