"""A node with the real API and engine in this process, on which the names of the teams a and b are entangled."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import httpx

from tests.support.given import records
from tests.support.in_process_node import NodeHarness
from trunkline.api.app import create_app
from trunkline.control.tokens import _token
from trunkline.documents.reading.read import read_data
from trunkline.documents.role import Role
from trunkline.serve.assembly import create_parts

SECRET = "c2VjcmV0LW9mLWI="
"""Every secret that team a must not see. It is Base64, as TSIG keys need."""

NAMES = {
    "a": ["a.example", "example.com", "a.shop.example.com", "app.example.org", "x.eu.example.org", "a.example.net"],
    "b": ["shop.example.com", "pay.eu.example.com", "example.org", "b.example.net", "b.example"],
}


def zone(name: str, *record_sets: dict[str, Any], **fields: Any) -> dict[str, Any]:
    apex = [records("@", "NS", "ns1"), records("ns1", "A", "192.0.2.53")]
    return {"name": name, "records": [*apex, *record_sets], **fields}


def objects_of(name: str, team: str | None, number: int) -> dict[str, list[dict[str, Any]]]:
    """A monitor, two addresses, a pool and a contact group, all named after `name`."""
    secret = SECRET if team == "b" else "none"
    owned = {"team": team} if team else {}
    headers = {"Authorization": secret} if team else {}
    return {
        "monitors": [{"name": name, "protocol": "http", "headers": headers, **owned}],
        "addresses": [{"name": f"{name}{index}", "endpoint": f"192.0.2.{number}{index}", **owned} for index in (1, 2)],
        "pools": [{"name": name, "policy": "sequence", "addresses": [f"{name}1", f"{name}2"], **owned}],
        "contact_groups": [{"name": name, "channels": [{"url": f"json://127.0.0.1:9/{secret}"}], **owned}],
    }


def configuration() -> dict[str, list[dict[str, Any]]]:
    updates = [{"key": {"name": "certbot", "secret": SECRET}, "names": ["@"]}]
    dynamic = [records("_acme.shop", "TXT", "of-b"), records("_acme.www", "TXT", "of-a")]
    sections: dict[str, list[dict[str, Any]]] = {
        "teams": [
            {"name": team, "names": names, "variables": [f"TRUNKLINE_HEADER_{team}"]} for team, names in NAMES.items()
        ],
        "zones": [
            zone("a.example", dnssec=True),
            zone("b.example", dnssec=True),
            zone("example.com", records("shop", "TXT", "of-b"), updates=updates, dynamic_records=dynamic),
            zone("example.org", records("*", "A", "192.0.2.80"), records("app", "TXT", "of-a")),
            zone("example.net", records("b", "NS", "ns1.b")),
            zone("b.example.net", records("www", "A", "192.0.2.81")),
        ],
        "access_domains": [
            {"name": name, "enabled": True, "pools": [pool]}
            for name, pool in {
                "www.example.com": "a",
                "www.shop.example.com": "b",
                "www.example.org": "shared",
                "www.example.net": "shared",
            }.items()
        ],
        "lines": [{"name": "office", "networks": ["198.51.100.0/24"]}],
        "places": [{"name": "remote"}],
        "settings": [{"name": "global", "remark": "shared"}],
    }
    for objects in (objects_of("a", "a", 1), objects_of("b", "b", 2), objects_of("shared", None, 3)):
        for section, bodies in objects.items():
            sections.setdefault(section, []).extend(bodies)
    sections["monitors"].append({"name": "shared-secret", "protocol": "http", "headers": {"Cookie": SECRET}})
    return sections


TOKENS = {
    "admin": (Role.ADMIN, ()),
    "operator": (Role.OPERATOR, ()),
    "a": (Role.OPERATOR, ("a",)),
    "b": (Role.OPERATOR, ("b",)),
    "both": (Role.OPERATOR, ("a", "b")),
    "viewer": (Role.VIEWER, ()),
    "viewer-a": (Role.VIEWER, ("a",)),
    "orphan": (Role.OPERATOR, ("deleted",)),
}
"""The role and the teams of each token. Its secret is its name."""


class TwoTeams:
    """The node, and requests to its API."""

    def __init__(self, harness: NodeHarness, client: httpx.AsyncClient) -> None:
        self.harness = harness
        self.node = harness.node
        self._client = client

    async def send(self, token: str, route: str, body: Any = None, **headers: str) -> httpx.Response:
        """Sends a request such as "GET /pools?team=a" with the token of that name."""
        method, path = route.split(" ", 1)
        headers["Authorization"] = f"Bearer {token}"
        return await self._client.request(method, f"/v1{path}", json=body, headers=headers)

    async def insist(self, token: str, route: str, body: Any = None, **headers: str) -> httpx.Response:
        """Like `send`, but confirms harm: these tests are about rights."""
        response = await self.send(token, route, body, **headers)
        if response.status_code == 409 and response.json()["error"] == "HarmRefused":
            confirmed = f"{route}{'&' if '?' in route else '?'}refuse_harm=false"
            response = await self.send(token, confirmed, body, **headers)
        return response

    async def do(self, token: str, route: str, body: Any = None) -> Any:
        """Sends a request that must succeed, and returns the JSON of its response."""
        response = await self.insist(token, route, body)
        assert response.is_success, response.text
        return response.json()


@asynccontextmanager
async def two_teams(folder: Path) -> AsyncIterator[TwoTeams]:
    harness = NodeHarness(folder)
    tokens = [_token(name, name, None, role, None, teams) for name, (role, teams) in TOKENS.items()]
    await harness.put(*tokens, *(parsed.document for parsed in read_data(configuration())))
    transport = httpx.ASGITransport(create_app(create_parts(harness.node)))
    async with harness.running(), httpx.AsyncClient(transport=transport, base_url="http://127.0.0.1") as client:
        await harness.first_checks()
        yield TwoTeams(harness, client)
