// The virtual clocks. Each request sets them, and each reading advances them, so that a loop that polls a clock ends.
'use strict';

const { performance } = require('node:perf_hooks');

/** Virtual time that one reading of a clock takes. */
const READING_NS = 1000n;
const NS_PER_MS = 1_000_000n;
const NS_PER_SECOND = 1_000_000_000n;

/** Monotonic time in nanoseconds. Readings can move it past the time of the current request. */
let now = 0n;
/** Wall-clock time minus monotonic time. */
let wallOffset = 0n;

/** Sets the clocks to the times of a request. The monotonic clock never goes back. @param {bigint} monotonic @param {bigint} wall */
function set(monotonic, wall) {
  if (monotonic > now) now = monotonic;
  wallOffset = wall - monotonic;
}

/** Returns the monotonic time without advancing it. */
function peek() {
  return now;
}

/** Advances the monotonic time by one reading, and returns it. */
function read() {
  return (now += READING_NS);
}

/** Replaces the program's clocks. The current time becomes the start time of the process. */
function install() {
  const start = now;
  installDate();
  // Some builds of Node.js 26, such as that of conda-forge, have no Temporal.
  if ('Temporal' in globalThis) installTemporal();
  Object.defineProperties(performance, {
    now: { configurable: true, writable: true, value: () => Number(read() - start) / 1e6 },
    timeOrigin: { configurable: true, value: Number((start + wallOffset) / 1000n) / 1000 },
  });
  process.uptime = () => Number(read() - start) / 1e9;
  process.hrtime = Object.assign(hrtime, { bigint: read });
  installSleep();
}

/** @param {[number, number]} [since] @returns {[number, number]} Seconds and nanoseconds. */
function hrtime(since = [0, 0]) {
  const span = read() - BigInt(since[0]) * NS_PER_SECOND - BigInt(since[1]);
  return [Number(span / NS_PER_SECOND), Number(span % NS_PER_SECOND)];
}

/** Reads the wall clock, in milliseconds. */
function readWallMs() {
  return Number((read() + wallOffset) / NS_PER_MS);
}

function installDate() {
  Date.now = readWallMs;
  // A proxy shares the prototype of the real Date, so `instanceof` also holds for dates that Node.js creates.
  globalThis.Date = new Proxy(Date, {
    apply: RealDate => new RealDate(readWallMs()).toString(),
    construct: (RealDate, values, subclass) => Reflect.construct(RealDate, values.length > 0 ? values : [readWallMs()], subclass),
  });
  Date.prototype.constructor = Date;
}

/** Replaces Temporal.Now, whose functions do not call Date.now. */
function installTemporal() {
  const instant = () => Temporal.Instant.fromEpochNanoseconds(read() + wallOffset);
  const zoned = (/** @type {Temporal.TimeZoneLike} */ zone = Temporal.Now.timeZoneId()) => instant().toZonedDateTimeISO(zone);
  Object.assign(Temporal.Now, {
    instant,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (/** @type {Temporal.TimeZoneLike} */ zone) => zoned(zone).toPlainDateTime(),
    plainDateISO: (/** @type {Temporal.TimeZoneLike} */ zone) => zoned(zone).toPlainDate(),
    plainTimeISO: (/** @type {Temporal.TimeZoneLike} */ zone) => zoned(zone).toPlainTime(),
  });
}

/** Makes Atomics.wait take virtual time. Programs use it as a blocking sleep. */
function installSleep() {
  const { wait } = Atomics;
  /** @param {any} array @param {number} index @param {any} value */
  function sleep(array, index, value, timeoutMs = Infinity) {
    if (!Number.isFinite(timeoutMs)) return wait(array, index, value, timeoutMs);
    const result = wait(array, index, value, 0);
    if (result === 'timed-out' && timeoutMs > 0) now += BigInt(Math.round(timeoutMs * 1e6));
    return result;
  }
  Atomics.wait = sleep;
}

module.exports = { NS_PER_MS, set, peek, read, readWallMs, install };
