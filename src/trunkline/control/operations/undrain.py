"""Puts addresses back: ends their drains and forced states, or cancels their planned maintenance."""

import time
from collections import defaultdict
from collections.abc import Iterator, Mapping, Set
from dataclasses import replace

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.listing import listing
from trunkline.control.operations.apply import require_document
from trunkline.control.roles import Principal, name_documents
from trunkline.documents.config import Config, Key
from trunkline.documents.drains.drain_tags import given_tag
from trunkline.documents.drains.overlapping_drains import (
    Coverage,
    DrainId,
    coverage_of,
    drains_of,
    drains_to_end,
    with_only,
)
from trunkline.documents.drains.undrain import Undrain
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Address, Drain, Override
from trunkline.documents.silence import Silence
from trunkline.errors import Forbidden, NotFound, Problem
from trunkline.reasons.reason import Reason


def undrain(request: Undrain, caller: Principal | None = None) -> ConfigChange:
    """The change for the request. It is refused with NotFound if an address is unknown, or if there is nothing to end.

    Maintenance is cancelled only if the request sets `planned` or `series`. Without this rule, an operator who ends a
    drain just after it has expired would cancel the next planned drain by accident.
    """
    names = list(dict.fromkeys(request.addresses))
    ends_overrides = not (request.planned or request.series or request.silences)
    ends_one_drain = bool(request.tag) or request.untagged

    def derive(present: Config) -> Draft:
        for name in names:
            if not (request.silences and (name in present.silenced_names or present.domains_named(name))):
                require_document(present, (Address.kind, name))
        if request.silences:
            draft = Draft(deleted=[(Silence.kind, name) for name in names if name in present.silences])
        elif ends_overrides:
            rests = _put_back(request, caller, present)
            draft = replace(_draft(rests), warnings=tuple(_warn_of_authors(rests, request, caller, present)))
        else:
            draft = _cancel_maintenance(names, request, present)
        if not (draft.written or draft.deleted):
            raise NotFound(_nothing_to_end(names, request, present))
        return draft

    overwrites = ends_overrides and not ends_one_drain
    return ConfigChange(derive, overwrites=overwrites, is_urgent=ends_overrides, size=len(request.addresses))


def _put_back(request: Undrain, caller: Principal | None, config: Config) -> dict[str, Override | None]:
    """What remains of each override that changes. Raises Forbidden if the only drains to end are those that others have
    ordered for more than the caller's teams own."""
    now = time.time()
    rests = {}
    refusal = None
    for server, names in config.servers.grouped(request.addresses).items():
        coverage = coverage_of(server, config, now)
        for name, matching in _drains_meant(request, set(names), coverage, config):
            drains = drains_of(config.overrides[name], now)
            own = [id for id in matching if request.untagged and caller and id.by == caller.name]
            meant = own or matching
            foreign = [id for id in meant if caller and _is_of_others(drains[id], coverage[id], caller, config)]
            if foreign and foreign == meant:
                refusal = Reason("drain_of_others", name=server.name, by=drains[meant[0]].by, why=meant[0].reason)
                continue
            lasting = [drain for id, drain in drains.items() if id in foreign or id not in meant]
            rests[name] = with_only(config.overrides[name], lasting)
    if refusal and not rests:
        raise Forbidden(refusal)
    return rests


def _warn_of_authors(
    rests: Mapping[str, Override | None], request: Undrain, caller: Principal | None, config: Config
) -> Iterator[Problem]:
    """Says whose drains end, apart from the caller's own with the tag of the request."""
    now = time.time()
    ended = defaultdict(list)
    for name, rest in rests.items():
        lasting = drains_of(rest, now)
        for id, drain in drains_of(config.overrides[name], now).items():
            if caller and id not in lasting and (drain.by, id.tag) != (caller.name, request.tag):
                ended[Reason("drain_author", by=drain.by, why=drain.reason)].append(name)
    for author, names in ended.items():
        yield Problem("", "", listing("ends_other_drain", config.servers.names(names), author=author))


