"""The steps and waits of a move, for what the servers answer."""

from collections.abc import Collection
from dataclasses import replace
from typing import Any

import pytest

from tests.support.given import records
from trunkline.control.delegation.moves.check import describe
from trunkline.control.delegation.moves.observation import Observation, ParentServer, Servers, ZoneServer
from trunkline.control.delegation.moves.situation import Situation
from trunkline.control.delegation.moves.steps import SLACK_SECONDS, Timing, advance
from trunkline.documents.zones.keys import SigningKey, ZoneKeys
from trunkline.documents.zones.move import Move, MoveProgress, progress_of
from trunkline.documents.zones.public_key import PublicKey, ds_text
from trunkline.documents.zones.zone import Zone
from trunkline.reasons.reason import Reason
from trunkline.results.diagnostics import ParentDs

OLD = "ns.old.example"
NEW = "ns.new.example"
KEYS = ZoneKeys(name="example.com", keys=(SigningKey(private="01" * 32, public="02" * 64, made=0),), since=0)
OWN = KEYS.newest.public_key
KSK = PublicKey.of(257, 13, b"k" * 64)
ZSK = PublicKey.of(256, 13, b"z" * 64)
NEXT_ZSK = PublicKey.of(256, 13, b"n" * 64)

DS_TTL = 80_000
NS_TTL = 170_000
ZONE_TTL = 5_000
DNSKEY_TTL = 3_600

PROVIDER = ZoneServer(OLD, frozenset({KSK, ZSK, OWN}), frozenset({KSK}), frozenset({ZSK}), DNSKEY_TTL, 600, 600)
NODE = replace(PROVIDER, name=NEW, entry_keys=frozenset({OWN}), signing_keys=frozenset({OWN}))
SILENCE = Reason("nameserver_unresolved")


def ds(key: PublicKey, digest_type: int = 2) -> bytes:
    return key.ds(b"\7example\3com\0", digest_type) or b""


BOTH = (ds(KSK), ds(OWN))


def parent(nameserver: str = OLD, ds_records: Collection[bytes] = BOTH, ds_ttl: int = DS_TTL) -> ParentServer:
    nameservers = frozenset(nameserver.split())
    return ParentServer(frozenset(ds_records), ds_ttl, nameservers, NS_TTL, nameservers & {OLD})


def provider(**fields: Any) -> Servers:
    sets = {name: frozenset(value) if isinstance(value, set) else value for name, value in fields.items()}
    return Servers([replace(PROVIDER, **sets)])


def situation(
    *parents: ParentServer,
    other: Servers | None = None,
    nodes: Servers | None = None,
    published: Collection[PublicKey] = (KSK, ZSK),
    direction: Any = "in",
    listed: str = NEW,
) -> Situation:
    """By default the keys are exchanged, and the parent has both DS records and delegates to the other provider."""
    move = Move(direction=direction, nameservers=(OLD,), keys=tuple(key.text for key in published))
    zone = Zone(name="example.com", dnssec=True, move=move, records=(records("@", "NS", f"{listed}."),))
    observed = Observation(parents or [parent()], other or provider(), nodes or Servers([NODE]))
    return Situation(zone, move, KEYS, observed)


class Checks:
    """Checks of one move, each of which stores its progress."""

    progress: MoveProgress | None = None

    def at(self, now: float, present: Situation) -> ParentDs:
        self.progress = advance(present, progress_of(present.move, self.progress, now), Timing(now, ZONE_TTL))
        return describe(present, self.progress, now)

    def step(self, now: float, present: Situation) -> tuple[str, float | None]:
        """The step, and the seconds that remain of a wait."""
        result = self.at(now, present)
        assert result.move
        assert result.next_reason
        wait_until = result.move.wait_until
        return result.next_reason.code, None if wait_until is None else wait_until - now - SLACK_SECONDS


@pytest.mark.parametrize(
    ("present", "step", "is_accepted"),
    [
        (situation(listed=OLD), "move_old_nameservers", True),
        (situation(other=Servers(silent={OLD: SILENCE})), "move_provider_silent", True),
        (situation(other=provider(entry_keys={OWN})), "move_provider_is_node", True),
        (situation(other=provider(entry_keys=set())), "move_provider_unsigned", False),
        (situation(parent(NEW), other=provider(entry_keys=set()), direction="out"), "move_provider_unsigned", True),
        (situation(published=[KSK]), "move_add_keys", True),
        (situation(published=[ZSK]), "move_wait_for_keys", True),
        (situation(other=provider(keys={KSK, ZSK, NEXT_ZSK, OWN})), "move_add_keys", True),
        (situation(other=provider(keys={KSK, OWN}, signing_keys={KSK}), published=[]), "move_add_keys", True),
        (situation(other=provider(keys={KSK, ZSK})), "move_give_key", True),
        (situation(parent(), parent(OLD, [ds(KSK)])), "move_add_ds", True),
        (situation(parent(OLD, [ds(OWN)]), published=[]), "move_add_ds", False),
        (situation(parent(NEW, [ds(KSK)]), published=[]), "move_add_ds", False),
        (situation(parent(OLD, [ds(KSK, 1), ds(OWN)])), "move_add_ds", False),
        (situation(parent(f"{OLD} {NEW}"), published=[]), "move_add_keys", False),
        (situation(parent(NEW), parent(OLD)), "move_wait_for_keys", True),
        (situation(parent(NEW), other=Servers(silent={OLD: SILENCE})), "move_wait_for_old", True),
        (situation(parent(OLD, []), published=[]), "move_wait_without_ds", True),
    ],
)
def test_the_first_check_finds_what_is_missing(present: Situation, step: str, is_accepted: bool) -> None:
    result = Checks().at(0, present)
    assert result.next_reason
    assert (result.next_reason.code, result.in_order) == (step, is_accepted)


