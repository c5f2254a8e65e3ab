"""Decides whether the pools of one access domain are copies of those of another, so that these can replace them."""

from collections.abc import Collection, Container, Iterator, Sequence

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import active_member, active_position
from trunkline.documents.capacity import spills_over
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.editing.rename import with_new_names
from trunkline.documents.node_documents import list_name
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.reference import Share
from trunkline.reasons.reason import Reason


class CopyComparison:
    """Pairs pools and addresses by their order. `failing` are the addresses that checks find down for some users.
    Differences in the `ignored` fields do not count."""

    def __init__(self, config: Config, failing: Container[str], ignored: Collection[str] = ()) -> None:
        self._config = config
        self._failing = failing
        self._ignored = {"name", "remark", *ignored}
        self.originals: dict[Key, str] = {}
        """For each compared pool and address, the name of the one that would replace it."""

    def differences(self, copy: AccessDomain, original: AccessDomain) -> Iterator[Reason]:
        """What would change for the users of `copy`, or be lost. It keeps its own policy, lines and TTL."""
        config = self._config
        if len(copy.pools) != len(original.pools):
            yield _differs(copy, original, "pools")
            return
        for ours, theirs in zip(_ordered(copy.pools), _ordered(original.pools), strict=True):
            yield from self._of_pools(config.pools[ours.pool], config.pools[theirs.pool])
        if copy.sticky or any(pool.sticky for pool in config.pools_of([copy])):
            yield Reason("copy_is_sticky")
        if spills_over(copy, config) or spills_over(original, config):
            yield Reason("copy_spills_over")
        are_stored = active_member(copy, config) and active_member(original, config)
        if are_stored and active_position(copy, config) != active_position(original, config):
            yield Reason("copy_has_other_member", name=copy.key, other=original.key)

    def _of_pools(self, copy: Pool, original: Pool) -> Iterator[Reason]:
        config = self._config
        self.originals[copy.kind, copy.name] = original.name
        yield from self._of_fields(copy, original, "addresses")
        ours = _ordered(copy.addresses)
        theirs = _ordered(original.addresses)
        if [(share.weight, share.lines) for share in ours] != [(share.weight, share.lines) for share in theirs]:
            yield _differs(copy, original, "addresses")
            return
        for share, other in zip(ours, theirs, strict=True):
            yield from self._of_addresses(config.addresses[share.address], config.addresses[other.address])
        ranking = config.rankings.get(list_name(copy.kind, copy.name))
        other_ranking = config.rankings.get(list_name(original.kind, original.name))
        has_other_ranking = ranking and with_new_names(ranking, self.originals) != other_ranking
        if has_other_ranking or active_position(copy, config) != active_position(original, config):
            yield Reason("copy_has_other_member", name=copy.name, other=original.name)

    def _of_addresses(self, copy: Address, original: Address) -> Iterator[Reason]:
        config = self._config
        self.originals[copy.kind, copy.name] = original.name
        yield from self._of_fields(copy, original, "monitors", "server")
        if copy.server not in (None, config.servers.label_of(original)):
            yield _differs(copy, original, "server")
        if _effect(config.overrides.get(copy.name)) != _effect(config.overrides.get(original.name)):
            yield Reason("copy_has_other_drain", name=copy.name, other=original.name)
        if planned := config.maintenance.get(copy.name):
            other = config.maintenance.get(original.name)
            if not other or (planned.schedule, planned.upcoming) != (other.schedule, other.upcoming):
                yield Reason("copy_has_other_drain", name=copy.name, other=original.name)
        if (copy.name in self._failing) != (original.name in self._failing):
            yield Reason("copy_has_other_health", name=copy.name, other=original.name)
        if "monitors" not in self._ignored:
            yield from (reason.with_remedy(Reason("drop_checks")) for reason in self._of_checks(copy, original))

    def _of_checks(self, copy: Address, original: Address) -> Iterator[Reason]:
        if [(ref.port, ref.endpoint) for ref in copy.monitors] != [
            (ref.port, ref.endpoint) for ref in original.monitors
        ]:
            yield _differs(copy, original, "monitors")
            return
        monitors = self._config.monitors
        for ours, theirs in zip(copy.monitors, original.monitors, strict=True):
            yield from self._of_fields(monitors[ours.monitor], monitors[theirs.monitor], "host")

    def _of_fields(self, copy: Document, original: Document, *skipped: str) -> Iterator[Reason]:
        for field in type(copy).model_fields:
            is_compared = field not in self._ignored and field not in skipped
            if is_compared and getattr(copy, field) != getattr(original, field, None):
                yield _differs(copy, original, field)


def _ordered[S: Share](shares: Sequence[S]) -> list[S]:
    return sorted(shares, key=lambda share: (share.serial, getattr(share, share.name_field)))


def _effect(override: Override | None) -> object:
    return override and (override.state, override.expires, {(drain.tag, drain.expires) for drain in override.drains})


def _differs(copy: Document, original: Document, field: str) -> Reason:
    document = Reason("document", kind=copy.kind, name=copy.key)
    return Reason("copy_differs", document=document, other=original.key, field=field)
