"""Invalid requests are refused with a status, a field and a remedy, and change nothing."""

import socket
from typing import Any

import httpx
import pytest

from tests.support.given import address, domain, pool, records, zone
from trunkline.client import Client
from trunkline.reasons.reason import read_reason

A = {"name": "a", "endpoint": "192.0.2.1"}
P = {"name": "P", "addresses": ["a"]}
Z = zone().model_dump(mode="json")


def with_records(*more: dict[str, Any]) -> dict[str, Any]:
    return {"name": "example.com", "records": [records("@", "NS", "ns1"), *more]}


BAD: list[tuple[str, dict[str, Any], str, str]] = [
    ("an unknown field", {"addresses": [A | {"endpont": "x"}]}, "endpont", "did you mean endpoint?"),
    ("an unknown section", {"adresses": []}, "adresses", "did you mean addresses?"),
    ("a reference to nothing", {"pools": [P]}, "addresses.0.address", "declare"),
    ("a near miss", {"addresses": [A], "pools": [P | {"addresses": ["aa"]}]}, "addresses.0.address", "did you mean a?"),
    ("an address twice", {"addresses": [A], "pools": [P | {"addresses": ["a", "a"]}]}, "addresses.1", "keep one"),
    (
        "a CNAME beside other data",
        {"zones": [with_records(records("w", "CNAME", "x"), records("w", "A", "192.0.2.1"))]},
        "records.1",
        "keep either",
    ),
    ("a name outside its zone", {"zones": [with_records(records("w.example.net.", "A", "192.0.2.1"))]}, "name", "zone"),
    ("a TTL of -1", {"zones": [Z | {"ttl": -1}]}, "ttl", ""),
    ("two of one name", {"addresses": [A, A]}, "name", "rename one"),
    (
        "a weight of 0",
        {"addresses": [A], "pools": [P | {"addresses": [{"address": "a", "weight": 0}]}]},
        "addresses.0.weight",
        "",
    ),
    ("an access domain in no zone", {"access_domains": [{"name": "gtm.example.org"}]}, "name", "add a zone"),
    (
        "a line that is not there",
        {"addresses": [A], "pools": [P | {"addresses": [{"address": "a", "lines": ["x"]}]}]},
        "lines",
        "",
    ),
    ("an override of nothing", {"overrides": [{"name": "a", "state": "up", "reason": "r"}]}, "name", "declare"),
    ("an override without a reason", {"overrides": [{"name": "a", "state": "up"}]}, "reason", ""),
    ("a list instead of a mapping", {"pools": [["P"]]}, "", ""),
    ("a mapping instead of a list", {"pools": {"P": {}}}, "pools", ""),
]


@pytest.mark.slow_cases
@pytest.mark.parametrize("action", ["apply", "plan"])
@pytest.mark.parametrize(("case", "body", "field", "remedy"), BAD, ids=[row[0] for row in BAD])
def test_documents_are_refused_by_field_with_a_remedy(
    gtm: Client, http: httpx.Client, action: str, case: str, body: dict[str, Any], field: str, remedy: str
) -> None:
    before = gtm.documents()
    refused = http.post(f"/v1/{action}", json=body)
    problem = refused.json()["problems"][0]
    reason = refused.json()["reasons"][0]
    assert (refused.status_code, refused.json()["error"]) == (422, "DocumentError")
    assert problem.keys() == {"place", "field", "message", "remedy"}, "released clients accept no other fields"
    assert reason["code"] != "text"
    assert read_reason(reason, "").parts == (problem["message"], problem["remedy"])
    assert field in problem["field"]
    assert remedy in problem["remedy"]
    assert problem["message"]
    assert gtm.documents() == before


def test_all_problems_are_reported_at_once(http: httpx.Client) -> None:
    body = {"addresses": [{"name": "a"}, {"name": "b", "endpoint": "nowhere"}], "monitors": [{"name": "m"}]}
    problems = http.post("/v1/apply", json=body).json()["problems"]
    assert {problem["place"].split(".")[1] for problem in problems} == {"addresses", "monitors"}
    assert len(problems) == 3


