"""A store for all ten workloads. One node leads and keeps the state, and the others pass their requests on to it.

Its arguments are a workload, and perhaps a mistake:

forgets      it has no disk
fails-over   the second of two nodes takes over if the leader is cut off, although it lacks the last writes
lacks=TYPE   it refuses this type of request, or transactions with this step
drops        it acknowledges one value without keeping it
invents      its sets, lists and registers begin with a value
merges       it takes a message for a retry if any log has the same one
late         no mistake: polls return nothing in the first 15 seconds
"""

import json
import sys
import time
from _thread import allocate_lock, start_new_thread
from pathlib import Path

# The tests start this program hundreds of times, so it imports neither `typing` nor `threading`.
TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

Body = dict[str, "Any"]

WORKLOAD, MISTAKE = sys.argv[1], sys.argv[-1]
DISK = Path("requests")
STARTED = time.monotonic()
LATE = 2  # The number of beats without news after which the leader counts as unreachable.
lock = allocate_lock()
state: Body = {"count": 0, "elements": [777] if MISTAKE == "invents" else [], "sum": 0, "keys": {}, "commits": {}}
cluster: Body = {"me": "", "others": [], "term": 0, "leader": "n0", "silence": LATE}


def send(dest: str, body: Body, src: str = "") -> None:
    print(json.dumps({"src": src or cluster["me"], "dest": dest, "body": body}), flush=True)


def error(code: int) -> Body:
    return {"type": "error", "code": code}


def drops(is_the_value: bool) -> bool:
    return MISTAKE == "drops" and is_the_value


def step(function: str, key: int, value: object) -> list[object]:
    keys = state["keys"]
    if MISTAKE == "invents":
        keys.setdefault(str(key), [777] if "list" in WORKLOAD else 0)
    if function == "r":
        return [function, key, keys.get(str(key))]
    if not drops(value == 2):
        keys[str(key)] = [*keys.get(str(key), []), value] if function == "append" else value
    return [function, key, value]


def register(body: Body) -> Body:
    keys, key = state["keys"], str(body["key"])
    if body["type"] != "write" and key not in keys:
        return error(20)
    if body["type"] == "read":
        return {"value": keys[key]}
    if body["type"] == "cas" and keys[key] != body["from"]:
        return error(22)
    value = body.get("value", body.get("to"))
    if not drops(value == 0):
        keys[key] = value
    return {}


def log(body: Body) -> Body:
    logs, commits = state["keys"], state["commits"]
    if body["type"] == "send":
        for records in logs.values() if MISTAKE == "merges" else []:
            for offset, message in records:
                if message == body["msg"]:
                    return {"offset": offset}
        state["count"] += 1
        if not drops(state["count"] == 3):
            logs.setdefault(body["key"], []).append([state["count"], body["msg"]])
        return {"offset": state["count"]}
    if body["type"] == "poll":
        asked = [] if MISTAKE == "late" and time.monotonic() < STARTED + 15 else body["offsets"].items()
        return {"msgs": {key: [it for it in logs.get(key, []) if it[0] >= first] for key, first in asked}}
    if body["type"] == "commit_offsets":
        commits.update(body["offsets"])
        return {}
    return {"offsets": {key: commits[key] for key in body["keys"] if key in commits}}


def collection(body: Body) -> Body:
    """Handles a request to a set or a counter."""
    if body["type"] == "read":
        value = state["sum"] if "counter" in WORKLOAD else state["elements"]
        return {"messages" if WORKLOAD == "broadcast" else "value": value}
    if "delta" in body:
        state["count"] += body["delta"] != 0
        state["sum"] += 0 if drops(state["count"] == 1) else body["delta"]
    elif not drops(body.get("message", body.get("element")) == 0):
        state["elements"].append(body.get("message", body.get("element")))
    return {}


def apply(body: Body) -> Body:
    if WORKLOAD == "echo":
        state["count"] += 1
        return {"echo": None if drops(state["count"] == 3) else body["echo"]}
    if WORKLOAD == "unique-ids":
        state["count"] += 1
        return {"id": state["count"] - drops(state["count"] > 3)}
    if "txn" in body:
        return {"txn": [step(*each) for each in body["txn"]]}
    return {"lin-kv": register, "kafka": log}.get(WORKLOAD, collection)(body)


def beat() -> None:
    """Sends the leader's state to the other node, which takes over if it misses some beats."""
    while True:
        time.sleep(0.5)
        with lock:
            cluster["silence"] += 1
            if cluster["leader"] != cluster["me"] and cluster["silence"] > LATE + 1:
                cluster.update(term=cluster["term"] + 1, leader=cluster["me"])
            if cluster["leader"] == cluster["me"]:
                for node in cluster["others"]:
                    send(node, {"type": "beat", "state": state, "term": cluster["term"]})


def start(body: Body) -> None:
    cluster.update(me=body["node_id"], others=[node for node in body["node_ids"] if node != body["node_id"]])
    for line in DISK.read_text().splitlines() if DISK.exists() else []:
        apply(json.loads(line))
    if MISTAKE == "fails-over":
        start_new_thread(beat, ())


def answer(body: Body) -> Body:
    if MISTAKE in [f"lacks={name}" for name in [body["type"], *(each[0] for each in body.get("txn", []))]]:
        return error(10)
    if MISTAKE != "forgets":
        with DISK.open("a") as disk:
            print(json.dumps(body), file=disk)
    return apply(body)


def handle(src: str, body: Body) -> None:
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "beat":
        if body["term"] >= cluster["term"]:
            cluster.update(term=body["term"], leader=src, silence=0)
            state.update(body["state"])
    elif body["type"] in ("init", "topology"):
        if body["type"] == "init":
            start(body)
        send(src, reply)
    elif cluster["leader"] == cluster["me"] or (WORKLOAD == "echo" and MISTAKE != "fails-over"):
        send(src, {**reply, **answer(body)})
    elif "is_forwarded" in body or (MISTAKE == "fails-over" and cluster["silence"] >= LATE):
        send(src, {**reply, **error(11)})
    else:
        send(cluster["leader"], {**body, "is_forwarded": True}, src)


for received in sys.stdin:
    message = json.loads(received)
    with lock:
        handle(message["src"], message["body"])
