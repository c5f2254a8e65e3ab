"""AAAA is empty while a client's server has no IPv6. Where that cannot help, the name counts as uneven."""

import random

import pytest

from tests.steering.checked_site import BY_LINE, OWN_POOLS, Site
from tests.support import given
from tests.support.three_carriers import CARRIERS
from trunkline.documents.ip_versions import has_uneven_ipv6
from trunkline.lines.catalogue import chain
from trunkline.snapshot.advance import advance
from trunkline.snapshot.step import Inputs
from trunkline.snapshot.views import view_of

IPV6_KEY = "gtm.example.com/AAAA"


def dual_stack(with_ipv6, *, labelled=True, all_down="empty", **ipv4):
    """The documents that give these of the servers 1, 2 and 3 an IPv6 address, in a sequence."""

    def address(name, endpoint):
        return given.address(name, endpoint, monitors=["web"], server=f"server-{name[-1]}" if labelled else None)

    return [
        *(address(server, f"192.0.2.{server}") for server in "123"),
        *(address(f"six-{server}", f"2001:db8::{server}") for server in with_ipv6),
        given.pool("six", [f"six-{server}" for server in with_ipv6], type="IPv6", policy="sequence"),
        given.domain(pools=["six"], type="AAAA", all_down=all_down),
        given.domain(**ipv4 or {"pools": OWN_POOLS, "policy": "source_nearest"}),
    ]


def ipv6_answers(state):
    choices = state.compiled.choices[IPV6_KEY]
    of_carriers = (choices[view_of(chain(carrier), frozenset().union(*choices))] for carrier in CARRIERS)
    return " ".join("".join(endpoint[-1] for endpoint in choice.endpoints) or "-" for choice in of_carriers)


SEQUENCE = {"pools": ["default"]}


@pytest.mark.parametrize(
    ("documents", "results", "ipv4", "ipv6"),
    [
        (dual_stack("2", **SEQUENCE), "200 200 200", "1 1 1", "- - -"),
        (dual_stack("2", **SEQUENCE), "off 200 200", "2 2 2", "2 2 2"),
        (dual_stack("2", **SEQUENCE), "off off 200", "3 3 3", "- - -"),
        (dual_stack("1", **SEQUENCE), "200 200 200", "1 1 1", "1 1 1"),
        (dual_stack("1", **SEQUENCE), "off 200 200", "2 2 2", "- - -"),
        (dual_stack("123", **SEQUENCE), "off 200 200", "2 2 2", "2 2 2"),
        (dual_stack("2"), "200 200 200", "1 2 3", "- 2 -"),
        (dual_stack("2"), "off 200 200", "2 2 3", "2 2 -"),
        (dual_stack("2", labelled=False, **SEQUENCE), "200 200 200", "1 1 1", "2 2 2"),
    ],
)
def test_users_of_ipv6_get_no_other_server_because_theirs_lacks_it(documents, results, ipv4, ipv6):
    site = Site(*documents)
    assert (site.check(results), ipv6_answers(site.state)) == (ipv4, ipv6)


@pytest.mark.parametrize("seed", range(5))
def test_the_answers_follow_each_change_of_ipv4_as_if_compiled_anew(seed):
    rng = random.Random(seed)
    site = Site(*dual_stack("2"), BY_LINE)
    for _ in range(20):
        usual, of_mobile = (" ".join(rng.choices(["200", "200", "off"], k=3)) for _ in range(2))
        site.check(usual, mobile=of_mobile)
        state = rng.choice([site.state, with_document(site, given.override(rng.choice("13"), "drain"))])
        anew = advance(state, Inputs(verdicts=site.health.verdicts), anew=True).state
        assert state.compiled.snapshot.steered == anew.compiled.snapshot.steered


def with_document(site, document):
    config = site.state.config.changed([document], (), site.state.config.revision + 1)
    return advance(site.state, Inputs(config=config, verdicts=site.health.verdicts)).state


@pytest.mark.parametrize(
    ("documents", "is_uneven"),
    [
        (dual_stack("2"), False),
        (dual_stack("2", **SEQUENCE), False),
        (dual_stack("2", pools=CARRIERS, policy="weight"), True),
        (dual_stack("2", pools=CARRIERS, policy="round_robin"), True),
        ([*dual_stack("2", **SEQUENCE), given.pool("default", "123", policy="weight")], True),
        (dual_stack("123", pools=CARRIERS, policy="weight"), False),
        (dual_stack("2", labelled=False), True),
        (dual_stack("123", labelled=False), False),
        (dual_stack("2", all_down="responding"), True),
    ],
)
def test_a_name_is_uneven_if_empty_answers_cannot_make_up_for_missing_ipv6(documents, is_uneven):
    config = Site(*documents).config
    assert has_uneven_ipv6(*config.domains_named("gtm.example.com"), config.pools, config.addresses) is is_uneven
