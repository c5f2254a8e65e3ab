"""What differs between two states of a document: each field before and after, also in lists, and never a secret."""

from typing import Any

import pytest

from tests.support.given import address, domain, monitor, records, zone
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.editing.differences import body_changes, difference_lines, field_changes, new_value_text
from trunkline.documents.line import CustomLine

PAIR = ["A", {"pool": "B", "lines": ["mobile"]}]
WWW = records("www", "A", "192.0.2.1")


def group(*channels: dict[str, str]) -> ContactGroup:
    return ContactGroup.model_validate({"name": "ops", "channels": channels})


def line(*networks: str) -> CustomLine:
    return CustomLine(name="office", networks=networks)


TENS = [f"10.{number}.0.0/16" for number in range(9)]

CASES: dict[str, tuple[Document, Document, list[str]]] = {
    "nothing": (domain(pools=PAIR), domain(pools=PAIR), []),
    "a default": (domain(pools=PAIR), domain(pools=PAIR, ttl=30), ["ttl 60 → 30"]),
    "a switch and a text": (address("a"), address("a", enabled=False, remark="old"),
     ["remark none → old", "enabled true → false"]),
    "a reference": (domain(pools=PAIR), domain(pools=["A", {"pool": "B", "lines": ["mobile", "telecom"], "weight": 4}]),
     ["pools.B.weight 1 → 4", "pools.B.lines mobile → mobile, telecom"]),
    "a reference more": (domain(pools=PAIR), domain(pools=[*PAIR, {"pool": "C", "lines": ["unicom"]}]),
     ["+ pools.C (lines unicom)"]),
    "a reference more, in front": (domain(pools=PAIR), domain(pools=["C", *PAIR]), ["+ pools.C (serial 1)"]),
    "a reference less": (domain(pools=PAIR), domain(pools=PAIR[1:]), ["- pools.A (serial 1)"]),
    "another order": (domain(pools=PAIR), domain(pools=PAIR[::-1]),
     ["pools.A.serial 1 → 2", "pools.B.serial 2 → 1"]),
    "a monitor's port": (address("a", monitors=["web"]), address("a", monitors=[{"monitor": "web", "port": 81}]),
     ["monitors.web.port none → 81"]),
    "a monitor at a second port": (address("a", monitors=["web"]),
     address("a", monitors=["web", {"monitor": "web", "port": 81}]), ["+ monitors.web 2 (port 81)"]),
    "a fraction": (monitor(timeout=1.5), monitor(timeout=2.0), ["timeout 1.5 → 2"]),
    "a long text": (address("a"), address("a", remark="x" * 200), [f"remark none → {'x' * 120}…"]),
    "one of two headers": (monitor(protocol="http", headers={"Accept": "*/*", "User-Agent": "1"}),
     monitor(protocol="http", headers={"Accept": "*/*", "User-Agent": "2"}), ["headers.User-Agent 1 → 2"]),
    "another protocol": (monitor(send=""), monitor(protocol="ping"),
     ["protocol tcp → ping", "packets none → 4", "loss_rate none → 100"]),
    "a long list": (line(*TENS), line(*TENS[1:], "192.0.2.0/24"), ["networks + 192.0.2.0/24; - 10.0.0.0/16"]),
    "a record set": (zone("example.com", WWW),
     zone("example.com", records("WWW.example.com.", "A", "192.0.2.2", ttl=5)),
     ["www.example.com A 192.0.2.1 → 192.0.2.2", "www.example.com A ttl 600 → 5"]),
    "a TTL of 0": (zone("example.com", records("w", "A", "192.0.2.1", ttl=0)), zone("example.com", records("w", "A",
     "192.0.2.1", ttl=60)), ["w.example.com A ttl 0 → 60"]),
    "a record set more": (zone(), zone("example.com", WWW), ["+ www.example.com A (192.0.2.1)"]),
    "a channel's URL": (group({"title": "chat", "url": "json://one"}), group({"title": "chat", "url": "json://two"}),
     ["channels.chat.url changed (hidden)"]),
    "a channel more": (group({"title": "chat", "url": "json://one"}), group({"title": "chat", "url": "json://one"},
     {"title": "mail", "url": "json://two"}), ["+ channels.mail (url (hidden))"]),
    "headers": (monitor(protocol="http", headers={"Authorization": "Bearer one", "User-Agent": "1"}),
     monitor(protocol="http", headers={"Authorization": "Bearer two", "User-Agent": "2"}),
     ["headers.Authorization changed (hidden)", "headers.User-Agent 1 → 2"]),
    "payloads": (monitor(send="AUTH one"), monitor(send="AUTH two", quit="QUIT\r\n"),
     ["send changed (hidden)", r"quit none → QUIT\r\n"]),
    "wrong quotes": (monitor(send="PING\r\n"), monitor(send=r"PING\r\n"), [r'send "PING\r\n" → "PING\\r\\n"']),
    "a space": (monitor(send="PING"), monitor(send="PING "), ['send "PING" → "PING "']),
    "the word none": (monitor(send=""), monitor(send="none"), ['send "" → "none"']),
    "a late difference": (monitor(send="a" * 200 + "1"), monitor(send="a" * 200 + "2"),
     [f'send …{"a" * 20}1" → …{"a" * 20}2"']),
}  # fmt: skip


