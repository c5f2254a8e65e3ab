"""Documents and lines are found by address, in any spelling, and without a type."""

import httpx
import pytest

from tests.support.given import address, domain, pool, zone
from trunkline.documents.document import Document
from trunkline.documents.line import CustomLine


@pytest.fixture
def first_documents() -> list[Document]:
    return [
        zone(),
        address("web", "192.0.2.1"),
        address("cdn", "cdn.example.net"),
        pool("P", [{"address": "web", "lines": ["telecom"]}]),
        pool("C", ["cdn"], type="domain"),
        domain("中国.example.com", ["P"]),
        domain("cdn.example.com", ["C"], type="CNAME"),
        domain("both.example.com", ["P"]),
        domain("both.example.com", type="AAAA", enabled=False),
        CustomLine(name="office", title="上海办公室", networks=("::ffff:10.0.0.0/104",)),
    ]


FOUND = {
    "/v1/addresses/192.0.2.1": "web",
    "/v1/addresses/::ffff:192.0.2.1": "web",
    "/v1/addresses/CDN.example.net.": "cdn",
    "/v1/access_domains/cdn.example.com": "cdn.example.com",
    "/v1/access_domains/中国.Example.com.": "xn--fiqs8s.example.com",
    "/v1/access_domains/中国.example.com/a": "xn--fiqs8s.example.com",
}


@pytest.mark.parametrize("path", FOUND)
def test_documents_are_found_by_other_names(http: httpx.Client, path: str) -> None:
    assert http.get(path).json()["name"] == FOUND[path]


def test_an_ambiguous_access_domain_is_refused(http: httpx.Client) -> None:
    refused = http.get("/v1/access_domains/both.example.com")
    assert refused.status_code == 422
    assert "both.example.com/A or both.example.com/AAAA" in refused.json()["message"]


def test_deletion_guesses_no_address_and_no_type(http: httpx.Client) -> None:
    assert http.delete("/v1/addresses/192.0.2.1").status_code == 404
    for record_type in ("", "A", "MX"):
        assert http.delete(f"/v1/access_domains/cdn.example.com/{record_type}").status_code == 404


def test_references_and_filters_accept_other_names(http: httpx.Client) -> None:
    def names(path: str, **parameters: str) -> list[str]:
        return [document["name"] for document in http.get(path, params=parameters).json()]

    response = http.get("/v1/references", params={"kind": "address", "key": "192.0.2.1"}).json()
    assert (response["key"], response["referrers"][0]["key"]) == ("web", "P")
    assert names("/v1/pools", address="192.0.2.1") == ["P"]
    assert names("/v1/addresses", contains="192.0.2") == ["web"]
    assert names("/v1/access_domains", contains="中国") == ["xn--fiqs8s.example.com"]
    assert len(names("/v1/access_domains", zone="EXAMPLE.com.")) == 4


@pytest.mark.parametrize("line", ["telecom", "Telecom", "中国电信", "电信", "china telecom"])
def test_a_line_is_found_by_any_of_its_names(http: httpx.Client, line: str) -> None:
    assert http.get("/v1/probe", params={"name": "both.example.com", "line": line}).json()[0]["line"] == "telecom"
    assert http.get("/v1/simulate", params={"line": line}).json()["unnoticed"] == ["web"]


def test_a_custom_line_is_found_by_its_title(http: httpx.Client) -> None:
    assert http.get("/v1/line_table/coverage", params={"line": "上海办公室"}).json()["lines"][0]["line"] == "office"
    assert http.get("/v1/line_table/at", params={"address": "::ffff:10.1.2.3"}).json()["lines"][0] == "office"


def test_an_unknown_line_suggests_the_most_similar_one(http: httpx.Client) -> None:
    missing = http.get("/v1/probe", params={"name": "both.example.com", "line": "中国电讯"})
    assert (missing.status_code, "did you mean telecom?" in missing.json()["message"]) == (404, True)
