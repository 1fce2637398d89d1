// Times that run out: a timer is an arc around its node, and a lease is a bar in the node's label.
'use strict';
/* global Pessimist */
Object.assign(Pessimist, (() => {
const { shape, span } = Pessimist;

// The share of its time below which a timer is drawn in the warning colour.
const NEARLY_OVER = 0.25;
// The share by which a node's clock must be fast or slow, for its own view of a lease to be written.
const NOTICEABLE = 0.005;

/**
 * Returns the time that a countdown has left: as a share of its length, in true time, and by the node's own clock.
 * @type {PictureParts['timeLeft']}
 */
function timeLeft({ detail, time }) {
  if (detail?.length !== 3) return null;
  const [from, length, own] = detail;
  const left = Math.max(from + length - time, 0);
  const share = Math.min(left / Math.max(length, 1), 1);
  return { share, left, own: share * own };
}

/** @type {PictureParts['leaseEntries']} */
function leaseEntries(reading) {
  const { text, rank } = reading;
  const rest = timeLeft(reading);
  if (!rest) return [{ texts: [text], style: 'lease over', rank }];
  if (rest.left === 0) return [{ texts: [`${text} is over`, 'over'], style: 'lease over', rank }];
  const left = span(rest.left);
  const own = span(rest.own);
  /** @type {Entry[]} */
  const entries = [{ texts: [`${text}: ${left} left`, `${text}: ${left}`, `${left} left`, left], style: 'lease', rank, bar: rest.share }];
  // The whole lengths are compared, so that the line does not come and go with the rounding of the times left.
  const [, length, ownLength] = /** @type {FilmCountdown} */ (reading.detail);
  if (Math.abs(ownLength - length) > length * NOTICEABLE) {
    entries.push({ texts: [`by its clock: ${own} left`, `by its clock: ${own}`, `its clock: ${own}`], style: 'own', rank });
  }
  return entries;
}

/** The arc around a node that shows the time left of its timer. It ends at the top, and shrinks towards it. */
class TimerArc {
  /** @param {SVGElement} parent */
  constructor(parent) {
    this.group = shape('g', { class: 'timer' }, parent);
    this.track = shape('path', { class: 'course' }, this.group);
    this.arc = shape('path', { class: 'arc', pathLength: 1 }, this.group);
  }

  /** Fits the arc into the rim of a body with round ends. @param {number} halfWidth @param {number} radius @param {number} thickness */
  place(halfWidth, radius, thickness) {
    const straight = halfWidth - radius;
    const r = radius - thickness / 2;
    const d = `M0 ${-r}H${straight}a${r} ${r} 0 0 1 0 ${2 * r}H${-straight}a${r} ${r} 0 0 1 0 ${-2 * r}z`;
    this.track.setAttribute('d', d);
    this.arc.setAttribute('d', d);
    this.group.setAttribute('stroke-width', String(thickness));
  }

  /** @param {number | undefined} share the share of its time that the timer has left; undefined if none runs */
  show(share) {
    this.group.style.display = share === undefined ? 'none' : '';
    if (share === undefined) return;
    this.group.classList.toggle('late', share < NEARLY_OVER);
    this.arc.setAttribute('stroke-dasharray', `${share} 2`);
  }
}

return { TimerArc, leaseEntries, timeLeft };
})());
