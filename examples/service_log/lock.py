"""Writes a log for `pessimist judge`: one worker hands a lock to another."""

import json
import time
import uuid


def log(node: str, fact: str, **fields: object) -> None:
    event = {"time": time.time_ns(), "node": node, "fact": fact, **fields}
    print(json.dumps(event), flush=True)


def sent(node: str, to: str, kind: str) -> str:
    """Returns the id that must travel with the message."""
    message_id = uuid.uuid4().hex
    log(node, "Sent", id=message_id, to=to, kind=kind)
    return message_id


log("worker-1", "Acquired", token=1)
log("worker-1", "Released", token=1)
handover = sent("worker-1", "worker-2", "YourTurn")
log("worker-2", "Received", id=handover)
log("worker-2", "Acquired", token=2)
