"""The public tests with five servers, and leaders that leave different values in one slot."""

from three import hole, leader_of, memory, old_leader, split, stable_leader, without  # noqa: F401


def rivals(run):
    """An old value stays on a minority, and a newer one is chosen. The next majority has both, and nobody in it knows of the choice."""
    servers = run.nodes["server"]
    old = leader_of(run, servers)
    friend, *others = without(servers, old)
    split(run, [old, friend, "c2"], [*others, "c3"])
    run.start("c2", "Append", "x", "old")
    since = run.now
    run.ask("c3", "Append", "x", "new")
    new = next(it.sender for it in run.sent(since) if it.kind == "Reply" and it.receiver == "c3")
    for node in (old, new, "c2"):
        run.fault("Crash", node)
    run.fault("Heal(All)")
    run.ask("c4", "Get", "x")


def late_proposal(run):
    """The old leader's messages arrive after a new one has chosen another value."""
    servers = run.nodes["server"]
    old = leader_of(run, servers)
    others = without(servers, old)
    split(run, [old, "c2"], [*others, "c3"])
    since = run.now
    run.ask("c3", "Append", "x", "new")
    new = next(it.sender for it in run.sent(since) if it.kind == "Reply" and it.receiver == "c3")
    split(run, [*without(servers, new), "c2"])
    run.ask("c2", "Append", "x", "late")
    run.ask("c2", "Get", "x")
