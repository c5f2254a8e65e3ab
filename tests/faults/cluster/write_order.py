"""What the revisions of acknowledged writes must be like, whichever nodes they were sent to."""

from collections.abc import Iterable, Iterator

from tests.faults.testbed.writes import Acknowledged


def broken_order(writes: Iterable[Acknowledged]) -> Iterator[tuple[float, str]]:
    """A write that was sent after another one was acknowledged has a higher revision, and no two have the same one.

    Each broken rule with its moment.
    """
    by_receipt = sorted(writes, key=lambda one: one.received)
    received = iter(by_receipt)
    highest = None
    following = next(received, None)
    made: dict[int, Acknowledged] = {}
    for one in sorted(by_receipt, key=lambda one: one.sent):
        while following and following.received < one.sent:
            highest = following if highest is None or following.revision > highest.revision else highest
            following = next(received, None)
        if highest and one.revision <= highest.revision:
            before = f"{highest.name}, acknowledged before it was sent, {highest.revision}"
            yield one.received, f"{one.name} has revision {one.revision}, and {before}"
        elif (twin := made.setdefault(one.revision, one)) is not one:
            yield one.received, f"{one.name} and {twin.name} both have revision {one.revision}"
