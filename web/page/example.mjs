// Gossip: a node that hears a rumour tells it to a
// random node, several times. Does everybody hear it?
// Try  rounds: 1.  Then find a way that never fails.
import { Node, run } from './pessimist.mjs';

class Gossip extends Node {
  static defaults = { rounds: 6 };

  heard = new Set();

  /** @param {number} op @param {{ value: string }} request */
  do_Broadcast(op, { value }) {
    this.fact('Broadcast', { value });
    this.on_Rumour(this.me, { from: this.me, value });
    this.done(op);
  }

  /** @param {string} sender @param {Rumour} rumour */
  on_Rumour(sender, { from, value }) {
    if (this.heard.has(value)) return;
    this.heard.add(value);
    this.fact('Delivered', { from, value });
    this.when_tell({ from, value, round: 1 });
  }

  /** @param {Rumour & { round: number }} timer */
  when_tell({ from, value, round }) {
    this.send(this.choose(this.others), 'Rumour', { from, value });
    if (round >= this.settings.rounds) return;
    this.setTimer('tell', '20ms', { from, value, round: round + 1 });
  }
}

/** @typedef {{ from: string, value: string }} Rumour */

run(Gossip);
