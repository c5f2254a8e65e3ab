"""A real identity provider, oidc-provider from npm, with a private authority.

It is at `localhost`, which for browsers is another site than the consoles at `127.0.0.1`.
"""

import json
import shutil
import ssl
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import httpx
import pytest
import trustme

from tests.support.ports import free_port
from tests.support.waiting import TIMEOUT

LIBRARY = Path("/usr/local/lib/trunkline-tests/node_modules/oidc-provider/lib/index.js")

needs_provider = pytest.mark.skipif(
    not (LIBRARY.exists() and shutil.which("node")), reason="needs oidc-provider: `make tools` installs it"
)

CLIENT_SECRET = "client secret: 100% +needs/encoding"

USERS = {
    "u1": {"preferred_username": "alice", "groups": ["staff", "dns-admins"]},
    "u2": {"preferred_username": "bob", "groups": ["staff", "shop-developers"]},
    "u3": {"preferred_username": "carol", "groups": ["sales"]},
    "u4": {"preferred_username": "dave"},
    "u5": {"preferred_username": "alice", "groups": ["staff"]},
}
ALICE, BOB, CAROL, DAVE, OTHER_ALICE = USERS

RULES = [
    {"group": "dns-admins", "role": "admin"},
    {"group": "shop-developers", "role": "operator", "team": "shop"},
    {"group": "staff", "role": "viewer"},
]


class IdentityProvider:
    """With `groups_only_on_request`, ID tokens lack the groups, which only the userinfo endpoint returns."""

    def __init__(self, console_urls: Sequence[str], *, groups_only_on_request: bool = False) -> None:
        self._port = free_port()
        self.issuer = f"https://localhost:{self._port}"
        self._console_urls = console_urls
        self._groups_only_on_request = groups_only_on_request
        self._authority = trustme.CA()
        self._process: subprocess.Popen[str] | None = None

    def start(self) -> None:
        """Starts the provider, each time with a new signing key."""
        certificate = self._authority.issue_cert("localhost")
        redirect_uris = [f"{url}/sign-in/return" for url in self._console_urls]
        settings = {
            "providerModule": str(LIBRARY),
            "issuer": self.issuer,
            "port": self._port,
            "tls": {
                "key": certificate.private_key_pem.bytes().decode(),
                "cert": certificate.cert_chain_pems[0].bytes().decode(),
            },
            "client": {"client_id": "trunkline", "client_secret": CLIENT_SECRET, "redirect_uris": redirect_uris},
            "users": USERS,
            "groups_only_on_request": self._groups_only_on_request,
        }
        command = ["node", str(Path(__file__).with_suffix(".mjs")), json.dumps(settings)]
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        assert self._process.stdout
        assert "ready\n" in iter(self._process.stdout.readline, "")

    def stop(self) -> None:
        if self._process:
            self._process.communicate(timeout=TIMEOUT)  # it ends with its standard input
            self._process = None

    def documents(self, **changes: Any) -> dict[str, Any]:
        """The sections that switch sign-in on at a node."""
        sign_in = {
            "issuer": self.issuer,
            "title": "Example ID",
            "client_id": "trunkline",
            "client_secret": CLIENT_SECRET,
            "ca_certificate": self._authority.cert_pem.bytes().decode(),
            "console_urls": list(self._console_urls),
            "groups": RULES,
        }
        teams = [{"name": "shop", "names": ["shop.example.com"]}]
        return {"teams": teams, "settings": [{"name": "global", "sign_in": sign_in | changes}]}

    def code_for(self, user: str, authorization_url: str) -> str:
        """Logs a user in without a browser, and returns the code that the provider sends to the console."""
        context = ssl.create_default_context()
        self._authority.configure_trust(context)
        with httpx.Client(verify=context, base_url=self.issuer, trust_env=False, timeout=TIMEOUT) as http:
            form_url = http.get(authorization_url).headers["location"]
            resume_url = http.post(form_url, data={"user": user}).headers["location"]
            return httpx.URL(http.get(resume_url).headers["location"]).params["code"]


@contextmanager
def running_provider(console_urls: Sequence[str], **options: Any) -> Iterator[IdentityProvider]:
    provider = IdentityProvider(console_urls, **options)
    provider.start()
    try:
        yield provider
    finally:
        provider.stop()
