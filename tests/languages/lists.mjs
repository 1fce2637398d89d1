// The program of lists.py in JavaScript.
import { Node, run } from './pessimist.mjs';

const range = length => Array(length).keys();

class Lists extends Node {
  boot() {
    this.log = this.disk.log ?? [...range(20)].map(() => ({ n: 0 }));
    this.total = this.disk.total ?? 0;
    this.sets = new Map([...range(20)].map(key => [2 * key, new Set([0, 1])]));
    this.count = 40;
    this.setTimer('tick', '1ms');
  }

  when_tick() {
    if (this.log.reduce((sum, entry) => sum + entry.n, 0) !== this.total) throw Error('the list has changed');
    const key = this.total * 7 % 41, item = this.total % 5, items = this.sets.get(key) ?? new Set();
    this.sets.set(key, items);
    if (!items.delete(item)) items.add(item);
    if (item === 0) this.sets.delete(key);
    this.count = [...this.sets.values()].reduce((sum, set) => sum + set.size, 0);
    this.log[this.choose(range(this.log.length))].n += 1;
    this.log.push({ n: 2 });
    this.total += 3;
    if (this.choose(range(4)) === 0) this.total -= this.log.splice(this.choose(range(this.log.length)), 1)[0].n;
    this.write({ log: this.log, total: this.total });
    this.sync();
    console.log('total', this.total, this.count);
    this.setTimer('tick', '1ms');
  }
}

run(Lists);