@pytest.mark.parametrize(("before", "after", "lines"), CASES.values(), ids=CASES)
def test_field_changes_with_old_and_new_values(before: Document, after: Document, lines: list[str]) -> None:
    assert difference_lines(field_changes(before, after), fields=()) == lines


def test_a_change_without_values_is_shown_by_the_names_of_its_fields() -> None:
    assert difference_lines((), fields=("ttl", "pools")) == ["ttl", "pools"]


@pytest.mark.parametrize(
    ("fields", "text"),
    [({"ttl": 30}, "TTL → 30"), ({"enabled": False}, "enabled → false"), ({"pools": ["A"]}, "+ pools.A")],
)
def test_a_change_of_many_objects_is_shown_without_the_old_value(fields: dict[str, Any], text: str) -> None:
    (change,) = field_changes(domain(), domain(**fields))
    assert new_value_text(change) == text


@pytest.mark.parametrize(
    ("kind", "before", "after", "found"),
    [
        ("address", {"name": "a", "endpoint": "192.0.2.1"}, {"name": "a", "endpoint": "192.0.2.2"}, ["endpoint"]),
        ("address", None, {"name": "a", "endpoint": "192.0.2.1"}, ["name", "endpoint"]),
        ("address", {"name": "a", "of_tomorrow": 1}, {"name": "a", "of_tomorrow": 2}, ["of_tomorrow"]),
        ("token", {}, {}, []),
    ],
)
def test_changes_between_bodies_of_the_history(kind: str, before: Any, after: Any, found: list[str]) -> None:
    assert [change.field for change in body_changes(kind, before, after)] == found


def test_urls_of_new_channels_are_hidden() -> None:
    (name, channels) = body_changes("contact_group", None, {"name": "ops", "channels": [{"url": "json://secret"}]})
    assert name.after == "ops"
    assert "secret" not in str(channels)


SECRET = "s3cr3tmark"
WITH_SECRETS = {"headers": {"X-Api-Key": SECRET}, "method": "POST", "request_body": f"password={SECRET}"}


@pytest.mark.parametrize("other", [{"protocol": "tcp"}, {"protocol": "http"}, {"protocol": "https", **WITH_SECRETS}])
def test_a_change_of_protocol_shows_no_secrets(other: dict[str, Any]) -> None:
    documents = monitor("web", protocol="http", **WITH_SECRETS), monitor("web", **other)
    for before, after in (documents, reversed(documents)):
        assert SECRET not in str(field_changes(before, after))
        bodies = [{**version.model_dump(), "of_a_later_version": 1} for version in (before, after)]
        assert SECRET not in str(body_changes("monitor", *bodies))
