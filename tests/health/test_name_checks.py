"""For which home pages nodes ask, besides the health checks."""

import pytest

from tests.support import given
from trunkline.documents.config import Config
from trunkline.health.web import shared_names
from trunkline.health.web.shared_names import name_checks
from trunkline.impact.problems.unwatched_names import unwatched_domains
from trunkline.store.document_codec import document_of

NAME = "www.example.com"
TYPED = "www.example.org"
STRICT = {"host": NAME, "status_threshold": 400, "verify": True}


def installation(monitor, *domains):
    server = given.address("a", "192.0.2.1", monitors=["web"])
    web = given.monitor(**{"protocol": "https"} | monitor)
    return Config.of([given.zone("example.com"), web, server, given.pool("all", ["a"]), *domains])


def asked(config):
    return [check.name for checks in name_checks(config).values() for check in checks]


@pytest.mark.parametrize(
    ("monitor", "public_names", "by_default", "as_stored_before"),
    [
        ({}, [], [NAME], []),
        ({}, [TYPED], [TYPED], [TYPED]),
        ({"host": NAME}, [], [NAME], []),
        (STRICT, [], [], []),
        (STRICT | {"verify": False}, [], [NAME], []),
        (STRICT | {"status_threshold": 500}, [], [NAME], []),
        (STRICT | {"path": "/health"}, [], [NAME], [NAME]),
        ({"protocol": "http", "host": NAME, "status_threshold": 400}, [], [], []),
        ({"protocol": "tcp", "port": 443}, [], [], []),
    ],
)
def test_a_page_is_asked_for_unless_a_check_guards_it(monitor, public_names, by_default, as_stored_before):
    body = {"name": NAME, "enabled": True, "pools": ["all"], "public_names": public_names}
    stored = document_of("access_domain", f"{NAME}/A", body)
    assert asked(installation(monitor, type(stored).model_validate(body))) == by_default
    assert asked(installation(monitor, stored)) == as_stored_before


def test_only_the_first_names_stand_for_themselves_and_doctor_knows_the_others(monkeypatch):
    monkeypatch.setattr(shared_names, "MAX_OWN_NAMES", 2)
    domains = [given.domain(f"{label}.example.com", ["all"], fail_over_alone=True) for label in "cab"]
    config = installation({}, *domains, given.domain(NAME, ["all"], public_names=[TYPED], fail_over_alone=True))
    assert asked(config) == ["a.example.com", "b.example.com", TYPED]
    assert [domain.name for domain in unwatched_domains(config)] == ["c.example.com"]
