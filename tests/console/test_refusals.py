"""Errors and warnings of the node are translated completely."""

import re
from typing import Any

import pytest

from trunkline.console.i18n import Translator
from trunkline.documents.config import Config
from trunkline.documents.reading.read import read_data
from trunkline.documents.validation.check import check
from trunkline.documents.validation.warn import warn
from trunkline.errors import DocumentError, Problem

COMMAND = re.compile("“trunkline .*?”")
ENGLISH = re.compile("[a-z]+ [a-z]+ [a-z]+")
"""Three consecutive words; names of fields and policies have at most one."""


def refused(data: dict[str, Any]) -> list[Problem]:
    """All problems and warnings of these documents."""
    try:
        config = Config.of(read.document for read in read_data(data))
    except DocumentError as error:
        return [*error.problems]
    return [*check(config, {"default", "telecom"})] or warn(config)


def monitor(**fields: Any) -> dict[str, Any]:
    return {"monitors": [{"name": "m", "protocol": "https", **fields}]}


def address(endpoint: str, **fields: Any) -> dict[str, Any]:
    return {"addresses": [{"name": "a", "endpoint": endpoint, **fields}]}


def domain(**fields: Any) -> dict[str, Any]:
    return {"access_domains": [{"name": "www.example.com", **fields}]}


def records(*problems: tuple[str, str, str]) -> dict[str, Any]:
    sets = [{"name": name, "type": type_, "data": [data]} for name, type_, data in problems]
    return {"zones": [{"name": "example.com", "records": [{"name": "@", "type": "NS", "data": ["ns1"]}, *sets]}]}


POOL = {"name": "p", "addresses": [{"address": "a"}]}
SERVED = {**address("192.0.2.1"), "pools": [POOL], "zones": [{"name": "example.com", "records": []}]}


@pytest.mark.parametrize(
    "data",
    [
        address("http://www.example.com/"),
        address("10.0.0.0/8"),
        address("*.example.com"),
        address("192.0.2.1", monitors=[{"monitor": "none"}]),
        {"lines": [{"name": "office", "networks": ["10.1.1.1/8"]}]},
        {"lines": [{"name": "office", "networks": ["ten"]}]},
        {"lines": [{"name": "office"}]},
        {"lines": [{"name": "Office", "asns": ["x"]}]},
        domain(name="www..example.com"),
        domain(name="192.0.2.1"),
        domain(all_down="records"),
        domain(all_down="records", all_down_records=["a.example", "b.example"]),
        domain(pools=[{"pool": "none", "lines": ["x"]}], alert_groups=["nobody"]),
        {**SERVED, **domain(pools=[{"pool": "p"}, {"pool": "p"}], type="AAAA")},
        {**SERVED, **domain(name="example.com", type="CNAME", ttl=1)},
        monitor(certificate_fails=True),
        monitor(request_body="x"),
        monitor(method="HEAD", body_text="x"),
        monitor(headers={"a b": "x"}),
        monitor(headers={"Host": "x"}),
        monitor(host="a..b"),
        monitor(path="x y", places=["paris"], packets=3),
        monitor(interval=5, timeout=10),
        monitor(protocol="udp", send="hex: 0"),
        monitor(protocol="dns", query_name="a", answer="x"),
        {"contact_groups": [{"name": "g", "channels": [{"title": "x"}]}]},
        {"pools": [{"name": "p", "policy": "cheapest", "addresses": [{"address": "a", "weight": 1000}]}]},
        {"zones": [{"name": "example.com", "records": []}]},
        records(("www", "A", "1.2.3"), ("www", "CNAME", "x"), ("x.example.net.", "A", "192.0.2.1")),
        records(("www.example.com", "A", "192.0.2.1"), ("t", "TXT", "a ; b"), ("y", "BAD", "1")),
        records(("mail", "MX", "10 nowhere")),
    ],
    ids=str,
)
def test_every_refusal_is_translated(data: dict[str, Any]) -> None:
    problems = refused(data)
    assert problems
    messages = [Translator("zh").problem(problem) for problem in problems]
    assert [text for text in messages if ENGLISH.search(COMMAND.sub("", text))] == []
