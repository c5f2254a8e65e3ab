"""Lists: pages in order of key, filters, and ETags."""

import asyncio
import json
from typing import Any

import httpx
import pytest
from fastapi import Request

from tests.support.given import address, addresses, domain, monitor, override, pool, zone
from trunkline.api import pagination
from trunkline.client import Client
from trunkline.documents.document import Document
from trunkline.results.status import AddressStatus, DirectReferrers, DomainStatus, StatusCount, ZoneStatus

WORLD = [
    zone("example.com"),
    zone("example.net", remark="the old one"),
    monitor("web", port=1, evaluation_count=100),  # undecided for as long as the tests share it
    address("a", "127.9.0.1", remark="Rack 7"),
    address("b", "::1", enabled=False),
    pool("P", ["a"]),
    address("c", "127.9.0.3", enabled=False, monitors=["web"]),
    pool("Q", ["c"], enabled=False),
    domain("x.example.com", ["P"]),
    domain("x.example.net", ["Q"], enabled=False),
    domain("x.example.net", type="AAAA", enabled=False),
    override("a", "down"),
]


@pytest.fixture
def world(gtm: Client) -> None:
    """Makes `gtm` apply WORLD."""


@pytest.fixture
def first_documents(request: pytest.FixtureRequest) -> list[Document]:
    return WORLD if "world" in request.fixturenames else []


def keys(response: httpx.Response) -> list[str]:
    assert response.status_code == 200, response.text
    return [
        f"{document['name']}/{document['type']}" if "ttl" in document and "pools" in document else document["name"]
        for document in response.json()
    ]


@pytest.mark.parametrize("path", ["/v1/addresses", "/v1/status/addresses"])
def test_all_pages_together_are_the_whole_list(gtm: Client, http: httpx.Client, path: str) -> None:
    gtm.apply(addresses(*(f"n{number}" for number in range(7))))
    response = http.get(path, params={"limit": 3})
    seen = []
    while True:
        seen.append(keys(response))
        assert response.headers["x-total-count"] == "7"
        if "next" not in response.links:
            break
        response = http.get(response.url.join(response.links["next"]["url"]))
    assert seen == [["n0", "n1", "n2"], ["n3", "n4", "n5"], ["n6"]]


def test_a_page_has_a_hundred_entries_by_default(gtm: Client, http: httpx.Client) -> None:
    gtm.apply(addresses(*(f"n{number}" for number in range(101))))
    assert len(http.get("/v1/addresses").json()) == 100
    assert len(gtm.list("address").body) == len(gtm.statuses(AddressStatus)) == 101


def test_what_is_down_comes_first_if_asked_for(gtm: Client, http: httpx.Client) -> None:
    down = address("d", "127.9.0.2", manual_status="unavailable", mode="manual")
    disabled = domain("b.example.com", enabled=False)
    half = pool("Half", ["c", "d"])
    names = ["a.example.com", "c.example.com", "d.example.com", "e.example.com"]
    pools = [[], ["Half", "Down"], ["Down"], ["Half"]]
    domains = [domain(name, used) for name, used in zip(names, pools, strict=True)]
    gtm.apply([zone("example.com"), *addresses("c"), down, half, pool("Down", ["d"]), disabled, *domains])
    path = "/v1/status/access_domains"
    query = {"order": "severity"}
    whole = ["a.example.com/A", "d.example.com/A", "c.example.com/A", "b.example.com/A", "e.example.com/A"]
    assert [key.partition("/")[0] + "/A" for key in keys(http.get(path, params=query))] == whole
    second = http.get(path, params={**query, "skip": 1, "limit": 2})
    assert (keys(second), second.headers["x-total-count"]) == (whole[1:3], "5")
    assert keys(http.get(second.url.join(second.links["next"]["url"]))) == whole[3:]
    assert gtm.summary().status["access_domains"] == StatusCount(5, 4, 2)


def test_writes_between_two_pages_shift_no_entries(gtm: Client, http: httpx.Client) -> None:
    gtm.apply(addresses("b", "c", "d"))
    first = http.get("/v1/addresses", params={"limit": 2})
    gtm.put(address("a", "127.9.9.9"))
    assert keys(first) + keys(http.get("/v1/addresses", params={"limit": 2, "after": "c"})) == ["b", "c", "d"]


