"""Busy clients, while messages are lost, late and doubled, and the partitions change."""

from three import split, without


def test(run):
    servers, clients = run.nodes["server"], run.nodes["client"]
    latest, appended = {}, []
    for _ in range(6):
        alone = [run.random.choice(servers), run.random.choice(clients)]
        split(run, alone, without(servers + clients, *alone))
        for _ in range(run.random.randrange(1, 6)):
            for client in run.random.sample(clients, 2):
                if client in latest and latest[client].outcome == "open":
                    continue
                if run.random.random() < 0.3:
                    latest[client] = run.start(client, "Get", "x")
                else:
                    appended.append(len(appended))
                    latest[client] = run.start(client, "Append", "x", appended[-1])
            run.wait(run.random.choice([12, 250, 400]))
    run.fault("Heal(All)")
    run.answers(latest.values(), within="10s")
    run.fault("Crash", run.random.choice(servers))
    found = run.ask("c1", "Get", "x", within="10s") or []
    assert isinstance(found, list) and len(found) == len(appended), f"{len(appended)} values were appended, but x is {found}"