@pytest.mark.parametrize(
    ("at_parent", "added"),
    [([ds(KSK)], [ds(OWN)]), ([ds(KSK, 4)], [ds(OWN, 4)]), ([ds(KSK, 1)], [ds(KSK), ds(OWN)])],
    ids=["SHA-256", "SHA-384", "SHA-1"],
)
def test_both_sides_get_ds_records_of_the_strongest_digest(at_parent: list[bytes], added: list[bytes]) -> None:
    move = Checks().at(0, situation(parent(OLD, at_parent))).move
    assert move
    assert set(move.records) == {f"example.com. IN DS {ds_text(data)}" for data in added}


def test_the_waits_last_as_long_as_caches_keep_the_records() -> None:
    checks = Checks()
    assert checks.step(0, situation()) == ("move_wait_for_keys", DS_TTL)
    assert checks.step(1000, situation()) == ("move_wait_for_keys", DS_TTL - 1000)
    assert checks.step(90_000, situation(nodes=Servers(silent={NEW: SILENCE}))) == ("move_node_silent", None)
    assert checks.step(90_000, situation(nodes=provider())) == ("move_node_differs", None)
    assert checks.step(90_000, situation()) == ("move_change_ns", None)
    assert checks.step(90_000, situation(parent(NEW), parent(OLD))) == ("move_change_ns", None)
    assert checks.step(100_000, situation(parent(NEW))) == ("move_wait_for_old", NS_TTL + ZONE_TTL)
    assert checks.step(300_000, situation(parent(NEW))) == ("move_delete_ds", None)
    assert checks.progress
    assert not checks.progress.finished
    deleted_at_provider = situation(parent(NEW, [ds(OWN)]), other=Servers(silent={OLD: SILENCE}))
    assert checks.step(300_000, deleted_at_provider) == ("move_finish_in", None)
    assert checks.progress.finished


def test_a_ttl_that_is_lowered_during_the_move_still_counts() -> None:
    checks = Checks()
    checks.at(0, situation(other=provider(keys={KSK, ZSK}, dnskey_ttl=200_000)))
    assert checks.step(10, situation()) == ("move_wait_for_keys", 200_000)


@pytest.mark.parametrize(
    "meanwhile",
    [situation(parent(OLD, [ds(KSK)])), situation(published=[KSK, ZSK, NEXT_ZSK]), situation(parent(OLD, []))],
    ids=["DS record dropped", "other keys", "no DS record"],
)
def test_the_wait_begins_again_after_a_change(meanwhile: Situation) -> None:
    checks = Checks()
    checks.at(0, situation())
    checks.at(10, meanwhile)
    assert checks.step(90_000, situation()) == ("move_wait_for_keys", DS_TTL)


def test_a_silent_provider_does_not_restart_the_wait() -> None:
    checks = Checks()
    checks.at(0, situation())
    checks.at(10, situation(other=Servers(silent={OLD: SILENCE})))
    assert checks.step(90_000, situation()) == ("move_change_ns", None)


def test_the_way_back_needs_no_new_exchange() -> None:
    checks = Checks()
    checks.at(0, situation())
    checks.at(90_000, situation(parent(NEW)))
    assert checks.step(90_001, situation(parent(NEW), direction="out")) == ("move_change_ns", None)
    assert checks.step(90_002, situation(direction="out")) == ("move_wait_for_old", NS_TTL + ZONE_TTL)
    move = checks.at(300_000, situation(direction="out")).move
    assert move
    assert move.records == (f"example.com. IN DS {ds_text(ds(OWN))}",)
    assert checks.step(300_000, situation(parent(OLD, [ds(KSK)]), direction="out")) == ("move_finish_out", None)


def test_a_provider_that_cannot_publish_keys_is_left_without_ds_records() -> None:
    checks = Checks()
    other = provider(keys={KSK, ZSK})
    assert checks.step(0, situation(parent(OLD, [ds(KSK)], 7000), other=other)) == ("move_give_key", None)
    assert checks.step(10, situation(parent(OLD, []), other=other)) == ("move_wait_without_ds", 7000)
    assert checks.step(8000, situation(parent(OLD, []), other=other)) == ("move_change_ns", None)
    assert checks.step(9000, situation(parent(NEW, []), other=other))[0] == "move_wait_for_old"
    assert checks.step(300_000, situation(parent(NEW, []), other=other)) == ("move_finish_in", None)


@pytest.mark.parametrize(
    ("present", "codes"),
    [
        (situation(other=provider(cds=set(BOTH), cdnskeys={KSK, OWN})), []),
        (situation(other=provider(cds={ds(KSK)})), ["move_cds_drops_key"]),
        (situation(other=provider(cdnskeys={KSK})), ["move_cds_drops_key"]),
        (situation(published=[KSK, ZSK, NEXT_ZSK]), ["move_keys_unknown"]),
        (situation(other=provider(keys={KSK, ZSK, PublicKey.of(257, 15, b"e" * 32)})), ["move_other_algorithm"]),
        (situation(parent(NEW), other=Servers(silent={OLD: SILENCE})), ["move_provider_silent"]),
    ],
)
def test_warnings(present: Situation, codes: list[str]) -> None:
    move = Checks().at(0, present).move
    assert move
    assert [warning.reason.code for warning in move.warnings] == codes
