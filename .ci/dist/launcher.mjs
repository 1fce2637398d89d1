#!/usr/bin/env node
// The command `pessimist` of the package for npm. Starts the program from the package for this machine, passes signals on to it, and ends
// as it ends.

import { spawn, spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { createRequire } from 'node:module';
import { constants } from 'node:os';

const require = createRequire(import.meta.url);
/** @type {{ name: string, version: string, optionalDependencies: Record<string, string> }} */
const manifest = require('./package.json');
const isWindows = process.platform === 'win32';
/** The exit status of a shell that cannot find a program. The program's own statuses describe a run. */
const NOT_FOUND = 127;

/**
 * @param {string} message
 * @returns {never}
 */
function fail(message) {
  console.error(`error: ${message}`);
  process.exit(NOT_FOUND);
}

/** Returns the path of the program for this machine. */
function findProgram() {
  const { name, version, optionalDependencies } = manifest;
  const own = `${name}-${process.platform}-${process.arch}`;
  if (!(own in optionalDependencies)) {
    const known = Object.keys(optionalDependencies).map((other) => other.slice(name.length + 1));
    fail(`expected one of ${known.join(', ')}, found ${process.platform}-${process.arch}\nbuild Pessimist from its source, with Rust`);
  }
  const advice = `install both files of the release: npm install --global --offline ./${name}-${version}.tgz ./${own}-${version}.tgz`;
  try {
    const found = require(`${own}/package.json`).version;
    if (found !== version) fail(`expected version ${version} of ${own}, found ${found}\n${advice}`);
    return require.resolve(`${own}/pessimist${isWindows ? '.exe' : ''}`);
  } catch {
    return fail(`the package ${own}, which has the program, is not installed\n${advice}`);
  }
}

function hasTerminal() {
  try {
    closeSync(openSync('/dev/tty', 'r'));
    return true;
  } catch {
    return false;
  }
}

/**
 * Keeps the launcher alive until the program has dealt with a signal. A terminal sends Ctrl-C to both processes, so the launcher must not
 * repeat it: the second one would end a sweep before it says how to resume.
 * @param {import('node:child_process').ChildProcess} child
 */
function passSignalsTo(child) {
  if (isWindows) {
    for (const signal of ['SIGINT', 'SIGBREAK']) process.on(signal, () => {});
    return;
  }
  for (const signal of /** @type {const} */ (['SIGTERM', 'SIGHUP', 'SIGQUIT'])) process.on(signal, () => child.kill(signal));
  process.on('SIGINT', () => hasTerminal() || child.kill('SIGINT'));
}

/**
 * Suspends the whole job when the debugger suspends itself at Ctrl-Z. Otherwise the shell would keep waiting for the launcher.
 * @param {import('node:child_process').ChildProcess} child
 */
function suspendWith(child) {
  // Node.js does not report a stopped child. The end of `ps` also causes this signal, so nothing listens while it runs.
  process.once('SIGCHLD', () => setImmediate(() => {
    const state = spawnSync('ps', ['-o', 'stat=', '-p', String(child.pid)], { encoding: 'utf8' }).stdout ?? '';
    suspendWith(child);
    // Stopped, and in the terminal's foreground.
    if (/^\s*T.*\+/.test(state)) process.kill(0, 'SIGTSTP');
  }));
}

/**
 * @param {number | null} status
 * @param {NodeJS.Signals | null} signal
 */
function endLikeProgram(status, signal) {
  if (signal === null) process.exit(status);
  process.removeAllListeners(signal);
  process.kill(process.pid, signal);
  // Node.js ignores some signals, such as SIGPIPE.
  process.exit(128 + constants.signals[signal]);
}

// The program prints commands to paste, which must start as the user's command did.
const argv0 = isWindows ? 'pessimist' : process.argv[1];
const env = process.env.npm_command === 'exec' ? { PESSIMIST_COMMAND: `npx ${manifest.name}`, ...process.env } : process.env;
const program = findProgram();
const child = spawn(program, process.argv.slice(2), { stdio: 'inherit', argv0, env });
child.on('error', (error) => fail(`${program} cannot be started: ${error.message}`));
child.on('exit', endLikeProgram);
passSignalsTo(child);
if (!isWindows) suspendWith(child);
