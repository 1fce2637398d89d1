"""A store for all ten workloads. One node leads and keeps the state, and the others pass their requests on to it.

Its arguments are a workload, and perhaps a mistake:

forgets      it has no disk
fails-over   another node takes over if the leader is cut off, although it lacks the last writes
lacks=TYPE   it refuses this type of request, or transactions with this step
drops        it acknowledges one value without keeping it
"""

import json
import sys
import threading
import time
from pathlib import Path
from typing import Any

Body = dict[str, Any]

WORKLOAD, MISTAKE = sys.argv[1], sys.argv[-1]
DISK = Path("requests")
lock = threading.Lock()
state: Body = {"count": 0, "elements": [], "sum": 0, "keys": {}, "commits": {}}
cluster: Body = {"me": "", "nodes": [], "term": 0, "leader": "n0"}
heard: dict[str, float] = {}


def send(dest: str, body: Body, src: str = "") -> None:
    print(json.dumps({"src": src or cluster["me"], "dest": dest, "body": body}), flush=True)


def error(code: int) -> Body:
    return {"type": "error", "code": code}


def drops(is_the_value: bool) -> bool:
    return MISTAKE == "drops" and is_the_value


def step(function: str, key: int, value: object) -> list[object]:
    keys = state["keys"]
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
        state["count"] += 1
        if not drops(state["count"] == 3):
            logs.setdefault(body["key"], []).append([state["count"], body["msg"]])
        return {"offset": state["count"]}
    if body["type"] == "poll":
        asked = body["offsets"].items()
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


def is_near(node: str, seconds: float) -> bool:
    return time.monotonic() - heard.get(node, 0) < seconds


def has_majority() -> bool:
    return 1 + sum(is_near(node, 1.5) for node in heard) > len(cluster["nodes"]) / 2


def beat() -> None:
    """Sends the leader's state to the others, and takes over after the leader has lost its majority."""
    while True:
        time.sleep(0.5)
        with lock:
            me, nodes = cluster["me"], cluster["nodes"]
            if cluster["leader"] != me and not is_near(cluster["leader"], 2) and has_majority():
                if all(me < node for node in heard if is_near(node, 1.5)):
                    cluster.update(term=cluster["term"] + 1, leader=me)
            copy = {"state": state, "term": cluster["term"]} if cluster["leader"] == me else {}
            for node in nodes:
                if node != me:
                    send(node, {"type": "beat", **copy})


def start(body: Body) -> None:
    cluster.update(me=body["node_id"], nodes=body["node_ids"])
    heard.update({node: time.monotonic() for node in cluster["nodes"] if node != cluster["me"]})
    for line in DISK.read_text().splitlines() if DISK.exists() else []:
        apply(json.loads(line))
    if MISTAKE == "fails-over":
        threading.Thread(target=beat, daemon=True).start()


def answer(body: Body) -> Body:
    if MISTAKE in [f"lacks={name}" for name in [body["type"], *(each[0] for each in body.get("txn", []))]]:
        return error(10)
    if MISTAKE == "fails-over" and not has_majority():
        return error(11)
    if MISTAKE != "forgets":
        with DISK.open("a") as disk:
            print(json.dumps(body), file=disk)
    return apply(body)


def handle(src: str, body: Body) -> None:
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "beat":
        heard[src] = time.monotonic()
        if body.get("term", -1) >= cluster["term"]:
            cluster.update(term=body["term"], leader=src)
            state.update(body["state"])
    elif body["type"] in ("init", "topology"):
        if body["type"] == "init":
            start(body)
        send(src, reply)
    elif cluster["leader"] == cluster["me"]:
        send(src, {**reply, **answer(body)})
    elif "is_forwarded" in body or (MISTAKE == "fails-over" and not is_near(cluster["leader"], 0.6)):
        send(src, {**reply, **error(11)})
    else:
        send(cluster["leader"], {**body, "is_forwarded": True}, src)


for received in sys.stdin:
    message = json.loads(received)
    with lock:
        handle(message["src"], message["body"])
