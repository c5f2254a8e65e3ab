"""A drain of a server and one of its part do not replace or end each other. The addresses that a drain covers tell it
from the others. Nor do the drains of two people replace each other.

An override has one drain for each tag. So if an address has several drains without a tag, all but the latest are stored
with the tags earlier-1, earlier-2 and so on.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Set
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.drains.drain_tags import earlier_tag, given_tag
from trunkline.documents.pool import Drain, Override
from trunkline.documents.servers import Server


class DrainId(NamedTuple):
    """What a drain has in common on all its addresses. `repetition` counts equal drains of one address."""

    tag: str | None
    reason: str
    expires: float | None
    by: str
    repetition: int = 0


Coverage = Mapping[DrainId, Set[str]]
"""The addresses that each drain covers."""


def drains_of(override: Document | None, now: float) -> dict[DrainId, Drain]:
    """The drains that have not ended. The latest without a tag comes last."""
    drains = [drain for drain in override.drains if drain.ends > now] if isinstance(override, Override) else []
    by_id: dict[DrainId, Drain] = {}
    for drain in sorted(drains, key=lambda drain: (not drain.tag, drain.tag or "")):
        id = DrainId(given_tag(drain.tag), drain.reason, drain.expires, drain.by)
        while id in by_id:
            id = id._replace(repetition=id.repetition + 1)
        by_id[id] = drain
    return by_id


def with_only(override: Override, drains: Collection[Drain]) -> Override | None:
    """The override with these drains, the latest last; None if there are none."""
    untagged = [drain for drain in drains if not given_tag(drain.tag)]
    stored = [drain for drain in drains if given_tag(drain.tag)] + _as_earlier(untagged[:-1])
    stored += (drain.model_copy(update={"tag": None}) for drain in untagged[-1:])
    if set(stored) == set(override.drains):
        return override if stored else None
    return override.with_drains(stored) if stored else None


def _as_earlier(drains: Iterable[Drain]) -> list[Drain]:
    return [drain.model_copy(update={"tag": earlier_tag(number)}) for number, drain in enumerate(drains, 1)]


def coverage_of(server: Server, config: Config, now: float) -> Coverage:
    """The drains of the server and of its parts."""
    coverage: dict[DrainId, set[str]] = {}
    for address in server.addresses:
        for id in drains_of(config.overrides.get(address.name), now):
            coverage.setdefault(id, set()).add(address.name)
    return coverage


def with_room_for(written: Collection[Override], config: Config, now: float) -> dict[str, Override]:
    """The stored overrides of the same addresses, in which only a drain that is to be replaced has no tag."""
    stored = {new.name: config.overrides[new.name] for new in written if new.name in config.overrides}
    orders: defaultdict[tuple[Server, DrainId], set[str]] = defaultdict(set)
    for new in written if stored else ():
        if new.drains and not new.tag:
            orders[config.servers.of(new.name), DrainId(None, new.reason, new.expires, new.by)].add(new.name)
    for (server, new_id), names in orders.items():
        coverage = coverage_of(server, config, now)
        replaced = [id for id, covered in coverage.items() if covered == names and not id.tag and id.by == new_id.by]
        if not replaced and _is_repetition(names, coverage.get(new_id, set()), config):
            replaced = [new_id]
        for name in names & stored.keys():
            drains = drains_of(stored[name], now)
            if continuing := [drain for id, drain in drains.items() if not id.tag and id not in replaced]:
                tagged = [drain for id, drain in drains.items() if id.tag]
                ending = [drains[id].model_copy(update={"tag": None}) for id in replaced]
                stored[name] = stored[name].with_drains([*tagged, *_as_earlier(continuing), *ending])
            elif replaced:
                kept = [drain for id, drain in drains.items() if id not in replaced[:-1]]
                stored[name] = with_only(stored[name], kept) or stored[name]
    return stored


def _is_repetition(names: Set[str], covered: Set[str], config: Config) -> bool:
    """Whether the other addresses got the same drain in other writes, as from a script that drains them one by one."""
    if not names < covered:
        return False
    return {config.overrides[name].since for name in names}.isdisjoint(
        config.overrides[name].since for name in covered - names
    )


def drains_to_end(names: Set[str], coverage: Coverage) -> Iterator[tuple[str, list[DrainId]]]:
    """What putting these addresses back ends for each: the widest drains that cover no other address, or else the
    narrowest."""
    ids_within = {id for id, covered in coverage.items() if covered <= names}
    for name in sorted(names):
        drains = {id: covered for id, covered in coverage.items() if name in covered}
        if within := {id: covered for id, covered in drains.items() if id in ids_within}:
            yield name, [id for id, covered in within.items() if not any(covered < other for other in within.values())]
        else:
            yield name, [id for id, covered in drains.items() if not any(covered > other for other in drains.values())]
