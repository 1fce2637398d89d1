// Node.js loads this file before a program. Each import of the library then gets the one beside this file, instead of the program's copy.

const { registerHooks } = require('node:module');
const { pathToFileURL } = require('node:url');

const url = new URL('pessimist.mjs', pathToFileURL(__filename)).href;

registerHooks({
  resolve: (name, context, usual) => (name.endsWith('/pessimist.mjs') ? { url, shortCircuit: true } : usual(name, context)),
});
