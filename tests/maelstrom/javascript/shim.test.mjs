// Drives the Node.js shim with small programs. Run with `node --test tests/maelstrom/javascript/`.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Driver, EPOCH_MS, SHIM, ms } from './driver.mjs';

/** @typedef {import('node:test').TestContext} Context */

/**
 * Starts a program and runs its first step at time zero.
 * @param {Context} context @param {'cjs' | 'mjs'} extension @param {string} source @param {string[]} options Those of Node.js.
 */
async function start(context, extension, source, seed = 1, options = []) {
  const folder = mkdtempSync(join(tmpdir(), 'pessimist-shim-'));
  writeFileSync(join(folder, `node.${extension}`), source);
  const node = new Driver([process.execPath, ...options, `node.${extension}`], folder, seed);
  context.after(async () => {
    await node.close();
    rmSync(folder, { recursive: true });
  });
  assert.deepEqual([await node.read(), node.marker], [[], 'hello Node.js']);
  return { node, first: await node.step(0n) };
}

test('without a seed the shim does nothing', () => {
  const output = execFileSync(process.execPath, ['--require', SHIM, '--print', `Date.now() >= ${Date.now()}`], { env: {} });
  assert.equal(String(output), 'true\n');
});

for (const [name, source] of Object.entries({
  readline: `import { createInterface } from 'node:readline'; createInterface({ input: process.stdin }).on('line', console.log);`,
  'for await': `for await (const line of (await import('node:readline')).createInterface(process.stdin)) console.log(line);`,
  data: `import { stdin, stdout } from 'node:process'; stdin.on('data', bytes => stdout.write(bytes));`,
  readable: `process.stdin.on('readable', () => { for (let bytes; (bytes = process.stdin.read()); ) process.stdout.write(bytes); });`,
})) {
  test(`messages arrive unchanged through ${name}`, async context => {
    const { node } = await start(context, 'mjs', source);
    for (const message of ['{"id":  12345678901234567890}', `"${'é€'.repeat(200_000)}"`, '{}']) {
      assert.deepEqual([await node.step(ms(1), message), node.marker], [[message], 'idle']);
    }
    assert.equal(await node.close(), 0);
  });
}

test('timers fire at their deadlines, in the order of Node.js', async context => {
  const { node, first } = await start(context, 'cjs', `
    setTimeout(() => { console.log('a'); Promise.resolve().then(() => console.log('promise')); }, 10);
    setTimeout(console.log, 10, 'b');
    setTimeout(() => console.log('zero'));
    clearTimeout(+setTimeout(() => console.log('cancelled'), 5));
    const refreshed = setTimeout(() => console.log('refreshed'), 25).unref();
    let count = 0;
    const interval = setInterval(() => { console.log('interval'); if (++count === 2) clearInterval(interval); else refreshed.refresh(); }, 20);
    setImmediate(() => setImmediate(() => console.log('immediate')));
    clearImmediate(setImmediate(() => console.log('cancelled')));
    process.nextTick(() => console.log('tick'));
    process.stdin.resume();`);
  assert.deepEqual(first, ['tick', 'immediate']);
  const expected = ['1 zero', '10 a', '10 promise', '10 b', '20 interval', '40 interval', '45 refreshed'];
  assert.deepEqual([await node.runUntil(ms(100)), node.marker], [expected, 'idle']);
});

test('many timers stay in order when some are cancelled', async context => {
  const { node } = await start(context, 'cjs', `
    const delays = Array.from({ length: 600 }, (_, index) => 1 + (index * 7919) % 600);
    delays.map(delay => setTimeout(console.log, delay, '%d', delay)).forEach((timer, index) => delays[index] % 2 && clearTimeout(timer));`);
  assert.deepEqual(await node.step(ms(600)), Array.from({ length: 300 }, (_, index) => String(2 * index + 2)));
});

test('Temporal reads the virtual clock', async context => {
  const { first } = await start(context, 'cjs', `
    console.log(String(Temporal.Now.instant().epochMilliseconds), String(Temporal.Now.plainDateISO('UTC')));`);
  assert.deepEqual(first, [`${EPOCH_MS} 2023-11-14`]);
});

test('a Node.js without Temporal has the virtual clock too', async context => {
  const { first } = await start(context, 'cjs', 'console.log(typeof Temporal, String(Date.now()));', 1, ['--no-harmony-temporal']);
  assert.deepEqual(first, [`undefined ${EPOCH_MS}`]);
});

test('Atomics.waitAsync uses virtual time', async context => {
  const { node } = await start(context, 'cjs', `
    const cells = new Int32Array(new SharedArrayBuffer(8));
    Atomics.waitAsync(cells, 0, 0, 30).value.then(console.log);
    Atomics.waitAsync(cells, 1, 0).value.then(console.log);
    setTimeout(() => Atomics.notify(cells, 1), 10);
    process.stdin.resume();`);
  assert.deepEqual(await node.runUntil(ms(100)), ['10 ok', '30 timed-out']);
});

