// The program of lists.py in JavaScript.
import { Node, run } from './pessimist.mjs';

const range = length => Array(length).keys();

class Lists extends Node {
  boot() {
    this.log = this.disk.log ?? [...range(20)].map(() => ({ n: 0 }));
    this.total = this.disk.total ?? 0;
    this.setTimer('tick', '1ms');
  }

  when_tick() {
    if (this.log.reduce((sum, entry) => sum + entry.n, 0) !== this.total) throw Error('the list has changed');
    this.log[this.choose(range(this.log.length))].n += 1;
    this.log.push({ n: 2 });
    this.total += 3;
    if (this.choose(range(4)) === 0) this.total -= this.log.splice(this.choose(range(this.log.length)), 1)[0].n;
    this.write({ log: this.log, total: this.total });
    this.sync();
    console.log('total', this.total);
    this.setTimer('tick', '1ms');
  }
}

run(Lists);
