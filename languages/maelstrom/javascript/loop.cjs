// The virtual event loop. A step handles one request in the order of Node's own loop: due timers, the message, then immediates.
//
// Each callback runs in a turn of its own. A turn ends when the real event loop is empty, which Node.js reports with 'beforeExit'.
// By then all promises, ticks, file operations and module loads that the callback started are complete, however long they took.
'use strict';

const clock = require('./clock.cjs');
const stdio = require('./stdio.cjs');
const timers = require('./timers.cjs');
const wire = require('./wire.cjs');

/** Maximum number of rounds of immediates in a step. A longer chain counts as a busy loop and continues in later steps. */
const MAX_ROUNDS = 1000;
/** Maximum number of rounds in each further step of a busy loop. A low number keeps an endless loop cheap to simulate. */
const MAX_BUSY_ROUNDS = 20;
/** Virtual time between two steps of a busy loop. */
const BUSY_PAUSE_NS = 1_000_000n;
/** Real time between two checks that turns still end. */
const WATCHDOG_MS = 1000;
/** Maximum number of checks during one turn. */
const MAX_CHECKS = 5;

const { setImmediate: realImmediate, setInterval: realInterval } = globalThis;

/** @type {import('./wire.cjs').Request} */
let request;
let isFirstStep = true;
let roundsLeft = MAX_ROUNDS;
let checks = 0;

/** Takes over the event loop. The program's main module is the first turn. @param {import('./wire.cjs').Request} first */
function start(first) {
  request = first;
  clock.set(request.monotonic, request.wall);
  // With one worker thread, file operations complete in the order in which they were started.
  process.env.UV_THREADPOOL_SIZE = '1';
  process.env.UV_USE_IO_URING = '0';

  const emit = process.emit;
  /** @this {NodeJS.Process} @param {string} event @param {unknown[]} values */
  function emitUnlessTurnEnds(event, ...values) {
    if (event !== 'beforeExit') return Reflect.apply(emit, this, [event, ...values]);
    if (isAlive()) return startTurn();
    // The program sees the event only if it would really end. Its listeners may give it more to do.
    const hadListeners = Reflect.apply(emit, this, [event, ...values]);
    if (isAlive()) startTurn();
    return hadListeners;
  }
  Object.assign(process, { emit: emitUnlessTurnEnds });

  // A start script may run a compiler before the node. That process has consumed requests, which the node would miss.
  const isStartedByScript = ![undefined, String(process.ppid)].includes(process.env.PESSIMIST_SHIM_PARENT);
  process.on('exit', code => {
    const isNotTheNode = isStartedByScript ? !stdio.hasBeenRead() : code === 0 && isFirstStep;
    if (isNotTheNode) wire.refuse('a Node.js process ends before it reads a message');
  });
  // An open MessagePort, for example, keeps the real event loop from becoming empty.
  realInterval(() => {
    if (++checks > MAX_CHECKS) wire.refuse('it waits for something other than a message or a timer');
  }, WATCHDOG_MS).unref();
}

/** Returns whether anything would keep the process running in real time. */
function isAlive() {
  return stdio.isReading() || timers.hasReferenced();
}

/** Schedules the next callback. If the step has none left, ends the step and waits for the next request. */
function startTurn() {
  let callback;
  while (!(callback = nextCallback())) nextStep();
  checks = 0;
  realImmediate(callback);
  return true;
}

/** @returns {(() => void) | undefined} */
function nextCallback() {
  const timeout = timers.takeDue(request.monotonic);
  if (timeout) return timeout;

  const { message } = request;
  if (message) {
    request.message = null;
    return () => stdio.deliver(message);
  }

  const immediate = timers.takeImmediate();
  if (immediate || roundsLeft === 0 || !timers.hasImmediates()) return immediate;
  roundsLeft--;
  clock.read();
  timers.startRound();
  return timers.takeImmediate();
}

function nextStep() {
  const isBusy = timers.hasImmediates();
  let deadline = timers.earliestDeadline();
  if (isBusy) {
    const resume = clock.peek() + BUSY_PAUSE_NS;
    if (deadline === undefined || resume < deadline) deadline = resume;
  }
  wire.mark(deadline === undefined ? 'idle' : `idle ${deadline}`);

  isFirstStep = false;
  roundsLeft = isBusy ? MAX_BUSY_ROUNDS : MAX_ROUNDS;
  request = wire.receive();
  clock.set(request.monotonic, request.wall);
}

module.exports = { start };
