"""What a user leaves out gets the same value by every way in, and every protection can be switched off."""

from typing import Any

import httpx
import pytest
import yaml

from tests.support import given
from trunkline.cli.commands.export import sections_to_yaml
from trunkline.client import Client
from trunkline.client.documents import read_documents

WEB = {"name": "web", "protocol": "http"}
ADDRESS = {"name": "a", "endpoint": "127.0.9.1"}
IPV4 = {"name": "gtm.example.com"}
IPV6 = IPV4 | {"type": "AAAA"}

OPT_OUTS = {
    "monitors": {
        "interval": 60,
        "evaluation_count": 2,
        "retry_interval": None,
        "avoid_unsteady": False,
        "follow_redirects": False,
        "same_host_only": False,
    },
    "addresses": {"judgement": "any_ok"},
    "access_domains": {"all_down": "all_addresses", "parent_lines": False},
    "settings": {"by_line": False},
}

CASES = [
    ("monitors", [WEB], {"interval": 10, "evaluation_count": 3, "retry_interval": 1, "avoid_unsteady": True}),
    ("monitors", [WEB], {"follow_redirects": True, "same_host_only": True}),
    ("monitors", [WEB | {"timeout": 20}], {"interval": 20}),
    ("monitors", [WEB | {"retry_interval": 30}], {"interval": 30}),
    ("monitors", [WEB | {"status_codes": [200]}], {"follow_redirects": True}),
    ("monitors", [WEB | {"status_codes": [301]}], {"follow_redirects": False}),
    ("monitors", [WEB | {"pattern": "^HTTP/1.1 30[12]"}], {"follow_redirects": False}),
    ("monitors", [WEB | {"status_codes": ["2xx", "3xx"], "follow_redirects": True}], {"follow_redirects": True}),
    ("monitors", [WEB | OPT_OUTS["monitors"]], OPT_OUTS["monitors"]),
    ("addresses", [ADDRESS], {"judgement": "all_ok"}),
    ("pools", [{"name": "p"}], {"judgement": "any_ok"}),
    ("access_domains", [IPV4], {"all_down": "responding", "parent_lines": True}),
    ("access_domains", [IPV6], {"all_down": "responding"}),
    ("access_domains", [IPV4, IPV6], {"all_down": "empty"}),
    ("access_domains", [IPV4, IPV6 | {"all_down": "responding"}], {"all_down": "responding"}),
    ("settings", [{}], {"by_line": True}),
]


def last_of(section: str, fields: dict[str, Any], http: httpx.Client) -> dict[str, Any]:
    body = http.get(f"/v1/{section}").json()[-1]
    return {name: body[name] for name in fields}


@pytest.mark.parametrize(("section", "bodies", "expected"), CASES)
def test_request_file_and_export_give_the_same_values(
    gtm: Client, http: httpx.Client, section: str, bodies: list[dict[str, Any]], expected: dict[str, Any]
) -> None:
    gtm.put(given.zone())
    gtm.apply({section: bodies})
    assert last_of(section, expected, http) == expected
    in_file = read_documents(yaml.safe_dump({section: bodies}))
    assert not gtm.apply(in_file).documents
    assert not gtm.put(in_file[-1]).documents
    assert not gtm.apply(read_documents(sections_to_yaml(gtm.documents().body))).documents


@pytest.mark.parametrize(
    ("section", "path", "body"),
    [
        ("monitors", "web", WEB),
        ("addresses", "a", ADDRESS),
        ("access_domains", "gtm.example.com/A", IPV4),
        ("settings", "global", {}),
    ],
)
def test_patch_switches_protection_off(
    gtm: Client, http: httpx.Client, section: str, path: str, body: dict[str, Any]
) -> None:
    gtm.put(given.zone())
    gtm.apply({section: [body]})
    for patch in OPT_OUTS[section], {"remark": "another change"}:
        assert http.patch(f"/v1/{section}/{path}", json=patch).status_code == 200
        assert last_of(section, OPT_OUTS[section], http) == OPT_OUTS[section]


def test_first_patch_of_the_settings_does_not_switch_by_line_off(gtm: Client) -> None:
    gtm.patch("settings", "global", {"stale_seconds": 60})
    assert gtm.get("settings", "global").body["by_line"] is True