test('promised timers and abort signals use virtual time', async context => {
  const { node } = await start(context, 'mjs', `
    import { setTimeout as later } from 'node:timers';
    import { setTimeout as sleep, setInterval as every, scheduler } from 'node:timers/promises';
    import { promisify } from 'node:util';
    console.log(await sleep(1000, 'slept'));
    console.log(await promisify(later)(1000, 'promisified'));
    await scheduler.wait(1000);
    await sleep(9000, null, { signal: AbortSignal.timeout(1000) }).catch(error => console.log(error.name, error.cause.name));
    for await (const value of every(1000, 'period')) { console.log(value); break; }`);
  const expected = ['1000 slept', '2000 promisified', '4000 AbortError TimeoutError', '5000 period'];
  assert.deepEqual([await node.runUntil(ms(60_000)), await node.close()], [expected, 0]);
});

test('after a pause an interval fires once, before the message', async context => {
  const { node } = await start(context, 'cjs', `
    setInterval(() => console.log('interval'), 10);
    process.stdin.on('data', () => console.log('message'));`);
  assert.deepEqual([await node.step(ms(500), '{}'), node.deadline], [['interval', 'message'], ms(510)]);
});

test('only the wall clock jumps, and readings advance the clocks', async context => {
  const { node } = await start(context, 'mjs', `
    import { performance } from 'node:perf_hooks';
    import { hrtime, uptime } from 'node:process';
    process.stdin.on('data', () => {
      console.log(Date.now(), +new Date(), performance.now(), hrtime().join(), String(hrtime.bigint()), uptime());
      for (const end = Date.now() + 5; Date.now() < end; );
    });`);
  assert.deepEqual(await node.step(ms(2000), '{}'), [`${EPOCH_MS + 2000} ${EPOCH_MS + 2000} 2000.003 2,4000 2000005000 2.000006`]);
  assert.deepEqual(await node.step(ms(2000), '{}', ms(7)), ['12 12 2005.003 2,5004000 2005005000 2.005006']);
});

test('an endless loop of immediates costs virtual time', async context => {
  const { node } = await start(context, 'cjs', `
    (function spin() { setImmediate(spin); })();
    setTimeout(() => console.log('timeout'), 50);`);
  assert.deepEqual(await node.runUntil(ms(60)), ['50 timeout']);
  assert.notEqual(node.deadline, null);
});

test('the output depends only on the requests and the seed', async context => {
  const source = `
    import { getRandomValues, pbkdf2, randomBytes, randomInt, randomUUID, webcrypto } from 'node:crypto';
    import { readFile, writeFile } from 'node:fs/promises';
    import { pid } from 'node:process';
    for (const value of [pid, Math.random(), randomUUID(), webcrypto.randomUUID(), randomInt(5, 1e9), randomBytes(8).toString('hex')]) {
      console.log(value);
    }
    console.log(getRandomValues(new Uint32Array(2)).join());
    pbkdf2('a', 'b', 5000, 8, 'sha256', () => console.log('hash'));
    for (let file = 0; file < 20; file++) {
      writeFile('f' + file, 'x'.repeat(file % 3 ? 1 : 200_000)).then(() => readFile('f' + file)).then(() => console.log(file, performance.now()));
    }
    process.stdin.resume();`;
  const [a, b, other] = await Promise.all([7, 7, 8].map(async seed => (await start(context, 'mjs', source, seed)).first));
  assert.equal(a.length, 28);
  assert.deepEqual(a, b);
  assert.match(a[2], /^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
  for (let line = 0; line < 7; line++) assert.notEqual(a[line], other[line]);
});

for (const [death, status] of Object.entries({
  'throw new Error()': 1,
  'Promise.reject(new Error())': 1,
  'process.exit(3)': 3,
  'process.stdin.pause()': 0,
  'process.kill(process.pid, "SIGKILL")': 'SIGKILL',
})) {
  test(`the output is complete after ${death}`, async context => {
    const { node } = await start(context, 'cjs', `
      process.stdin.on('data', () => { console.log('a'); require('fs').writeSync(1, 'b\\n'); console.log('c'); ${death}; });`);
    assert.deepEqual([await node.step(ms(1), '{}'), node.marker, await node.close()], [['a', 'b', 'c'], '', status]);
  });
}

test('the program can survive an uncaught exception', async context => {
  const { node } = await start(context, 'cjs', `
    process.on('uncaughtException', error => console.log(error.message));
    process.on('beforeExit', () => console.log('beforeExit'));
    setInterval(() => { throw new Error('caught'); }, 10);`);
  assert.deepEqual(await node.runUntil(ms(20)), ['10 caught', '20 caught']);
});

for (const [source, reason] of [
  [`import { exec } from 'node:child_process'; exec('true');`, 'it starts another process'],
  [`import cluster from 'node:cluster'; if (cluster.isPrimary) cluster.fork();`, 'it starts another process'],
  [`import { Worker } from 'node:worker_threads'; new Worker('', { eval: true });`, 'it starts a worker thread'],
  [`import { createServer } from 'node:net'; createServer().listen(0, '127.0.0.1').unref();`, 'it opens a network socket'],
  [`import { readSync } from 'node:fs'; readSync(0, Buffer.alloc(1));`, 'it reads its standard input as a file'],
  [``, 'a Node.js process ends before it reads a message'],
]) {
  test(`unsupported: ${reason}`, async context => {
    const { node } = await start(context, 'mjs', source);
    assert.deepEqual([node.marker, await node.close()], [`unsupported ${reason}`, 0]);
  });
}
