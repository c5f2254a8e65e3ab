"""Edits do not falsify the record of a machine that stays dead, and messages are true when they are sent."""

import os
import re
from dataclasses import dataclass
from random import Random

import pytest

from tests.alerts.edited_site import EditedSite, monitor
from tests.support import given
from trunkline.documents.line import CustomLine

DEAD = "192.0.2.1"
STANDBY = "192.0.2.2"
SPARE = "192.0.2.3"
SILENT = "192.0.2.4"
SEEDS = int(os.environ.get("OUTAGE_EDIT_SEEDS", "6"))
UNTRUE = re.compile(r"up again|available again|server works again|is back|flapping|revision|failure of [^,:()\n]+, ")


@dataclass(frozen=True)
class Layout:
    """The documents, with a field for each edit."""

    address: str = "main"
    pool: str = "Main"
    monitor: str = "web"
    ports: tuple[int, ...] = (80,)
    endpoint: str = DEAD
    is_enabled: bool = True
    is_pool_enabled: bool = True
    is_removed: bool = False
    has_copy: bool = False
    beside: str = ""
    has_custom_line: bool = False

    def documents(self):
        monitors = [monitor(f"{self.monitor}-{port}", port) for port in self.ports]
        checks = {"web": [check.name for check in monitors]} | ({"shop": ["shop"]} if self.has_copy else {})
        documents = [*monitors, monitor("shop", 81), monitor("other", 82)]
        documents += [given.address("standby", STANDBY, monitors=["other"]), given.pool("Standby", ["standby"])]
        if self.has_custom_line:
            documents.append(CustomLine(name="office", networks=("10.1.0.0/16",)))
        for site, names in checks.items():
            own = given.address(f"{site}-{self.address}", self.endpoint, monitors=names, enabled=self.is_enabled)
            members = [] if self.is_removed else [own]
            if self.beside:
                members.append(given.address(f"{site}-beside", self.beside, monitors=["other"]))
            pool = given.pool(f"{site}-{self.pool}", [member.name for member in members], enabled=self.is_pool_enabled)
            pools = [pool.name, "Standby"] if members else ["Standby"]
            documents += [*members, pool] if members else []
            documents.append(given.domain(f"{site}.example.com", pools, policy="sequence"))
        return documents


AWAY = {
    "removed": {"is_removed": True},
    "removed, with a new line": {"is_removed": True, "has_custom_line": True},
    "disabled": {"is_enabled": False},
    "pool disabled": {"is_pool_enabled": False},
    "moved to a working endpoint": {"endpoint": SPARE},
}
"""The edits that take the machine out of use."""

KEPT = {
    "address renamed": {"address": "first"},
    "all renamed": {"address": "second", "pool": "Second", "monitor": "check"},
    "another monitor": {"ports": (8080,)},
    "a second monitor": {"ports": (80, 443)},
    "copied": {"has_copy": True},
}
EDITS = AWAY | KEPT


def outage(by_line=False, dead=(DEAD, SILENT)):
    site = EditedSite(Layout().documents(), by_line=by_line)
    site.dead = set(dead)
    site.run(60)
    assert len(site.messages) == 1
    return site


def edit(site, seconds, **fields):
    site.apply(Layout(**fields).documents())
    site.run(seconds)
    assert not site.gate.flapping_addresses


def texts(site):
    return "\n".join(f"{message.title}\n{message.body}" for message in site.messages)


def assert_one_lasting_incident(site):
    (incident,) = site.incidents()
    assert (incident.ended, incident.revision, incident.failures) == (None, None, 1)


@pytest.mark.slow_cases
@pytest.mark.parametrize("seconds", [15, 28])
@pytest.mark.parametrize("fields", EDITS.values(), ids=EDITS)
def test_nobody_hears_of_an_edit_that_is_soon_undone(fields, seconds):
    site = outage()
    edit(site, seconds, **fields)
    edit(site, 330)
    assert [message.title for message in site.messages[1:]] == []
    assert_one_lasting_incident(site)


@pytest.mark.slow_cases
@pytest.mark.parametrize("fields", AWAY.values(), ids=AWAY)
def test_an_alert_that_an_edit_has_ended_returns_with_the_machine(fields):
    site = outage()
    at_first = site.open_alerts()
    edit(site, 330, **fields)
    assert "which ends its alert" in site.messages[-1].title
    edit(site, 330)
    assert (len(site.messages), site.open_alerts()) == (3, at_first)
    assert not re.search("up again|flapping|revision", texts(site))
    assert_one_lasting_incident(site)


