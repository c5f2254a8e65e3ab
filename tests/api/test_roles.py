"""Roles: which may use each route, and that refused requests change nothing."""

from collections.abc import Iterator, Mapping
from contextlib import ExitStack
from dataclasses import replace
from typing import Any

import httpx
import pytest

from tests.api.route_roles import roles_by_route
from tests.support.given import address, domain, monitor, records, zone
from tests.support.node_process import NodeProcess
from trunkline.api.router import PREFIX
from trunkline.cli.files import documents_of
from trunkline.client import Client
from trunkline.control.roles import VIEWER_KINDS
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.field_change import FieldChange
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.reading.read import read_data
from trunkline.documents.role import Role
from trunkline.documents.settings import Settings
from trunkline.documents.token import Token
from trunkline.errors import DocumentError, Forbidden
from trunkline.results.security import Holder

SECRET = "s3cret-of-a-robot"
GROUP = ContactGroup.model_validate({"name": "on-call", "channels": [{"url": f"json://127.0.0.1:1/{SECRET}"}]})
MONITOR = monitor("web", protocol="http", headers={"Authorization": SECRET, "User-Agent": "trunkline"})
SETTINGS = Settings(alert_groups=("on-call",))


@pytest.fixture
def secrets(gtm: Client) -> Iterator[Mapping[Role, str]]:
    """Of each role the secret of a token, named as it."""
    yield {role: gtm.create_token(role, role=role).secret for role in Role}
    for role in Role:
        gtm.revoke_token(role)


@pytest.fixture
def clients(node: NodeProcess, secrets: Mapping[Role, str]) -> Iterator[Mapping[Role, httpx.Client]]:
    """An HTTP client for each role."""
    with ExitStack() as opened:
        sent = {role: {"Authorization": f"Bearer {secret}"} for role, secret in secrets.items()}
        yield {
            role: opened.enter_context(httpx.Client(base_url=node.url, headers=sent[role], timeout=60, verify=False))
            for role in Role
        }


@pytest.fixture
def viewer(node: NodeProcess, secrets: Mapping[Role, str]) -> Iterator[Client]:
    with node.client(secrets[Role.VIEWER]) as client:
        yield client


@pytest.fixture
def operator(node: NodeProcess, secrets: Mapping[Role, str]) -> Iterator[Client]:
    with node.client(secrets[Role.OPERATOR]) as client:
        yield client


