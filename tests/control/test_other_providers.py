"""Sign-in with a server on loopback that behaves as various identity providers do."""

import base64
import json
import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any
from urllib.parse import parse_qsl, quote_plus

import httpx
import pytest
from joserfc import jws
from joserfc.jwk import ECKey

from trunkline.control.sign_in import browser, provider
from trunkline.documents.sign_in import SignIn
from trunkline.errors import NotReady, TrunklineError
from trunkline.reasons.reason import reason_of
from trunkline.runtime.destinations import Destinations

pytestmark = pytest.mark.anyio

KEY = ECKey.generate_key("P-256")
SECRET = "a+b/c="
ADDRESS = "alice@example.com"
RETURN_URL = "https://gtm.example.com/sign-in/return"
ALICE = {"preferred_username": "alice", "groups": ["dns"]}
VERIFIED = {"email": ADDRESS, "email_verified": True}


class Server(HTTPServer):
    """`method` is the only way in which it accepts the client's secret. `user_info` has claims, or is a status."""

    method = "basic"
    nonce = ""
    claims: dict[str, Any]
    user_info: dict[str, Any] | int

    @property
    def issuer(self) -> str:
        return f"http://127.0.0.1:{self.server_port}"


class Handler(BaseHTTPRequestHandler):
    server: Server

    def do_GET(self) -> None:
        issuer = self.server.issuer
        user_info = self.server.user_info
        if self.path == "/jwks_uri":
            self.respond(200, {"keys": [KEY.as_dict(private=False)]})
        elif self.path != "/userinfo_endpoint":
            endpoints = {name: f"{issuer}/{name}" for name in (*provider.REQUIRED_ENDPOINTS, "userinfo_endpoint")}
            methods = ["client_secret_basic", "client_secret_post"]
            self.respond(200, {"issuer": issuer, "token_endpoint_auth_methods_supported": methods, **endpoints})
        elif isinstance(user_info, int):
            self.respond(user_info, {})
        else:
            self.respond(200, {"sub": "u1", **user_info})

    def do_POST(self) -> None:
        form = dict(parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        basic = base64.b64decode(self.headers.get("Authorization", "").removeprefix("Basic ")).decode()
        accepted = {
            "basic": basic == f"gtm:{quote_plus(SECRET)}",
            "unencoded basic": basic == f"gtm:{SECRET}",
            "form": form.get("client_secret") == SECRET,
        }
        if not accepted.get(self.server.method):
            sent = form.get("client_secret") or basic.removeprefix("gtm:")
            self.respond(401, {"error": "invalid_client", "error_description": f"the secret {sent} has expired"})
            return
        now = time.time()
        claims = {"iss": self.server.issuer, "aud": "gtm", "sub": "u1", "iat": now, "exp": now + 3600}
        payload = json.dumps(claims | self.server.claims | {"nonce": self.server.nonce})
        self.respond(200, {"id_token": jws.serialize_compact({"alg": "ES256"}, payload, KEY), "access_token": "a"})

    def respond(self, status: int, body: dict[str, Any]) -> None:
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, format: str, *args: object) -> None:
        """Nowhere."""


@pytest.fixture
def server(monkeypatch: pytest.MonkeyPatch) -> Iterator[Server]:
    monkeypatch.setattr(provider, "TIMEOUT", 600)
    with Server(("127.0.0.1", 0), Handler) as server:
        server.claims = ALICE
        server.user_info = {}
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


async def sign_in(server: Server, groups_claim: str = "groups") -> str:
    """Returns the name of the user, who has got rights."""
    rules = [{"group": group, "role": "admin"} for group in ("dns", ADDRESS)]
    settings = SignIn.model_validate(
        {
            "issuer": server.issuer,
            "client_id": "gtm",
            "client_secret": SECRET,
            "groups_claim": groups_claim,
            "groups": rules,
        }
    )
    async with provider.connect(settings, Destinations()) as connection:
        started = await browser.start(connection, RETURN_URL)
        server.nonce = httpx.URL(started.url).params["nonce"]
        identified = await browser.identify(connection, "code", started.verifier, RETURN_URL)
    browser.require_rights(identified, settings)
    name, _, _ = identified.user.name.partition("#")
    return name


@pytest.mark.parametrize("method", ["basic", "form", "unencoded basic"])
async def test_the_secret_is_sent_in_the_way_that_the_provider_accepts(server: Server, method: str) -> None:
    server.method = method
    assert await sign_in(server) == "alice"


async def test_a_refused_client_is_reported_with_the_explanation_but_not_the_secret(server: Server) -> None:
    server.method = "none"
    with pytest.raises(NotReady, match=r"refuses the client gtm: the secret \(hidden\) has expired") as refusal:
        await sign_in(server)
    assert SECRET not in str(refusal.value)
    assert quote_plus(SECRET) not in str(refusal.value)


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("claim", "in_token", "user_info", "outcome"),
    [
        ("email", VERIFIED, 503, ADDRESS),
        ("email", {"email": ADDRESS, "email_verified": "true"}, {}, ADDRESS),
        ("email", {}, VERIFIED, ADDRESS),
        ("email", {"email": ADDRESS}, VERIFIED, ADDRESS),
        ("email", {"email": ADDRESS}, {}, "claim_unverified"),
        ("email", {"email": ADDRESS, "email_verified": False}, VERIFIED, "claim_unverified"),
        ("email", {"email": ADDRESS, "email_verified": "false"}, {}, "claim_unverified"),
        ("email", {"email": ADDRESS}, VERIFIED | {"email": "other@example.com"}, "claim_unverified"),
        ("email", {"email": ADDRESS}, VERIFIED | {"sub": "u2"}, "claim_unverified"),
        ("email", {"email_verified": True}, {"email": ADDRESS}, "claim_unverified"),
        ("phone_number", {"phone_number": "dns"}, {}, "claim_unverified"),
        ("groups", ALICE | {"email": ADDRESS, "email_verified": False}, {}, "alice"),
        ("groups", {"groups": ["dns"]}, {"preferred_username": "alice"}, "alice"),
        ("groups", {"groups": ["dns"]}, 503, "u1"),
        ("groups", {"groups": ["dns"]}, 401, "u1"),
        ("groups", {}, 503, "provider_user_info_fails"),
        ("groups", {}, 429, "provider_user_info_fails"),
        ("groups", {}, 401, "user_info_refused"),
        ("groups", {}, {}, "groups_missing"),
    ],
)
async def test_name_and_rights_come_from_the_token_and_from_userinfo(
    server: Server, claim: str, in_token: dict[str, Any], user_info: dict[str, Any] | int, outcome: str
) -> None:
    server.claims = in_token
    server.user_info = user_info
    try:
        result = await sign_in(server, claim)
    except TrunklineError as refusal:
        result = reason_of(refusal).code
    assert result == outcome