NARROWED: list[tuple[str, dict[str, Any], list[str]]] = [
    ("addresses", {"contains": "rack"}, ["a"]),
    ("addresses", {"contains": "B"}, ["b"]),
    ("addresses", {"type": "IPv6"}, ["b"]),
    ("addresses", {"enabled": "false"}, ["b", "c"]),
    ("addresses", {"monitor": "web"}, ["c"]),
    ("addresses", {"override": "down"}, ["a"]),
    ("monitors", {"protocol": "tcp"}, ["web"]),
    ("zones", {"contains": "OLD"}, ["example.net"]),
    ("pools", {"address": "a"}, ["P"]),
    ("pools", {"address": "127.9.0.1"}, ["P"]),
    ("pools", {"monitor": "web"}, ["Q"]),
    ("pools", {"type": "domain"}, []),
    ("access_domains", {"zone": "Example.NET."}, ["x.example.net/A", "x.example.net/AAAA"]),
    ("access_domains", {"pool": "Q"}, ["x.example.net/A"]),
    ("access_domains", {"address": "a"}, ["x.example.com/A"]),
    ("access_domains", {"monitor": "web"}, ["x.example.net/A"]),
    ("access_domains", {"monitor": "web", "pool": "P"}, []),
    ("access_domains", {"type": "AAAA"}, ["x.example.net/AAAA"]),
    ("access_domains", {"type": "A", "enabled": "true"}, ["x.example.com/A"]),
    ("overrides", {"state": "down"}, ["a"]),
    ("overrides", {"state": "drain"}, []),
    ("status/monitors", {}, ["web"]),
    ("status/zones", {"contains": "old"}, ["example.net"]),
    ("status/monitors", {"health": "exceptional"}, []),
    ("status/addresses", {"available": "false"}, ["a", "b", "c"]),
    ("status/addresses", {"available": "false", "enabled": "true"}, ["a"]),
    ("status/addresses", {"health": "exceptional"}, []),
    ("status/pools", {"health": "exceptional", "contains": "p"}, ["P"]),
    ("status/pools", {"health": "ok"}, []),
    ("status/access_domains", {"zone": "example.com", "available": "false"}, ["x.example.com/A"]),
]


@pytest.mark.usefixtures("world")
@pytest.mark.parametrize(("path", "wanted", "found"), NARROWED, ids=[f"{row[0]} {row[1]}" for row in NARROWED])
def test_filters_select_matching_documents(
    http: httpx.Client, path: str, wanted: dict[str, Any], found: list[str]
) -> None:
    answer = http.get(f"/v1/{path}", params=wanted)
    assert keys(answer) == found
    assert answer.headers["x-total-count"] == str(len(found))


@pytest.mark.usefixtures("world")
def test_a_document_is_read_with_everything_that_it_uses(gtm: Client) -> None:
    dependencies = gtm.dependencies("access_domain", ["x.example.com/A", "missing.example.com/A"]).body
    assert {section: [row["name"] for row in rows] for section, rows in dependencies.documents.items()} == {
        "access_domains": ["x.example.com"],
        "pools": ["P"],
        "addresses": ["a"],
        "overrides": ["a"],
    }
    assert [pool.available for pool in dependencies.status.pools] == [False]
    assert [status.access_domains for status in gtm.statuses(ZoneStatus)] == [1, 2]
    (monitor,) = gtm.dependencies("monitor", ["web"]).body.status.monitors
    assert (monitor.checks, monitor.referrers) == (1, DirectReferrers(1, ("c",)))


@pytest.mark.parametrize(
    ("path", "name", "remedy"),
    [
        ("/v1/addresses", "contians", "did you mean contains?"),
        ("/v1/pools", "zone", "valid: limit, after, skip, contains, team, type, enabled, address, monitor"),
        ("/v1/zones", "health", ""),
        ("/v1/status/pools", "healht", "did you mean health?"),
        ("/v1/explain", "form", "did you mean from?"),
        ("/v1/status", "x", "this route has no parameters"),
        ("/v1/logs/alerts", "sinse", "did you mean since?"),
    ],
)
def test_an_unknown_parameter_is_refused(http: httpx.Client, path: str, name: str, remedy: str) -> None:
    refused = http.get(path, params={name: "x"})
    (problem,) = refused.json()["problems"]
    assert (refused.status_code, problem["field"], problem["message"]) == (422, name, "unknown parameter")
    assert remedy in problem["remedy"]


