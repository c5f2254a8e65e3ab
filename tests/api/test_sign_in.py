"""The settings for sign-in, and its routes with a real provider but without a browser."""

from collections.abc import Iterator
from typing import Any

import httpx
import pytest

from tests.support import given, identity_provider
from tests.support.identity_provider import CLIENT_SECRET, IdentityProvider, needs_provider, running_provider
from tests.support.node_process import NodeProcess
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.errors import DocumentError, Forbidden, NotFound, TrunklineError, Unauthorized
from trunkline.reasons.reason import reason_of
from trunkline.results.sign_in import SignedIn

CONSOLE = "https://gtm.example.com"


def apply(http: httpx.Client, sections: Any, **query: Any) -> httpx.Response:
    return http.post("/v1/apply", json=sections, params=query)


def sign_in(node: NodeProcess, provider: IdentityProvider, user: str) -> SignedIn:
    with Client(node.url) as anonymous:
        started = anonymous.start_sign_in(CONSOLE)
        return anonymous.finish_sign_in(CONSOLE, started.verifier, provider.code_for(user, started.url))


def code_of(refusal: pytest.ExceptionInfo[TrunklineError]) -> str:
    return reason_of(refusal.value).code


def problem_of(gtm: Client) -> str:
    return " ".join(str(problem.reason) for problem in gtm.status().problems if problem.code == "sign_in")


def test_without_a_provider_there_is_no_sign_in(gtm: Client) -> None:
    assert gtm.sign_in_offer().provider == ""
    with pytest.raises(NotFound, match="sign-in is not set up"):
        gtm.start_sign_in(CONSOLE)
    with pytest.raises(NotFound, match="sign-in is not set up"):
        gtm.invite_terminal("0" * 64, "alice@laptop")
    with pytest.raises(TrunklineError, match="does not come from a sign-in"):
        gtm.sign_out()


def test_a_large_request_is_refused(http: httpx.Client) -> None:
    assert http.post("/sign_in/finish", json={"code": "x" * 20_000}).status_code == 413


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"issuer": "http://id.example.com"}, "issuer"),
        ({"issuer": "http://127.0.0.1.example.com"}, "issuer"),
        ({"issuer": "https://localhost:9/.well-known/openid-configuration"}, "issuer"),
        ({"client_id": ""}, "client_id"),
        ({"client_secret": "(hidden)"}, "client_secret"),
        ({"console_urls": ["https://gtm.example.com/sign-in/return"]}, "console_urls.0"),
        ({"ca_certificate": "/etc/ssl/ca.pem"}, "ca_certificate"),
        ({"groups": []}, "groups"),
        ({"groups": [{"group": "a", "role": "replica"}]}, "groups.0.role"),
        ({"groups": [{"group": "a", "role": "admin", "team": "shop"}]}, "groups.0"),
        ({"groups": [{"group": "a", "role": "operator", "team": "shoop"}]}, "groups.0.team"),
        ({"groups": [{"group": "a", "role": "operator", "team": ""}]}, "groups.0.team"),
    ],
)
def test_settings_that_cannot_work_are_refused(http: httpx.Client, changes: dict[str, Any], field: str) -> None:
    response = apply(http, IdentityProvider([CONSOLE]).documents(**changes))
    assert [problem["field"] for problem in response.json()["problems"]] == [f"sign_in.{field}"]


def test_only_admins_read_and_change_the_client_secret(node: NodeProcess, gtm: Client, http: httpx.Client) -> None:
    provider = IdentityProvider([CONSOLE])
    created = apply(http, provider.documents(client_secret=f"former {CLIENT_SECRET}"))
    changed = apply(http, provider.documents())
    assert "(hidden)" in changed.text
    assert CLIENT_SECRET not in created.text + changed.text + http.get("/v1/documents?secrets=false").text
    operator = {"Authorization": f"Bearer {gtm.create_token('sign-in-operator', role='operator').secret}"}
    try:
        for path in ("documents", "settings", "settings/global", "history", "history?changes=5"):
            text = http.get(f"/v1/{path}", headers=operator).text
            assert "(hidden)" in text
            assert CLIENT_SECRET not in text
        unchanged = provider.documents(client_secret="(hidden)")
        assert http.post("/v1/apply", json=unchanged, headers=operator).json()["documents"] == []
        assert http.post("/v1/apply", json=provider.documents(hours=9), headers=operator).status_code == 403
    finally:
        gtm.revoke_token("sign-in-operator")
    assert gtm.get("settings", "global").body["sign_in"]["client_secret"] == CLIENT_SECRET
    with pytest.raises(TrunklineError, match="shop"):
        gtm.delete("team", "shop")


@pytest.fixture(scope="module")
def running() -> Iterator[IdentityProvider]:
    with running_provider([CONSOLE], groups_only_on_request=True) as provider:
        yield provider


@pytest.fixture
def provider(running: IdentityProvider, gtm: Client, http: httpx.Client) -> Iterator[IdentityProvider]:
    apply(http, running.documents()).raise_for_status()
    yield running
    for token in gtm.tokens():
        if token.user:
            gtm.revoke_token(token.name)


