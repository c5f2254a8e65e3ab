"""Access domains without records of the zone near them are checked without parsing names, with the same result."""

import random

import pytest

from tests.support import given
from trunkline.documents.config import Config
from trunkline.documents.validation.check import check
from trunkline.documents.validation.warn import warn
from trunkline.documents.zones import records

LABELS = ["a", "b", "*", "a\\.b"]
TYPES = [("A", "192.0.2.1"), ("NS", "ns.other.example."), ("CNAME", "x.other.example."), ("DNAME", "other.example.")]


@pytest.mark.slow
def test_the_fast_path_finds_the_same_problems(monkeypatch):
    chance = random.Random(7)
    count = 0
    for _ in range(300):
        written = {}
        for _ in range(chance.randint(0, 3)):
            name = ".".join(chance.choices(LABELS, k=chance.randint(1, 3)))
            type_, data = chance.choice(TYPES)
            written[name, type_] = given.records(chance.choice([name, "@"]), type_, data)
        names = {".".join([*chance.choices(LABELS, k=chance.randint(0, 3)), "example.com"]) for _ in range(3)}
        pool = given.pool("P", ["a"])
        domains = [given.domain(name, ["P"]) for name in names]
        documents = [given.zone("example.com", *written.values()), *given.addresses("a"), pool, *domains]
        messages = []
        for most in (10_000, 0):
            monkeypatch.setattr(records, "MANY_NAMES", most)
            config = Config.of(documents)
            messages.append([str(problem) for problem in [*check(config, ()), *warn(config)]])
        assert messages[0] == messages[1]
        count += any("example.com" in message for message in messages[0])
    assert count > 30