def _drains_meant(
    request: Undrain, names: Set[str], coverage: Coverage, config: Config
) -> Iterator[tuple[str, list[DrainId]]]:
    """The addresses of one server whose overrides are meant, each with the drains to end. A forced `up` has none."""
    overrides = {name: config.overrides[name] for name in sorted(names) if name in config.overrides}
    if request.tag:
        for name in (name for name, override in overrides.items() if override.drain_with(request.tag)):
            yield (
                name,
                [id for id, drain in drains_of(overrides[name], time.time()).items() if drain.tag == request.tag],
            )
        return
    candidates = {id: covered for id, covered in coverage.items() if not (id.tag and request.untagged)}
    drains = (drains_of(override, time.time()) for override in overrides.values())
    is_of_site = {id: drain.is_of_site for of_address in drains for id, drain in of_address.items()}
    if not (request.untagged or all(is_of_site.values())):  # a server is a part of its site, whose drain continues
        candidates = {id: covered for id, covered in candidates.items() if not is_of_site.get(id)}
    for name, ids in drains_to_end(names, candidates):
        if name not in overrides or (request.untagged and not ids):
            continue
        # If the drain of a server has just expired, the operator does not mean the one of its part.
        has_expired = _has_expired_beside_earlier(overrides[name], time.time())
        yield name, [id for id in ids if not (has_expired and coverage[id] < names)]


def _has_expired_beside_earlier(override: Override, now: float) -> bool:
    untagged = [drain for drain in override.drains if not given_tag(drain.tag)]
    return len(untagged) > 1 and any(drain.ends <= now for drain in untagged)


def _is_of_others(drain: Drain, covered: Set[str], caller: Principal, config: Config) -> bool:
    if not caller.teams or drain.by == caller.name:
        return False
    foreign = [name for name in covered if config.addresses[name].team not in caller.teams]
    authors = {other.by for name in foreign for other in config.overrides[name].drains}
    return drain.by in authors and len(foreign) < len(covered)


def _draft(rests: Mapping[str, Override | None]) -> Draft:
    deleted = [(Override.kind, name) for name, rest in rests.items() if rest is None]
    return Draft(carried_over=[rest for rest in rests.values() if rest], deleted=deleted)


def _cancel_maintenance(names: list[str], request: Undrain, present: Config) -> Draft:
    shortened_series = []
    rests = {}
    deleted: list[Key] = []
    for name in names:
        maintenance = present.maintenance.get(name)
        if maintenance is None:
            continue
        if not request.series and (rest := maintenance.after(maintenance.upcoming.starts)):
            shortened_series.append(rest)
            continue
        deleted.append((Maintenance.kind, name))
        override = present.overrides.get(name)
        if override and not request.planned and maintenance.has_started(override):
            drains = drains_of(override, time.time()).values()
            rests[name] = with_only(override, [drain for drain in drains if not maintenance.is_cause_of(drain)])
    ended = _draft(rests)
    return Draft(carried_over=[*shortened_series, *ended.carried_over], deleted=[*deleted, *ended.deleted])


def _nothing_to_end(names: list[str], request: Undrain, present: Config) -> Reason:
    addresses = name_documents([(Address.kind, name) for name in names])
    if request.planned or request.series:
        return Reason("nothing_planned", documents=addresses)
    if request.silences:
        return Reason("not_found", kind=Silence.kind, name=names[0])
    if request.untagged:
        return Reason("no_drain_without_tag", documents=addresses)
    if request.tag:
        return Reason("no_drain_with_tag", documents=addresses, tag=request.tag)
    reason = Reason("nothing_to_undrain", documents=addresses)
    disabled = [name for name in names if not present.addresses[name].enabled]
    if disabled:
        return reason.with_remedy(Reason("enable_address", name=disabled[0]))
    planned = [name for name in names if name in present.maintenance]
    return reason.with_remedy(Reason("cancel_planned", name=planned[0])) if planned else reason
