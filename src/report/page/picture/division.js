// Divides the picture between the nodes, the grid of logs and the legend. The division depends only on the film and the size, so nothing
// moves while the film plays.
'use strict';
/* global Pessimist */
Object.assign(Pessimist, (() => {
const { BODY, LABEL, LINE, clamp, layOut, partitionOf } = Pessimist;

// The sizes of the grid's text in pixels, and the grid's shares of the picture, that are tried.
const SIZES = [18, 16, 14, 12, 10.5, 9];
const SHARES = [0.22, 0.3, 0.38, 0.46, 0.54];

/**
 * Returns the ways to share a frame between the nodes and the grid of logs with its legend: side by side, or one above the other.
 * @param {Box} frame @param {number} em the size of the grid's text @param {GridNeeds} needs @param {(width: number) => number} legendHeight
 */
function splitsOf(frame, em, { least, best, isWhole }, legendHeight) {
  const margin = 0.6 * em;
  return SHARES.flatMap(share => [true, false].flatMap(isBeside => {
    const width = isBeside ? Math.min(share * frame.width, Math.max(1.1 * best.width, 11) * em) : frame.width;
    const most = isBeside ? frame.height : share * frame.height;
    // In a very small picture, the grid does without its legend.
    const legend = most - legendHeight(width) >= least.height * em ? legendHeight(width) : 0;
    const height = Math.min(most - legend, best.height * em);
    if (width < least.width * em || height < least.height * em) return [];
    const x = frame.x + frame.width - width;
    const y = frame.y + (frame.height - height - legend) / (isBeside ? 2 : 1);
    const gridWidth = Math.min(width, 1.1 * best.width * em);
    // A long log loses little with a few old entries, but a short one loses the operations that its story is about. These are easier
    // to read in the higher form.
    const held = Math.min(width / em / best.width, 1);
    const across = isWhole ? (held < 1 ? held / 2 : 1) * best.height ** 0.3 : Math.sqrt(held);
    return [{
      nodes: isBeside ? { ...frame, width: frame.width - width - margin } : { ...frame, height: frame.height - height - legend - margin },
      grid: { box: { x: x + (width - gridWidth) / 2, y, width: gridWidth, height }, em },
      legend: legend ? { x, y: y + height, width, height: legend } : null,
      fullness: across * (height / em / best.height) ** 0.2 * (legend ? 1 : 0.7),
    }];
  }));
}

/** Shares the picture between the nodes, the grid of logs and the legend. @type {PictureParts['divide']} */
function divide(film, frame, scale, needs, legend) {
  /** @param {number} em */
  const legendSize = em => Math.max(0.8 * em, Math.min(em, 11 * scale));
  const splits = SIZES.map(size => size * scale).flatMap(em => {
    const legendHeight = (/** @type {number} */ width) => legend.height(width / legendSize(em), true) * legendSize(em) + 0.3 * em;
    return needs.flatMap(form => splitsOf(frame, em, form, legendHeight));
  });
  // The division stays the same during a partition, so it must also suit the first one.
  const partitions = [null, ...film.cuts.slice(0, 1).map(([, links]) => partitionOf(film, links))];
  const scored = splits.map(split => {
    const comforts = partitions.map(partition => {
      const { em, cells } = layOut(film, split.nodes, scale, partition);
      const main = cells.filter((_, node) => !partition?.bridges.includes(node));
      const narrowest = Math.min(...main.map(cell => cell.width)) / (LABEL * em);
      const lowest = Math.min(...main.map(cell => cell.height)) / ((BODY + 3 * LINE) * em);
      // The text of the grid is no better for being larger than that of the nodes.
      return em * Math.min(narrowest, 1) * Math.min(lowest, 1) * Math.min(split.grid.em, 1.1 * em);
    });
    // Messages need room between the nodes, even if all labels fit.
    const room = (split.nodes.width * split.nodes.height) ** 0.35;
    return { ...split, score: comforts.reduce((sum, comfort) => sum + comfort) * split.fullness * room };
  });
  const [best] = scored.sort((a, b) => b.score - a.score);
  if (best) {
    const { nodes, grid, legend: box } = best;
    return { nodes, grid, legend: box && { box: { ...box, y: box.y + 0.3 * grid.em }, em: legendSize(grid.em) } };
  }
  const em = clamp(frame.width / 50, 11 * scale, 14 * scale);
  const height = legend.height(frame.width / em, false) * em;
  if (height === 0 || height > frame.height / 8) return { nodes: frame, grid: null, legend: null };
  const box = { ...frame, y: frame.y + frame.height - height, height };
  return { nodes: { ...frame, height: frame.height - height }, grid: null, legend: { box, em } };
}

return { divide };
})());
