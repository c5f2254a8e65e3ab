"""Rows, references and settings of pools, addresses and monitors, and the search for all objects."""

from typing import Any

import pytest

from trunkline.client.incident_report import percent_text
from trunkline.console.console_state import ObjectStatus
from trunkline.console.i18n import Translator
from trunkline.console.object_sections import main_settings, reason_text
from trunkline.console.pages import all_pages
from trunkline.console.pages.objects import summary
from trunkline.console.parts.state import state_of
from trunkline.console.search_dialog import Match, find
from trunkline.documents.kinds import KINDS
from trunkline.documents.reading.read import read_document
from trunkline.documents.role import Role
from trunkline.documents.team import Team
from trunkline.errors import Conflict
from trunkline.reasons.reason import Reason, text
from trunkline.results.line_table import CatalogueLine
from trunkline.results.security import TokenInfo
from trunkline.results.status import NO_REFERRERS, AddressStatus, DomainStatus, MonitorStatus, PoolStatus, ZoneStatus

T = Translator()


def body(kind: str, **fields: Any) -> dict[str, Any]:
    return read_document(KINDS[kind], fields, lambda path: "").model_dump(mode="json")


DOCUMENTS = (
    (
        "access_domain",
        DomainStatus("www.example.com", "A", True, "sequence", 60, "ok", True, "", text(""), (), ()),
    ),
    ("zone", ZoneStatus("example.com", "", 2, 1)),
    ("pool", PoolStatus("Main", "IPv4", True, "sequence", "ok", True, "", text(""), ())),
    ("address", AddressStatus("web-2", "192.0.2.2", True, "ok", True, "", text(""), ())),
    ("monitor", MonitorStatus("ping", "ping", None, 10.0, "ok", 1, 1, 0, NO_REFERRERS)),
)


@pytest.mark.parametrize(
    ("health", "checks", "succeeding", "label", "why"),
    [
        ("exceptional", 1, 0, "Down", "0 of 1 addresses up"),
        ("ok_alert", 2, 1, "Degraded", "1 of 2 addresses up"),
        ("ok_no_monitor", 0, 0, "Unknown", "No address uses it."),
    ],
)
def test_a_monitor_has_the_state_of_its_checks(health: str, checks: int, succeeding: int, label: str, why: str) -> None:
    row = MonitorStatus("web", "http", None, 10.0, health, checks, succeeding, checks - succeeding, NO_REFERRERS)
    assert (state_of(row).label, reason_text(T, row)) == (label, why)


@pytest.mark.parametrize(
    ("row", "shown"),
    [
        (AddressStatus("one", "192.0.2.1", True, "ok", True, "", text(""), ()), "192.0.2.1"),
        (PoolStatus("one", "IPv4", True, "sequence", "ok", True, "", text(""), ()), "IPv4 · Sequence"),
        (MonitorStatus("one", "https", 8443, 10.0, "ok", 1, 1, 0, NO_REFERRERS), "HTTPS, port 8443 · every 10 s"),
    ],
)
def test_lists_show_the_settings_that_matter_most(row: ObjectStatus, shown: str) -> None:
    assert summary(T, row) == shown


@pytest.mark.parametrize(
    ("kind", "fields", "expected"),
    [
        ("address", {"endpoint": "192.0.2.1"}, {"IP address or domain name": "192.0.2.1"}),
        (
            "address",
            {"endpoint": "a.example", "mode": "manual", "remark": "old"},
            {
                "IP address or domain name": "a.example",
                "Status": "Set by hand",
                "Status set by hand": "Up",
                "Remark": "old",
            },
        ),
        (
            "pool",
            {"policy": "sequence", "judgement": "all_ok"},
            {
                "Type of its addresses": "IPv4",
                "Policy": "Sequence: the first one that is up",
                "Addresses that must be up": "all",
                "When an earlier one recovers": "Return to it",
            },
        ),
        (
            "monitor",
            {"protocol": "https", "port": 8443, "interval": 10, "verify": True, "sni": True, "places": ["a", "b"]},
            {
                "Protocol": "HTTPS",
                "Port": "8443",
                "Path": "/",
                "Interval": "10 s",
                "Timeout": "5 s",
                "Consecutive failures until it is down": "3",
                "Pause after a failed check": "1 s",
                "Locations that check it": "a, b",
                "Fail if the certificate is not trusted": "yes",
            },
        ),
    ],
)
def test_the_main_settings_and_changed_ones_are_shown_in_words(
    kind: str, fields: dict[str, Any], expected: dict[str, str]
) -> None:
    document = body(kind, name="one", **fields)
    assert dict(main_settings(T, kind, document)) == expected


@pytest.mark.parametrize(
    ("typed", "first"),
    [
        ("WWW", "/domains/www.example.com/A"),
        ("example", "/zones/example.com"),
        ("main", "/pools/Main"),
        ("192.0.2.2", "/lines?address=192.0.2.2"),
        ("unicom", "/lines?line=unicom"),
        ("联通", "/lines?line=unicom"),
        ("address", "/addresses"),
        ("健康检查模板", "/monitors"),
        ("可用率", "/"),
        ("load balancing", "/domains"),
        ("", "/"),
    ],
)
def test_the_best_of_pages_documents_and_lines_is_first(typed: str, first: str) -> None:
    t = Translator(lines={"unicom": CatalogueLine("unicom", "China Unicom", "中国联通", "default", "isp")})
    documents = [Match(kind, row) for kind, row in DOCUMENTS if typed.lower() in row.name.lower()]
    assert find(t, all_pages(), typed, documents)[0].path == first


@pytest.mark.parametrize(
    ("reason", "blames_another_user"),
    [(Reason("store_changed", revision=2, expected=1), True), (Reason("invitation_needs_https"), False)],
)
def test_only_a_write_that_came_first_is_blamed_on_another_user(reason: Reason, blames_another_user: bool) -> None:
    assert ("Another user" in T.refusal_with_advice(Conflict(reason))) == blames_another_user


def test_objects_without_a_page_lead_to_their_list() -> None:
    token = TokenInfo("shop-ci", 0, None, False, Role.OPERATOR)
    results = find(T, all_pages(), "shop", [Match("team", Team(name="shop")), Match("token", token)])
    assert [result.path for result in results] == ["/settings?part=teams", "/settings?part=tokens"]


@pytest.mark.parametrize(("percent", "text"), [(70.979, "70 %"), (98.76, "98.7 %"), (99.9999, "99.999 %")])
def test_an_availability_has_only_the_decimals_that_matter(percent: float, text: str) -> None:
    assert percent_text(percent) == text


def test_only_the_best_of_many_results_are_returned() -> None:
    zones = [Match("zone", ZoneStatus(f"{number}.example.com", "", 2, 0)) for number in range(1000)]
    *results, last = find(T, all_pages(), "example", zones)
    assert (len(results), last.note) == (20, "More may match. Type more to see it.")
