// The script of the sandboxed frame: see `sandbox.js`. It starts and ends workers, and passes on their replies. No visitor's code runs here.
'use strict';

/** @type {{ module: Promise<WebAssembly.Module>, library: string, address: string }} The parts that all workers have in common. */
let common;

addEventListener('message', ({ source, data, ports: [page] }) => {
  if (source !== parent) return;
  if (page) return superviseWorker(page, data);
  const address = URL.createObjectURL(new Blob([data.source], { type: 'text/javascript' }));
  common = { module: WebAssembly.compile(data.bytes), library: data.library, address };
});

/** Starts a worker, and serves the page's port for it. @param {MessagePort} page @param {{ name: string, code: string }} program */
function superviseWorker(page, program) {
  const worker = new Worker(common.address);
  const { port1: port, port2 } = new MessageChannel();
  const fail = (/** @type {unknown} */ why) => page.postMessage(JSON.stringify({ broken: `the sandbox cannot start the simulator: ${why}` }));
  common.module.then(module => worker.postMessage({ ...program, module, library: common.library }, [port2])).catch(fail);
  // An error in a script has a message. A worker that the browser refuses has none.
  worker.onerror = event => event.message === undefined && fail('the browser refuses its worker');

  /** @type {string | null} The handler that is running; empty while the code is loaded. */
  let handler = null;
  let [progress, open] = [0, 0];
  port.onmessage = ({ data }) => {
    if (typeof data?.reply === 'string' && open > 0) {
      open -= 1;
      page.postMessage(data.reply);
    }
    [progress, handler] = [progress + 1, typeof data === 'string' ? data : null];
  };
  page.onmessage = ({ data }) => {
    if (data === 'progress') {
      page.postMessage({ progress, handler });
    } else if (data === 'end') {
      worker.terminate();
      [port, page].forEach(it => it.close());
    } else {
      open += 1;
      port.postMessage(data);
    }
  };
}
