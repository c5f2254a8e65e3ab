"""The names that a change makes worse off."""

from typing import Any

import pytest

from tests.support.given import address, addresses, availability, carriers, config, domain, pool, records, zone
from trunkline.documents.config import Config, Key, affected_domains, differences
from trunkline.documents.document import Document
from trunkline.documents.zones.zone import Zone
from trunkline.impact.changes.losses import Loss, find_losses
from trunkline.impact.changes.maintenance import outage_while_drained
from trunkline.snapshot.compile import Compiler
from trunkline.snapshot.state import EngineState

TABLE = carriers()
COMPILER = Compiler(TABLE)
KEY = "gtm.example.com/A"
GTM: Key = ("access_domain", KEY)
SERVERS = [*addresses("a", "b"), pool("A", ["a"]), pool("B", ["b"])]
A_IS_OUT = address("a", mode="manual", manual_status="unavailable")

EDGE = records("edge", "A", "192.0.2.9")
TO_EDGE = [address("edge", "edge.example.com"), pool("Names", ["edge"], type="domain"), domain(pools=["Names"])]


def home(*sets: dict[str, Any]) -> Zone:
    return zone("example.com", *sets)


def state_of(documents: Config) -> EngineState:
    statuses = availability(documents)
    return EngineState(TABLE, COMPILER, COMPILER.compile(documents, statuses), statuses, statuses)


def losses(documents: list[Document], put: list[Document], deleted: list[Key]) -> dict[str, Loss]:
    before = config(home(), SERVERS, documents)
    after = before.changed(put, deleted, 2)
    zone_names = [name for kind, name in differences(before, after) if kind == Zone.kind]
    return find_losses(state_of(before), state_of(after), affected_domains(before, after), zone_names).by_key


CASES: dict[str, tuple[list[Document], list[Document], list[Key], dict[str, str]]] = {
    "the last server of two names": (
        [domain(pools=["A"]), domain("www.example.com", ["A"])], [A_IS_OUT], [],
        {"gtm": "NO_SERVER", "www": "NO_SERVER"}),
    "SERVFAIL when all is down": ([domain(pools=["A"], all_down="servfail")], [A_IS_OUT], [], {"gtm": "NO_ANSWER"}),
    "a new name without a server": ([A_IS_OUT], [domain(pools=["A"])], [], {}),
    "a chain of CNAME records": (
        [home(records("www", "CNAME", "gtm"), records("shop", "CNAME", "www")), domain(pools=["A"])], [], [GTM],
        {"gtm": "NO_ANSWER", "www": "NO_ANSWER", "shop": "NO_ANSWER"}),
    "a CNAME record that an access domain hides": (
        [home(records("www", "CNAME", "gtm")), domain(pools=["A"]), domain("www.example.com", ["B"])],
        [], [GTM], {"gtm": "NO_ANSWER"}),
    "a CNAME record behind the access domain that it points to": (
        [home(records("gtm", "CNAME", "gtm")), domain(pools=["A"])], [A_IS_OUT], [], {"gtm": "NO_SERVER"}),
    "the target of a steered CNAME": ([home(EDGE), *TO_EDGE], [home()], [], {"edge": "NO_ANSWER", "gtm": "NO_ANSWER"}),
    "a steered CNAME that led nowhere before": (TO_EDGE, [home(records("www", "A", "192.0.2.1"))], [], {}),
    "a new name that leads nowhere": ([], TO_EDGE, [], {}),
    "the challenge for a certificate": ([home(records("_acme-challenge", "TXT", "token"))], [home()], [], {}),
    "another text": ([home(records("note", "TXT", "x"))], [home()], [], {"note": "NO_ANSWER"}),
    "a record that a child zone hides": (
        [home(records("a.sub", "A", "192.0.2.1")), zone("sub.example.com")], [home()], [], {}),
}  # fmt: skip
"""Documents, what the change writes and deletes, and what the clients of each name below example.com get then."""


@pytest.mark.parametrize(("documents", "put", "deleted", "expected"), CASES.values(), ids=CASES)
def test_names_that_lose_their_answer_or_their_server(
    documents: list[Document], put: list[Document], deleted: list[Key], expected: dict[str, str]
) -> None:
    found = losses(documents, put, deleted)
    assert {key.partition(".example.com/")[0]: loss.service.name for key, loss in found.items()} == expected


def test_a_loss_of_some_clients_names_their_lines() -> None:
    pools = [{"pool": "A", "lines": ["mobile"]}, {"pool": "B", "lines": ["telecom"]}]
    steered = domain(pools=pools, policy="source_nearest", all_down="as_if_up")
    loss = losses([steered], [A_IS_OUT], [])[KEY]
    assert (loss.service.name, loss.lines) == ("NO_SERVER", {"mobile"})


def test_a_drain_beside_a_dead_target_is_an_outage_only_without_another_target() -> None:
    targets = [address(name, f"{name}.example.net") for name in ("x", "y")]
    state = state_of(config(home(), TO_EDGE, targets, pool("Names", ["edge", "x", "y"], type="domain")))
    assert outage_while_drained(state, ["x"]) is None
    assert "gtm.example.com" in str(outage_while_drained(state, ["x", "y"]))
