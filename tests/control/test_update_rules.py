"""What RFC 2136 says about each record of an update: it is written, ignored without stopping the others, or refuses the
whole message. BIND does the same."""

import random
import shutil
import subprocess
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from itertools import permutations
from pathlib import Path
from typing import Any

import dns.exception
import dns.query
import dns.rdata
import dns.rdatatype
import dns.update
import dns.zone
import pytest
from dns.rcode import Rcode
from dns.rdataclass import RdataClass
from dns.rdatatype import RdataType

from tests.support import given
from tests.support.ports import free_port
from tests.support.waiting import TIMEOUT, eventually
from trunkline.control.dns_requests.changed_records import ChangedRecords, Served, check_prerequisites
from trunkline.control.dns_requests.update_message import UpdateRefused, read_update
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.zones.secondary_zone import with_dynamic_sets, with_records, zone_problems
from trunkline.documents.zones.zone import RecordSet, Zone

Edit = Callable[[dns.update.UpdateMessage], Any]
Records = Mapping[str, frozenset[str]]

SOA = dns.rdata.from_text("IN", "SOA", "ns1.example.com. admin.example.com. 7 1 1 1 1")
ALL = {"types": ["A", "TXT", "CNAME", "DNAME", "NS", "MX", "WKS"]}


def zone(*records: dict[str, Any], dynamic: tuple[dict[str, Any], ...] = ()) -> Zone:
    """With what a name server needs, and a key that may change everything."""
    key = {"key": {"name": "k", "secret": "c2VjcmV0"}, **ALL}
    return given.zone("example.com", *records, updates=[key], dynamic_records=dynamic)


def execute(present: Zone, message: bytes, *others: Document) -> tuple[Rcode, Zone]:
    """The response code and the zone after an update."""
    served = Served(present, Config.of([present, *others]), SOA)
    try:
        update = read_update(message)
        check_prerequisites(update, served)
        changed = ChangedRecords(update, served, present.updates)
    except UpdateRefused as refused:
        return refused.rcode, present
    after = with_dynamic_sets(present, changed.sets)
    assert not [*zone_problems(after)]
    assert after.contents.sets == Zone.model_validate(after.model_dump()).contents.sets
    return Rcode.NOERROR, after


def dynamic_records(zone: Zone) -> dict[str, tuple[str, ...]]:
    return {
        f"{record.name.removesuffix('.example.com.')} {record.type}": record.data for record in zone.dynamic_records
    }


def message(edit: Edit) -> bytes:
    update = dns.update.UpdateMessage("example.com")
    edit(update)
    return update.to_wire()


ALIAS = given.records("alias", "CNAME", "x.example.net.")
WEB = given.records("web", "A", "192.0.2.1")
STEERED = (given.domain("gtm.example.com"), given.domain("name.example.com", type="CNAME"))


@pytest.mark.parametrize(
    "edit",
    [
        # Beside records of the document
        lambda update: update.add("web", 60, "CNAME", "x"),
        lambda update: update.add("alias", 60, "TXT", "x"),
        lambda update: update.add("alias", 60, "DNAME", "x"),
        lambda update: update.add("@", 60, "CNAME", "x"),
        # Beside dynamic records
        lambda update: update.add("host", 60, "CNAME", "x"),
        lambda update: update.add("pointer", 60, "TXT", "x"),
        lambda update: update.add("sub", 60, "DNAME", "x"),
        lambda update: update.add("tree", 60, "NS", "x"),
        # Beside access domains
        lambda update: update.add("gtm", 60, "CNAME", "x"),
        lambda update: update.add("name", 60, "TXT", "x"),
        # What a zone needs
        lambda update: update.delete("@", "NS"),
        lambda update: update.delete("@", "NS", "ns1"),
        lambda update: update.delete("@", "SOA"),
        lambda update: update.delete("@", "SOA", "ns1 admin 7 1 1 1 1"),
        lambda update: update.delete("@"),
        lambda update: update.add("@", 60, "SOA", "ns1 admin 7 1 1 1 1"),
        lambda update: update.add("@", 60, "SOA", "ns1 admin 6 1 1 1 1"),
        lambda update: update.add("web", 60, "SOA", "ns1 admin 9 1 1 1 1"),
        # What is so already
        lambda update: update.add("web", 60, "A", "192.0.2.1"),
        lambda update: update.delete("none"),
        lambda update: update.delete("web", "TXT"),
        lambda update: update.delete("web", "A", "192.0.2.9"),
    ],
)
@pytest.mark.parametrize("is_first", [True, False])
def test_a_record_that_is_ignored_does_not_stop_the_others(edit: Edit, is_first: bool) -> None:
    dynamic = (
        given.records("host.example.com.", "A", "192.0.2.1"),
        given.records("pointer.example.com.", "CNAME", "x.example.net."),
        given.records("sub.example.com.", "NS", "x.example.net."),
        given.records("tree.example.com.", "DNAME", "x.example.net."),
    )
    present = zone(ALIAS, WEB, dynamic=dynamic)

    def both(update: dns.update.UpdateMessage) -> None:
        for change in (edit, _add_other) if is_first else (_add_other, edit):
            change(update)

    rcode, after = execute(present, message(both), *STEERED)
    assert rcode == Rcode.NOERROR
    assert dynamic_records(after) == {**dynamic_records(present), "other A": ("192.0.2.9",)}


