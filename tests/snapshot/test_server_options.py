"""Server options from the settings and the identity of the node."""

from typing import Any

import pytest

from tests.support.given import config, zone
from trunkline.documents.node_documents import CookieSecret
from trunkline.documents.settings import Settings
from trunkline.snapshot.server_options import ServerIdentity, request_kinds, server_options_of
from trunkline.snapshot.snapshot import RequestKinds, ServerOptions

HERE = ServerIdentity(hostname="ns1.example.com", nsid="fra-1")
SECRET = CookieSecret(present="ab" * 16, made=0.0)


def server_options(*secrets: CookieSecret, **dns: Any) -> ServerOptions:
    return server_options_of(config(Settings.model_validate({"dns": dns}), *secrets), HERE, RequestKinds.NONE)


def test_by_default_a_server_sends_only_extended_errors() -> None:
    without_settings = server_options_of(config(), HERE, RequestKinds.NONE)
    assert server_options() == without_settings == ServerOptions(tcp_idle=100, extended_errors=True)


@pytest.mark.parametrize(
    ("dns", "expected"),
    [
        ({"nsid": True}, {"nsid": b"fra-1"}),
        ({"hostname": True}, {"hostname": b"ns1.example.com"}),
        ({"version": "none of your business"}, {"version": b"none of your business"}),
        ({"tcp_idle": 2.55}, {"tcp_idle": 26}),
        ({"extended_errors": False}, {"extended_errors": False}),
        ({"query_log": 1000}, {"query_log": 1000}),
    ],
)
def test_configured_options_are_sent(dns: dict[str, Any], expected: dict[str, Any]) -> None:
    assert server_options(**dns) == ServerOptions(**{"tcp_idle": 100, "extended_errors": True, **expected})


def test_cookies_use_the_current_secret_and_those_of_the_former_one_are_valid() -> None:
    rotated = SECRET.rotated("cd" * 16, 1.0)
    assert server_options(SECRET).secrets == (b"\xab" * 16,)
    assert server_options(rotated).secrets == (b"\xcd" * 16, b"\xab" * 16)
    assert server_options(rotated.rotated("ef" * 16, 2.0)).secrets == (b"\xef" * 16, b"\xcd" * 16)


def test_cookies_can_be_disabled() -> None:
    assert server_options(SECRET, cookies=False).secrets == ()


def test_the_secret_is_not_in_the_text_form() -> None:
    assert "abab" not in f"{SECRET!r} {SECRET} {server_options(SECRET)}"


def test_python_answers_only_requests_that_a_zone_uses() -> None:
    secondary = {"primaries": ("192.0.2.1",), "records": ()}
    updated = {"updates": [{"key": {"name": "certbot", "secret": "c2VjcmV0"}}]}
    copied = {"secondaries": ("192.0.2.53",)}
    key = {"tsig": {"name": "transfer", "secret": "c2VjcmV0"}}
    cases: list[tuple[dict[str, Any], int]] = [
        ({}, 0),
        (secondary, RequestKinds.NOTIFY),
        (updated, RequestKinds.UPDATE | RequestKinds.TRANSFER),
        (copied, RequestKinds.TRANSFER),
        ({**copied, **key}, RequestKinds.TRANSFER),
        ({**secondary, **key}, RequestKinds.NOTIFY),
    ]
    for fields, kinds in cases:
        assert request_kinds(config(zone("a.example"), zone("b.example", **fields)).zones) == kinds, fields
