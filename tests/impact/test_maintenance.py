"""The outage that planned maintenance announces."""

import pytest

from tests.support.given import address, config, domain, pool, state, zone
from trunkline.documents.document import Document
from trunkline.impact.changes.maintenance import outage_while_drained
from trunkline.snapshot.sources import Sources


def with_standby(name: str, standby: str) -> list[Document]:
    """An access domain that answers with a CNAME record, and has `standby` as its second target."""
    return [
        address(f"{name}-main", f"{name}.example.net"),
        address(f"{name}-standby", standby),
        pool(name, [f"{name}-main", f"{name}-standby"], type="domain", policy="sequence"),
        domain(f"{name}.example.com", [name]),
    ]


def test_a_standby_that_leads_nowhere_is_an_outage() -> None:
    answers = state(config(zone(), with_standby("shop", "gone.example.com")))
    assert str(outage_while_drained(answers, ["shop-main"])) == "no working server for shop.example.com"


def test_harmless_maintenance_examines_only_the_names_of_its_servers(monkeypatch: pytest.MonkeyPatch) -> None:
    """Each row of planned maintenance is examined again after each publication."""
    answers = state(config(zone(), with_standby("shop", "a.example.org"), with_standby("blog", "b.example.org")))
    looked_up = set()
    look_up = Sources.of

    def recording(sources, query):
        looked_up.add(query)
        return look_up(sources, query)

    monkeypatch.setattr(Sources, "of", recording)
    assert outage_while_drained(answers, ["shop-main"]) is None
    assert looked_up == {"shop.example.com/A"}
