"""Where validation accepts more than the schema, and the common error format."""

import socket

import httpx
import pytest

SHAPE = {"error", "message", "problems", "reasons"}


def test_a_number_for_a_boolean_is_accepted_with_a_warning(http: httpx.Client) -> None:
    body = {"endpoint": "192.0.2.1", "enabled": 0}
    put = http.put("/v1/addresses/a", json=body)
    applied = http.post("/v1/apply", json={"addresses": [{"name": "b", "endpoint": "192.0.2.2", "enabled": "yes"}]})
    patched = http.patch("/v1/addresses/a", json={"enabled": 1})
    warnings = [response.json()["warnings"][0] for response in (put, applied, patched)]
    assert [(warning["field"], warning["message"], warning["remedy"]) for warning in warnings] == [
        ("enabled", "0 is read as false", "write false"),
        ("enabled", "'yes' is read as true", "write true"),
        ("enabled", "1 is read as true", "write true"),
    ]
    assert http.patch("/v1/addresses/a", json={"enabled": False}).json()["warnings"] == []


def test_nested_values_are_checked_too(http: httpx.Client) -> None:
    planned = http.post("/v1/plan", json={"settings": [{"dns": {"nsid": 1}}]}).json()
    assert planned["warnings"][0]["field"] == "dns.nsid"


@pytest.mark.parametrize(
    ("path", "methods"),
    [
        ("/v1/pools/P", "DELETE, GET, PATCH, PUT"),
        ("/v1/access_domains/gtm.example.com/A", "DELETE, GET, PATCH, PUT"),
        ("/v1/rollback", "GET, POST"),
        ("/v1/pools", "GET"),
        ("/healthz", "GET"),
    ],
)
def test_a_wrong_method_lists_the_valid_ones(http: httpx.Client, path: str, methods: str) -> None:
    refused = http.request("OPTIONS", path)
    assert (refused.status_code, refused.headers["allow"], refused.json().keys()) == (405, methods, SHAPE)


@pytest.mark.parametrize("parameter", ["resolver", "parent", "port"])
def test_an_empty_parameter_is_refused(http: httpx.Client, parameter: str) -> None:
    refused = http.get("/v1/zones/example.com/delegation", params={parameter: ""})
    assert (refused.status_code, refused.json()["problems"][0]["field"]) == (422, parameter)


def test_an_unknown_token_field_suggests_the_known_one(http: httpx.Client) -> None:
    refused = http.post("/v1/tokens", json={"name": "a", "rol": "viewer"}).json()
    assert refused["problems"][-1]["remedy"] == "did you mean role?"


def test_a_token_name_needs_visible_characters(http: httpx.Client) -> None:
    refused = http.post("/v1/tokens", json={"name": "a\u200bb", "role": "viewer"})
    assert (refused.status_code, refused.json()["problems"][0]["remedy"]) == (422, "write ab")


def test_malformed_http_gets_the_error_format(http: httpx.Client) -> None:
    with socket.create_connection((http.base_url.host, http.base_url.port or 80), timeout=30) as client:
        client.sendall(b"GET / HTTP/1.1\r\nHost: node\r\nX\x7f: \r\n\r\n")
        head, _, body = client.makefile("rb").read().partition(b"\r\n\r\n")
    assert head.startswith(b"HTTP/1.1 400 ")
    assert httpx.Response(400, content=body).json().keys() == SHAPE