BROKEN: list[tuple[str, bytes, str]] = [
    ("nothing", b"", "the body is empty"),
    ("a comma too many", b'{"name": "a",\n  "endpoint": "192.0.2.1",,}', "line 2"),
    ("a full-width colon", '{"name"\uff1a "a"}'.encode(), "delimiter, not '\uff1a'"),
    ("an end too early", b'{"name": "a"', "the text ends at this position"),
    ("a field twice", b'{"name": "a", "name": "b"}', "name occurs twice"),
    ("an unpaired surrogate twice", rb'{"\ud800": 1, "\ud800": 2}', "occurs twice"),
    ("not a number", b'{"ttl": NaN}', "NaN"),
    ("no UTF-8", b'{"name": "\xff"}', "not UTF-8"),
    ("too deep", b"[" * 200_000, "nested too deep"),
]


@pytest.mark.parametrize(("case", "body", "text"), BROKEN, ids=[row[0] for row in BROKEN])
@pytest.mark.parametrize("path", ["/v1/addresses/a", "/v1/tokens", "/v1/apply"])
def test_broken_json_is_refused_with_its_position(
    http: httpx.Client, case: str, body: bytes, text: str, path: str
) -> None:
    refused = http.request("PUT" if "addresses" in path else "POST", path, content=body)
    assert (refused.status_code, refused.json()["error"]) == (400, "BadRequest")
    assert text in refused.json()["message"]


@pytest.mark.parametrize("text", [r'{"endpoint": "192.0.2.1", "remark": "\ud800"}', r'{"\ud800": []}', r'["\udfff"]'])
@pytest.mark.parametrize("path", ["/v1/apply", "/v1/plan", "/v1/tokens"])
def test_unpaired_surrogates_are_refused_everywhere(http: httpx.Client, text: str, path: str) -> None:
    refused = http.post(path, content=text)
    assert (refused.status_code, "a surrogate without its pair" in refused.text) == (400, True)


def test_escaped_surrogate_pairs_are_accepted(http: httpx.Client) -> None:
    assert http.put("/v1/addresses/a", content=r'{"endpoint": "192.0.2.1", "remark": "\ud83d\ude00"}').is_success
    assert http.get("/v1/addresses/a").json()["remark"] == "😀"


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "gbk"])
@pytest.mark.parametrize(
    ("method", "path", "body"),
    [
        ("PUT", "/v1/addresses/a", '{"endpoint": "192.0.2.1",\r\n "remark": "电信"}'),
        ("PATCH", "/v1/addresses/a", '{"remark": "电信"}'),
        ("POST", "/v1/apply", '{"addresses": [{"name": "a", "endpoint": "192.0.2.1", "remark": "电信"}]}'),
    ],
)
def test_objects_are_in_unicode_or_are_refused(
    http: httpx.Client, method: str, path: str, body: str, encoding: str
) -> None:
    assert http.put("/v1/addresses/a", json={"endpoint": "192.0.2.1"}).is_success
    response = http.request(method, path, content=body.encode(encoding))
    assert http.get("/v1/addresses/a").json()["remark"] == ("" if encoding == "gbk" else "电信")
    assert (response.status_code, "iconv" in response.text) == ((400, True) if encoding == "gbk" else (200, False))


@pytest.mark.parametrize("encoding", ["gbk", "latin-1", "utf-16-le", "utf-32"])
@pytest.mark.parametrize("path", ["/v1/tokens", "/v1/line_table/test"])
def test_a_route_guesses_no_encoding(http: httpx.Client, path: str, encoding: str) -> None:
    refused = http.post(path, content='{"name": "München"}'.encode(encoding))
    assert (refused.status_code, "save it as UTF-8" in refused.text) == (400, True)


def test_text_that_cannot_be_stored_is_refused(http: httpx.Client) -> None:
    assert http.put("/v1/addresses/a", content=r'{"endpoint": "\u0000"}').status_code == 422


def test_an_outdated_store_revision_is_refused(gtm: Client, http: httpx.Client) -> None:
    now = gtm.documents().revision
    refused = http.post("/v1/apply", params={"expected": now + 1}, json={"addresses": [A]})
    assert (refused.status_code, refused.json()["error"]) == (412, "Conflict")
    assert f"{now}" in refused.json()["message"]
    assert gtm.documents().revision == now


