// Draws what is between the nodes: messages, relations, cut links, and the walls of a partition.
'use strict';
/* global Pessimist */
Object.assign(Pessimist, (() => {
const { after, shape, textWidth } = Pessimist;

const OUTCOMES = ['arrived', 'lost', 'refused', 'under way'];
// Each kind of message has a colour that is easy to distinguish on light and dark pages.
const COLOURS = ['#2f7de1', '#d9730d', '#2e9b62', '#a05bd6', '#d64580', '#0b96a8', '#a08412', '#7d8590'];
// Maximum number of messages whose kind is written next to them.
const MOST_NAMED = 6;

/** @typedef {(share: number) => Point} Way The points from the sender's rim, at 0, to the receiver's, at 1. */

/** @param {Point} a @param {Point} b @param {number} share @returns {Point} */
const mix = (a, b, share) => [a[0] + (b[0] - a[0]) * share, a[1] + (b[1] - a[1]) * share];

/** @param {Point} a @param {Point} b */
const distance = (a, b) => Math.hypot(b[0] - a[0], b[1] - a[1]);

/** @param {Box} a @param {Box} b */
const overlap = (a, b) => a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

/** @param {Box} a @param {Box} b */
const isWithin = (a, b) => a.x >= b.x && a.y >= b.y && a.x + a.width <= b.x + b.width + 0.5 && a.y + a.height <= b.y + b.height;

/**
 * Returns the way between two nodes. It bends around a node or a label that lies between them.
 * @param {Scenery} scenery @param {number} from @param {number} to @returns {Way}
 */
function wayBetween({ layout: { places, radius, cells }, halfWidths, frame }, from, to) {
  const [a, b] = [places[from], places[to]];
  const length = distance(a, b) || 1;
  const isBlocked = places.some((place, node) => {
    const share = ((place[0] - a[0]) * (b[0] - a[0]) + (place[1] - a[1]) * (b[1] - a[1])) / length ** 2;
    return node !== from && node !== to && share > 0 && share < 1 && distance(place, mix(a, b, share)) < radius;
  });
  const middle = mix(a, b, 0.5);
  const [nx, ny] = [(a[1] - b[1]) / length, (b[0] - a[0]) / length];
  const inwards = nx * (frame.x + frame.width / 2 - middle[0]) + ny * (frame.y + frame.height / 2 - middle[1]) < 0 ? -1 : 1;
  const upper = cells[a[1] < b[1] ? from : to];
  const isBelowLabel = !upper.above && Math.abs(a[0] - b[0]) < upper.width / 3 && Math.abs(a[1] - b[1]) < 1.5 * upper.height;
  // Around a label, the way stays on the side of the lower node. Otherwise it would seem to lead to the node on the other side.
  const offset = (a[1] < b[1] ? b[0] - a[0] : a[0] - b[0]) * Math.sign(nx);
  const side = Math.abs(offset) > radius ? Math.sign(offset) : inwards;
  const bend = isBelowLabel ? side * Math.min(upper.width, 9 * radius) : isBlocked ? inwards * 3.6 * radius : 0;
  /** @type {Point} */
  const control = [middle[0] + nx * bend, middle[1] + ny * bend];
  const [start, end] = [from, to].map(node => {
    const [dx, dy] = [control[0] - places[node][0], control[1] - places[node][1]];
    return mix(places[node], control, Math.min(1.15 / Math.hypot(dx / halfWidths[node], dy / radius), 1));
  });
  return share => mix(mix(start, control, share), mix(control, end, share), share);
}

/** Returns a part of a way as the data of a path. @param {Way} way @param {number} from @param {number} to */
const stretch = (way, from, to) => `M${Array.from({ length: 9 }, (_, step) => way(from + (to - from) * step / 8).join(' ')).join('L')}`;

/** Returns the tip of an arrow on a way as the data of a path. @param {Way} way @param {number} share @param {number} size */
function arrowTip(way, share, size) {
  const [tip, before] = [way(share), way(share - 0.02)];
  const [dx, dy] = [0, 1].map(axis => (tip[axis] - before[axis]) / (distance(before, tip) || 1) * size);
  return `M${tip[0] - dx - dy * 0.6} ${tip[1] - dy + dx * 0.6}L${tip.join(' ')}L${tip[0] - dx + dy * 0.6} ${tip[1] - dy - dx * 0.6}`;
}

/** @param {Point} centre @param {number} size */
const cross = ([x, y], size) => shape('path', { class: 'cross', d: `M${x - size} ${y - size}l${2 * size} ${2 * size}m0 ${-2 * size}l${-2 * size} ${2 * size}` });

/** Returns the horizontal position of each wall. @param {Layout} layout */
const walls = ({ sides }) => sides.slice(1).map((side, place) => (sides[place].x + sides[place].width + side.x) / 2);

/** @param {SVGElement} group @param {Layout} layout */
function drawSides(group, layout) {
  const { em, sides } = layout;
  for (const side of sides) shape('rect', { ...side, class: 'island', rx: 0.7 * em }, group);
  const teeth = Math.max(Math.round(sides[0].height / em), 2);
  for (const x of walls(layout)) {
    const corners = Array.from({ length: teeth + 1 }, (_, tooth) => `${x + (tooth % 2 - 0.5) * 0.6 * em} ${sides[0].y + sides[0].height * tooth / teeth}`);
    shape('path', { class: 'wall', d: `M${corners.join('L')}` }, group);
  }
}

/**
 * Draws a partition as sides with a wall between them, and any other cut link as a line with a gap. If a link is cut in one
 * direction, an arrow ends at the gap, and a second arrow shows the direction that works.
 * @type {PictureParts['drawCuts']}
 */
function drawCuts(group, scenery, links) {
  group.replaceChildren();
  if (scenery.layout.partition) return drawSides(group, scenery.layout);
  const { cut, layout: { em } } = scenery;
  for (const [from, to] of links) {
    const isOneWay = !cut.has(`${to},${from}`);
    if (from === to || (!isOneWay && from > to)) continue;
    const way = wayBetween(scenery, from, to);
    const length = distance(way(0), way(1)) || 1;
    const gap = Math.min(0.9 * em / length, 0.3);
    const rest = isOneWay ? arrowTip(way, 0.5 - gap, 0.55 * em) : stretch(way, 0.5 + gap, 1);
    shape('path', { class: 'severed', d: stretch(way, 0, 0.5 - gap) + rest }, group);
    group.append(cross(way(0.5), 0.38 * em));
    if (!isOneWay) continue;
    const [dx, dy] = [way(1)[1] - way(0)[1], way(0)[0] - way(1)[0]].map(part => part / length * 0.85 * em);
    /** @type {Way} */
    const back = share => [way(1 - share)[0] + dx, way(1 - share)[1] + dy];
    shape('path', { class: 'working', d: stretch(back, 0.04, 0.96) + arrowTip(back, 0.96, 0.5 * em) }, group);
  }
}

/** Draws an arrow from each node to the others that a field of it names. @type {PictureParts['drawRelations']} */
function drawRelations(group, scenery, readings) {
  group.replaceChildren();
  readings.forEach((own, from) => own.filter(({ kind }) => kind === 'arrows').forEach(({ detail }, place) => {
    for (const to of detail?.length === 1 ? detail[0].filter(node => node !== from) : []) {
      const way = wayBetween(scenery, from, to);
      const d = stretch(way, 0.02, 0.98) + arrowTip(way, 0.98, 0.65 * scenery.layout.em);
      shape('path', { class: place ? 'relation further' : 'relation', d }, group);
    }
  }));
}

/**
 * Returns the share of its way at which a lost message disappears: at the first wall between two sides, or half way.
 * @param {Layout} layout @param {Way} way @param {number} from @param {number} to
 */
function lostAt(layout, way, from, to) {
  if (!layout.partition || [from, to].some(node => layout.partition?.bridges.includes(node))) return 0.5;
  const shares = walls(layout).map(x => (x - way(0)[0]) / (way(1)[0] - way(0)[0])).filter(share => share > 0 && share < 1);
  return shares.length ? Math.min(...shares) : 0.5;
}

/**
 * Writes the kind of a message and its stamp next to it, where they cover nothing. Adds their box to `taken`.
 * @param {string} kind @param {string} stamp @param {Point} point @param {Scenery} scenery @param {Box[]} taken
 */
function nameAt(kind, stamp, [x, y], { layout, frame }, taken) {
  const size = Math.max(0.85 * layout.em, Math.min(layout.em, 12));
  const [width, height] = [textWidth(kind, size, false) + textWidth(stamp, size, true) + 0.6 * size, 1.3 * size];
  const left = Math.max(frame.x, Math.min(x - width / 2, frame.x + frame.width - width));
  const boxes = [y - height - 0.45 * size, y + 0.45 * size].map(top => ({ x: left, y: top, width, height }));
  // A stamp is what its lesson is about, so it also tries the sides.
  if (stamp) boxes.push(...[x + 0.45 * size, x - width - 0.45 * size].map(side => ({ x: side, y: y - height / 2, width, height })));
  const box = boxes.find(box => isWithin(box, frame) && !taken.some(other => overlap(box, other)));
  if (!box) return null;
  taken.push(box);
  const name = shape('text', { x: box.x + width / 2, y: box.y + size, class: 'kind', 'font-size': size }, null, kind);
  if (stamp) shape('tspan', { class: 'stamp bold' }, name, stamp);
  return name;
}

/** The messages in flight. */
class Traffic {
  /** @param {Film} film @param {SVGElement} ways @param {SVGElement} dots */
  constructor(film, ways, dots) {
    this.film = film;
    this.ways = ways;
    this.dots = dots;
    this.stamps = new Map(film.stamps.map(([event, text]) => [event, film.texts[text]]));
    this.longest = film.messages.reduce((longest, message) => Math.max(longest, message[2] - message[1]), film.flight);
  }

  /**
   * Returns the messages that are visible between two times, the latest first, each with the share of its way that it has covered.
   * @param {number} since @param {number} time
   */
  visible(since, time) {
    const { messages, flight } = this.film;
    const linger = flight * 0.6;
    const sentBy = (/** @type {number} */ instant) => after(messages, instant, message => message[1]);
    return messages.slice(sentBy(since - this.longest - linger), sentBy(time)).reverse().flatMap(message => {
      const [event, sent, ended, from, to, kind] = message;
      const outcome = OUTCOMES[message[6]];
      // A message whose end is unknown never arrives.
      const end = outcome === 'lost' ? sent + flight * 0.5 : outcome === 'under way' ? Infinity : Math.max(ended, sent + 1);
      if ((outcome === 'arrived' ? end : end + linger) < since || from === to) return [];
      const share = end === Infinity ? Math.min((time - sent) / (flight * 2), 0.5) : Math.min((time - sent) / (end - sent), 1);
      const stamp = this.stamps.get(event) ?? '';
      return [{ event, sent, from, to, kind, stamp, share, isLost: outcome === 'lost', hasFailed: time >= end && outcome !== 'arrived' }];
    });
  }

  /**
   * Draws the messages as moving dots, or as arrows that stand `still`. While time passes quickly, draws only their ways.
   * @param {Scenery} scenery @param {number} time @param {number} since @param {boolean} slow @param {boolean} still
   */
  draw(scenery, time, since, slow, still) {
    const { em } = scenery.layout;
    const [taken, named] = [[...scenery.taken], new Set()];
    const [ways, dots, names] = /** @type {SVGElement[][]} */ ([[], [], []]);
    // Ways that come and go quickly would flicker.
    for (const { event, sent, from, to, kind, stamp, share, isLost, hasFailed } of still && !slow ? [] : this.visible(since, time)) {
      const colour = COLOURS[kind % COLOURS.length];
      const way = wayBetween(scenery, from, to);
      const whole = isLost ? lostAt(scenery.layout, way, from, to) : 1;
      // A message that a cut link holds back waits before the cut.
      const limit = !isLost && scenery.cut.has(`${from},${to}`) ? 0.7 * lostAt(scenery.layout, way, from, to) : 1;
      const reached = Math.min(!slow || hasFailed ? whole : still ? Math.min(whole, 0.7) : share * whole, limit);
      ways.push(shape('path', { d: stretch(way, 0, reached), stroke: colour }));
      if (!slow) continue;
      const [cx, cy] = way(reached);
      if (hasFailed) dots.push(cross([cx, cy], 0.35 * em));
      else if (still) dots.push(shape('path', { class: 'tip', d: arrowTip(way, reached, 0.7 * em), stroke: colour }));
      else dots.push(shape('circle', { cx, cy, r: 0.4 * em, fill: colour }));
      if (!hasFailed) dots.push(shape('rect', { x: cx - em, y: cy - em, width: 2 * em, height: 2 * em, fill: 'transparent', 'data-message': event }));
      const batch = `${from} ${kind} ${sent} ${stamp}`;
      if (named.has(batch) || named.size >= MOST_NAMED) continue;
      const words = stamp ? `${this.film.kinds[kind]} ` : this.film.kinds[kind];
      const name = nameAt(words, stamp, [cx, cy], scenery, taken) ?? (stamp ? nameAt('', stamp, [cx, cy], scenery, taken) : null);
      if (!name) continue;
      named.add(batch);
      names.push(name);
    }
    this.ways.replaceChildren(...ways);
    this.dots.replaceChildren(...dots, ...names);
  }
}

return { Traffic, drawCuts, drawRelations };
})());
