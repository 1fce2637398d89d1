// The sandboxed worker: a simulator, and the instances of one version of a visitor's code. `web/src/program.rs` is the other side.
/* global askSimulator, instantiate */
'use strict';

// A further worker would be as confined as this one, but nobody would watch it for endless loops.
Reflect.deleteProperty(self, 'Worker');
// Nobody listens to these messages, but a flood of them would block the frame.
Reflect.deleteProperty(self, 'postMessage');

/** Returns the name of the method that a question calls, or an empty text. @param {string} line */
function handlerOf(line) {
  const [, on, kind = ''] = /"on":"(boot|message|timer|operation)"(?:,"kind":"([^"]*)")?/.exec(line) ?? [];
  return ({ boot: 'boot', message: 'on_', timer: 'when_', operation: 'do_' }[on] ?? '') + kind;
}

/**
 * Starts the simulator, and answers the requests that arrive at the port.
 * @param {{ name: string, code: string, library: string, module: WebAssembly.Module }} program @param {MessagePort} port
 */
async function serveProgram(program, port) {
  /** Tells the frame when the code begins and ends, so that a loop in it differs from a long run. @type {<T>(handler: string, work: () => T) => T} */
  const watched = (handler, work) => {
    port.postMessage(handler);
    const result = work();
    port.postMessage(null);
    return result;
  };
  const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];
  /** @type {Answer[]} */
  const instances = [];
  let answer = new Uint8Array();
  const imports = {
    connect: () => instances.push(watched('', () => instantiate(program))) - 1,
    ask(/** @type {number} */ instance, /** @type {number} */ address, /** @type {number} */ length) {
      const line = decoder.decode(new Uint8Array(simulator.memory.buffer, address >>> 0, length));
      answer = encoder.encode(watched(handlerOf(line), () => instances[instance](line)));
      return answer.length;
    },
    receive: (/** @type {number} */ address) => new Uint8Array(simulator.memory.buffer).set(answer, address >>> 0),
  };
  const simulator = /** @type {Exports} */ ((await WebAssembly.instantiate(program.module, { program: imports, page: { counted() {} } })).exports);
  port.onmessage = ({ data: { number, question } }) => port.postMessage({ reply: JSON.stringify({ number, ...askSimulator(simulator, question) }) });
}

addEventListener('message', ({ data, ports: [port] }) => serveProgram(data, port), { once: true });
