"""Renaming a document updates all references to it and nothing else."""

import pytest

from tests.support.given import active_member, address, domain, last_good, monitor, override, pool
from trunkline.documents.config import Config
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.editing.rename import renamed
from trunkline.documents.line import CustomLine
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.errors import DocumentError


def documents(**names: str) -> Config:
    """One of each kind, connected with each other by these names, and some other documents."""
    usual = {"at": "dc1", "of": "P", "by": "web", "seen": "bj", "on": "lab", "to": "ops"}
    at, of, by, seen, on, to = (names.get(name, default) for name, default in usual.items())
    steered = domain(pools=[{"pool": of, "lines": [on, "default"]}, "Q"], alert_groups=[to])
    served = pool(of, [{"address": at, "weight": 7, "lines": ["telecom", on]}, "dc2"])
    found: list[Document] = [
        monitor(by, places=[seen, "sh"]),
        address(at, "192.0.2.1", monitors=[{"monitor": by, "port": 80}, "ping"]),
        served,
        pool("Q", ["dc2"]),
        steered,
        Location(name=seen, city="Beijing"),
        CustomLine(name=on, networks=("198.18.0.0/16",)),
        ContactGroup.model_validate({"name": to, "channels": [{"url": "json://127.0.0.1"}]}),
        Settings(alert_groups=(to, "others")),
        override(at, "drain"),
        override("dc2", "up"),
        active_member(steered, of),
        active_member(served, at),
        last_good(at, "dc2"),
    ]
    return Config.of(found)


@pytest.mark.parametrize(
    ("kind", "name", "field"),
    [
        ("address", "dc1", "at"),
        ("pool", "P", "of"),
        ("monitor", "web", "by"),
        ("place", "bj", "seen"),
        ("line", "lab", "on"),
        ("contact_group", "ops", "to"),
    ],
)
def test_renaming_updates_all_references(kind: str, name: str, field: str) -> None:
    before = documents()
    wanted = documents(**{field: "new"})
    document, replaced = renamed(before, (kind, name), "new")
    assert (document.kind, document.key) == (kind, "new")
    gone = [key for key, after in replaced.items() if (after.kind, after.key) != key]
    after = before.changed(replaced.values(), gone, 2)
    assert after.documents == wanted.documents
    assert all(before.documents[key] != document for key, document in replaced.items())


def test_an_address_and_a_pool_can_have_the_same_name() -> None:
    served = pool("dc1", ["dc1"], policy="sequence", sequence_mode="non_preemptive")
    steered = domain(pools=["dc1"])
    before = Config.of([address("dc1"), served, steered, active_member(served, "dc1"), active_member(steered, "dc1")])
    _, of_address = renamed(before, ("address", "dc1"), "new")
    assert ("incumbent", "access_domain gtm.example.com/A") not in of_address
    _, of_pool = renamed(before, ("pool", "dc1"), "new")
    assert of_pool["incumbent", "pool dc1"] == active_member(pool("new"), "dc1")


def test_an_invalid_new_name_is_refused() -> None:
    with pytest.raises(DocumentError, match="a valid name: no slash"):
        renamed(documents(), ("address", "dc1"), "dc1/beijing")
