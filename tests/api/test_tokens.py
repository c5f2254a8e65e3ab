"""Authentication: missing, unknown, expired and revoked tokens."""

import re
import time

import httpx
import pytest
from fastapi import Request

from tests.support.expiry import until_expired
from tests.support.node_process import NodeProcess
from trunkline.api.access import is_from_this_machine
from trunkline.client import Client
from trunkline.documents.monitors.monitor import Location
from trunkline.errors import Conflict, DocumentError, Forbidden, NotFound, StillReferenced, Unauthorized
from trunkline.results.checks import AcceptedReports


@pytest.mark.parametrize("path", ["/v1/pools", "/v1/documents", "/v1/status", "/v1/tokens", "/v1/catalogue"])
@pytest.mark.parametrize("sent", [None, "Bearer", "Bearer wrong", "Basic bG9jYWw6bG9jYWw="])
def test_without_a_valid_token_there_is_401_with_a_remedy(node: NodeProcess, path: str, sent: str | None) -> None:
    refused = httpx.get(node.url + path, headers={"Authorization": sent} if sent else {}, verify=False)
    assert refused.status_code == 401
    assert refused.headers["www-authenticate"] == "Bearer"
    assert refused.json()["error"] == "Unauthorized"
    assert "token" in refused.json()["message"]


def test_the_token_is_checked_before_the_body(node: NodeProcess) -> None:
    assert httpx.post(f"{node.url}/v1/apply", content=b"{", verify=False).status_code == 401


@pytest.mark.parametrize("path", ["/healthz", "/readyz", "/metrics"])
def test_health_routes_need_no_token(node: NodeProcess, path: str) -> None:
    assert httpx.get(node.url + path, timeout=60, verify=False).status_code == 200


@pytest.mark.parametrize(
    "headers",
    [{"X-Forwarded-For": "192.0.2.7"}, {"X-Forwarded-For": "127.0.0.1"}, {"Via": "1.1 a"}, {"Host": "gtm.example.com"}],
)
def test_metrics_need_a_token_through_a_proxy(node: NodeProcess, http: httpx.Client, headers: dict[str, str]) -> None:
    assert httpx.get(f"{node.url}/metrics", headers=headers, timeout=60, verify=False).status_code == 401
    assert "trunkline_ready" in http.get("/metrics", headers=headers).text


@pytest.mark.parametrize(
    ("peer", "host", "version", "is_local"),
    [
        ("127.0.0.1", "localhost:8300", "1.1", True),
        ("::1", "[::1]:8300", "1.1", True),
        ("::ffff:127.0.0.1", "127.0.0.1:8300", "1.1", True),
        (None, "localhost", "1.1", True),
        ("192.0.2.7", "127.0.0.1:8300", "1.1", False),
        ("::ffff:192.0.2.7", "localhost", "1.1", False),
        ("127.0.0.1", "127.0.0.1:8300", "1.0", False),
        ("127.0.0.1", "[", "1.1", False),
    ],
)
def test_which_requests_are_from_this_machine(peer: str | None, host: str, version: str, is_local: bool) -> None:
    scope = {"type": "http", "path": "/metrics", "http_version": version, "headers": [(b"host", host.encode())]}
    assert is_from_this_machine(Request(scope | {"client": (peer, 1) if peer else None})) is is_local


def test_a_token_is_valid_until_it_is_revoked(node: NodeProcess, gtm: Client) -> None:
    token = gtm.create_token("alice", role="admin")
    with node.client(token.secret) as alice:
        assert alice.status().ready
        gtm.revoke_token("alice")
        with pytest.raises(Unauthorized, match="not known"):
            alice.status()


def test_an_expired_token_is_refused(node: NodeProcess, gtm: Client) -> None:
    token = until_expired(lambda end: gtm.create_token("brief", role="admin", expires=end))
    with node.client(token.secret) as brief, pytest.raises(Unauthorized, match="the token brief expired on"):
        brief.status()
    assert [token.expired for token in gtm.tokens() if token.name == "brief"] == [True]
    gtm.revoke_token("brief")


