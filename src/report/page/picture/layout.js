// Gives each node a cell of the picture: in a ring, or side by side with its own group during a partition. Cells do not overlap, and
// a node draws only within its cell, so no two labels can collide.
'use strict';
/* global Pessimist */
Object.assign(Pessimist, (() => {

// The height of a line of text and of a node's body, and the width of a comfortable label, in units of the text's size.
const LINE = 1.25;
const BODY = 2.7;
const LABEL = 10;
// Maximum number of nodes in a ring, and of sides next to each other.
const MOST_IN_RING = 18;
const MOST_SIDES = 4;

/** @typedef {{ width: number, height: number, em: number }} Wish The size that a cell should have. */

/** @param {Film} film @param {number} node */
const isClient = (film, node) => film.nodes[node][1] === 'client';

/** @param {number} value @param {number} least @param {number} most */
const clamp = (value, least, most) => Math.max(least, Math.min(value, most));

/**
 * Returns the partition that the cut links form, or null if they are better drawn one by one.
 * @param {Film} film @param {Link[]} links @returns {Partition | null}
 */
function partitionOf(film, links) {
  const all = film.nodes.map((_, node) => node);
  const cut = new Set(links.map(String));
  const touched = all.filter(node => links.some(link => link.includes(node)));
  const bridges = all.filter(node => !touched.includes(node));
  /** @type {number[][]} */
  const sides = [];
  for (const node of touched) {
    const side = sides.find(([first]) => !cut.has(`${first},${node}`));
    if (side) side.push(node); else sides.push([node]);
  }
  const sideOf = all.map(node => sides.findIndex(side => side.includes(node)));
  const isClean = touched.every(a => touched.every(b => a === b || cut.has(`${a},${b}`) === (sideOf[a] !== sideOf[b])));
  const isOneLink = touched.length === 2 && bridges.some(node => !isClient(film, node));
  return isClean && !isOneLink && sides.length > 1 && sides.length <= MOST_SIDES ? { sides, bridges } : null;
}

/**
 * Returns the ways to put nodes into rows, each as the number of nodes in each row. A ring has two nodes in each inner row.
 * @param {number} count @param {boolean} isSide
 */
function shapesOf(count, isSide) {
  /** @type {number[][]} */
  const shapes = count <= 2 ? [[count]] : [];
  if (isSide && count <= 4) shapes.push(Array(count).fill(1));
  for (let inner = 0; count > 2 && count <= MOST_IN_RING && 2 * inner <= count - 2; inner += 1) {
    const outer = count - 2 * inner;
    shapes.push([Math.floor(outer / 2), ...Array(inner).fill(2), Math.ceil(outer / 2)]);
  }
  for (let columns = 3; count > MOST_IN_RING && columns < count; columns += 1) {
    shapes.push(Array.from({ length: Math.ceil(count / columns) }, (_, row) => Math.min(columns, count - row * columns)));
  }
  return shapes;
}

/**
 * Returns the shape whose cells come closest to the wish. Nodes in a line hide each other's messages, so long rows count less.
 * @param {number[][]} shapes @param {Box} box @param {Wish} wish
 */
function bestShape(shapes, box, wish) {
  /** @param {number[]} rows */
  const score = rows => {
    const longest = Math.max(...rows);
    const fit = Math.min(1, box.width / longest / wish.width) * Math.min(1, box.height / rows.length / wish.height) ** 1.5;
    const inLine = longest === 1 ? rows.length : longest;
    return fit * (1 - 0.1 * clamp(inLine - 2, 0, 3)) - 0.001 * rows.length;
  };
  return shapes.reduce((best, rows) => score(rows) > score(best) ? rows : best);
}

/**
 * Returns the cells of each row, from left to right.
 * @param {number[]} rows @param {Box} box @param {Wish} wish @returns {Cell[][]}
 */
function cellsOf(rows, box, wish) {
  // Two rows have their labels outside, so that the messages between them cross no text.
  const facing = rows.length === 2 && rows[1] > 1 && box.height > 2 * (BODY + 3 * LINE + 1.5) * wish.em;
  const height = Math.min(wish.height, (box.height - (facing ? 3 * wish.em : 0)) / rows.length);
  const pitch = rows.length > 1 ? Math.min((box.height - height) / (rows.length - 1), 3 * wish.height) : 0;
  const top = box.y + (box.height - height - pitch * (rows.length - 1)) / 2;
  return rows.map((count, row) => {
    const isInner = count === 2 && row > 0 && row < rows.length - 1;
    const widest = (rows.length > 2 && count > 1 ? 1.25 : 2) * wish.width;
    const width = Math.min(box.width / (isInner ? 2.3 : count), widest);
    const spread = isInner ? box.width - width : rows.length > 2 ? box.width / (count + 0.8) : box.width / count;
    const step = Math.max(width, Math.min(spread, 5 * wish.width));
    const above = facing && row === 0;
    const room = above ? height : row < rows.length - 1 && !facing ? pitch : box.y + box.height - top - row * pitch;
    return Array.from({ length: count }, (_, place) => {
      const x = box.x + box.width / 2 + (place - (count - 1) / 2) * step - width / 2;
      return { x, y: top + row * pitch, width, height: room, above };
    });
  });
}

/**
 * Puts nodes into a box, clockwise, with the clients together at the bottom.
 * @param {Film} film @param {number[]} members @param {number[][]} shapes @param {Box} box @param {Wish} wish @param {Cell[]} cells
 */
function arrange(film, members, shapes, box, wish, cells) {
  const rows = cellsOf(bestShape(shapes, box, wish), box, wish);
  const clients = members.filter(node => isClient(film, node));
  const order = [...members.filter(node => !clients.includes(node)), ...clients];
  const [inner, bottom] = [rows.slice(1, -1), rows[rows.length - 1]];
  if (rows.length === 1 || bottom.length + rows[0].length + 2 * inner.length !== order.length || order.length > MOST_IN_RING) {
    rows.flat().forEach((cell, place) => { cells[order[place]] = cell; });
    return;
  }
  const ring = [...rows[0], ...inner.map(row => row[1]), ...[...bottom].reverse(), ...inner.map(row => row[0]).reverse()];
  const middleOfBottom = rows[0].length + inner.length + (bottom.length - 1) / 2;
  const turn = clients.length ? Math.round(middleOfBottom - (order.length - (clients.length + 1) / 2)) : 0;
  order.forEach((node, place) => { cells[node] = ring[(place + turn + ring.length) % ring.length]; });
}

/**
 * Puts the sides next to each other, and the bridges below them. Returns the box of each side.
 * @param {Film} film @param {Partition} partition @param {Box} frame @param {Wish} wish @param {Cell[]} cells
 */
function arrangeSides(film, { sides, bridges }, frame, wish, cells) {
  const [wall, margin] = [1.3 * wish.em, 0.3 * wish.em];
  const below = bridges.length ? Math.min((BODY + 2 * LINE + 0.4) * wish.em, frame.height * 0.28) : 0;
  const weights = sides.map(side => Math.max(side.length, 1.4) ** 0.6);
  const unit = (frame.width - wall * (sides.length - 1)) / weights.reduce((sum, weight) => sum + weight);
  let x = frame.x;
  const boxes = sides.map((side, place) => {
    const box = { x, y: frame.y, width: unit * weights[place], height: frame.height - below - (below && margin) };
    const inside = { ...box, y: box.y + margin, height: box.height - margin };
    arrange(film, side, shapesOf(side.length, true), inside, wish, cells);
    x += box.width + wall;
    return box;
  });
  const strip = { ...frame, y: frame.y + frame.height - below, height: below };
  if (bridges.length) arrange(film, bridges, [[bridges.length]], strip, wish, cells);
  return boxes;
}

/**
 * Estimates the number of lines of the longest label.
 * @param {Film} film
 */
function linesWanted(film) {
  /** @type {Partial<Record<GaugeKind, number>>} */
  const added = { bound: 3.5, clock: 2, effect: 1.5, value: 1.5, text: 2, lease: 1, request: 0, phrase: 0, remark: 0, log: 0, timer: 0, arrows: 0 };
  if (film.curves.length) added.queue = 3.5;
  const lines = film.nodes.map(() => 3);
  for (const { node, kind } of film.gauges) lines[node] += added[kind] ?? 0.5;
  return Math.min(Math.ceil(Math.max(...lines)), 9);
}

/** @type {PictureParts['layOut']} */
function layOut(film, frame, scale, partition) {
  const lines = linesWanted(film);
  /** @param {number} em */
  const attempt = em => {
    const wish = { em, width: LABEL * em, height: (BODY + 0.4 + lines * LINE) * em };
    /** @type {Cell[]} */
    const cells = [];
    const all = film.nodes.map((_, node) => node);
    if (!partition) arrange(film, all, shapesOf(all.length, false), frame, wish, cells);
    return { cells, sides: partition ? arrangeSides(film, partition, frame, wish, cells) : [] };
  };
  /** @param {Cell[]} cells @param {number} across @param {number} down */
  const fitting = (cells, across, down) => Math.min(...cells.map(cell => Math.min(cell.width / across, cell.height / down)));
  // Text is as large as leaves room for a whole label, but stays readable as long as a name and one line fit.
  const trial = attempt(14 * scale).cells;
  const least = Math.min(12 * scale + 4 * (scale - 1), fitting(trial, 4, 3.2));
  // Bridges make do with less, so that they do not shrink the sides.
  const main = (/** @type {Cell[]} */ cells) => cells.filter((_, node) => !partition?.bridges.includes(node));
  const em = clamp(fitting(main(trial), film.clocks.length ? 11.5 : 9, BODY + Math.min(lines, 5) * LINE), least, Math.min(18 * scale, fitting(trial, 4, 3.2)));
  const { cells, sides } = attempt(em);
  const lowest = Math.min(...main(cells).map(cell => cell.height), ...cells.map(cell => cell.height + 2 * LINE * em));
  // The arc of a timer needs room around the name.
  const smallest = film.gauges.some(gauge => gauge.kind === 'timer') ? 1.1 : 0.85;
  const radius = clamp((lowest - (Math.min(lines, 4) * LINE + 0.4) * em) / 2, smallest * em, BODY / 2 * em);
  /** @type {Point[]} */
  const places = cells.map(cell => [cell.x + cell.width / 2, cell.above ? cell.y + cell.height - radius : cell.y + radius]);
  return { em, radius, cells, places, sides, partition };
}

return { BODY, LABEL, LINE, clamp, layOut, partitionOf };
})());