READERS = {Role.VIEWER, Role.OPERATOR, Role.ADMIN}
WRITERS = {Role.OPERATOR, Role.ADMIN}
REPLICAS = {Role.REPLICA, Role.ADMIN}
REPORTERS = {Role.AGENT, Role.ADMIN}
PERMISSIONS: list[tuple[str, str, Any, set[Role]]] = [
    ("GET", "/v1/me", None, set(Role)),
    ("GET", "/v1/status", None, set(Role)),
    ("GET", "/v1/pools", None, READERS),
    ("GET", "/v1/settings", None, READERS),
    ("GET", "/v1/documents", None, READERS),
    ("GET", "/v1/history", None, READERS),
    ("GET", "/v1/tokens", None, READERS),
    ("GET", "/v1/logs/deliveries", None, READERS),
    ("POST", "/v1/plan", {"addresses": [{"name": "a", "endpoint": "192.0.2.1"}]}, READERS),
    ("POST", "/v1/undo?revision=1", None, WRITERS),
    ("POST", "/v1/scenarios/active_standby?dry_run=true", {}, READERS),
    ("POST", "/v1/line_table/test", None, READERS),
    ("PUT", "/v1/addresses/a", {"endpoint": "192.0.2.1"}, WRITERS),
    ("PATCH", "/v1/addresses/a", {"remark": "new"}, WRITERS),
    ("PUT", "/v1/overrides/a", {"state": "down", "reason": "a test"}, WRITERS),
    ("DELETE", "/v1/overrides/a", None, WRITERS),
    ("POST", "/v1/apply", {"addresses": [{"name": "a", "endpoint": "192.0.2.2"}]}, WRITERS),
    ("POST", "/v1/rollback?revision=1", None, WRITERS),
    ("POST", "/v1/scenarios/active_standby", {}, WRITERS),
    ("POST", "/v1/brake/release", None, WRITERS),
    ("PUT", "/v1/doctor/accepted?gap=none&why=test", None, WRITERS),
    ("DELETE", "/v1/doctor/accepted?gap=none", None, WRITERS),
    ("POST", "/v1/line_table/rollback", None, WRITERS),
    ("DELETE", "/v1/line_table/layers/none", None, WRITERS),
    ("POST", "/v1/contact_groups/none/test", None, WRITERS),
    ("POST", "/v1/contact_groups/test", {"name": "new", "channels": [{"url": "json://127.0.0.1:1/"}]}, {Role.ADMIN}),
    ("GET", "/v1/contact_groups", None, {Role.ADMIN}),
    ("GET", "/v1/contact_groups/none", None, {Role.ADMIN}),
    ("PUT", "/v1/contact_groups/on-call", {"channels": [{"url": "json://127.0.0.1:1/"}]}, {Role.ADMIN}),
    ("PATCH", "/v1/settings/global", {"remark": "new"}, {Role.ADMIN}),
    ("DELETE", "/v1/settings/global", None, {Role.ADMIN}),
    ("POST", "/v1/apply", {"settings": [{"name": "global", "remark": "newer"}]}, {Role.ADMIN}),
    ("POST", "/v1/cookies/roll", None, {Role.ADMIN}),
    ("POST", "/v1/authority/replace", None, {Role.ADMIN}),
    ("POST", "/v1/zones/none.example/dnssec/roll", None, WRITERS),
    ("POST", "/v1/zones/none.example/dnssec/move", None, WRITERS),
    ("POST", "/v1/zones/none.example/dnssec/retire", None, WRITERS),
    ("POST", "/v1/zones/none.example/retransfer", None, WRITERS),
    ("POST", "/v1/tokens", {"name": "another", "role": "viewer"}, {Role.ADMIN}),
    ("DELETE", "/v1/tokens/another", None, {Role.ADMIN}),
    ("GET", "/v1/assignments?place=none", None, REPORTERS),
    ("POST", "/v1/reports", {"place": "none", "reports": []}, REPORTERS | REPLICAS),
    ("GET", "/v1/replication/documents", None, REPLICAS),
    ("POST", "/v1/replication/writes", {}, REPLICAS),
    ("GET", "/v1/replication/history?before=1", None, REPLICAS),
    ("POST", "/v1/nodes/promote", {"name": "none"}, REPLICAS),
]


def test_each_role_has_exactly_these_permissions(clients: Mapping[Role, httpx.Client]) -> None:
    roles = sorted(Role, key=lambda role: role is Role.ADMIN)  # whose requests delete what the others need
    wrong = [
        (role, method, path, found.status_code, found.text)
        for method, path, body, may in PERMISSIONS
        for role in roles
        if ((found := clients[role].request(method, path, json=body)).status_code == 403) is (role in may)
        or found.status_code >= 500
    ]
    assert wrong == []


@pytest.mark.slow_cases
@pytest.mark.parametrize("role", [role for role in Role if role is not Role.ADMIN])
def test_every_route_refuses_all_other_roles(clients: Mapping[Role, httpx.Client], role: Role) -> None:
    closed = [route.split() for route, may in roles_by_route().items() if role not in may]
    found = [clients[role].request(method, f"{PREFIX}{path}", content="{").json() for method, path in closed]
    assert {body["error"] for body in found} <= {"Forbidden"}
    assert all(body["message"].startswith(f"the token {role} has the role {role}: ") for body in found)


PARAMETERS: Mapping[str, dict[str, str]] = {
    "/explain": {"name": "www.example.com", "from": "192.0.2.1"},
    "/probe": {"name": "www.example.com"},
    "/sites": {"name": "www.example.org"},
    "/servers/site": {"site": "frankfurt"},
    "/availability": {"name": "www.example.org"},
    "/price": {"address": "a"},
    "/checks": {"address": "a"},
    "/series": {"kind": "line_queries"},
    "/simulate": {"address": "a"},
    "/deletion": {"kind": "settings", "key": SETTINGS.key},
    "/references": {"kind": "contact_group", "key": "on-call"},
    "/dependencies": {"kind": "address", "key": "a"},
    "/rename": {"kind": "contact_group", "key": "on-call", "to": "ops"},
    "/plan/dynamic_records": {"name": "pc.example.org"},
    "/line_table/at": {"address": "192.0.2.1"},
}


