"""Finds the safeguards that a change ends. Their loss changes no answer, so nobody notices it until they are needed.

Each function lists what one configuration has. What is listed before a change, and not after it, is lost.
"""

from collections.abc import Collection, Iterator, Mapping
from typing import NamedTuple

from trunkline.documents.config import Config, changed_zones
from trunkline.documents.settings import Settings
from trunkline.documents.zones.dnssec_records import fits, hosted_ds
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Problem
from trunkline.health.assignment import runs_at
from trunkline.health.by_line import lines_of_location, locations_by_line, main_lines
from trunkline.impact.changes.affected_queries import names_below
from trunkline.impact.present import Present
from trunkline.impact.problems.effects import widest_lines
from trunkline.reasons.reason import Reason
from trunkline.results.harm import Effect


class Safeguard(NamedTuple):
    """`effect` names its loss, and `subject` tells it from others of its kind, like the name of a zone."""

    effect: Effect
    subject: str = ""
    is_by_hand: bool = False


Safeguards = Mapping[Safeguard, Reason]
"""Safeguards, each with the sentence about its loss."""

_Listed = Iterator[tuple[Safeguard, Reason]]


def lost_safeguards(before: Config, after: Config, present: Present | None = None) -> Safeguards:
    """What the change from `before` to `after` loses. Without `present`, nothing is known of parents and agents."""
    zones = _changed_zones(before, after)
    has_same_checks = before.location_documents is after.location_documents and before.monitors is after.monitors
    reporting = present.health.reporting_locations(present.now) if present and not has_same_checks else ()
    signed = _with_changed_chain(before, after)

    def listed(config: Config) -> _Listed:
        for name in signed:
            yield from _of_signing(name, config, before, present.parent_has_ds if present else {})
        yield from _of_alerts(config, after.settings)
        yield from _of_settings(config.settings, after.settings)
        if config.settings.by_line and before.has_agent_on_carrier and after.has_agent_on_carrier:
            yield Safeguard("no_by_line"), Reason("by_line_lost")
        yield from _of_locations(reporting, config, before, present.location if present else "")
        for name in zones:
            yield from _of_zone(config.zones[name])

    kept = dict(listed(after))
    lost = {safeguard: reason for safeguard, reason in listed(before) if safeguard not in kept}
    for line in before.lines.keys() - after.lines.keys() if lost else ():  # renamed or deleted: nobody is on it
        lost.pop(Safeguard("no_location", line), None)
    for name in signed if lost else ():
        if Safeguard("no_validation", name) in lost:  # rejected answers are the worse news
            lost.pop(Safeguard("no_validation", f"{name}/DS"), None)
            if before.zones[name].dnssec and not after.zones[name].dnssec and hosted_ds(name, before):
                lost[Safeguard("no_validation", name)] = Reason("signing_lost", zone=name)
    return lost


def warn_of_fewer_partners(before: Config, after: Config) -> Iterator[Problem]:
    """Names the keys and secondary servers that a zone loses while it keeps others, as when one is replaced."""
    for name in _changed_zones(before, after):
        kept = _partners(after.zones[name])
        for field, partners in _partners(before.zones[name]).items():
            if kept[field] and (lost := partners - kept[field]):
                yield Problem(f"{Zone.kind} {name}", field, _loss_of_partners(name, field, lost))


def _changed_zones(before: Config, after: Config) -> list[str]:
    """The zones that change and stay. Deleting a zone is judged by its names."""
    return [name for name in changed_zones(before, after) if name in before.zones and name in after.zones]


def _with_changed_chain(before: Config, after: Config) -> list[str]:
    """The zones that stay, and whose chain of trust may change: they are at or below a changed zone."""
    changed = changed_zones(before, after)
    return sorted(name for name in names_below(changed, before.zones) if name in after.zones)


