"""Prints a long history of transactions on registers, to measure `check-history --model txn`.

Usage: registers.py STORE TRANSACTIONS CLIENTS KEYS [SEED]

STORE is `serial` (strictly serializable), `snapshot` (snapshot isolation), `stale` (serializable: one in a hundred
read-only transactions sees an old state) or `torn` (one in a thousand reads sees an old state).
"""

import random
import sys

store = sys.argv[1]
left, clients, keys = map(int, sys.argv[2:5])
random.seed(sys.argv[5] if len(sys.argv) > 5 else "0")
versions = [[(0, "nil")] for _ in range(keys)]
running = {}
now = 0


def say(client, kind, steps):
    value = " ".join(f"[:{name} {key} {value}]" for name, key, value in steps)
    print(f"{{:process {client}, :type :{kind}, :f :txn, :value [{value}]}}")


def commit(steps, began):
    written = {key for name, key, _ in steps if name == "w"}
    if store == "snapshot" and any(versions[key][-1][0] > began for key in written):
        return "fail"
    old = max(0, now - 10 * clients)
    is_stale = store == "stale" and not written and random.random() < 0.01
    snapshot = began if store == "snapshot" else old if is_stale else now
    own = {}
    for step in steps:
        name, key, value = step
        at = old if store == "torn" and random.random() < 0.001 else snapshot
        if name == "w":
            own[key] = value
        elif key not in own:
            own[key] = next(value for time, value in reversed(versions[key]) if time <= at)
        step[2] = own[key]
    for key in written:
        versions[key].append((now, own[key]))
    return "ok"


while left or running:
    now += 1
    client = random.randrange(clients)
    if client in running:
        steps, began, outcome = running.pop(client)
        if outcome:
            say(client, "info" if random.random() < 0.01 else outcome, steps)
        else:
            running[client] = steps, began, commit(steps, began)
    elif left:
        left -= 1
        names = enumerate(random.choices("rw", k=random.randint(1, 4)))
        steps = [[name, random.randrange(keys), 4 * now + n if name == "w" else "nil"] for n, name in names]
        running[client] = steps, now, None
        say(client, "invoke", steps)
