"""A change of names or addresses, or its undo, neither loses the drain of a server nor brings an ended one back."""

import shlex

import pytest

from tests.support.node_process import running_node
from trunkline.errors import DocumentError

IPV4 = "scenario multi-isp www.example.com --zone example.com --enable --mobile 203.0.113.1 --telecom 203.0.113.2"
BOTH = f"{IPV4} --mobile 2001:db8::1 --telecom 2001:db8::2"
COPY = "scenario multi-isp pay.example.com --servers-of www.example.com --enable"
SHARE = "share --pools-of www.example.com"
RETIRE = "delete domain pay.example.com --with-unused --yes"
DRAIN = "drain mobile-1 --reason disks --for 1h"
UNDRAIN = "undrain mobile-1"
WWW = "www Mobile 1", "www AAAA Mobile 1"
ALL = *WWW, "pay Mobile 1", "pay AAAA Mobile 1"


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    """Its checks must not leave this machine."""
    denied = "--deny-destination", "2001:db8::/32", "--deny-destination", "203.0.113.0/24"
    with running_node(tmp_path_factory.mktemp("node"), *denied) as process:
        yield process


@pytest.fixture
def do(run, gtm):
    def succeed(command):
        done = run(*shlex.split(command))
        assert done.exit_code == 0, done.output
        return gtm.documents().revision

    return succeed


def reasons(gtm):
    return {body["name"]: body["reason"] for kind in ("override", "maintenance") for body in gtm.list(kind).body}


def test_a_new_ipv4_address_does_not_take_the_drain_of_ipv6(do, gtm):
    do(BOTH)
    do("drain 2001:db8::1 --reason routing")
    do("server set mobile-1 203.0.113.9")
    assert reasons(gtm) == {"www AAAA Mobile 1": "routing"}


def test_ipv6_that_is_added_during_a_drain_is_drained(do, gtm):
    do(IPV4)
    do("drain 203.0.113.1 --reason disks")
    do(BOTH)
    assert reasons(gtm) == dict.fromkeys(WWW, "disks")


UNDONE = {
    "ended": ([COPY, DRAIN], SHARE, UNDRAIN, ()),
    "begun": ([COPY], SHARE, DRAIN, ALL),
    "one version": ([COPY], SHARE, "drain 203.0.113.1 --reason disks", ALL[::2]),
    "extended": ([COPY, "drain mobile-1 --reason short --for 5m"], SHARE, DRAIN, ALL),
    "cancelled": ([COPY, f"{DRAIN} --at 5h"], SHARE, f"{UNDRAIN} --planned", ()),
    "retired": ([COPY, DRAIN], RETIRE, UNDRAIN, ()),
    "own": ([COPY, "drain 'pay Mobile 1' --reason disks"], RETIRE, "set domain www.example.com ttl=9", ALL[2:3]),
    "later name": ([DRAIN], UNDRAIN, COPY, ALL),
}


@pytest.mark.slow
@pytest.mark.parametrize(("earlier", "undone", "later", "drained"), UNDONE.values(), ids=UNDONE)
def test_an_undo_leaves_all_names_with_the_drain_of_their_server(do, gtm, earlier, undone, later, drained):
    for command in (BOTH, *earlier):
        do(command)
    revision = do(undone)
    do(later)
    gtm.undo(revision)
    assert reasons(gtm) == dict.fromkeys(drained, "disks")


@pytest.mark.slow
@pytest.mark.parametrize("later", ["server set mobile-1 203.0.113.9", "server remove mobile-1"])
def test_an_undo_brings_no_copy_of_a_retired_ip_address_back(do, gtm, later):
    *_, shared, retired = map(do, (BOTH, COPY, SHARE, later))
    with pytest.raises(DocumentError, match=r"(changed again|deleted) later"):
        gtm.undo(shared)
    gtm.undo(retired)
    gtm.undo(shared)