def _add_other(update: dns.update.UpdateMessage) -> None:
    update.add("other", 60, "A", "192.0.2.9")


@pytest.mark.parametrize("order", [*permutations(("CNAME", "TXT", "other"))], ids="-".join)
def test_of_a_cname_and_another_record_at_once_the_first_is_written(order: tuple[str, ...]) -> None:
    data = {"CNAME": ("shop", "CNAME", "x.example.net."), "TXT": ("shop", "TXT", "x"), "other": ("api", "TXT", "x")}

    def add(update: dns.update.UpdateMessage) -> None:
        for change in order:
            name, type_, text = data[change]
            update.add(name, 60, type_, text)

    _, after = execute(zone(), message(add))
    first = next(change for change in order if change != "other")
    assert dynamic_records(after).keys() == {f"shop {first}", "api TXT"}


@pytest.mark.parametrize(
    ("edit", "rcode"),
    [
        (lambda update: update.add("alias", 60, "CNAME", "other"), Rcode.REFUSED),
        (lambda update: update.delete("web", "A", "192.0.2.1"), Rcode.REFUSED),
        (lambda update: update.add("@", 60, "NS", "ns2"), Rcode.REFUSED),
        (lambda update: update.add("@", 60, "SOA", "ns1 admin 8 1 1 1 1"), Rcode.REFUSED),
        (lambda update: update.add("www.example.net.", 60, "TXT", "x"), Rcode.NOTZONE),
        (lambda update: update.present("www.example.net."), Rcode.NOTZONE),
        (lambda update: update.present("@", "SOA", "ns1 admin 6 1 1 1 1"), Rcode.NXRRSET),
        (lambda update: update.present("gtm", "TXT"), Rcode.NXRRSET),
        (lambda update: update.absent("gtm"), Rcode.YXDOMAIN),
    ],
)
def test_a_refused_record_stops_the_whole_message(edit: Edit, rcode: Rcode) -> None:
    present = zone(ALIAS, WEB)
    assert execute(present, message(lambda update: (_add_other(update), edit(update))), *STEERED) == (rcode, present)


def test_the_serial_can_be_a_condition() -> None:
    condition = message(lambda update: (update.present("@", "SOA", "ns1 admin 7 1 1 1 1"), _add_other(update)))
    assert execute(zone(), condition)[0] == Rcode.NOERROR


def _record(type_: int, class_: int, ttl: int = 0, data: bytes = b"") -> bytes:
    """Of the name web.example.com."""
    return b"\x03web\xc0\x0c" + b"".join(
        [type_.to_bytes(2), class_.to_bytes(2), ttl.to_bytes(4), len(data).to_bytes(2), data]
    )


IN = RdataClass.IN
ANY = RdataClass.ANY
NONE = RdataClass.NONE
A = bytes([192, 0, 2, 1])


@pytest.mark.parametrize(
    ("section", "record"),
    [
        *(("update", _record(type_, IN, 60)) for type_ in (0, RdataType.ANY, RdataType.AXFR, RdataType.MAILB)),
        ("update", _record(RdataType.A, RdataClass.CH, 60, A)),
        ("update", _record(RdataType.A, ANY, 60)),
        ("update", _record(RdataType.A, ANY, 0, A)),
        ("update", _record(RdataType.AXFR, ANY)),
        ("update", _record(RdataType.A, NONE, 60, A)),
        ("update", _record(RdataType.ANY, NONE)),
        ("update", _record(RdataType.A, IN, 60, A[:3])),
        ("prerequisite", _record(RdataType.A, IN, 60, A)),
        ("prerequisite", _record(RdataType.A, ANY, 60)),
        ("prerequisite", _record(RdataType.A, ANY, 0, A)),
        ("prerequisite", _record(RdataType.A, NONE, 0, A)),
        ("prerequisite", _record(RdataType.A, RdataClass.CH, 0, A)),
    ],
)
def test_a_malformed_record_refuses_the_whole_message(section: str, record: bytes) -> None:
    whole = bytearray(message(lambda update: None) + record)
    whole[7 if section == "prerequisite" else 9] = 1
    try:
        rcode, _ = execute(zone(), bytes(whole))
    except dns.exception.DNSException:  # as for every message that cannot be parsed
        rcode = Rcode.FORMERR
    assert rcode == Rcode.FORMERR


