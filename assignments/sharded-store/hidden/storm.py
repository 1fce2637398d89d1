"""Groups join and leave at random, while messages are lost, late and doubled."""

from moves import GROUPS, KEYS, keep_busy, leader_of, owners, switch_on


def test(run):
    keys, members = run.random.sample(KEYS, 3), {"g1"}
    switch_on(run, "g2", "g3")
    for _ in range(5):
        group = run.random.choice([group for group in GROUPS if {group} != members])
        change = run.start("ctl", "Do", "leave" if group in members else "join", group)
        members ^= {group}
        if run.random.random() < 0.4:
            run.wait(run.random.randrange(40))
            run.fault("Isolate", leader_of(run, group), lasting="800ms")
        keep_busy(run, [change], keys, within=21_000)
        for key, owner in owners(run, keys, within="20s").items():
            assert owner in members, f"{owner} is no member, but answers for {key}"
