"""One check for each way in which several nodes could lose something, one after the other."""

import json
import shutil
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from random import Random
from time import monotonic, sleep

from tests.faults.cluster.silent_failures import silent_failures
from tests.faults.primary.trio import NAME, SITES, Trio, address, lost

SILENT = 15.0
"""Seconds after which nodes know that another one is gone."""

SHORT, LONG = 60.0, 600.0
"""Seconds for which two overrides last: the first one ends meanwhile."""

BEHIND = 10
"""How many writes a replica that is cut off lacks when the primary dies."""


@contextmanager
def writing(trio: Trio, number: int) -> Iterator[list[str]]:
    """A client writes at a node all the time; what was acknowledged."""
    acknowledged: list[str] = []
    over = threading.Event()

    def write() -> None:
        while not over.is_set():
            name = f"written-{monotonic():.3f}".replace(".", "-")
            reply = trio.nodes[number].api.request("PUT", f"/v1/addresses/{name}", address(name), within=5)
            if reply.status in (200, 201):
                acknowledged.append(name)
            over.wait(0.02)

    client = threading.Thread(target=write)
    client.start()
    try:
        yield acknowledged
    finally:
        over.set()
        client.join()


def overrides_last(trio: Trio) -> Callable[[], None]:
    """Begins one override at the node with the wrong clock, and one elsewhere; the result checks them later."""
    began = monotonic()
    for number, name, seconds in ((3, "value", SHORT), (1, "held", LONG)):
        done = trio.command(number, "override", name, "up", "--yes", "--reason", "a test", "--for", f"{seconds:.0f}s")
        assert done.returncode == 0, done.stderr
    sleep(5)
    assert monotonic() - began < SHORT, "the machine is too slow for this check"
    for number in SITES:
        found = overrides(trio, number)
        assert found == {"value", "held"}, f"ns{number} has only the overrides of {found or 'nothing'} after 5 s"
    trio.until("different clocks are reported", lambda: "NTP" in trio.nodes[1].api.request("GET", "/v1/status").text)

    def check() -> None:
        trio.until("the short override has ended", lambda: overrides(trio, 2) <= {"held"}, within=2 * SHORT)
        # The command knows a clock that is wrong only to a second.
        assert monotonic() - began >= SHORT - 2, "the short override ended too early"
        assert monotonic() - began > LONG or "held" in overrides(trio, 2), "the long override ended too early"

    return check


def overrides(trio: Trio, number: int) -> set[str]:
    return {one["name"] for one in trio.request(number, "GET", "/v1/overrides").body}


def switch_while_the_connection_breaks(trio: Trio, random: Random) -> None:
    """One node is the primary, and the message is true."""
    breaks = threading.Timer(random.uniform(0, 0.25), trio.cut, [1, 2])
    breaks.start()
    reply = trio.nodes[1].api.request("POST", "/v1/nodes/promote?name=ns2", within=60)
    breaks.join()
    expected = [2] if reply.status == 200 else [1]
    trio.timeline.note("check", f"promote ns2: {reply.status} {reply.text}")
    if "as soon as it reaches" in reply.text:  # the answer to the last question was lost
        trio.repair()
        expected = [2]
    trio.until(f"ns{expected} alone is the primary: {reply.text}", lambda: trio.primaries() == expected)
    trio.request(expected[0], "PATCH", "/v1/addresses/value", {"remark": "while the connection is broken"})
    trio.repair()
    for number in SITES:
        trio.until(f"ns{number} accepts writes", lambda number=number: accepts_writes(trio, number))
    if expected != [1]:
        trio.request(2, "POST", "/v1/nodes/promote?name=ns1")
    trio.until("ns1 is the primary", lambda: trio.primaries() == [1])


def accepts_writes(trio: Trio, number: int) -> bool:
    remark = {"remark": f"{monotonic()}"}
    return trio.nodes[number].api.request("PATCH", "/v1/addresses/value", remark, within=15).status == 200


def repeated_request(trio: Trio) -> None:
    """What was written since stays."""
    for key in ("a", "b"):
        trio.request(1, "PATCH", "/v1/addresses/value", {"remark": key}, key=key)
    trio.request(2, "POST", "/v1/nodes/promote")
    same_client = replace(trio.nodes[2].api, token_file=trio.nodes[1].api.token_file)
    reply = same_client.request("PATCH", "/v1/addresses/value", {"remark": "a"}, key="a")
    assert reply.status == 200, reply.text
    remark = trio.request(2, "GET", "/v1/addresses/value").body["remark"]
    assert remark == "b", f"the first request was executed again: {remark}"
    trio.request(1, "POST", "/v1/nodes/promote")


def primary_that_was_cut_off(trio: Trio) -> None:
    """It gives up its own writes of a zone, and then has the serial of the others."""
    trio.until("ns1 is the primary", lambda: trio.primaries() == [1])
    trio.network.part([[1], [2, 3]])
    for number in range(BEHIND):
        trio.request(1, "PATCH", f"/v1/access_domains/{NAME}/A", {"ttl": 100 + number})
    trio.request(2, "POST", "/v1/nodes/promote")
    trio.request(2, "PATCH", f"/v1/access_domains/{NAME}/A", {"ttl": 99})
    trio.repair()
    trio.until("ns1 follows ns2", lambda: trio.primaries() == [2] and accepts_writes(trio, 1))
    trio.until("all nodes have one serial", lambda: len({trio.serial(number) for number in SITES}) == 1)
    for saved in trio.nodes[1].state.glob("unreplicated-*"):
        saved.unlink()
    trio.request(1, "POST", "/v1/nodes/promote")