@pytest.mark.slow
@needs_provider
class TestWithProvider:
    def test_users_with_one_name_are_different_authors(self, node: NodeProcess, provider: IdentityProvider) -> None:
        admin = sign_in(node, provider, identity_provider.ALICE)
        viewer = sign_in(node, provider, identity_provider.OTHER_ALICE)
        assert (admin.role, viewer.role) == ("admin", "viewer")
        assert admin.user != viewer.user
        assert sign_in(node, provider, identity_provider.ALICE).user == admin.user
        with node.client(admin.secret) as alice:
            alice.apply([given.address("web")])
            assert alice.history(limit=1)[0].by == admin.user
            (token,) = (token for token in alice.tokens() if token.name == alice.me().token_name)
        assert (token.issuer, token.subject, token.expires) == (provider.issuer, "u1", admin.expires)
        assert token.last_used

    def test_the_audit_log_has_one_line_for_each(self, node: NodeProcess, provider: IdentityProvider) -> None:
        earlier = len(node.audit)
        alice = sign_in(node, provider, identity_provider.ALICE)
        with node.client(alice.secret) as client:
            client.apply([given.address("audited")])
            client.sign_out()
        with Client(node.url) as anonymous, pytest.raises(Unauthorized):
            anonymous.finish_sign_in(CONSOLE, anonymous.start_sign_in(CONSOLE).verifier, "a wrong code")
        eventually(lambda: any(line["outcome"] == "refused" for line in node.audit[earlier:]))
        lines = [line for line in node.audit[earlier:] if line.get("token") != "local" and "client" in line]
        assert [(line["event"], line["outcome"], line.get("user"), line.get("subject")) for line in lines] == [
            ("sign_in", "accepted", alice.user, "u1"),
            ("change", "accepted", alice.user, "u1"),
            ("sign_out", "accepted", alice.user, "u1"),
            ("sign_in", "refused", None, None),
        ]
        assert alice.secret not in str(lines)

    def test_sign_ins_leave_history_serials_previews_and_rollbacks_alone(
        self, node: NodeProcess, provider: IdentityProvider, gtm: Client, http: httpx.Client
    ) -> None:
        gtm.apply([given.zone("example.com")])
        history = gtm.history()
        soa = gtm.explain("example.com", "192.0.2.1", "SOA").answer
        previewed_revision = gtm.status().revision
        bob = sign_in(node, provider, identity_provider.BOB)
        revision_with_bob = gtm.status().revision
        with node.client(bob.secret) as client:
            assert client.me().teams == ("shop",)
            with pytest.raises(Forbidden):
                client.delete("zone", "example.com")
            client.sign_out()
            assert gtm.history() == history
            assert soa
            assert gtm.explain("example.com", "192.0.2.1", "SOA").answer == soa

            addresses = {"addresses": [{"name": "web", "endpoint": "192.0.2.1"}]}
            assert apply(http, addresses, expected=previewed_revision).status_code == 200
            assert apply(http, addresses, expected=previewed_revision).status_code == 412
            with pytest.raises(DocumentError):
                gtm.undo(revision_with_bob + 1)
            gtm.rollback(revision_with_bob)
            with pytest.raises(Unauthorized):
                client.me()

    def test_a_code_works_once_and_only_in_its_browser(self, gtm: Client, provider: IdentityProvider) -> None:
        started = gtm.start_sign_in(CONSOLE)
        code = provider.code_for(identity_provider.ALICE, started.url)
        with pytest.raises(Unauthorized, match="refuses the code"):
            gtm.finish_sign_in(CONSOLE, gtm.start_sign_in(CONSOLE).verifier, code)
        gtm.finish_sign_in(CONSOLE, started.verifier, code)
        with pytest.raises(Unauthorized, match="refuses the code"):
            gtm.finish_sign_in(CONSOLE, started.verifier, code)

    @pytest.mark.parametrize("url", ["https://example.net", f"{CONSOLE}.example.net", "http://gtm.example.com"])
    def test_a_return_address_on_another_site_is_refused(self, gtm: Client, provider: object, url: str) -> None:
        for step in (lambda: gtm.start_sign_in(url), lambda: gtm.finish_sign_in(url, "v" * 43, "code")):
            with pytest.raises(TrunklineError) as refusal:
                step()
            assert code_of(refusal) == "console_not_listed"

    def test_wrong_settings_are_a_problem_until_they_are_corrected(
        self, node: NodeProcess, provider: IdentityProvider, gtm: Client, http: httpx.Client
    ) -> None:
        remedies = {
            "sign_in.ca_certificate": {"ca_certificate": None},
            "a slash at the end counts": {"issuer": f"{provider.issuer}/"},
            "HTTP 404": {"issuer": f"{provider.issuer}/realms/other"},
        }
        for remedy, changes in remedies.items():
            apply(http, provider.documents(**changes), refuse_harm=False).raise_for_status()
            eventually(lambda: problem_of(gtm), lambda text, remedy=remedy: remedy in text)
        apply(http, provider.documents(client_secret="wrong"), refuse_harm=False).raise_for_status()
        with pytest.raises(TrunklineError, match="refuses the client trunkline"):
            sign_in(node, provider, identity_provider.ALICE)
        eventually(lambda: "sign_in.client_secret" in problem_of(gtm))
        assert http.get("/readyz").status_code == 200
        apply(http, provider.documents()).raise_for_status()
        eventually(lambda: not problem_of(gtm))
