"""Keeps track of the short TTLs that the engine has on top of the published snapshot. See `snapshot.short_ttl`."""

from collections.abc import Collection, Mapping
from dataclasses import replace
from itertools import islice

from trunkline.engine import Engine
from trunkline.health.observation import Task
from trunkline.snapshot.compile import Compiled, steered_key
from trunkline.snapshot.short_ttl import Shortener, ShortTtl, short_ttls
from trunkline.snapshot.snapshot import SnapshotChange, SteeredKey

NAMES_PER_STEP = 250
"""So many access domains get another TTL at once. A failover waits for at most one such step."""


class ShortTtls:
    """Each entry of the engine is that of the snapshot, shortened as `present` says."""

    def __init__(self, engine: Engine) -> None:
        self.present: dict[SteeredKey, ShortTtl] = {}
        self.waiting: dict[str, None] = {}
        """The access domains whose short TTLs may be outdated, oldest first."""
        self._engine = engine
        self._basis: Compiled | None = None

    def added_to(self, change: SnapshotChange) -> SnapshotChange:
        """A failover for one line must not give the other lines their full TTL back, not even for a moment."""
        if not self.present:
            return change
        shortener = Shortener()
        steered = {name: shortener.shortened(entry, self.present.get(name)) for name, entry in change.steered.items()}
        return replace(change, steered=steered)

    def follow(self, changed: Collection[str], doubted: Mapping[str, Collection[Task]], compiled: Compiled) -> None:
        """Notes the addresses whose doubts have `changed`, and sends the engine one step of what is outdated.

        Call it only between publications, or an entry of the former snapshot could undo a failover.
        """
        config = compiled.config
        basis = self._basis
        if not (basis and basis.config is config and basis.resolutions is compiled.resolutions):
            self.waiting |= dict.fromkeys(short.key for short in self.present.values())
            changed = {*changed, *doubted}
        self._basis = compiled if doubted else None
        for pool in {pool for name in changed for pool in config.pools_of_address.get(name, ())}:
            self.waiting |= dict.fromkeys(config.domains_of_pool.get(pool, ()))
        keys = list(islice(self.waiting, NAMES_PER_STEP))
        self._send({steered_key(key): short for key, short in short_ttls(keys, doubted, compiled)}, compiled)
        for key in keys:
            del self.waiting[key]

    def _send(self, wanted: Mapping[SteeredKey, ShortTtl | None], compiled: Compiled) -> None:
        shortener = Shortener()
        steered = {}
        for name, short in wanted.items():
            former = self.present.get(name)
            if short != former and (entry := compiled.snapshot.steered.get(name)):
                shortened = shortener.shortened(entry, short)
                if shortened.answers != shortener.shortened(entry, former).answers:
                    steered[name] = shortened
        if steered:
            self._engine.publish(SnapshotChange(steered=steered))
        for name, short in wanted.items():
            if short:
                self.present[name] = short
            else:
                self.present.pop(name, None)