def test_channel_urls_are_only_visible_to_admins(gtm: Client, clients: Mapping[Role, httpx.Client]) -> None:
    updates = [{"key": {"name": "dhcp", "secret": "c2VjcmV0"}, "names": ["@"]}]
    updated = zone("example.org", updates=updates, dynamic_records=[records("pc", "A", "192.0.2.8")])
    gtm.apply([GROUP, SETTINGS, address("a"), updated, domain("www.example.org", enabled=False)])
    gtm.apply({"pools": [{"name": "p", "site": "frankfurt", "addresses": ["a"]}]})
    revision = gtm.documents().revision
    gtm.put(ContactGroup.model_validate({**GROUP.model_dump(), "remark": "at night"}))
    gtm.test_contact_group("on-call")
    open_to = [one.split()[1] for one, may in roles_by_route().items() if one.startswith("GET") and Role.VIEWER in may]
    requests = {
        **{path: {} for path in open_to if "{" not in path},
        **PARAMETERS,
        "/rollback": {"revision": str(revision)},
    }
    requests["/undo"] = {"revision": str(revision + 1)}
    for role in (Role.VIEWER, Role.OPERATOR):
        responses = {path: clients[role].get(f"/v1{path}", params=parameters) for path, parameters in requests.items()}
        assert {path: response.status_code for path, response in responses.items() if response.status_code != 200} == {}
        assert [path for path, response in responses.items() if SECRET in response.text] == []
        assert "contact_groups" not in responses["/documents"].json()
        assert responses["/history"].json()[0]["changes"] == [
            {"kind": "contact_group", "key": "on-call", "before": {}, "after": {}, "title": ""}
        ]
    assert SECRET in str(gtm.documents().body)
    assert SECRET in str(gtm.history(limit=2))


def test_advice_fits_the_role(viewer: Client, operator: Client) -> None:
    with pytest.raises(Forbidden) as refused:
        operator.promote_node()
    assert str(refused.value).endswith("this requires the role admin; ask an admin to do it")
    with pytest.raises(Forbidden) as refused:
        viewer.put(address("a"))
    assert str(refused.value).endswith("`trunkline token create NAME --role operator`")
    with pytest.raises(Forbidden) as refused:
        operator.json("GET", "/v1/assignments")
    assert str(refused.value).endswith("`trunkline token create NAME --role agent`")


@pytest.mark.slow
def test_operators_can_apply_unchanged_settings_and_contact_groups(gtm: Client, operator: Client) -> None:
    gtm.apply([GROUP, SETTINGS])
    before = gtm.documents()
    assert operator.apply([SETTINGS, GROUP, address("a")]).documents[0].key == "a"
    changed = [
        address("a", "192.0.2.9"),
        SETTINGS.model_copy(update={"remark": "x"}),
        GROUP.model_copy(update={"remark": "x"}),
    ]
    with pytest.raises(Forbidden) as refused:
        operator.apply(changed)
    assert str(refused.value) == (
        "the token operator has the role operator: "
        "changing contact_group on-call, settings global requires the role admin; "
        "ask an admin to do it"
    )
    with pytest.raises(Forbidden, match="contact_group on-call, settings global"):
        operator.rollback(before.revision - 1)
    with pytest.raises(Forbidden, match="contact_group on-call"):
        operator.apply([SETTINGS.model_copy(update={"alert_groups": ()}), address("a")], prune=True)
    assert gtm.get("address", "a").body["endpoint"] == "192.0.2.1"
    assert gtm.documents().body["settings"] == before.body["settings"]