BIND = """
options {{
  directory "{folder}"; pid-file "{folder}/pid"; session-keyfile "{folder}/session"; lock-file none;
  listen-on port {port} {{ 127.0.0.1; }}; listen-on-v6 {{ none; }}; recursion no; dnssec-validation no; notify no;
}};
controls {{ }};
zone "example.com" {{
  type primary; file "zone"; allow-update {{ 127.0.0.1; }}; allow-transfer {{ 127.0.0.1; }}; check-names ignore;
}};
"""
UPDATES = 80
DATA = {
    "A": ["192.0.2.1", "192.0.2.2"],
    "TXT": ["x", "y"],
    "CNAME": ["x.example.net.", "y.example.net."],
    "DNAME": ["x.example.net.", "y.example.net."],
    "WKS": ["192.0.2.1 6 25", "192.0.2.1 6 80", "192.0.2.1 17 53"],
}


@pytest.mark.slow
def test_random_updates_have_the_same_result_as_with_bind(tmp_path: Path) -> None:
    with _running_bind(tmp_path) as port:
        name_server = RecordSet(type="NS", data=("ns1.example.net.",))
        present = with_records(zone(), [name_server])
        rng = random.Random(2136)
        for number in range(UPDATES):
            update = _random_update(rng)
            expected = dns.query.tcp(update, "127.0.0.1", TIMEOUT, port).rcode()
            rcode, present = execute(present, update.to_wire())
            assert (rcode, _all_records(present)) == (expected, _records_of_bind(port)), f"{number}: {update}"


@contextmanager
def _running_bind(folder: Path) -> Iterator[int]:
    if not shutil.which("named"):
        pytest.skip("needs BIND")
    port = free_port()
    (folder / "zone").write_text("$TTL 600\n@ SOA ns1 admin 7 1 1 1 1\n@ NS ns1.example.net.\n")
    (folder / "named.conf").write_text(BIND.format(folder=folder, port=port))
    with (folder / "log").open("w") as log:
        process = subprocess.Popen(["named", "-g", "-n", "1", "-c", folder / "named.conf"], stderr=log)
    try:
        eventually((folder / "log").read_text, lambda log: "all zones loaded" in log)
        yield port
    finally:
        process.terminate()
        process.wait(TIMEOUT)


def _random_update(rng: random.Random) -> dns.update.UpdateMessage:
    update = dns.update.UpdateMessage("example.com")
    for _ in range(rng.choice([0, 0, 0, 1, 2])):
        name = rng.choice(["@", "a", "b", "x.a"])
        type_ = rng.choice([*DATA])
        arguments = rng.choice([(name,), (name, type_), (name, type_, rng.choice(DATA[type_]))])
        (update.absent if len(arguments) < 3 and rng.random() < 0.5 else update.present)(*arguments)
    for _ in range(rng.randrange(1, 5)):
        name = rng.choice(["@", "a", "b", "x.a"])
        type_ = rng.choice([*DATA])
        data = rng.choice(DATA[type_])
        if rng.random() < 0.6:
            update.add(name, rng.choice([60, 300]), type_, data)
        else:
            update.delete(*rng.choice([(name,), (name, type_), (name, type_, data)]))
    return update


def _all_records(zone: Zone) -> dict[tuple[str, str], tuple[int, frozenset[str]]]:
    return {
        (name.to_text(), type_.name): (record_set.ttl, frozenset(rdata.to_text() for rdata in record_set.rdatas))
        for name, types in zone.contents.sets.items()
        for type_, record_set in types.items()
    }


def _records_of_bind(port: int) -> dict[tuple[str, str], tuple[int, frozenset[str]]]:
    messages = dns.query.xfr("127.0.0.1", "example.com", port=port, relativize=False, lifetime=TIMEOUT)
    transferred = dns.zone.from_xfr(messages, relativize=False)
    return {
        (name.to_text(), rdataset.rdtype.name): (rdataset.ttl, frozenset(rdata.to_text() for rdata in rdataset))
        for name, node in transferred.nodes.items()
        for rdataset in node
        if rdataset.rdtype != RdataType.SOA
    }


@pytest.mark.parametrize("data", [(), ('"new"',)], ids=["deleted", "replaced"])
def test_an_update_removes_records_that_were_parsed_for_an_equal_zone(data: tuple[str, ...]) -> None:
    """As on a node that has read a write of another node from the store."""
    earlier = zone(dynamic=(given.records("token", "TXT", '"old"'),))
    assert not earlier.contents.problems
    present = Zone.model_validate(earlier.model_dump() | {"remark": "changed"})

    def edit(update: dns.update.UpdateMessage) -> None:
        update.delete("token", "TXT")
        for text in data:
            update.add("token", 60, "TXT", text)

    rcode, after = execute(present, message(edit))
    assert rcode == Rcode.NOERROR
    assert [record.data for record in after.dynamic_records] == ([data] if data else [])
