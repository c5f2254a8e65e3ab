"""Monitors over HTTP, each with the fields of its protocol."""

import httpx

from tests.support.given import monitor
from trunkline.client import Client


def test_a_list_has_every_field_of_every_monitor(gtm: Client, http: httpx.Client) -> None:
    monitors = [monitor("a", protocol="http", path="/a"), monitor("b", protocol="dns", query_name="b.example")]
    gtm.apply(monitors)
    expected = [document.model_dump(mode="json") for document in monitors]
    assert http.get("/v1/monitors").json() == expected
    assert http.get("/v1/documents").json()["monitors"] == expected


def test_a_patch_changes_and_removes_headers(gtm: Client) -> None:
    gtm.put(monitor("a", protocol="http", headers={"X": "1", "Y": "2"}))
    gtm.patch("monitor", "a", {"headers": {"X": "3", "Y": None}})
    assert gtm.get("monitor", "a").body["headers"] == {"X": "3"}


def test_a_field_of_another_protocol_is_refused(http: httpx.Client) -> None:
    refused = http.put("/v1/monitors/a", json={"name": "a", "protocol": "tcp", "path": "/"})
    assert refused.status_code == 422
    assert "tcp has no path; only http and https have it" in refused.text


def test_a_patch_with_status_codes_replaces_the_threshold(http: httpx.Client) -> None:
    http.put("/v1/monitors/a", json={"name": "a", "protocol": "http", "status_threshold": 400}).raise_for_status()
    http.patch("/v1/monitors/a", json={"status_codes": [426]}).raise_for_status()
    assert "status_codes replaces status_threshold" in http.patch("/v1/monitors/a", json={"status_threshold": 400}).text
