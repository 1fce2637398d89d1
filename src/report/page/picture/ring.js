// Draws one moment of a run: the nodes with their labels, what is between them, their logs, and a headline about broken properties and cuts.
'use strict';
/* global Pessimist */
Object.assign(Pessimist, (() => {
const { LINE, Legend, LogGrid, TimerArc, Traffic, after, clock, divide, drawCuts, drawLabel, entriesOf, layOut, partitionOf } = Pessimist;
const { drawRelations, shape, shortName, textWidth, timeLeft } = Pessimist;

const REDUCED_MOTION = matchMedia('(prefers-reduced-motion: reduce)');

/** One node: its body with its name, the arc of its timer, and its label. */
class Figure {
  /** @param {Film} film @param {number} node @param {SVGElement} parent @param {(node: number) => void} choose */
  constructor(film, node, parent, choose) {
    this.name = film.nodes[node][0];
    this.group = film.nodes[node][1];
    this.whole = shape('g', { tabindex: 0, role: 'button' }, parent);
    this.halo = shape('rect', { class: 'halo' }, this.whole);
    this.body = shape('rect', { class: 'body' }, this.whole);
    this.timer = film.gauges.some(gauge => gauge.node === node && gauge.kind === 'timer') ? new TimerArc(this.whole) : null;
    this.title = shape('text', { class: 'name' }, this.whole);
    this.label = shape('g', { class: 'label' }, this.whole);
    this.room = { width: 0, rows: 0, em: 0, above: false };
    this.halfWidth = 0;
    this.labelY = 0;
    this.labelBox = { x: 0, y: 0, width: 0, height: 0 };
    /** The entries that the label shows, as JSON. */
    this.drawn = '';
    this.whole.addEventListener('click', () => choose(node));
    this.whole.addEventListener('keydown', event => {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      event.stopPropagation();
      choose(node);
    });
  }

  /** Moves the node into its cell. A long name widens the body. @param {Layout} layout @param {number} node */
  place({ em, radius, cells, places }, node) {
    const cell = cells[node];
    const widest = cell.width - 1.2 * em;
    const size = Math.max(Math.min(1.05 * em, widest / textWidth(this.name, 1, true)), 0.75 * em);
    const name = shortName(this.name, size, widest + 0.5);
    this.title.textContent = name;
    this.title.setAttribute('font-size', String(size));
    this.title.setAttribute('y', String(0.36 * size));
    // The arc of a timer takes the rim of the body.
    const rim = this.timer ? 0.26 * radius : 0;
    this.halfWidth = Math.max(radius, textWidth(name, size, true) / 2 + Math.max(0.4 * em, rim + 0.25 * em));
    this.timer?.place(this.halfWidth, radius, 0.7 * rim);
    for (const [box, margin] of /** @type {[SVGElement, number][]} */ ([[this.body, -rim], [this.halo, 0.2 * em]])) {
      const [across, down] = [this.halfWidth + margin, radius + margin];
      const sizes = { x: -across, y: -down, width: 2 * across, height: 2 * down, rx: this.group === 'client' ? down / 4 : down };
      for (const [key, value] of Object.entries(sizes)) box.setAttribute(key, String(value));
    }
    this.whole.style.transform = `translate(${places[node][0]}px, ${places[node][1]}px)`;
    this.labelY = (radius + 0.25 * em) * (cell.above ? -1 : 1);
    this.label.setAttribute('transform', `translate(0 ${this.labelY})`);
    const rows = Math.floor((cell.height - 2 * radius - 0.3 * em) / (LINE * em));
    this.room = { width: cell.width - 0.6 * em, rows, em, above: cell.above };
    this.drawn = '';
  }

  /**
   * @param {NodeStatus} status @param {Entry[]} entries @param {string[]} elsewhere the styles of the entries that are not for the label
   * @param {boolean} isChosen @param {boolean} isInvolved
   */
  show(status, entries, elsewhere, isChosen, isInvolved) {
    const styles = {
      node: true, client: this.group === 'client', chosen: isChosen, involved: isInvolved,
      down: !status.up, paused: status.paused, leads: status.leads, seeks: status.role.endsWith('candidate'),
    };
    this.whole.setAttribute('class', Object.entries(styles).filter(([, applies]) => applies).map(([style]) => style).join(' '));
    this.whole.setAttribute('aria-pressed', String(isChosen));
    const told = entries.map(({ texts, dial }) => dial ? `clock ${texts[1]}` : texts[0]);
    // The name of the button is its visible text, so that voice control finds it.
    const spoken = new Set([...told, ...status.knows, ...isInvolved ? ['involved in the broken property'] : []]);
    this.whole.setAttribute('aria-description', [...spoken].join(', '));
    const written = entries.filter(({ style }) => !elsewhere.includes(style));
    const wanted = JSON.stringify(written);
    if (wanted !== this.drawn) this.labelBox = drawLabel(this.label, written, this.room);
    this.drawn = wanted;
  }

  /** Returns the boxes of the body and of the label. @param {Point} place @param {number} radius @returns {Box[]} */
  boxes([x, y], radius) {
    const body = { x: x - this.halfWidth, y: y - radius, width: 2 * this.halfWidth, height: 2 * radius };
    return [body, { ...this.labelBox, x: x + this.labelBox.x, y: y + this.labelY + this.labelBox.y }];
  }
}

/**
 * Returns the wordings of a headline about the cut links, the longest first.
 * @param {Film} film @param {Link[]} links @param {Partition | null} partition
 */
function cutWords(film, links, partition) {
  if (partition?.bridges.length) {
    const [names, sides] = [partition.bridges.map(node => film.nodes[node][0]), partition.sides.length > 2 ? 'all' : 'both'];
    const verb = names.length > 1 ? 'reach' : 'reaches';
    return [`Partition: only ${names.join(', ')} ${verb} ${sides} sides`, `Partition: the last row reaches ${sides} sides`, 'Partition'];
  }
  if (partition) return ['Partition: no message crosses the red line', 'Partition'];
  const cut = new Set(links.map(String));
  const words = links.filter(([from, to]) => from < to || !cut.has(`${to},${from}`))
    .map(([from, to]) => `${film.nodes[from][0]} ${cut.has(`${to},${from}`) ? '↔' : '→'} ${film.nodes[to][0]}`);
  const how = words.length === links.length ? ' one way' : '';
  return words.length ? [`Cut${how}: ${words.join(', ')}`, `Links cut${how}: ${words.length}`] : [];
}

/** The picture. */
class Ring {
  /** @param {Film} film @param {Nodes} nodes @param {(node: number) => void} choose */
  constructor(film, nodes, choose) {
    this.film = film;
    this.nodes = nodes;
    this.chosen = -1;
    this.svg = shape('svg', { class: 'picture', role: 'group', 'aria-label': 'the nodes and the messages between them' });
    this.cuts = shape('g', { class: 'cuts' }, this.svg);
    this.relations = shape('g', { class: 'relations' }, this.svg);
    const ways = shape('g', { class: 'ways' }, this.svg);
    this.traffic = new Traffic(film, ways, shape('g', { class: 'dots' }, this.svg));
    const figures = shape('g', {}, this.svg);
    this.grid = new LogGrid(film, this.svg);
    this.legend = new Legend(film, this.grid, this.svg);
    this.headline = shape('g', {}, this.svg);
    this.figures = film.nodes.map((_, node) => new Figure(film, node, figures, choose));
    /** The position of each node; undefined until the picture has a size. @type {Point[] | undefined} */
    this.places = undefined;
    /** @type {Scenery | undefined} */
    this.scenery = undefined;
    this.size = { width: 0, height: 0, scale: 1 };
    /** The part of the picture that the nodes have. @type {Box} */
    this.frame = { x: 0, y: 0, width: 0, height: 0 };
    /** The kinds of gauges that the arrows, the grid and the legend take from the labels. @type {GaugeKind[]} */
    this.elsewhere = [];
    /** The cut links for which the nodes are laid out. @type {Link[] | undefined} */
    this.links = undefined;
    this.time = 0;
  }

  /** Sets the size in pixels. `scale` is 1 for text of 16 pixels. @param {number} width @param {number} height */
  resize(width, height, scale = 1) {
    this.size = { width: Math.max(width, 120), height: Math.max(height, 90), scale };
    this.svg.setAttribute('viewBox', `0 0 ${this.size.width} ${this.size.height}`);
    this.svg.classList.remove('gliding');
    const top = 1.9 * this.headlineSize();
    const whole = { x: 0, y: top, width: this.size.width, height: this.size.height - top };
    const { nodes, grid, legend } = divide(this.film, whole, scale, this.grid.needs(), this.legend);
    this.frame = nodes;
    this.grid.place(grid);
    this.legend.draw(legend, grid !== null);
    // If timers have different names, each label says which one runs.
    this.elsewhere = this.legend.timers.length > 1 ? ['arrows'] : ['arrows', 'timer'];
    if (grid) this.elsewhere.push('log');
    this.arrange(this.linksAt(this.time));
  }

  /** @param {number} time */
  linksAt(time) { return this.film.cuts[after(this.film.cuts, time, cut => cut[0]) - 1]?.[1]; }

  /** Returns the size of the headline's text. */
  headlineSize() { return Math.min(Math.max(this.size.width / 40, 13 * this.size.scale), 17 * this.size.scale, this.size.height / 12); }

  /** Lays out the nodes for these cut links, and draws the cuts. @param {Link[] | undefined} links */
  arrange(links) {
    const { frame, size: { scale } } = this;
    const layout = layOut(this.film, frame, scale, partitionOf(this.film, links ?? []));
    this.figures.forEach((figure, node) => figure.place(layout, node));
    this.svg.style.fontSize = `${layout.em}px`;
    const halfWidths = this.figures.map(figure => figure.halfWidth);
    this.scenery = { layout, frame, halfWidths, taken: [], cut: new Set(links?.map(String)) };
    this.places = layout.places;
    this.links = links;
    drawCuts(this.cuts, this.scenery, links ?? []);
  }

  /**
   * Draws one moment. While time passes quickly, messages that ended after `since` are drawn as well.
   * @param {number} moment @param {number} since @param {boolean} slow
   */
  draw(moment, since, slow) {
    // The conversion from the time on the screen can end a little before the microsecond of an event.
    const time = moment + 1e-3;
    if (this.scenery && this.linksAt(time) !== this.links) {
      // Nodes glide to their sides while the film plays, and are there at once after a jump.
      this.svg.classList.toggle('gliding', time > this.time && time - this.time < this.film.flight / 4);
      this.arrange(this.linksAt(time));
    }
    this.time = time;
    if (!this.scenery) return;
    const { places, radius } = this.scenery.layout;
    const involved = this.film.alarms.filter(alarm => alarm.time <= time && moment <= alarm.until).flatMap(alarm => alarm.nodes);
    const statuses = this.figures.map((_, node) => this.nodes.at(node, time));
    const readings = this.figures.map((_, node) => this.nodes.readings(node, time));
    this.figures.forEach((figure, node) => {
      const entries = entriesOf(this.film, this.nodes, node, time, readings[node]);
      figure.show(statuses[node], entries, this.elsewhere, node === this.chosen, involved.includes(node));
      const timer = readings[node].find(({ kind }) => kind === 'timer');
      figure.timer?.show(timer && timeLeft(timer)?.share);
    });
    drawRelations(this.relations, this.scenery, readings);
    this.grid.draw(readings.map(all => all.find(({ kind }) => kind === 'log')), statuses);
    this.scenery.taken = this.figures.flatMap((figure, node) => figure.boxes(places[node], radius));
    this.drawHeadline(...this.headlineAt(time, moment));
    this.traffic.draw(this.scenery, time, since, slow, REDUCED_MOTION.matches);
  }

  /**
   * Returns the style and the wordings of the most urgent headline.
   * @param {number} time @param {number} moment @returns {[string, string[]]}
   */
  headlineAt(time, moment) {
    const past = this.film.alarms.filter(alarm => alarm.time <= time).sort((a, b) => b.time - a.time);
    const fresh = past.filter(alarm => moment <= alarm.until).map(alarm => alarm.name);
    if (fresh.length) return ['alarm', [`Broken: ${fresh.join(', ')}`, `Broken: ${fresh[0]}`, 'A property is broken']];
    // Only the end shows that no node ever has a value.
    const [[missing], end] = [this.film.missing, this.film.pace[this.film.pace.length - 1][0]];
    if (missing && time >= end) return ['notice', [`show: ${missing}`, missing, 'show: a value is missing']];
    if (this.links?.length) return ['notice', cutWords(this.film, this.links, this.scenery?.layout.partition ?? null)];
    if (!past.length) return ['notice', []];
    const when = clock(past[0].time, end);
    return ['notice', [`Broken at ${when}: ${past[0].name}`, `A property was broken at ${when}`]];
  }

  /** @param {string} style @param {string[]} wordings */
  drawHeadline(style, wordings) {
    const [size, middle] = [this.headlineSize(), this.size.width / 2];
    const widthOf = (/** @type {string} */ text) => textWidth(text, size, style === 'alarm') + size;
    const text = wordings.find(wording => widthOf(wording) <= this.size.width);
    this.headline.replaceChildren();
    this.headline.setAttribute('class', `headline ${style}`);
    if (!text) return;
    shape('rect', { x: middle - widthOf(text) / 2, y: 1, width: widthOf(text), height: 1.4 * size, rx: 0.3 * size }, this.headline);
    shape('text', { x: middle, y: 1 + 1.05 * size, 'font-size': size }, this.headline, text);
  }
}

return { Ring };
})());
