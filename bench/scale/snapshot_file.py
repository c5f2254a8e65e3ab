"""Writes snapshot files with many names: the first name is compiled as in a node, the others are derived from it."""

from __future__ import annotations

import struct
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from compare.publish import compile_first
from compare.servers.server import ORIGINAL_ADDRESS
from compare.workload import Workload, label_of

from trunkline.snapshot.format import encode, whole
from trunkline.snapshot.snapshot import Answer, Change, Group, Steered

NAMES_PER_PART = 10_000
"""Names that are processed together, to limit memory."""

_LENGTH = struct.Struct("<Q")
_EMPTY_CHANGE = encode(Change())
"""A message without steps: only the header, which ends with the length of the steps."""


def write_snapshot(workload: Workload, path: Path) -> None:
    """Writes one zone, the workload's networks, and all names, each with its own addresses.

    The file equals the result of `encode` for everything at once, except that each part repeats the common plan.
    """
    first = compile_first(workload, ORIGINAL_ADDRESS)
    [pattern] = first.steered.values()
    with path.open("wb") as file:
        file.write(_EMPTY_CHANGE)
        file.write(_steps(whole(replace(first, steered={}))))
        for part in _parts(workload.names):
            entries = (made_after(pattern, name) for name in part)
            # Each part numbers its one plan 0, and number 0 of the whole is equal to it.
            file.write(_steps(Change(steered={entry.key: entry for entry in entries})))
        length = file.tell() - len(_EMPTY_CHANGE)
        file.seek(len(_EMPTY_CHANGE) - _LENGTH.size)
        file.write(_LENGTH.pack(length))


def made_after(pattern: Steered, name: int) -> Steered:
    """The name with that number: like the first one, with addresses that are higher by the number, see `address_of`."""
    label = label_of(name).encode()
    above = pattern.name[pattern.name[0] + 1 :]
    answers = tuple(_higher(answer, name) for answer in pattern.answers)
    return Steered(bytes([len(label)]) + label + above, pattern.type, pattern.ttl, pattern.plan, answers)


def _higher(answer: Answer, increment: int) -> Answer:
    """Creates the objects directly, because `replace` would take most of the time for a million names."""
    groups = (Group(group.draw, tuple(_add(rdata, increment) for rdata in group.rdatas)) for group in answer.groups)
    return Answer(answer.draw, tuple(groups))


def _add(rdata: bytes, increment: int) -> bytes:
    return (int.from_bytes(rdata, "big") + increment).to_bytes(4, "big")


def _parts(names: int) -> Iterator[range]:
    return (range(first, min(first + NAMES_PER_PART, names)) for first in range(0, names, NAMES_PER_PART))


def _steps(change: Change) -> bytes:
    return encode(change)[len(_EMPTY_CHANGE) :]
