// Writes a log for `pessimist judge`: one worker hands a lock to another.

import { randomUUID } from 'node:crypto';

/** @type {(node: string, fact: string, fields?: object) => void} */
const log = (node, fact, fields) => console.log(JSON.stringify({ time: new Date(), node, fact, ...fields }));

/** Returns the id that must travel with the message. @type {(node: string, to: string, kind: string) => string} */
const sent = (node, to, kind) => {
  const id = randomUUID();
  log(node, 'Sent', { id, to, kind });
  return id;
};

log('worker-1', 'Acquired', { token: 1 });
log('worker-1', 'Released', { token: 1 });
const handover = sent('worker-1', 'worker-2', 'YourTurn');
log('worker-2', 'Received', { id: handover });
log('worker-2', 'Acquired', { token: 2 });
