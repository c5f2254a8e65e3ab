"""Routes for single documents: create, read, change, delete, with conditions."""

import time
from typing import Any

import httpx
import pytest

from tests.support.given import address, addresses, config, domain, monitor, override, pool, zone
from trunkline.client import Client
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.line import CustomLine
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.documents.silence import Silence
from trunkline.documents.team import Team
from trunkline.errors import NotFound
from trunkline.results.documents import RecordedChange

OF_EACH_KIND: list[Document] = [
    zone(),
    monitor(),
    address("server", monitors=[]),
    pool("Global pool", ["server"]),
    domain(pools=["Global pool"]),
    CustomLine(name="office", networks=("10.9.0.0/16",)),
    override("server", "down"),
    Silence(name="server", reason="known", expires=time.time() + 86_400),
    Maintenance(name="server", reason="disks", starts="2999-01-01T02:00:00+08:00", ends="2999-01-01T04:00:00+08:00"),
    Location(name="here"),
    ContactGroup.model_validate({"name": "on-call", "channels": [{"url": "json://127.0.0.1:1/"}]}),
    Team(name="shop", names=("shop.example.com",)),
    Settings(),
]


def path(document: Document) -> str:
    return f"/v1/{SECTION_OF[document.kind]}/{document.key}"


def test_every_section_has_an_example_here() -> None:
    assert {document.kind for document in OF_EACH_KIND} == {model.kind for model in SECTIONS.values()}


@pytest.mark.slow_cases
@pytest.mark.parametrize("number", range(len(OF_EACH_KIND)), ids=[document.kind for document in OF_EACH_KIND])
def test_a_created_document_can_be_read(gtm: Client, http: httpx.Client, number: int) -> None:
    *needed, document = OF_EACH_KIND[: number + 1]
    gtm.apply(needed)
    response = http.put(path(document), json=document.model_dump(mode="json"), params={"refuse_harm": False})
    read = http.get(path(document))
    assert (response.status_code, read.status_code) == (201, 200)
    assert response.headers["etag"] == read.headers["etag"] == f'"{response.json()["revision"]}"'
    assert type(document).model_validate(read.json()).key == document.key


def test_a_section_lists_its_documents_by_name(gtm: Client, http: httpx.Client) -> None:
    gtm.apply([address("b", "192.0.2.2"), address("a")])
    response = http.get("/v1/addresses")
    assert [document["name"] for document in response.json()] == ["a", "b"]
    assert response.headers["etag"] == f'"{gtm.documents().revision}"'


def test_a_patch_changes_its_fields_and_null_restores_defaults(gtm: Client) -> None:
    gtm.put(address("a", remark="rack 7"))
    applied = gtm.patch("address", "a", {"enabled": False, "remark": None})
    body = gtm.get("address", "a").body
    assert (body["enabled"], body["remark"], body["endpoint"]) == (False, "", "192.0.2.1")
    assert applied.documents[0].fields == ("enabled", "remark")


def test_the_body_may_omit_the_name(http: httpx.Client) -> None:
    assert http.put("/v1/addresses/a", json={"endpoint": "192.0.2.1"}).status_code == 201


def test_the_name_in_the_body_must_match_the_path(http: httpx.Client) -> None:
    refused = http.put("/v1/addresses/a", json={"name": "b", "endpoint": "192.0.2.1"})
    assert refused.status_code == 422
    assert refused.json()["problems"][0]["field"] == "name"


@pytest.mark.parametrize("name", ["Gtm.EXAMPLE.com/a", "gtm.example.com./A"])
def test_domain_names_are_found_in_any_spelling(gtm: Client, http: httpx.Client, name: str) -> None:
    gtm.apply([zone(), domain()])
    assert http.get(f"/v1/access_domains/{name}").json()["name"] == "gtm.example.com"


@pytest.mark.parametrize("name", ["服务器 一", "50% off?", "a&b#c", "...", "a+b"])
def test_a_path_may_contain_any_script(gtm: Client, name: str) -> None:
    gtm.put(address(name))
    assert gtm.get("address", name).body["name"] == name


CONDITIONS: list[tuple[str, dict[str, str], int]] = [
    ("the present revision", {"If-Match": '"{now}"'}, 200),
    ("any revision", {"If-Match": "*"}, 200),
    ("a stale revision", {"If-Match": '"{stale}"'}, 412),
    ("no revision at all", {"If-None-Match": "*"}, 412),
    ("a weak tag", {"If-Match": 'W/"{now}"'}, 400),
    ("a number without quotes", {"If-Match": "{now}"}, 400),
    ("a list", {"If-Match": '"{now}", "{stale}"'}, 400),
    ("none but one", {"If-None-Match": '"{stale}"'}, 400),
    ("both headers", {"If-Match": "*", "If-None-Match": "*"}, 400),
]


