// The program's standard input and output. Standard error stays real.
'use strict';

const fs = require('node:fs');
const { Readable, Writable } = require('node:stream');
const wire = require('./wire.cjs');

let isReferenced = true;
let isExiting = false;
let deliveredBytes = 0;

const stdin = Object.assign(new Readable({ read() {} }), {
  fd: 0,
  ref() {
    isReferenced = true;
    return this;
  },
  unref() {
    isReferenced = false;
    return this;
  },
});

const stdout = new Writable({
  decodeStrings: false,
  write(chunk, encoding, done) {
    // This copies a buffer, because the program may reuse it before the step ends.
    wire.write(Buffer.from(chunk, encoding));
    if (isExiting) wire.flush();
    done();
  },
});

function install() {
  for (const [name, stream] of Object.entries({ stdin, stdout: Object.assign(stdout, { fd: 1 }) })) {
    Object.defineProperty(process, name, { configurable: true, enumerable: true, get: () => stream });
  }
  process.on('exit', () => {
    isExiting = true;
    wire.flush();
  });

  // Direct writes to the descriptor keep their order with buffered output.
  const { writeSync } = fs;
  /** @param {number} descriptor @param {any} data @param {any[]} rest */
  function writeInOrder(descriptor, data, ...rest) {
    if (descriptor === 1) wire.flush();
    return writeSync(descriptor, data, ...rest);
  }
  Object.assign(fs, { writeSync: writeInOrder });
}

/** Gives the program one line of input. @param {Buffer} line */
function deliver(line) {
  deliveredBytes += line.length;
  stdin.push(line);
}

/** Returns whether the program has taken any input. */
function hasBeenRead() {
  return stdin.readableLength < deliveredBytes;
}

/** Returns whether the program is waiting for input. */
function isReading() {
  return isReferenced && !stdin.destroyed && (stdin.readableFlowing === true || stdin.listenerCount('readable') > 0);
}

module.exports = { install, deliver, hasBeenRead, isReading };
