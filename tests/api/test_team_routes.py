"""Every route that is not a GET, as an operator of the team a: none changes what the team does not own."""

import time
from pathlib import Path
from typing import Any

import pytest

from tests.api.two_teams import NAMES, two_teams, zone
from trunkline.api.app import ROUTERS
from trunkline.api.router import PREFIX
from trunkline.documents.kind_names import SECTION_OF
from trunkline.scenarios.presets import SCENARIOS
from trunkline.scenarios.scenario import EXAMPLE_NAME

pytestmark = pytest.mark.anyio

HARMLESS = {
    "POST /logins": "only logs a line",
    "POST /servers/statuses": "only reads statuses",
    "POST /line_table/test": "only reads the line table",
    "POST /line_table/diff": "only compares line tables",
    "POST /line_table/agreement": "only compares a file with the line table",
    "POST /sign_in/start": "only returns a URL",
    "POST /sign_in/finish": "only stores a token with the rights of the user's groups",
    "POST /sign_in/terminal": "only signs a ticket",
    "POST /sign_in/terminal/status": "only reads a ticket",
    "POST /sign_in/confirm": "only stores a token with the caller's role and teams",
    "POST /join/check": "only reads an invitation",
    "POST /join": "only stores what an admin's invitation names",
    "POST /sign_out": "only revokes the caller's token",
}
"""The routes that change no configuration and no answer, so that viewers may use them too."""

CLOSED = [
    "POST /brake/release",
    "POST /cookies/roll",
    "POST /authority/replace",
    "PUT /doctor/accepted",
    "DELETE /doctor/accepted",
    "POST /line_table/layers",
    "DELETE /line_table/layers/{name}",
    "POST /line_table/compose",
    "POST /line_table/divide",
    "POST /line_table/rollback",
    "POST /invitations",
    "DELETE /invitations/{name}",
    "POST /tokens",
    "DELETE /tokens/{name}",
    "POST /reports",
    "POST /nodes/promote",
    "DELETE /nodes/{name}",
    "POST /replication/writes",
    "POST /replication/promotion",
    "POST /replication/nodes",
    "POST /replication/line_table",
    "POST /replication/demand",
    "POST /replication/demand/news",
    "POST /replication/unwritten",
    "POST /replication/reports",
    *(
        f"{method} /{section}/{{name}}"
        for method in ("PUT", "PATCH", "DELETE")
        for section in ("lines", "places", "teams", "settings")
    ),
]
"""The routes that refuse a team whatever it sends."""

WINDOW = {"starts": "2090-01-01T00:00:00Z", "ends": "2090-01-02T00:00:00Z", "reason": "a test"}

OBJECTS_OF_B = {
    "zone": ("b.example", zone("b.example")),
    "monitor": ("b", {"protocol": "ping"}),
    "address": ("b1", {"endpoint": "192.0.2.99"}),
    "pool": ("b", {"addresses": ["b1"]}),
    "access_domain": ("www.shop.example.com/A", {"pools": ["shared"]}),
    "override": ("b2", {"state": "down", "reason": "a test"}),
    "maintenance": ("b2", WINDOW),
    "silence": ("b2", {"reason": "a test", "expires": 0}),
    "contact_group": ("b", {"channels": [{"url": "json://127.0.0.1:9/"}]}),
}
"""For each kind that teams can own: the key of an object of the team b, and a body that would replace it."""

ADDRESS_OF_B = {"addresses": [{"name": "b1", "endpoint": "192.0.2.99"}]}
SHARING_OF_B = {"names": ["copy.example.org"], "pools_of": "www.example.org"}