def _of_signing(name: str, config: Config, before: Config, parent_has_ds: Mapping[str, bool]) -> _Listed:
    """That validating resolvers accept the zone, and that they validate it. Caches have the DS records of `before`."""
    is_signed = config.zones[name].dnssec
    ds_records = hosted_ds(name, config)
    cached_ds = hosted_ds(name, before)
    accepted = Safeguard("no_validation", name)
    if cached_ds is None:
        has_ds = parent_has_ds.get(name)
        if is_signed and has_ds is not False:
            yield accepted, Reason("signing_lost" if has_ds else "signing_lost_unchecked", zone=name)
        return
    keys = config.zone_keys.get(name) if is_signed else None
    has_own_ds = keys is not None and any(fits(keys, record) for record in ds_records or ())
    if has_own_ds or not (ds_records or (cached_ds and not is_signed)):
        yield accepted, Reason("trust_chain_broken", zone=name)
    if has_own_ds or ds_records is None:
        yield Safeguard("no_validation", f"{name}/DS"), Reason("validation_lost", zone=name)


def _of_alerts(config: Config, after: Settings) -> _Listed:
    if config.alert_groups and config.settings.alert_events:
        emptied_field = next((field for field in ("alert_groups", "alert_events") if getattr(after, field) == ()), None)
        yield Safeguard("no_alerts"), Reason("recipients_lost", groups=config.alert_groups, field=emptied_field)


def _of_settings(settings: Settings, after: Settings) -> _Listed:
    if issuer := settings.sign_in.issuer:
        yield Safeguard("no_sign_in", issuer), Reason("sign_in_moved" if after.sign_in.issuer else "sign_in_lost")
    for rate in ("responses_per_second", "all_per_second"):
        if getattr(settings.rate_limit, rate):
            yield Safeguard("no_rate_limit", rate), Reason("rate_limit_lost", fields=(f"rate_limit.{rate}",))
    if settings.brake.per_cent:
        yield Safeguard("no_brake"), Reason("brake_lost")
    for field in ("history_days", "alert_days", "switch_days", "log_megabytes"):
        old, new = (getattr(version.retention, field) for version in (settings, after))
        if new < old:
            reason = Reason("retention_shortened", field=f"retention.{field}", old=old, new=new)
            yield Safeguard("no_history", f"{field} {new}"), reason


def _of_locations(reporting: Collection[str], config: Config, before: Config, own_location: str) -> _Listed:
    """That checks come from a carrier, or from the widest region of a location that has no carrier."""
    monitors = config.monitors.values()
    existing = (name for name in reporting if name in config.locations or name == own_location)
    checking = [name for name in existing if not monitors or any(runs_at(monitor, name) for monitor in monitors)]
    lines = {line for name in reporting for line in widest_lines(main_lines(lines_of_location(name, before)))}
    for line, names in locations_by_line(checking, config):
        if line in lines:
            yield Safeguard("no_location", line), Reason("last_location_lost", line=line, names=tuple(sorted(names)))


def _of_zone(zone: Zone) -> _Listed:
    partners = _partners(zone)
    if zone.updates:
        yield Safeguard("no_updates", zone.name), _loss_of_partners(zone.name, "updates", partners["updates"])
    if zone.secondaries:
        yield Safeguard("no_secondaries", zone.name), _loss_of_partners(zone.name, "secondaries", zone.secondaries)
    if zone.watch_delegation:
        yield Safeguard("no_watch", zone.name), Reason("watch_lost", zone=zone.name)


def _partners(zone: Zone) -> dict[str, set[str]]:
    """The other programs that depend on a zone, by the field that lists them."""
    return {"updates": {permission.key.name for permission in zone.updates}, "secondaries": set(zone.secondaries)}


def _loss_of_partners(zone: str, field: str, names: Collection[str]) -> Reason:
    code = "update_keys_lost" if field == "updates" else "secondaries_lost"
    return Reason(code, zone=zone, names=tuple(sorted(names)))
