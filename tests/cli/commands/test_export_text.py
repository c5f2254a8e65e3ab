"""Exported documents are written field by field, which gives the same text as PyYAML for the whole section."""

import json
import random

import pytest
import yaml

from trunkline.cli.commands.export import _list_item, _with_short_references, body_to_yaml, sections_to_yaml, to_yaml
from trunkline.client import sections_of
from trunkline.documents.reading.read import read_data

WORDS = [
    "on",
    "1e3",
    "0x1f",
    "1.5",
    "a: b",
    "#",
    "'",
    '"',
    "\n",
    "- x",
    "中",
    "\x1b[0m",
    "two words",
    "x" * 70,
    "{",
    "é",
]
NAMES = [
    "a.example.com",
    "*.example.com",
    "1.2.example",
    "e.g",
    "nan",
    "xn--fiq.cn",
    "a-b.example",
    f"{'x' * 60}.example",
]


def test_text_is_that_of_a_whole_section():
    chance = random.Random(1)
    domains = []
    for number in range(400):
        pools = [{"pool": chance.choice("PQR"), "weight": chance.choice([1, 2])} for _ in range(chance.randint(0, 5))]
        remark = " ".join(chance.choices(WORDS, k=chance.randint(0, 6)))
        name = f"{number}." + chance.choice(NAMES) if number >= len(NAMES) else NAMES[number]
        domains.append({"name": name.replace(f"{number}.*", f"*.n{number}"), "remark": remark, "pools": pools})
    limits = {"pools_per_access_domain": 200, "references_per_pool": 200, "addresses_per_pool": 300}
    settings = [{"limits": limits, "alert_groups": []}]
    fields = {
        "access_domains": domains,
        "settings": settings,
        "lines": [{"name": "office", "networks": ["192.0.2.0/24"]}],
    }
    bodies = sections_of((entry.document for entry in read_data(fields)), short=True)
    assert sections_to_yaml(sections_of(entry.document for entry in read_data(fields))) == "\n".join(
        to_yaml({name: list(map(_with_short_references, document))}) for name, document in bodies.items()
    )


DATA = [
    "192.0.2.1",
    "2001:db8::1",
    "10 mail.example.com.",
    "0 5 443 www.example.com.",
    "www.example.com.",
    "www",
    "Www.Example.COM.",
    '"v=spf1 -all"',
    '"it\'s"',
    '"a" "b"',
    '"back\\\\slash"',
    f'"{"word " * 30}"',
    "1.5",
    "1e3",
    "10 20",
    "12:30:45",
    "\\# 4 c0000201",
]


@pytest.mark.slow
def test_records_are_written_as_by_pyyaml():
    chance = random.Random(2)
    names = [
        "@",
        "www",
        "*",
        "on",
        "no",
        "null",
        "1",
        "1.2",
        "_sip._tcp",
        "x.example.com.",
        "a b.c",
        "\\@x",
        "é.example",
    ]
    records = [
        {
            "name": chance.choice(names),
            "type": chance.choice(["A", "TXT", "NULL", "TYPE65280"]),
            "ttl": chance.choice([None, 0, 300]),
            "data": chance.choices([*DATA, *WORDS], k=chance.choice([1, 1, 1, 2, 9])),
        }
        for _ in range(500)
    ]
    zone = {
        "name": "example.com",
        "remark": "two\nlines",
        "records": records,
        "updates": [],
        "dynamic_records": json.loads(json.dumps(records[:50])),  # PyYAML writes the same object only once
    }
    assert _list_item(zone) == to_yaml([zone])
    assert yaml.safe_load(body_to_yaml(zone)) == zone
