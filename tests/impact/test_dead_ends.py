"""Access domains whose CNAME records lead to a hosted name without an address."""

from dataclasses import replace
from typing import Any

import pytest

from tests.support.given import address, availability, carriers, config, domain, monitor, pool, records, state, zone
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.zones.zone import Zone
from trunkline.health.status import Health
from trunkline.impact.changes.dead_ends import DeadEnds, causes, find_dead_ends
from trunkline.impact.problems.object_problems import find_object_problems
from trunkline.snapshot.advance import advance
from trunkline.snapshot.compile import Compiler
from trunkline.snapshot.step import Inputs

KEY = "gtm.example.com/A"
TARGET = "edge.example.com"
COMPILER = Compiler(carriers())

IP = [address("ip"), pool("IP", ["ip"])]
GONE = [address("gone", "gone.example.com"), pool("Gone", ["gone"], type="domain")]


def home(*sets: dict[str, Any]) -> Zone:
    return zone("example.com", *sets)


def pointing(*documents: Document | list[Document], **fields: Any) -> Config:
    """gtm.example.com answers with a CNAME to TARGET."""
    names = pool("Names", ["edge"], type="domain")
    return config(home(), address("edge", TARGET), names, domain(pools=["Names"], **fields), *documents)


def dead_ends(documents: Config, *down: str) -> DeadEnds:
    statuses = availability(documents, down)
    return find_dead_ends(COMPILER.compile(documents, statuses), statuses)


TARGETS: dict[str, tuple[list[Document], str | None]] = {
    "missing": ([], "cname_to_missing_name"),
    "an A record": ([home(records("edge", "A", "192.0.2.1"))], None),
    "only an AAAA record": ([home(records("edge", "AAAA", "2001:db8::1"))], "cname_to_name_without_address"),
    "only names below it": ([home(records("a.edge", "A", "192.0.2.1"))], "cname_to_name_without_address"),
    "an ALIAS record": ([home(records("edge", "ALIAS", "cdn.example.net."))], None),
    "a wildcard record": ([home(records("*", "A", "192.0.2.1"))], None),
    "a CNAME to another provider": ([home(records("edge", "CNAME", "cdn.example.net."))], None),
    "a CNAME to a missing name": ([home(records("edge", "CNAME", "gone"))], "cname_to_missing_name"),
    "a CNAME to itself": ([home(records("edge", "CNAME", "edge"))], "cname_loop"),
    "delegated": ([home(records("edge", "NS", "ns.example.net."))], None),
    "below a DNAME": ([home(records("old", "DNAME", "example.net.")), address("edge", "a.old.example.com")], None),
    "not transferred yet": ([Zone.model_validate({"name": TARGET, "primaries": ["192.0.2.53"]})], None),
    "an access domain": ([*IP, domain(TARGET, ["IP"])], None),
    "a disabled access domain": ([*IP, domain(TARGET, ["IP"], enabled=False)], "cname_to_missing_name"),
    "a wildcard access domain": ([*IP, domain("*.example.com", ["IP"])], None),
    "an access domain that leads nowhere": ([*GONE, domain(TARGET, ["Gone"])], "cname_to_missing_name"),
    "the CNAME of its other type": ([*GONE, domain(TARGET, ["Gone"], type="AAAA")], "cname_to_missing_name"),
}
"""What the target is, and why it gives no IPv4 address."""


@pytest.mark.parametrize(("documents", "code"), TARGETS.values(), ids=TARGETS)
def test_an_access_domain_is_down_if_its_only_target_has_no_address(
    documents: list[Document], code: str | None
) -> None:
    status = dead_ends(pointing(documents)).access_domains.get(KEY)
    if code is None:
        assert status is None
    else:
        assert status
        assert (status.health, status.available) == (Health.EXCEPTIONAL, False)
        assert code in status.reason.codes


def test_a_target_with_one_type_of_address_is_dead_only_for_access_domains_of_the_other_type() -> None:
    others = [domain(pools=["Names"], type="AAAA"), domain("www.example.com", ["Names"], type="CNAME")]
    found = dead_ends(pointing(home(records("edge", "AAAA", "2001:db8::1")), others))
    assert (found.addresses, found.pools, found.users) == ({}, {}, {"edge": [KEY]})


def test_users_leave_a_dead_target_until_its_name_has_a_record() -> None:
    names = [address("cdn", "cdn.example.net"), pool("Names", ["edge", "cdn"], type="domain", policy="sequence")]
    dead = pointing(names)
    repaired = pointing(names, home(records("edge", "A", "192.0.2.1")))
    answers = state(repaired)
    for documents, target in [(dead, "cdn.example.net"), (repaired, TARGET)]:
        answers = advance(answers, Inputs(config=documents)).state
        assert [choice.endpoints for choice in answers.compiled.choices[KEY].values()] == [(target,)]
        assert answers.current.addresses["edge"].available is (target == TARGET)
        assert find_dead_ends(answers.compiled, answers.availability) == DeadEnds()


def test_a_target_that_is_dead_behind_an_access_domain_degrades_pool_and_access_domain() -> None:
    names = [address("cdn", "cdn.example.net"), pool("Names", ["edge", "cdn"], type="domain")]
    found = dead_ends(pointing(names, GONE, domain(TARGET, ["Gone"])))
    assert found.addresses.keys() == {"edge"}
    for status in (found.pools["Names"], found.access_domains[KEY]):
        assert (status.health, status.available) == (Health.OK_ALERT, True)


def test_a_target_that_checks_have_found_down_needs_no_correction() -> None:
    only_ipv6 = home(records("edge", "AAAA", "2001:db8::1"))
    assert dead_ends(pointing(only_ipv6, monitor(), address("edge", TARGET, monitors=["web"])), "edge") == DeadEnds()


def test_a_dead_target_is_one_incident_for_all_its_access_domains() -> None:
    documents = pointing(domain("www.example.com", ["Names"]))
    statuses = availability(documents)
    (incident,) = find_object_problems(COMPILER.compile(documents, statuses), statuses, {})
    assert (incident.name, incident.state, incident.access_domains, incident.unavailable) == ("edge", "down", 2, 2)
    assert incident.examples == (KEY, "www.example.com/A")


@pytest.mark.parametrize("edge", [[], [address("edge", "cdn.example.net")]], ids=["deleted", "corrected"])
def test_a_dead_target_that_is_left_only_in_older_answers_is_not_blamed(edge: list[Document]) -> None:
    """An access domain keeps its answers if an internal error prevents new ones."""
    before = pointing()
    after = config(home(), GONE, pool("Names", ["gone"], type="domain"), domain(pools=["Names"]), edge)
    kept = replace(COMPILER.compile(before, availability(before)), config=after)
    found = find_dead_ends(kept, availability(after))
    assert (found.users, causes(found, kept)) == ({"edge": [KEY]}, {})