@pytest.mark.slow_cases
@pytest.mark.parametrize("method", ["PUT", "PATCH", "DELETE"])
@pytest.mark.parametrize(("case", "headers", "status"), CONDITIONS, ids=[row[0] for row in CONDITIONS])
def test_a_conditional_write_checks_its_condition(
    gtm: Client, http: httpx.Client, method: str, case: str, headers: dict[str, str], status: int
) -> None:
    gtm.put(address("a"))
    now = gtm.get("address", "a").revision
    sent = {name: value.format(now=now, stale=now - 1) for name, value in headers.items()}
    body: Any = None if method == "DELETE" else {"endpoint": "192.0.2.9"}
    answer = http.request(method, "/v1/addresses/a", headers=sent, json=body)
    assert answer.status_code == status, answer.text
    assert status == 200 or gtm.get("address", "a").revision == now


def test_a_conflict_names_both_revisions(gtm: Client, http: httpx.Client) -> None:
    gtm.put(address("a"))
    now = gtm.get("address", "a").revision
    body = http.delete("/v1/addresses/a", headers={"If-Match": f'"{now + 5}"'}).json()
    assert body["error"] == "Conflict"
    assert f"revision {now}," in body["message"]
    assert str(now + 5) in body["message"]


def test_a_missing_document_cannot_match(http: httpx.Client) -> None:
    answer = http.put("/v1/addresses/a", json={"endpoint": "192.0.2.1"}, headers={"If-Match": "*"})
    assert (answer.status_code, answer.json()["error"]) == (412, "Conflict")


def test_a_referenced_document_is_not_deleted(gtm: Client, http: httpx.Client) -> None:
    gtm.apply([address("a"), pool("P", ["a"])])
    refused = http.delete("/v1/addresses/a")
    assert (refused.status_code, refused.json()["error"]) == (409, "StillReferenced")
    assert "pool P" in refused.json()["message"]


def test_the_history_has_the_reason_and_the_token(gtm: Client) -> None:
    gtm.put(address("a"), why="a new rack")
    newest = gtm.history("address", "a")[0]
    assert (newest.why, newest.by) == ("a new rack", "local")


def test_the_history_can_be_limited_to_what_changed(gtm: Client) -> None:
    gtm.apply(addresses("a", "b", "c"))
    gtm.patch("address", "b", {"enabled": False})
    gtm.patch("address", "b", {"remark": "new"})
    patched, _, created = gtm.history(limit=3, changes=2)
    b = {"name": "b", "endpoint": "192.0.2.2"}
    assert patched.changes == (RecordedChange("address", "b", b, {**b, "remark": "new"}),)
    assert ([change.key for change in created.changes], created.left_out) == (["a", "b"], 1)


def test_a_zone_file_can_be_written_and_read(gtm: Client) -> None:
    gtm.put_zone_file("example.com", "@ 300 IN NS ns1\nns1 IN A 192.0.2.53\n")
    assert "ns1.example.com. 300 IN A 192.0.2.53" in gtm.get_zone_file("example.com")


def test_a_broken_zone_file_is_refused_with_its_line(http: httpx.Client) -> None:
    sent = "@ 300 IN NS ns1\nns1 IN A not-an-address\n"
    refused = http.put("/v1/zones/example.com", content=sent, headers={"Content-Type": "text/dns"})
    assert refused.status_code == 422
    assert refused.json()["problems"][0]["place"] == "zone file:2"


def test_documents_of_all_kinds_are_applied_together(gtm: Client) -> None:
    gtm.apply(config(OF_EACH_KIND).documents.values())
    assert {section: len(document) for section, document in gtm.documents().body.items()} == dict.fromkeys(SECTIONS, 1)


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    "name", ["0/25.2.0.192.in-addr.arpa", "a%2fb?c#d.example.com", "delegation/x.example.com", "a\\.b.example.com"]
)
def test_domain_names_may_contain_url_characters(gtm: Client, name: str) -> None:
    """RFC 2317 delegates parts of a network by names with a slash."""
    gtm.put(zone(name))
    stored = gtm.get("zone", name)
    assert stored.body["name"] == name
    assert "ns1" in gtm.get_zone_file(name)
    gtm.patch("zone", name, {"remark": "half a network"}, expected=stored.revision)
    gtm.put(domain(f"www.{name}"))
    assert gtm.get("access_domain", f"www.{name}/A").body["name"] == f"www.{name}"
    gtm.delete("access_domain", f"www.{name}/A")
    gtm.delete("zone", name)
    with pytest.raises(NotFound):
        gtm.get("zone", name)