def test_a_patch_that_breaks_a_reference_is_refused(gtm: Client, http: httpx.Client) -> None:
    gtm.apply([zone(), address("a"), pool("P", ["a"]), domain(pools=["P"])])
    refused = http.patch("/v1/access_domains/gtm.example.com/A", json={"pools": ["Q"]})
    assert refused.json()["problems"][0]["place"] == "access_domain gtm.example.com/A"


QUESTIONS = [
    ("/v1/explain", {"name": "gtm.example.com", "from": "nobody"}, "from"),
    ("/v1/explain", {"name": "gtm.example.com"}, "from"),
    ("/v1/explain", {"name": "gtm..example.com", "from": "192.0.2.1"}, "name"),
    ("/v1/explain", {"name": "gtm.example.com", "from": "192.0.2.1", "type": "AAAAA"}, "type"),
    ("/v1/explain", {"name": "gtm.example.com", "from": "fe80::1%eth0"}, "from"),
    ("/v1/probe", {"name": "x" * 64}, "name"),
    ("/v1/probe", {"name": "https://gtm.example.com/"}, "name"),
    ("/v1/history", {"before": "9" * 30}, "before"),
    ("/v1/history", {"limit": "0"}, "limit"),
    ("/v1/history", {"limit": "many"}, "limit"),
]


@pytest.mark.parametrize(("path", "parameters", "field"), QUESTIONS)
def test_invalid_query_parameters_are_named(
    http: httpx.Client, path: str, parameters: dict[str, str], field: str
) -> None:
    refused = http.get(path, params=parameters)
    assert refused.status_code == 422
    assert [(problem["place"], problem["field"]) for problem in refused.json()["problems"]] == [("query", field)]


@pytest.mark.parametrize("name", ["", "."])
def test_the_root_zone_can_be_queried(http: httpx.Client, name: str) -> None:
    answer = http.get("/v1/explain", params={"name": name, "from": "192.0.2.1"})
    assert (answer.status_code, answer.json()["rcode"]) == (200, "REFUSED")


MISSING = [
    ("GET", "/v1/pools/none"),
    ("PATCH", "/v1/pools/none"),
    ("DELETE", "/v1/pools/none"),
    ("DELETE", "/v1/tokens/none"),
    ("GET", "/v1/access_domains/gtm.example.com/MX"),
    ("GET", "/v1/access_domains/gtm.example.com"),
    ("GET", "/v1/nothing"),
    ("GET", "/"),
]


@pytest.mark.parametrize(("method", "path"), MISSING)
def test_unknown_paths_return_404_in_the_error_format(http: httpx.Client, method: str, path: str) -> None:
    missing = http.request(method, path, json={} if method == "PATCH" else None)
    assert missing.status_code == 404
    assert missing.json().keys() == {"error", "message", "problems", "reasons"}
    assert missing.json()["error"] == "NotFound"


def test_wrong_methods_return_405_in_the_error_format(http: httpx.Client) -> None:
    refused = http.post("/v1/pools")
    assert (refused.status_code, refused.json()["error"]) == (405, "BadRequest")


def test_a_body_above_the_limit_is_refused(http: httpx.Client) -> None:
    def too_much() -> Any:
        yield from [b" " * 1024 * 1024] * 129

    for content in (too_much(), b" " * (128 * 1024 * 1024 + 1)):
        refused = http.post("/v1/apply", content=content, timeout=30)
        assert (refused.status_code, refused.json()["error"]) == (413, "BadRequest")
        assert "send it in parts" in refused.json()["message"]


def test_a_body_declared_as_too_large_is_refused_before_it_is_read(http: httpx.Client) -> None:
    head = f"POST /v1/apply HTTP/1.1\r\nHost: node\r\nAuthorization: {http.headers['authorization']}\r\n"
    with socket.create_connection((http.base_url.host, http.base_url.port or 80), timeout=30) as client:
        client.sendall(f"{head}Content-Length: 99999999999\r\n\r\n".encode())
        assert client.recv(4096).startswith(b"HTTP/1.1 413 ")
