"""The OpenAPI description: every route, every schema, requests and responses.

Building it takes seconds, so all quick tests that need it are in this file, which runs in one process.
"""

import asyncio
import threading
from collections.abc import Callable
from typing import Any

import httpx
import pytest

from tests.api.route_roles import roles_by_route
from tests.support.node_process import NodeProcess
from trunkline.api.app import create_bare_app
from trunkline.api.router import PREFIX
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.monitors.monitor import PROTOCOLS
from trunkline.scenarios.presets import SCENARIOS


@pytest.fixture(scope="module")
def openapi(shared_node: Callable[[], NodeProcess]) -> Any:
    node = shared_node()
    return httpx.get(f"{node.url}/openapi.json", timeout=60, verify=False).json()


@pytest.mark.parametrize("section", SECTIONS)
def test_every_section_has_its_routes_and_schema(openapi: Any, section: str) -> None:
    model = {"$ref": f"#/components/schemas/{SECTIONS[section].__name__}"}
    object_path = f"/v1/{section}/" + ("{name}/{type}" if section == "access_domains" else "{name}")
    assert openapi["paths"][object_path].keys() == {"get", "put", "patch", "delete"}
    assert openapi["paths"][object_path]["put"]["requestBody"]["content"]["application/json"]["schema"] == model
    assert openapi["paths"][object_path]["get"]["responses"]["200"]["content"]["application/json"]["schema"] == model
    listed = openapi["paths"][f"/v1/{section}"]["get"]["responses"]["200"]["content"]["application/json"]["schema"]
    assert listed["items"] == model


OTHERS = {
    "/healthz", "/readyz", "/metrics", "/v1/documents", "/v1/apply", "/v1/plan", "/v1/explain", "/v1/probe",
    "/v1/plan/access_domains", "/v1/plan/patch", "/v1/plan/price", "/v1/price",
    "/v1/nodes", "/v1/nodes/{name}", "/v1/nodes/promote", "/v1/replication/promotion", "/v1/replication/promotions",
    "/v1/replication/documents", "/v1/replication/writes", "/v1/replication/history", "/v1/replication/written",
    "/v1/replication/nodes", "/v1/replication/line_table", "/v1/replication/revision",
    "/v1/replication/demand", "/v1/replication/demand/news", "/v1/replication/unwritten",
    "/v1/replication/reports", "/healthz/dns", "/v1/changes", "/v1/checks", "/v1/series", "/v1/traffic",
    "/v1/traffic/loads",
    "/v1/status", "/v1/status/monitors", "/v1/status/zones", "/v1/status/addresses", "/v1/status/pools",
    "/v1/status/access_domains",
    "/v1/history",
    "/v1/catalogue", "/v1/tokens", "/v1/tokens/{name}", "/v1/assignments", "/v1/reports", "/v1/status/places",
    "/v1/dynamic_records", "/v1/plan/dynamic_records",
    "/v1/deletion", "/v1/rename", "/v1/rollback", "/v1/simulate", "/v1/sites", "/v1/weak-points",
    "/v1/references", "/v1/dependencies", "/v1/doctor", "/v1/doctor/accepted",
    "/v1/summary", "/v1/brake",
    "/v1/brake/release", "/v1/cookies", "/v1/cookies/roll", "/v1/incidents", "/v1/problems",
    "/v1/line_table", "/v1/line_table/at", "/v1/line_table/coverage", "/v1/line_table/test",
    "/v1/line_table/layers", "/v1/line_table/layers/{name}", "/v1/line_table/compose", "/v1/line_table/rollback",
    "/v1/line_table/divide",
    "/v1/line_table/diff", "/v1/line_table/agreement", "/v1/line_table/acts", "/v1/line_table/acts/{act}",
    "/v1/authority", "/v1/authority/replace", "/v1/invitations", "/v1/invitations/{name}", "/v1/status/records",
    "/join", "/join/check",
    "/v1/me", "/v1/logins",
    "/v1/logs/alerts", "/v1/logs/deliveries", "/v1/logs/switches", "/v1/logs/standings", "/v1/logs/tables",
    "/v1/logs/incidents", "/v1/logs/incidents/{id}", "/v1/availability", "/v1/incident-record", "/v1/servers/groups",
    "/v1/logs/moments", "/v1/undo", "/v1/undrain", "/v1/plan/undrain", "/v1/fail-back", "/v1/plan/fail-back",
    "/v1/servers", "/v1/servers/titles", "/v1/servers/add", "/v1/servers/change", "/v1/servers/remove",
    "/v1/plan/servers/add", "/v1/plan/servers/change", "/v1/plan/servers/remove",
    "/v1/servers/site", "/v1/servers/statuses", "/v1/servers/retire", "/v1/plan/servers/retire",
    "/v1/share", "/v1/plan/share", "/v1/unshare", "/v1/plan/unshare",
    "/sign_in", "/sign_in/start", "/sign_in/finish", "/sign_in/terminal", "/sign_in/terminal/status",
    "/v1/sign_in/confirm", "/v1/sign_out",
}  # fmt: skip
SCENARIO_ROUTES = {"/v1/scenarios", *(f"/v1/scenarios/{code}" for code in SCENARIOS)}