def test_an_agents_token_can_be_bound_to_one_location(node: NodeProcess, gtm: Client) -> None:
    gtm.apply([Location(name="beijing"), Location(name="shanghai")])
    secret = gtm.create_token("agent-1", role="agent", location="beijing").secret
    with node.client(secret) as agent:
        assert agent.assignments("beijing")
        assert agent.report("beijing", []) == AcceptedReports(0, 0)
        for request in (agent.assignments, lambda location: agent.report(location, [])):
            with pytest.raises(Forbidden, match="the token agent-1 is only for the location beijing"):
                request("shanghai")
        gtm.rename("place", "beijing", "beijing-telecom")
        assert agent.assignments("beijing-telecom")
    assert [token.place for token in gtm.tokens()] == ["beijing-telecom", None]
    gtm.revoke_token("agent-1")


@pytest.mark.parametrize(
    ("role", "error"), [("viewer", "only tokens with the role agent"), ("agent", "no location mars")]
)
def test_a_token_cannot_be_bound_to_what_it_does_not_report_for(gtm: Client, role: str, error: str) -> None:
    with pytest.raises(DocumentError, match=error):
        gtm.create_token("agent-1", role=role, location="mars")


def test_the_list_shows_the_last_use_of_each_token(node: NodeProcess, gtm: Client) -> None:
    secret = gtm.create_token("carol", role="viewer").secret
    unused = {token.name: token for token in gtm.tokens()}["carol"]
    assert (unused.last_used, unused.last_address) == (None, "")
    began = time.time()
    behind_proxy = {"Authorization": f"Bearer {secret}", "X-Forwarded-For": "192.0.2.7"}
    httpx.get(f"{node.url}/v1/status", headers=behind_proxy, verify=False).raise_for_status()
    used = {token.name: token for token in gtm.tokens()}
    assert used["carol"].last_address == "192.0.2.7"
    assert used["local"].last_address == "127.0.0.1"
    assert began <= used["carol"].last_used <= time.time()
    gtm.revoke_token("carol")


def test_refused_requests_are_counted_by_reason(node: NodeProcess, gtm: Client) -> None:
    def refused() -> dict[str, float]:
        text = httpx.get(f"{node.url}/metrics", verify=False).text
        return {code: float(n) for code, n in re.findall(r'api_refused_total{reason="(\w+)"} (\S+)', text)}

    before = refused()
    secret = gtm.create_token("dave", role="viewer").secret
    for sent in ({}, {"Authorization": "Bearer wrong"}, {"Authorization": f"Bearer {secret}"}):
        assert httpx.post(f"{node.url}/v1/apply", headers=sent, verify=False).status_code in (401, 403)
    gtm.revoke_token("dave")
    gained = {code: count - before[code] for code, count in refused().items()}
    wanted = {"token_missing": 1, "token_unknown": 1, "role_refused": 1, "token_expired": 0, "token_of_place": 0}
    assert gained == wanted


def test_tokens_are_listed_without_their_secrets(gtm: Client) -> None:
    secret = gtm.create_token("bob", role="admin").secret
    listed = gtm.tokens()
    gtm.revoke_token("bob")
    assert [token.name for token in listed] == ["bob", "local"]
    assert secret not in str(listed) + str(gtm.history())


def test_a_token_name_can_be_used_only_once(gtm: Client) -> None:
    with pytest.raises(Conflict, match="local"):
        gtm.create_token("local", role="admin")


@pytest.mark.parametrize(("name", "expires"), [("", None), ("a/b", None), ("late", 1.0), ("in milliseconds", 1.8e12)])
def test_an_invalid_token_request_is_refused(gtm: Client, name: str, expires: float | None) -> None:
    with pytest.raises(DocumentError):
        gtm.create_token(name, role="admin", expires=expires)


def test_an_expiry_must_be_finite(http: httpx.Client) -> None:
    assert http.post("/v1/tokens", content='{"name": "endless", "role": "viewer", "expires": 1e999}').status_code == 422


def test_the_token_of_the_state_folder_cannot_be_revoked(gtm: Client) -> None:
    with pytest.raises(StillReferenced, match="remove that file"):
        gtm.revoke_token("local")
    assert gtm.status().ready


def test_an_unknown_token_cannot_be_revoked(gtm: Client) -> None:
    with pytest.raises(NotFound, match="nobody"):
        gtm.revoke_token("nobody")
