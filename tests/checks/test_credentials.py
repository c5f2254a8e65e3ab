"""Credentials go only to a server whose certificate is verified, unless the monitor says otherwise."""

import asyncio
import json
from typing import Any

import pytest
import trustme
from pydantic import ValidationError

from tests.checks.conftest import Serve
from tests.checks.web_servers import responding, serve
from tests.support.certificates import client_fields
from trunkline.checks.agent_protocol import decode_assignments, encode_assignments
from trunkline.checks.prober import NetworkProber
from trunkline.documents.editing.merge_patch import merge_monitor_patch
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.tls import TlsMonitor
from trunkline.documents.secrets import without_secrets
from trunkline.health.assignment import Assignment
from trunkline.health.observation import Task
from trunkline.store.document_codec import document_of, edit_of

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]

PLAIN = {"name": "m", "protocol": "https", "timeout": 30, "interval": 30}

WITH_CREDENTIALS = pytest.mark.parametrize(
    "credentials",
    [
        {"headers": {"X-Origin-Verify": "zebra"}},
        {"header_env": {"Authorization": "TRUNKLINE_HEADER_SHOP"}},
        {"path": "/?sig=zebra"},
        {"method": "POST", "request_body": "password=zebra"},
        {"protocol": "tcp", "tls": True, "send": "AUTH zebra\r\n\r\n", "expect": "HTTP"},
    ],
)


def written(**fields: Any) -> TlsMonitor:
    monitor = Monitor.model_validate(PLAIN | fields)
    assert isinstance(monitor, TlsMonitor)
    return monitor


@WITH_CREDENTIALS
async def test_only_a_trusted_or_accepted_server_gets_them(
    credentials: dict[str, Any], certified: Serve, authority: trustme.CA, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("TRUNKLINE_HEADER_SHOP", "zebra")
    requests = []

    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        requests.append(head)
        await responding("200 OK")(head, writer)

    async with serve(answer, tls=certified("127.0.0.1")) as port:
        assert not (await NetworkProber().check(written(**credentials), "127.0.0.1", port)).ok
        assert requests == []
        for way_out in {"verify": False}, {"ca_certificate": authority.cert_pem.bytes().decode()}:
            assert (await NetworkProber().check(written(**credentials, **way_out), "127.0.0.1", port)).ok
        assert len(requests) == 2


def test_other_monitors_do_not_verify(authority: trustme.CA) -> None:
    assert not written(headers={"Accept": "text/html"}).verify
    assert not written(**client_fields(authority)).verify
    assert not written(protocol="tcp", tls=True, send="PING").verify
    assert not written(protocol="tcp", send="AUTH zebra").verify


@WITH_CREDENTIALS
def test_a_file_with_placeholders_verifies_too(credentials: dict[str, Any]) -> None:
    hidden = without_secrets(written(**credentials)).model_dump(include=set(credentials))
    assert written(**hidden).verify


@WITH_CREDENTIALS
@pytest.mark.parametrize("verify", [False, True])
def test_store_exports_and_agents_keep_the_value(credentials: dict[str, Any], verify: bool) -> None:
    monitor = written(**credentials) if verify else written(**credentials, verify=False)
    body = edit_of(monitor).body or {}
    assert ("verify" in body) == verify
    assert document_of("monitor", "m", body) == monitor
    assert without_secrets(monitor).without_defaults()["verify"] == verify
    assignments = {Task("a", "m", None): Assignment(monitor, "192.0.2.1")}
    message = json.loads(encode_assignments("here", assignments).model_dump_json())
    assert message["monitors"][0]["verify"] == verify
    assert decode_assignments(message | {"monitors": [dict(body)]}) == (assignments, [])


def test_a_patch_that_adds_the_first_credentials_switches_it_on() -> None:
    def verifies(monitor: TlsMonitor, **patch: Any) -> bool:
        return written(**merge_monitor_patch(monitor.model_dump(mode="json"), patch)).verify

    assert verifies(written(), path="/?sig=1")
    assert not verifies(written(), path="/?sig=1", verify=False)
    assert not verifies(written(path="/?sig=1", verify=False), path="/?sig=2")


def test_without_sni_the_user_has_to_choose() -> None:
    with pytest.raises(ValidationError, match="write verify: false"):
        written(path="/?sig=1", sni=False)