def test_every_other_route_is_described(openapi: Any) -> None:
    assert {
        path for path in openapi["paths"] if path.split("/")[2:3] == [] or path.split("/")[2] not in SECTIONS
    } == OTHERS | SCENARIO_ROUTES


def test_every_reference_has_a_schema(openapi: Any) -> None:
    references = set(_references(openapi))
    assert references <= {f"#/components/schemas/{name}" for name in openapi["components"]["schemas"]}
    assert "#/components/schemas/Documents" in references


def test_every_route_with_a_token_describes_its_errors(openapi: Any) -> None:
    guarded = [way for path, ways in openapi["paths"].items() if path.startswith("/v1") for way in ways.values()]
    assert all({"400", "401", "403", "404", "409", "412", "422", "503"} <= way["responses"].keys() for way in guarded)
    guarded.remove(openapi["paths"]["/v1/authority"]["get"])  # clients read it before they send a token
    assert all(way["security"] == [{"HTTPBearer": []}] for way in guarded)


def test_every_route_has_a_summary(openapi: Any) -> None:
    assert all(way["summary"] and way["description"] for ways in openapi["paths"].values() for way in ways.values())


def _references(part: Any) -> Any:
    if isinstance(part, dict):
        if isinstance(part.get("$ref"), str):
            yield part["$ref"]
        for value in part.values():
            yield from _references(value)
    elif isinstance(part, list):
        for value in part:
            yield from _references(value)


def test_the_description_is_built_outside_the_event_loop() -> None:
    app = create_bare_app()
    built_in = list[threading.Thread]()
    app.openapi = lambda: {"thread": built_in.append(threading.current_thread())}

    async def get() -> Any:
        async with httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://node") as client:
            return (await client.get("/openapi.json")).json()

    assert asyncio.run(get()) == {"thread": None}
    assert built_in[0] is not threading.current_thread()


def test_each_monitor_protocol_is_described(openapi: Any) -> None:
    schemas = openapi["components"]["schemas"]
    mapping = schemas["Monitor"]["discriminator"]["mapping"]
    assert mapping.keys() == PROTOCOLS.keys()
    assert {"$ref": mapping["udp"]} in schemas["Monitor"]["oneOf"]
    assert "expect" in schemas["UdpMonitor"]["properties"]


def test_all_routes_but_those_for_monitoring_and_sign_in_have_roles(openapi: Any) -> None:
    paths = openapi["paths"]
    there = {f"{method.upper()} {path}": way for path, ways in paths.items() for method, way in ways.items()}
    open_to_all = {
        "GET /healthz",
        "GET /healthz/dns",
        "GET /readyz",
        "GET /metrics",
        "GET /sign_in",
        "GET /v1/authority",
        "POST /join",
        "POST /join/check",
    }
    open_to_all |= {f"POST /sign_in/{step}" for step in ("start", "finish", "terminal", "terminal/status")}
    described = {route: set(there[route]["x-roles"]) for route in there.keys() - open_to_all}
    assert described == {route.replace(" ", f" {PREFIX}", 1): roles for route, roles in roles_by_route().items()}
    assert all("admin" in there[one]["x-roles"] for one in there.keys() - open_to_all)


def test_the_404_message_names_the_list_of_routes(http: httpx.Client) -> None:
    assert "/openapi.json" in http.get("/v1/nothing").json()["message"]
    assert http.get("/openapi.json").status_code == 200


def test_the_description_needs_no_token(node: NodeProcess) -> None:
    assert httpx.get(f"{node.url}/openapi.json", timeout=60, verify=False).status_code == 200
