// Runs the built-in protocols in the background, so that a long run never freezes the page. A visitor's code never gets here: see `sandbox.js`.
/* global downloadSimulator, askSimulator */
'use strict';

importScripts('wasm.js');

const noProgram = () => { throw new Error('this worker has no program'); };
const loaded = WebAssembly.instantiateStreaming(downloadSimulator(), { program: { connect: noProgram, ask: noProgram, receive: noProgram } });

onmessage = async ({ data: { number, question } }) => {
  try {
    postMessage({ number, ...askSimulator(/** @type {Exports} */ ((await loaded).instance.exports), question) });
  } catch (error) {
    postMessage({ number, broken: `the simulator cannot be loaded: ${error}` });
  }
};
