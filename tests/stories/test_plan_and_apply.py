"""Refused changes and plans change nothing, and an apply does exactly what its plan says."""

import json
from typing import Any

import pytest

from tests.support.processes import CLIENTS, GTM, MOBILE, PLAIN, TELECOM
from tests.support.tutorial import OWN, Tutorial

REFUSED = {
    "invalid YAML": "pools: [",
    "an unknown field": "pools: [{name: New, colour: red}]",
    "a reference to nothing": "pools: [{name: New, addresses: [nobody]}]",
    "an address twice in a pool": "pools: [{name: New, addresses: [server-mobile, server-mobile]}]",
    "two documents of one name": "pools: [{name: New}, {name: New}]",
    "a weight of 0": "pools: [{name: New, addresses: [{address: server-mobile, weight: 0}]}]",
    "a TTL of -1": "access_domains: [{name: new.example.com, type: A, ttl: -1}]",
    "a name outside every zone": "access_domains: [{name: new.example.org, type: A}]",
    "a CNAME beside other data": (
        "zones: [{name: other.example, records: [{name: '@', type: NS, data: ns1.example.com.},"
        " {name: a, type: CNAME, data: b.example.}, {name: a, type: A, data: 127.0.0.1}]}]"
    ),
    "one fault among good ones": "monitors: [{name: good, protocol: tcp}]\npools: [{name: New, addresses: [nobody]}]",
}


def state_of(tutorial: Tutorial) -> tuple[int, Any, dict[str, set[str]]]:
    """Revision, documents and answers."""
    with tutorial.node.client() as client:
        documents = client.documents()
    return documents.revision, documents.body, tutorial.node.answers()


@pytest.mark.parametrize("why", REFUSED)
def test_refused_apply_names_the_problem_and_changes_nothing(tutorial: Tutorial, why: str) -> None:
    before = state_of(tutorial)
    file = tutorial.file.with_name("refused.yaml")
    file.write_text(REFUSED[why])
    done = tutorial.node.run("apply", str(file))
    assert done.returncode == 3
    assert done.stderr.startswith(f"{file}:")
    assert state_of(tutorial) == before


def test_apply_at_an_outdated_revision_is_refused_and_changes_nothing(tutorial: Tutorial) -> None:
    before = state_of(tutorial)
    done = tutorial.node.run("apply", str(tutorial.file), "--if-revision", f"{before[0] - 1}")
    assert (done.returncode, f"is at revision {before[0]}" in done.stderr) == (5, True)
    assert state_of(tutorial) == before


def test_apply_without_differences_creates_no_revision(tutorial: Tutorial) -> None:
    before = state_of(tutorial)
    assert tutorial.node.run("apply", str(tutorial.file)).returncode == 0
    assert state_of(tutorial) == before


CHANGES = {
    "disabled": ("enabled: true", "enabled: false", {line: {PLAIN} for line in CLIENTS}),
    "a carrier's pool on another's server": (
        "name: Mobile, addresses: [server-mobile]",
        "name: Mobile, addresses: [server-telecom]",
        OWN | {"mobile": {TELECOM}},
    ),
    "an address that is disabled": (
        "endpoint: 127.3.3.3,",
        "endpoint: 127.3.3.3, enabled: false,",
        OWN | {"unicom": {MOBILE}},
    ),
    "a line that goes": ("- {pool: Telecom, lines: [telecom]}", "", OWN | {"telecom": {MOBILE}}),
    "another default": ("judgement: any_ok\n    policy: sequence", "judgement: any_ok\n    policy: round_robin", None),
}


@pytest.mark.parametrize("change", CHANGES)
def test_plan_changes_nothing_and_equals_the_later_result(healthy: Tutorial, change: str) -> None:
    old, new, after = CHANGES[change]
    file = healthy.file.with_name("changed.yaml")
    changed = healthy.file.read_text().replace(old, new)
    file.write_text(changed)
    assert changed != healthy.file.read_text()
    before = state_of(healthy)
    planned = healthy.node.run("plan", str(file), "--json", "--detailed-exitcode")
    assert planned.returncode == 10
    assert state_of(healthy) == before
    applied = healthy.node.run("apply", str(file), "--json")
    plan = json.loads(planned.stdout)
    assert json.loads(applied.stdout)["documents"] == plan["documents"]
    answers = healthy.node.answers()
    assert after is None or answers == after
    planned_answers = {row["line"]: set(row["after"]) or {PLAIN} for row in plan["answers"]}
    lines = {line: planned_answers.get(line, before[2][line]) for line in CLIENTS}
    assert answers == lines
    assert {row["access_domain"] for row in plan["answers"]} == {f"{GTM}/A"}
