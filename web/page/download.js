// Loads the files of this site. The simulator is by far the largest, so it is loaded once, and reports its progress.
/* global CATALOG */
/* exported download, downloadText, simulatorFile */
'use strict';

/** @param {string} name @param {RequestInit} [options] */
async function download(name, options) {
  const response = await fetch(name, options).catch(() => null);
  if (response?.ok) return response;
  throw new Error(`${name} cannot be loaded${response ? `: status ${response.status}` : ''}. Check your connection, and try again.`);
}

/** @param {string} name */
const downloadText = async name => (await download(name)).text();

/** The simulator's WebAssembly. If the download fails, the next call tries again. */
class SimulatorFile {
  /** @type {(share: number | null) => void} Receives the share that has arrived, and `null` when the download ends. */
  onProgress = () => {};
  /** @type {Promise<ArrayBuffer> | null} */
  #bytes = null;
  /** @type {WebAssembly.Module | null} */
  #module = null;

  bytes() {
    return this.#bytes ??= this.#download().finally(() => this.onProgress(null)).catch(error => {
      this.#bytes = null;
      throw new Error(`The simulator has not loaded: ${error.message}`);
    });
  }

  async module() {
    return this.#module ??= await WebAssembly.compile(await this.bytes());
  }

  /** The file is compressed. If the server declares this, the browser decompresses it on the way. */
  async #download() {
    this.onProgress(0);
    const { body } = await download('pessimist.wasm.gz', { priority: 'low' });
    const reader = /** @type {ReadableStream<Uint8Array<ArrayBuffer>>} */ (body).getReader();
    const chunks = [];
    let [arrived, isPacked] = [0, false];
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      // WebAssembly begins with a zero.
      if (arrived === 0) isPacked = read.value[0] !== 0;
      chunks.push(read.value);
      arrived += read.value.length;
      this.onProgress(Math.min(arrived / CATALOG.bytes[isPacked ? 'packed' : 'plain'], 1));
    }
    const stream = new Blob(chunks).stream();
    return new Response(isPacked ? stream.pipeThrough(new DecompressionStream('gzip')) : stream).arrayBuffer();
  }
}

const simulatorFile = new SimulatorFile();