def test_credentials_of_monitors_are_hidden_from_viewers(
    gtm: Client, viewer: Client, operator: Client, clients: Mapping[Role, httpx.Client]
) -> None:
    gtm.apply([MONITOR, address("a")])
    gtm.put(MONITOR.model_copy(update={"remark": "of the shop"}))
    reading = ("/documents", "/monitors", "/monitors/web", "/history", "/rollback?revision=1")
    found = {role: [clients[role].get(f"/v1{path}").text for path in reading] for role in (Role.VIEWER, Role.OPERATOR)}
    assert [SECRET in text for text in found[Role.VIEWER]] == [False] * 5
    assert [SECRET in text for text in found[Role.OPERATOR]] == [True] * 4 + [False]
    seen = viewer.get("monitor", "web").body
    assert seen["headers"] == {"Authorization": "(hidden)", "User-Agent": "trunkline"}
    unchanged = MONITOR.model_validate(seen)
    assert viewer.plan([unchanged]).documents == ()
    assert operator.put(unchanged).documents == ()


def test_an_export_without_secrets_can_be_applied(gtm: Client) -> None:
    gtm.apply([GROUP, MONITOR, address("a")])
    exported = gtm.documents(secrets=False).body
    assert SECRET not in str(exported)
    documents = documents_of(read_data(exported))
    assert gtm.plan(documents).documents == ()
    changed = [document.model_copy(update={"remark": "new"}) for document in documents]
    assert {document.kind for document in gtm.apply(changed).documents} == {"address", "contact_group", "monitor"}
    assert gtm.get("contact_group", "on-call").body["channels"] == GROUP.model_dump(mode="json")["channels"]
    assert gtm.get("monitor", "web").body["headers"]["Authorization"] == SECRET
    gtm.delete("monitor", "web")
    for write in (gtm.plan, gtm.apply):
        with pytest.raises(DocumentError, match="this node has no stored secret"):
            write(documents)


def test_a_plan_hides_the_changes_of_contact_groups(gtm: Client, viewer: Client) -> None:
    gtm.apply([GROUP, address("a")])
    channel = {"title": "new", "url": "json://127.0.0.1:1/guessed"}
    guessed = ContactGroup.model_validate({"name": "on-call", "channels": [channel]})
    hidden = FieldChange("channels", "(hidden)", "(hidden)")
    moved = FieldChange("endpoint", "192.0.2.1", "192.0.2.9")
    for client in (gtm, viewer):
        found = client.plan([guessed, address("a", "192.0.2.9")]).documents
        assert [one.differences for one in found] == [(moved,), (hidden,)]


def test_a_viewer_can_preview_but_not_create_a_scenario(gtm: Client, viewer: Client) -> None:
    assert viewer.set_up("active_standby", {}, dry_run=True).documents["pools"]
    with pytest.raises(Forbidden, match=r"viewer: it is read-only; an admin can create .* --role operator"):
        viewer.set_up("active_standby", {})
    assert gtm.list("pool").body == []


def test_a_token_shows_its_own_role(gtm: Client, viewer: Client) -> None:
    assert replace(gtm.me(), permissions=None) == Holder("local", Role.ADMIN)
    assert replace(viewer.me(), permissions=None) == Holder("viewer", Role.VIEWER)


def test_a_token_shows_what_it_may_do(gtm: Client, viewer: Client) -> None:
    of_admin = gtm.me().permissions
    of_viewer = viewer.me().permissions
    assert of_admin
    assert of_viewer
    assert set(of_admin.writable_kinds) == set(SECTION_OF)
    assert of_viewer.writable_kinds == ()
    assert {"GET /status", "POST /logins"} <= set(of_viewer.routes) < set(of_admin.routes)
    assert {"POST /apply", "DELETE /tokens/{name}"} <= set(of_admin.routes) - set(of_viewer.routes)


def test_stored_tokens_without_a_role_are_admins() -> None:
    stored = {"name": "old", "hash": "0" * 64, "created": 1.0}
    assert Token.model_validate(stored).role is Role.ADMIN
    assert Token.model_validate(stored).model_dump(exclude_defaults=True) == stored


@pytest.mark.parametrize("fields", [{}, {"role": "root"}])
def test_a_missing_or_unknown_role_is_refused(http: httpx.Client, fields: dict[str, str]) -> None:
    refused = http.post("/v1/tokens", json={"name": "x", **fields})
    assert refused.status_code == 422
    assert refused.json()["problems"][0]["field"] == "role"


def test_contact_groups_are_the_only_hidden_kind_in_files() -> None:
    assert SECTION_OF.keys() - VIEWER_KINDS == {"contact_group"}