REFUSED: dict[str, tuple[str, Any]] = {
    "POST /apply": ("/apply", ADDRESS_OF_B),
    "POST /plan": ("/plan", ADDRESS_OF_B),
    "POST /plan/price": ("/plan/price", {"pools": [{"name": "b", "remark": "by a"}]}),
    "POST /plan/patch": ("/plan/patch?kind=pool&key=b", {"remark": "by a"}),
    "POST /rename": ("/rename?kind=pool&key=b&to=mine", None),
    "POST /undo": ("/undo?revision={revision}", None),
    "POST /rollback": ("/rollback?revision={earlier}", None),
    "PATCH /access_domains": ("/access_domains", {"keys": None, "ttl": 5}),
    "PATCH /access_domains/{name}": ("/access_domains/www.shop.example.com", {"ttl": 5}),
    "DELETE /access_domains/{name}": ("/access_domains/www.shop.example.com?with_unused=true", None),
    "POST /plan/access_domains": ("/plan/access_domains", {"keys": None, "ttl": 5}),
    **{f"POST {path}": (f"{path}?name=www.example.org", None) for path in ("/fail-back", "/plan/fail-back")},
    "POST /undrain": ("/undrain", {"addresses": ["b2"]}),
    "POST /plan/undrain": ("/plan/undrain", {"addresses": ["b2"]}),
    **{f"POST {path}": (path, SHARING_OF_B) for path in ("/share", "/plan/share")},
    **{f"POST {path}": (path, {"name": "www.example.org"}) for path in ("/unshare", "/plan/unshare")},
    **{
        f"POST {prefix}/servers/{verb}": (f"{prefix}/servers/{verb}", body)
        for prefix in ("", "/plan")
        for verb, body in {
            "add": {"name": "new", "endpoints": ["127.9.9.9"], "beside": ["b2"]},
            "change": {"name": "b2", "endpoints": ["127.9.9.9"]},
            "remove": {"name": "b2"},
            "retire": {"site": "frankfurt", "servers": ["b2"]},
        }.items()
    },
    "DELETE /dynamic_records": ("/dynamic_records?name=_acme.shop.example.com", None),
    "POST /contact_groups/test": ("/contact_groups/test", {"name": "new", "channels": [{"url_env": "HOME"}]}),
    "POST /contact_groups/{name}/test": ("/contact_groups/b/test", None),
    **{
        f"POST /zones/{{name}}/{action}": (f"/zones/b.example/{action}", None)
        for action in ("dnssec/roll", "dnssec/retire", "dnssec/move", "retransfer")
    },
    **{f"POST /scenarios/{code}": (f"/scenarios/{code}", {}) for code in SCENARIOS},
}
"""For each other route, the path and the body of a request that concerns the team b."""

for _kind, (_key, _body) in OBJECTS_OF_B.items():
    _section = SECTION_OF[_kind]
    _route = f"/{_section}/{{name}}/{{type}}" if _kind == "access_domain" else f"/{_section}/{{name}}"
    for _method, _content in {"PUT": _body, "PATCH": {"remark": "by a"}, "DELETE": None}.items():
        REFUSED[f"{_method} {_route}"] = f"/{_section}/{_key}", _content


def test_every_route_that_may_write_is_known() -> None:
    """A new route needs a row in HARMLESS, CLOSED or REFUSED."""
    routes: list[Any] = [route for router in ROUTERS for route in router.routes]
    names = {f"{method} {route.path_format.removeprefix(PREFIX)}" for route in routes for method in route.methods}
    assert {name for name in names if not name.startswith(("GET ", "HEAD "))} == {*HARMLESS, *CLOSED, *REFUSED}


async def test_every_route_that_may_write_refuses(tmp_path: Path) -> None:
    async with two_teams(tmp_path) as teams:
        await teams.do("admin", "PATCH /teams/b", {"names": [*NAMES["b"], EXAMPLE_NAME]})
        await teams.do("b", "POST /scenarios/custom", {"name": "copy.example.org", "pools_of": "www.example.org"})
        await teams.do("b", "POST /unshare", {"name": "copy.example.org"})
        tomorrow = int(time.time()) + 86_400
        await teams.do("b", "PUT /silences/b2", {"reason": "by b", "expires": tomorrow})
        await teams.do("b", "PUT /maintenance/b2", {**WINDOW, "reason": "by b"})
        revision = (await teams.do("b", "PUT /overrides/b2", {"state": "drain", "reason": "by b"}))["revision"]
        earlier = teams.node.stored.revision
        await teams.do("b", "PATCH /pools/b", {"remark": "by b"})
        stored = dict(teams.node.stored.documents)
        offered_routes = (await teams.do("a", "GET /me"))["permissions"]["routes"]

        statuses = {}
        for route in CLOSED:
            assert route not in offered_routes
            statuses[route] = (await teams.send("a", route.format(name="global"))).status_code
        for route, (template, body) in REFUSED.items():
            assert route in offered_routes
            method, _ = route.split()
            path = template.format(revision=revision, earlier=earlier)
            content = {**body, "expires": tomorrow} if route == "PUT /silences/{name}" else body
            statuses[route] = (await teams.send("a", f"{method} {path}", content)).status_code

        assert {route: status for route, status in statuses.items() if status != 403} == {
            "POST /contact_groups/test": 422  # the variable is not the team's
        }
        assert teams.node.stored.documents == stored
