"""Which existing addresses a new access domain is offered, and what accepting an offer writes."""

from __future__ import annotations

from typing import Any

import pytest

from trunkline.console.console_state import DocumentId
from trunkline.console.drafts.draft import Change, Draft, parse_document
from trunkline.console.new_domain.sharing import Offer, best_offer, with_offers
from trunkline.documents.config import Config
from trunkline.scenarios.extras import OWN_REDIRECTS
from trunkline.scenarios.presets import read_scenario

SHOP = {"name": "shop.example.com", "primary": ["127.1.1.1"], "standby": ["127.2.2.2"], "within": 30}
NEW = Config.of(read_scenario("active_standby", SHOP).documents())
DRAFT = Draft({DocumentId.of(document): Change(None, document) for document in NEW.documents.values()})
SAME = {"name": "old", "protocol": "http", "host": "shop.example.com", "interval": 1, "timeout": 1, **OWN_REDIRECTS}
OTHER = {"name": "other", "protocol": "ping"}


def offer_of(monitor: dict[str, Any], address: dict[str, Any], *, may_change: bool = True) -> Offer | None:
    values = {"name": "server", "endpoint": "127.1.1.1", "monitors": ["old"], **address}
    monitors = [parse_document("monitor", SAME | monitor), parse_document("monitor", OTHER)]
    existing = Config.of([*monitors, parse_document("address", values)])
    return best_offer(NEW.addresses["shop Primary-DC 1"], NEW.monitors["shop check"], existing, lambda _: may_change)


@pytest.mark.parametrize(
    ("monitor", "address", "needs_monitor"),
    [
        ({}, {}, False),
        ({"port": 80}, {}, False),
        ({}, {"monitors": ["other", "old"], "judgement": "all_ok"}, False),
        ({"host": "www.example.com"}, {}, True),
        ({"path": "/up"}, {}, True),
        ({"follow_redirects": False}, {}, True),
        ({"interval": 60}, {}, True),
        ({}, {"monitors": [{"monitor": "old", "port": 8080}]}, True),
        ({}, {"monitors": [{"monitor": "old", "endpoint": "127.9.9.9"}]}, True),
        ({}, {"monitors": []}, True),
        ({}, {"monitors": ["other", "old"]}, None),
        ({}, {"enabled": False}, None),
        ({}, {"mode": "manual"}, None),
        ({}, {"endpoint": "127.3.3.3"}, None),
    ],
)
def test_an_address_is_offered_only_if_a_failure_of_the_new_site_would_take_it_down(
    monitor: dict[str, Any], address: dict[str, Any], needs_monitor: bool | None
) -> None:
    offer = offer_of(monitor, address)
    assert (offer.needs_monitor if offer else None) is needs_monitor


def test_addresses_of_other_teams_are_not_offered() -> None:
    assert offer_of({}, {}, may_change=False) is None


def test_a_shared_address_gets_the_new_check_and_needs_both() -> None:
    offer = offer_of({"host": "www.example.com"}, {})
    assert offer
    config = Config.of(with_offers(DRAFT, [offer]).documents())
    assert config.addresses.keys() == {"server", "shop Backup-DC 1"}
    assert [reference.address for reference in config.pools["shop Primary-DC"].addresses] == ["server"]
    assert [reference.monitor for reference in config.addresses["server"].monitors] == ["old", "shop check"]
    assert config.addresses["server"].judgement == "all_ok"
