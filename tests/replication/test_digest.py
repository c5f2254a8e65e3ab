"""Two nodes with equal answers have the same digest, whatever the order in which they computed them."""

from trunkline.replication.digest import AnswersDigest, RecentDigests
from trunkline.snapshot.snapshot import Answer, Draw, Group, Plan, Snapshot, Steered


def snapshot(*names: bytes, address: bytes = b"\x7f\0\0\1", plan: tuple[int, ...] = (0, 0)) -> Snapshot:
    answers = (Answer(Draw.ALL, (Group(Draw.ALL, (address,)),)),)
    steered = {(name, 1): Steered(name, 1, 60, Plan(plan), answers) for name in names}
    return Snapshot(None, steered=steered)


def test_order_of_names_does_not_matter() -> None:
    assert AnswersDigest().of(snapshot(b"\1a\0", b"\1b\0")) == AnswersDigest().of(snapshot(b"\1b\0", b"\1a\0"))


def test_different_address_plan_or_name_changes_the_digest() -> None:
    digest = AnswersDigest()
    digests = {
        digest.of(variant)
        for variant in (
            snapshot(b"\1a\0"),
            snapshot(b"\1b\0"),
            snapshot(b"\1a\0", b"\1b\0"),
            snapshot(b"\1a\0", address=b"\x7f\0\0\2"),
            snapshot(b"\1a\0", plan=(0, 1)),
        )
    }
    assert len(digests) == 5


def test_previously_computed_answers_do_not_matter() -> None:
    digest = AnswersDigest()
    digest.of(snapshot(b"\1a\0", b"\1b\0"))
    assert digest.of(snapshot(b"\1b\0")) == AnswersDigest().of(snapshot(b"\1b\0"))


def test_names_of_the_same_snapshot_are_read_once() -> None:
    compiled = snapshot(b"\1a\0")
    digest = AnswersDigest()
    before = digest.of(compiled)
    compiled.steered.clear()
    assert digest.of(compiled) == before


def test_recent_digests_include_those_of_a_server_that_fails_again_and_again() -> None:
    recent = RecentDigests(seconds=5)
    for now in range(20):
        recent.add("up" if now % 2 else "down", now)
        assert "up" in recent or now == 0
    recent.add("changed", 20)
    assert "down" in recent
    recent.add("changed", 24)
    assert [digest in recent for digest in ("up", "down", "changed", "never seen")] == [False, False, True, False]


def test_the_digest_is_the_one_that_released_nodes_compute() -> None:
    assert AnswersDigest().of(snapshot(b"\1a\0")) == "7844226c1e4fc6e7"