@pytest.mark.slow_cases
@pytest.mark.parametrize("fields", EDITS.values(), ids=EDITS)
def test_a_repair_during_an_edit_ends_the_outage_and_the_next_one_is_new(fields):
    site = outage()
    edit(site, 10, **fields)
    site.dead = set()
    edit(site, 400)
    assert (len(site.messages), site.open_alerts()) == (2, set())
    assert "up again" in site.messages[-1].title
    assert "ends its alert" not in texts(site)
    site.dead = {DEAD}
    edit(site, 30, ports=(1,))
    assert [(bool(incident.ended), bool(incident.revision)) for incident in site.incidents()] == [
        (True, False),
        (False, True),
    ]
    assert len(site.messages) == 3


@pytest.mark.slow_cases
@pytest.mark.parametrize("fields", KEPT.values(), ids=KEPT)
def test_no_edit_brings_a_name_back_whose_servers_are_all_dead(fields):
    site = outage(dead=(DEAD, STANDBY))
    edit(site, 60, **fields)
    edit(site, 60)
    assert not re.search("again|is back|flapping|revision", texts(site))
    assert_one_lasting_incident(site)


def test_the_incident_lasts_while_a_new_monitor_has_no_result():
    site = outage()
    edit(site, 0, ports=(8080,))
    assert_one_lasting_incident(site)


def test_an_address_in_doubt_is_deleted_together_with_a_change_of_lines():
    site = outage()
    edit(site, 1, address="first")
    edit(site, 330, is_removed=True, has_custom_line=True)
    edit(site, 1, is_removed=True)
    assert site.open_alerts() == set()


def test_a_silent_machine_beside_the_dead_one_is_a_failure_of_its_own():
    site = outage()
    edit(site, 330, beside=SILENT)
    assert [incident.revision for incident in site.incidents()] == [None, site.config.revision]
    assert [alert["id"] for message in site.messages[1:] for alert in message.alerts] == ["address/web-beside"]


def test_a_recovery_has_the_results_of_the_time_at_which_it_is_sent():
    site = outage()
    site.dead = set()
    site.run(60)
    _, recovery = site.messages
    assert "HTTP 200" in recovery.body
    assert "no answer" not in recovery.body


@pytest.mark.slow_cases
@pytest.mark.parametrize("seed", range(SEEDS))
def test_thirty_random_edits_leave_one_outage(seed):
    random = Random(seed)
    site = outage(by_line=seed % 2 == 1)
    began = site.now
    fields = {}
    for _ in range(30):
        name = random.choice([*EDITS, "an earlier export"])
        if name in AWAY:
            edit(site, random.choice([1, 4, 12, 20]), **fields | AWAY[name])
        else:
            fields = fields | KEPT[name] if name in KEPT else {}
        edit(site, random.choice([1, 3, 15, 40]), **fields)
    site.run(330)
    assert_one_lasting_incident(site)
    assert not UNTRUE.findall(texts(site)), texts(site)
    assert len(site.messages) <= 2 + (site.now - began) // 300, texts(site)
    on_machine = {f"address/{name}" for name, address in site.config.addresses.items() if address.endpoint == DEAD}
    assert {id for id in site.open_alerts() if id.startswith("address/")} == on_machine
    site.dead = set()
    site.run(70)
    assert site.open_alerts() == set()
    assert [bool(incident.ended) for incident in site.incidents()] == [True]


@pytest.mark.parametrize("is_check_changed", [False, True])
def test_the_first_failure_after_a_repaired_check_is_no_flapping(is_check_changed):
    site = outage()
    if is_check_changed:
        changed = monitor("web-80", 8080)
        site.apply([changed if document.key == changed.key else document for document in Layout().documents()])
    for dead in set(), {DEAD}:
        site.dead = dead
        site.run(60)
    assert bool(site.gate.flapping_addresses) != is_check_changed


def test_a_wrong_check_soon_after_a_recovery_is_no_flapping():
    site = outage()
    site.dead = set()
    site.run(60)
    changed = monitor("web-80", 8080)
    site.apply([changed if document.key == changed.key else document for document in Layout().documents()])
    site.dead = {DEAD}
    site.run(60)
    assert not site.gate.flapping_addresses


def test_a_wrong_check_and_its_repair_are_not_among_the_changes_of_a_flapping_server():
    site = outage()
    changed = monitor("web-80", 8080)
    site.apply([changed if document.key == changed.key else document for document in Layout().documents()])
    for dead in set(), {DEAD}, set(), {DEAD}:
        site.dead = dead
        site.run(60)
    assert site.gate.flapping_addresses["web-main"].changes == 3
