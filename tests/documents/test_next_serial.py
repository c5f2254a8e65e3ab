"""The serial of a zone never decreases, and no two versions of its records have the same one."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import count

import pytest
from hypothesis import given as given_any
from hypothesis import settings
from hypothesis import strategies as st

from tests.support.given import address, domain, pool, records, zone
from tests.support.marks import LONG_RUN
from trunkline.control.change import Draft
from trunkline.control.writes.prepare import PreparedChange, with_serials
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.node_documents import Promotion, SerialSkip
from trunkline.documents.validation.warn import warn
from trunkline.documents.zones.serial import (
    copied_revisions,
    corrections,
    is_newer,
    noted_deletions,
    published_serial,
)
from trunkline.documents.zones.zone import Zone
from trunkline.snapshot.zone import compile_zone
from trunkline.snapshot.zone_copy import copy_zone

NAME = "example.com"
COPIED = {"secondaries": ["192.0.2.53"]}
UPDATED = {"updates": [{"key": {"name": "certbot", "secret": "bm90IGEgc2VjcmV0LCBqdXN0IGEgdGVzdA=="}}]}
FROM_PRIMARY = {"primaries": ["192.0.2.54"]}
OTHERS = [address("server"), address("other", "192.0.2.2"), pool("Servers", ["server"])]


def with_serial(serial: int | None, host: int = 1, **fields: object) -> Zone:
    """example.com, with a SOA record unless the serial is None."""
    soa = [] if serial is None else [records("@", "SOA", f"ns1 admin {serial} 7200 900 1209600 300")]
    return zone(NAME, *soa, records("www", "A", f"192.0.2.{host}"), **fields)


def changed(
    before: Config, put: Sequence[Document] = (), deleted: Sequence[Key] = (), *, is_old: bool = False
) -> Config:
    """The documents after a write. Older releases do not keep serials."""
    after = before.changed(put, deleted, before.revision)
    if is_old:
        put = [*put, *noted_deletions(after, deleted)]
    else:
        draft = with_serials(PreparedChange(before, after, Draft(put, deleted), ())).draft
        put = draft.written
        deleted = draft.deleted
    return before.changed(put, deleted, before.revision + 1)


def serial_in(config: Config) -> int:
    return published_serial(config, config.zones[NAME], copied_revisions(config).get(NAME, 0))


DAY = 2026122201
START = 10
CASES = [
    # first, second, and the serial of the second, which is written at the next revision
    pytest.param([with_serial(None, **COPIED), with_serial(None, 2, **COPIED)], START + 1, id="no SOA record"),
    pytest.param([with_serial(DAY), with_serial(DAY, 2)], DAY, id="without copies, the file decides"),
    pytest.param([with_serial(DAY), with_serial(DAY + 1)], DAY + 1, id="a higher serial in the file"),
    pytest.param([with_serial(DAY), with_serial(DAY - 1)], DAY + 1, id="a lower serial in the file"),
    pytest.param([with_serial(DAY), with_serial(None)], DAY + 1, id="the SOA record is deleted"),
    pytest.param([with_serial(None), with_serial(3)], START + 1, id="lower than the revision"),
    pytest.param([with_serial(DAY, **COPIED), with_serial(DAY, 2, **COPIED)], DAY + START + 1, id="copied"),
    pytest.param([with_serial(DAY, **COPIED), with_serial(None, **COPIED)], DAY + START + 1, id="copied, without SOA"),
    pytest.param([with_serial(DAY, **COPIED), with_serial(DAY)], DAY + START + 1, id="no secondary servers any more"),
    pytest.param([with_serial(DAY, **UPDATED), with_serial(DAY)], DAY + START + 1, id="no updates any more"),
    pytest.param([with_serial(DAY, **COPIED), with_serial(DAY + 100)], DAY + 100, id="the file has the highest"),
    pytest.param([with_serial(2**32 - 1), with_serial(0)], 0, id="after the last serial comes 0"),
    pytest.param([with_serial(2**32 - 1), with_serial(2**32 - 2)], 0, id="and none before"),
    pytest.param([with_serial(5), with_serial(5 + 2**31 - 1)], 5 + 2**31 - 1, id="the largest step of RFC 1982"),
    pytest.param([with_serial(5), with_serial(5 + 2**31)], 6, id="a larger one"),
    pytest.param([with_serial(2**32 - 5, **COPIED), with_serial(None, **COPIED)], START + 1, id="copied, near the end"),
    pytest.param([with_serial(DAY), with_serial(3, **FROM_PRIMARY)], 3, id="a copy has the serial of the primary"),
    pytest.param([with_serial(3, **FROM_PRIMARY), with_serial(None)], START + 1, id="a copy becomes the original"),
]


@pytest.mark.parametrize(("zones", "serial"), CASES)
def test_the_serial_after_a_change(zones: list[Zone], serial: int) -> None:
    first, second = zones
    config = changed(Config.of([first], START), [second])
    assert serial_in(config) == serial
    # An older release lets the serial decrease. This one then corrects it.
    before = Config.of([first], START)
    after = changed(before, [second], is_old=True)
    corrected = _corrected(before, after)
    assert serial_in(corrected) == serial


@pytest.mark.parametrize(
    ("first", "second", "serial"),
    [
        pytest.param(with_serial(DAY), with_serial(None), DAY + 502, id="imported"),
        pytest.param(with_serial(DAY), with_serial(DAY), DAY, id="imported again"),
        pytest.param(with_serial(DAY, **COPIED), with_serial(None), DAY + START + 502, id="imported, and copied"),
        pytest.param(with_serial(None, **COPIED), with_serial(3), START + 502, id="copied"),
        pytest.param(with_serial(None), with_serial(None), START + 502, id="no SOA record"),
        pytest.param(with_serial(DAY), with_serial(DAY + 1), DAY + 1, id="a higher one"),
    ],
)
def test_a_zone_that_is_created_again_continues_its_serial(first: Zone, second: Zone, serial: int) -> None:
    deleted = changed(Config.of([first], START), deleted=[(Zone.kind, NAME)])
    later = Config(deleted.revision + 500, deleted.documents, deleted.revisions)
    assert serial_in(changed(later, [second])) == serial


def test_a_serial_that_cannot_be_used_as_typed_causes_a_warning() -> None:
    before = Config.of([with_serial(DAY)], START)
    assert "serial_not_higher" not in {problem.reason.code for problem in warn(changed(before, [with_serial(DAY + 1)]))}
    problems = {problem.reason.code: problem for problem in warn(changed(before, [with_serial(7)]))}[
        "serial_not_higher"
    ]
    assert (problems.place, problems.field) == (f"zone {NAME}", "records.1")


def test_a_file_decides_again_when_its_serial_is_high_enough() -> None:
    config = changed(Config.of([with_serial(DAY)], START), [with_serial(DAY - 5)])
    assert config.kept_serials.keys() == {NAME}
    config = changed(config, [with_serial(DAY + 2)])
    assert (config.kept_serials, serial_in(config)) == ({}, DAY + 2)


@pytest.mark.parametrize("fields", [{}, COPIED, UPDATED, FROM_PRIMARY, FROM_PRIMARY | COPIED])
@pytest.mark.parametrize("serial", [None, DAY])
def test_ordinary_changes_need_no_notes(serial: int | None, fields: dict[str, object]) -> None:
    before = Config.of([with_serial(serial, **fields)], START)
    after = changed(before, [with_serial(serial and serial + 1, 2, **fields)])
    assert (after.kept_serials, is_newer(serial_in(after), serial_in(before))) == ({}, True)


def test_skipped_serials_apply_to_every_zone_with_copies() -> None:
    config = Config.of([with_serial(DAY, **COPIED)], START)
    skip = config.serial_skip.raised()
    assert serial_in(changed(config, [skip], is_old=True)) == serial_in(config) + skip.skipped


PROMOTED = Promotion(node="b", url="", term=2, at=1.0)


@pytest.mark.parametrize(
    ("before", "after", "skipped"),
    [
        pytest.param((7, []), (8, []), 0, id="an ordinary write"),
        pytest.param((7, []), (8, [PROMOTED]), 1, id="promoted by an older release"),
        pytest.param((7, []), (8, [PROMOTED, SerialSkip(term=2)]), 0, id="a planned switch"),
        pytest.param((7, []), (8, [PROMOTED, SerialSkip(skipped=1, term=2)]), 1, id="promoted"),
        pytest.param((7, []), (5, []), 1, id="an older store"),
        pytest.param(
            (9, [PROMOTED.model_copy(update={"node": "a"}), SerialSkip(skipped=1, term=2)]),
            (8, [PROMOTED, SerialSkip(skipped=1, term=2)]),
            2,
            id="two nodes promoted at the same time",
        ),
    ],
)
def test_serials_are_skipped_once_after_writes_may_have_been_lost(
    before: tuple[int, list[Document]], after: tuple[int, list[Document]], skipped: int
) -> None:
    def config(revision: int, documents: list[Document]) -> Config:
        return Config.of([_in_steps(document) for document in documents], revision)

    known = config(*before)
    newest = config(*after)
    assert _corrected(known, newest).serial_skip.skipped == skipped * SerialSkip().raised().skipped


def _in_steps(document: Document) -> Document:
    if isinstance(document, SerialSkip):
        return document.model_copy(update={"skipped": document.skipped * SerialSkip().raised().skipped})
    return document


# Any sequence of changes


@dataclass
class Secondary:
    """A server that may have any copy of the zone. `ahead` is how far the serial has increased since the last one."""

    last: int | None = None
    ahead: int = 0
    copies: dict[int, frozenset[bytes]] = field(default_factory=dict)

    def see(self, config: Config) -> None:
        """Fails if the server would not transfer the zone although it has changed."""
        present = config.zones.get(NAME)
        if present is None:
            return
        serial = serial_in(config)
        if self.last is not None:
            assert serial == self.last or is_newer(serial, self.last)
            self.ahead += (serial - self.last) % 2**32
        self.last = serial
        if present.secondaries:
            copy = frozenset(copy_zone(present, compile_zone(present, serial), config).records)
            if self.ahead < 2**31:  # RFC 1982 has no order for larger steps
                assert self.copies.setdefault(serial, copy) == copy
            self.copies = {serial: copy}
            self.ahead = 0


SERIALS = st.sampled_from([None, 1, 5, 40, DAY, DAY + 7, 2**31 + 3, 2**32 - 3])
ZONES = st.builds(
    lambda serial, host, fields: with_serial(serial, host, **fields),
    SERIALS,
    st.integers(1, 2),
    st.sampled_from([{}, COPIED, COPIED, COPIED, UPDATED]),
)
CHANGES = st.one_of(
    ZONES,
    ZONES,
    st.just((Zone.kind, NAME)),
    st.builds(lambda ttl: domain("gtm.example.com", ["Servers"], ttl=ttl), st.integers(1, 2)),
    st.just(("access_domain", "gtm.example.com/A")),
    st.builds(lambda last: address("server", f"192.0.2.{last}"), st.integers(3, 4)),
)
WRITTEN_BY = st.sampled_from(["this release", "this release", "an older release"])
PROMOTION = st.integers(0, 3)
"""How many of the last writes the new primary lacks."""


@pytest.mark.slow
@pytest.mark.parametrize("examples", [200, pytest.param(1000, marks=LONG_RUN)])
def test_a_secondary_server_gets_every_change(examples: int) -> None:
    @settings(max_examples=examples)
    @given_any(st.lists(st.one_of(st.tuples(CHANGES, WRITTEN_BY), PROMOTION), min_size=2, max_size=12))
    def check(changes: list[tuple[Document | Key, str] | int]) -> None:
        _copy_to_a_secondary(changes)

    check()


def _copy_to_a_secondary(changes: list[tuple[Document | Key, str] | int]) -> None:
    configs = [Config.of([*OTHERS, with_serial(None, **COPIED)], START)]
    secondary = Secondary()
    secondary.see(configs[-1])
    times = count(1.0)
    for change in changes:
        before = configs[-1]
        if isinstance(change, int):
            configs = configs[: max(len(configs) - change, 1)]
            term = configs[-1].serial_skip.term + 1
            promotion = Promotion(node="ns2", term=term, at=next(times))
            promoted = changed(configs[-1], [promotion, configs[-1].serial_skip.raised(term)], is_old=True)
            configs.append(_corrected(before, promoted))
        else:
            document, release = change
            put, deleted = ([], [document]) if isinstance(document, tuple) else ([document], [])
            if deleted and document not in before.documents:
                continue
            is_old = release == "an older release"
            after = changed(before, put, deleted, is_old=is_old)
            assert is_old or corrections(before, after) == ([], [])
            configs.append(_corrected(before, after))
        secondary.see(configs[-1])


def _corrected(before: Config, after: Config) -> Config:
    """After the corrections of a node that had the documents `before`, and then got others."""
    for _ in range(3):
        put, deleted = corrections(before, after)
        if not (put or deleted):
            return after
        after = changed(after, put, deleted, is_old=True)
    raise AssertionError(f"corrected again and again: {put}")
