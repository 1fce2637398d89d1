// Runs an unmodified Maelstrom node for Node.js in virtual time. The simulator preloads this file with
// NODE_OPTIONS="--require shim.cjs". Without PESSIMIST_SHIM_SEED it does nothing.
//
// The same requests and the same seed give the same output. Reading order:
//   wire.cjs         the protocol between the simulator and the shim
//   loop.cjs         one step: run the program until it has nothing to do
//   stdio.cjs        process.stdin and process.stdout
//   clock.cjs        Date, performance.now, process.hrtime
//   timers.cjs       setTimeout and setImmediate, with heap.cjs and promises.cjs
//   random.cjs       Math.random, node:crypto, process.pid
//   unsupported.cjs  operations that cannot be made exact
//
// Left real: times of files, process.cpuUsage and memoryUsage, node:os, performance.mark, the default date of Intl.DateTimeFormat,
// generated keys, and the moment of garbage collection.
'use strict';

const seed = process.env.PESSIMIST_SHIM_SEED;

/** Returns false for a program that a start script runs with another input or output, as in `$(node ..)`. That is not the node. */
function hasTheSimulatorsPipes() {
  const pipes = process.env.PESSIMIST_SHIM_PIPES;
  /** @param {number} descriptor */
  const inode = descriptor => BigInt.asUintN(64, require('node:fs').fstatSync(descriptor, { bigint: true }).ino);
  return pipes === undefined || pipes === `${inode(0)} ${inode(1)}`;
}

// Node.js also preloads this file in the thread that runs module hooks.
if (seed && require('node:worker_threads').isMainThread && hasTheSimulatorsPipes()) {
  const wire = require('./wire.cjs');
  wire.mark('hello Node.js');
  const first = wire.receive();

  require('./loop.cjs').start(first);
  require('./stdio.cjs').install();
  require('./clock.cjs').install();
  require('./timers.cjs').install();
  require('./promises.cjs').install();
  require('./random.cjs').install(seed);
  require('./unsupported.cjs').install();
  // Named imports of built-in modules are copies, which this call updates.
  require('node:module').syncBuiltinESMExports();
}
