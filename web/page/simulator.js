// Sends requests to a simulator in a worker.
/* global simulatorFile */
/* exported REFUSED, Simulator, startBuiltIn */
'use strict';

/**
 * @typedef {Reply & { number?: number, stopped?: string, counted?: [number, number] }} Message `stopped` is a reason that is not a bug of ours,
 *   in words for the visitor. `counted` is the number of seeds that are done, and of all seeds.
 * @typedef {{ postMessage(request: { number: number, question: object }): void, terminate(): void }} Background
 * @typedef {(receive: (message: Message) => void) => Background} Start Starts a worker.
 */

/** The cause of an error if the simulator works, but does not accept the request. */
const REFUSED = 'refused';

/** @type {Start} Starts a worker with the built-in protocols. Requests wait until the simulator has loaded. */
function startBuiltIn(receive) {
  const worker = Object.assign(new Worker('worker.js'), { onmessage: (/** @type {MessageEvent} */ { data }) => receive(data) });
  let isEnded = false;
  const fail = (/** @type {string} */ stopped) => isEnded || receive({ stopped });
  worker.onerror = () => fail('The simulator cannot start. Check your connection, and try again.');
  const loaded = simulatorFile.module().then(module => worker.postMessage({ module }), error => fail(error.message));
  return {
    postMessage: request => loaded.then(() => worker.postMessage(request)),
    terminate() {
      isEnded = true;
      worker.terminate();
    },
  };
}

/** If its worker is stopped or crashes, the next request starts a new one, which has no runs yet. */
class Simulator {
  /** Changes whenever the runs are lost. */
  generation = 0;
  /** @type {(done: number, seeds: number) => void} Receives the progress of a question about many runs. */
  onCounted = () => {};
  #start;
  #asked = 0;
  /** @type {Background | null} */
  #worker = null;
  /** @type {Map<number | undefined, { resolve(answer: any): void, reject(error: Error): void }>} */
  #waiting = new Map();

  /** @param {Start} start */
  constructor(start) {
    this.#start = start;
  }

  /** @param {object} question @returns {Promise<any>} */
  ask(question) {
    const number = this.#asked += 1;
    return new Promise((resolve, reject) => {
      this.#waiting.set(number, { resolve, reject });
      this.#worker ??= this.#start(message => this.#receive(message));
      this.#worker.postMessage({ number, question });
    });
  }

  /** Ends the worker. The open requests fail with this reason. @param {string} why */
  stop(why) {
    this.#worker?.terminate();
    this.#worker = null;
    this.generation += 1;
    this.#waiting.forEach(({ reject }) => reject(new Error(why)));
    this.#waiting.clear();
  }

  /** @param {Message} message */
  #receive({ number, answer, broken, stopped, counted }) {
    if (counted) return this.onCounted(...counted);
    if (stopped !== undefined) return this.stop(stopped);
    if (broken !== undefined) return this.stop(`The simulator has a bug. Please report it with this text:\n${broken}`);
    const request = this.#waiting.get(number);
    this.#waiting.delete(number);
    if (answer?.wrong !== undefined) request?.reject(new Error(answer.wrong, { cause: REFUSED })); else request?.resolve(answer);
  }
}