@pytest.mark.slow_cases
@pytest.mark.parametrize("path", ["/v1/addresses", "/v1/addresses/a", "/v1/status/addresses", "/v1/status/pools"])
def test_an_unchanged_list_is_not_sent_again(gtm: Client, http: httpx.Client, path: str) -> None:
    gtm.apply([address("a", "127.9.0.1"), pool("P", ["a"])])  # no monitor, whose checks would change the status
    first = http.get(path)
    for tag in (first.headers["etag"], f"W/{first.headers['etag']}", f'"other", {first.headers["etag"]}'):
        again = http.get(path, headers={"If-None-Match": tag})
        assert (again.status_code, again.content, again.headers["etag"]) == (304, b"", first.headers["etag"])
    gtm.patch("address", "a", {"enabled": False})
    assert http.get(path, headers={"If-None-Match": first.headers["etag"]}).status_code == 200


@pytest.mark.parametrize("limit", ["0", "1001", "x"])
def test_the_limit_is_between_one_and_a_thousand(http: httpx.Client, limit: str) -> None:
    assert http.get("/v1/addresses", params={"limit": limit}).status_code == 422


FOLLOWED: list[tuple[str, str, dict[str, Any], str, Any]] = [
    ("access_domain", "www.example.com/A", {"ttl": 7}, "ttl", 7),
    ("pool", "P", {"enabled": False}, "because", "pools down: P"),
    ("address", "a", {"enabled": False}, "because", "pools down: P"),
    ("address", "a", {"endpoint": "127.9.0.9"}, "answers", ("127.9.0.9",)),
    ("access_domain", "www.example.com/A", {"pools": ["Q"]}, "pools", ("Q",)),
    ("access_domain", "www.example.com/A", {"enabled": False}, "because", "disabled"),
]


@pytest.mark.slow_cases
@pytest.mark.parametrize(("kind", "key", "change", "field", "value"), FOLLOWED, ids=[str(row[2]) for row in FOLLOWED])
def test_a_cached_row_is_renewed_when_a_dependency_changes(
    gtm: Client, kind: str, key: str, change: dict[str, Any], field: str, value: Any
) -> None:
    two = [address("a", "127.9.0.1"), address("b", "127.9.0.2"), pool("P", ["a"]), pool("Q", ["b"])]
    gtm.apply([zone("example.com"), *two, domain("www.example.com", ["P", "Q"], policy="sequence")])

    def value_in_list() -> Any:
        (row,) = gtm.statuses(DomainStatus)
        return getattr(row, field) if field != "answers" else row.answers[0].answer

    assert value_in_list() != value
    gtm.patch(kind, key, change)
    assert value_in_list() == value


def test_a_list_follows_an_override_that_is_set_and_cleared(gtm: Client) -> None:
    gtm.apply([zone("example.com"), address("a"), pool("P", ["a"]), domain("www.example.com", ["P"])])
    before = gtm.statuses(DomainStatus)
    gtm.put(override("a", "down"))
    assert [row.available for row in gtm.statuses(DomainStatus)] == [False]
    gtm.delete("override", "a")
    assert gtm.statuses(DomainStatus) == before


def test_other_tasks_run_while_a_page_is_made_and_may_delete_its_objects(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(pagination, "TURN_SECONDS", 0)
    rows = {"a": b"1", "b": b"2", "c": b"3"}

    def row(key: str) -> bytes:
        asyncio.get_running_loop().call_soon(rows.pop, "b", None)
        return rows.get(key, b"")

    request = Request({"type": "http", "headers": []})
    response = asyncio.run(pagination.page_in_turns(request, pagination.Page(), list(rows), row))
    assert json.loads(response.body) == [1, 3]


def test_the_cache_of_rows_is_limited_by_their_size() -> None:
    cache = pagination.RowCache()
    cache.row("small", (), lambda: b"old")
    assert cache.row("small", (), lambda: b"new") == b"old"
    cache.row("large", (), lambda: bytes(pagination.MAX_CACHED_BYTES))
    assert cache.row("small", (), lambda: b"new") == b"new"