def no_silent_failure(trio: Trio) -> None:
    """No node has reported "no problems" while it answered with a dead server."""
    faults = [f"ns{number} {dead}" for number in SITES for dead in silent_failures(trio.dead_answers(number))]
    assert not faults, "; ".join(faults)


def dead_primary(trio: Trio) -> None:
    """The replicas send one alert, and the one that is promoted takes the writes of the other."""
    with writing(trio, 1) as acknowledged:
        sleep(0.5)
        trio.cut(1, 2)
        trio.until("ns2 falls behind ns3", lambda: len(trio.names(3) - trio.names(2)) >= BEHIND)
        trio.nodes[1].kill()
    killed = len(trio.alerts)
    # The primary does not wait for its replicas, so ns3 may lack the newest writes, but none between others.
    copied = trio.names(3).intersection(acknowledged)
    assert not (missing := lost(acknowledged[: len(copied)], copied)), f"ns3 lacks {missing}, but has later writes"
    assert lost(sorted(copied), trio.names(2)), "ns2 was cut off, but got every write"
    trio.repair()
    trio.until("replicas know who is gone", lambda: all(trio.reachable(one) == {"ns2", "ns3"} for one in (2, 3)))
    of_replicas = "node/ns2/node_unreachable", "node/ns3/node_unreachable"  # the one that joined first sends it
    trio.until("an alert about the primary", lambda: "failing" in map(last_states(trio).get, of_replicas))
    trio.servers.fail("server", "refuses")
    trio.until("an alert about the server", lambda: last_states(trio).get("address/server") == "failing")
    sleep(4)
    found = alerts_since(trio, killed)
    about_server = [message for message in found if "address/server" in message]
    assert len(about_server) == 1, f"{len(about_server)} messages about the server: {found}"
    assert len(found) <= 2, f"{len(found)} messages for two events: {found}"
    trio.until("the status is read beside dead answers", lambda: trio.dead_answers(2) and trio.dead_answers(3))
    trio.servers.recover("server")
    assert all(trio.reachable(one) == {"ns2", "ns3"} for one in (2, 3)), "the replicas lose sight of each other"
    promote = partial(trio.nodes[2].api.request, "POST", "/v1/nodes/promote", within=60)
    trio.cut(2, 3)
    reply = promote()
    assert (reply.status, "ns3 cannot be reached" in reply.text) == (412, True), reply.text
    trio.repair()
    trio.until("ns2 is the primary", lambda: promote().status == 200)
    missing = lost([one for one in acknowledged if one in trio.names(3)], trio.names(2))
    assert not missing, f"the promoted node lacks {missing}, which ns3 had"


def last_states(trio: Trio) -> dict[str, str]:
    """What people were told last, by ID. If an earlier cut has just ended, they still think the primary unreachable."""
    return {alert["id"]: alert["state"] for message in trio.alerts for alert in json.loads(message)["alerts"]}


def alerts_since(trio: Trio, before: int) -> list[str]:
    """The alerts about new failures, after the first `before` alerts.

    Two kinds can arrive at any time: that a problem of an earlier cut is over, and that the clock of ns3 is wrong. A
    replica sees that clock only once it talks to ns3 itself, and reports it when it takes over the alerts.
    """
    failures = [message for message in trio.alerts[before:] if json.loads(message)["type"] != "success"]
    return [message for message in failures if "the clock of" not in message]


def restored_backup(trio: Trio) -> None:
    """The primary, ns2, says what to do, and takes the newer documents."""
    backup = trio.nodes[2].state.with_name("backup.sqlite")
    done = trio.command(2, "backup", str(backup), is_local=True)
    assert done.returncode == 0, done.stderr
    trio.request(2, "PUT", "/v1/addresses/newer", address("newer"))
    trio.until("ns3 has the newest write", lambda: "newer" in trio.names(3))
    trio.nodes[2].terminate()
    for one in trio.nodes[2].state.iterdir():
        if one.is_file() and one.name != "token":
            one.unlink()
    shutil.move(backup, trio.nodes[2].state / "store.sqlite")
    trio.nodes[2].start()
    trio.until("ns2 answers", lambda: trio.is_ready(2))
    reply = trio.nodes[2].api.request("PUT", "/v1/addresses/wrong", address("wrong"), within=15)
    assert reply.status not in (200, 201), "a primary with an old backup accepts writes"
    assert "trunkline nodes promote --force" in reply.text, reply.text
    trio.request(2, "POST", "/v1/nodes/promote")
    assert "newer" in trio.names(2), "the newest write is gone"
    trio.until("ns3 accepts writes", lambda: accepts_writes(trio, 3))


def first_node_dies_before_a_change(trio: Trio) -> None:
    """The others do not wait for it."""
    trio.request(2, "PATCH", "/v1/settings/global", {"rollout": {"first": ["ns3"], "wait": 60}})
    trio.until("ns3 is reachable", lambda: trio.reachable(2) >= {"ns2", "ns3"})
    trio.nodes[3].kill()
    revision = trio.request(2, "PATCH", "/v1/addresses/value", {"remark": "after the end of ns3"}).body["revision"]
    trio.until("ns2 uses the change", lambda: trio.rows(2)["ns2"]["published"] >= revision, within=3 * SILENT)
