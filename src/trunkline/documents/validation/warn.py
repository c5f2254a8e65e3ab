"""Warnings about valid documents that probably do not do what the operator expects."""

from collections.abc import Container, Iterable, Iterator, Sequence

from dns.rdatatype import RdataType

from trunkline.documents.access_domain import ANSWERS_WITH, AccessDomain, OncePerSettings, SteeringSettings
from trunkline.documents.capacity import spills_over
from trunkline.documents.config import Config, Key
from trunkline.documents.contact_group import DOMAIN_EVENTS, Event
from trunkline.documents.containers.large_sort import sorted_in_steps
from trunkline.documents.document import Document
from trunkline.documents.field_problem import FieldProblem, FieldProblems, run_rule
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.page import NO_PAGE
from trunkline.documents.pool import Address, Pool
from trunkline.documents.reference import Share
from trunkline.documents.settings import DEFAULT_SETTINGS, Settings
from trunkline.documents.silence import Silence
from trunkline.documents.validation.databases import is_punished
from trunkline.documents.validation.private_addresses import private_address_warnings
from trunkline.documents.values.dns_name import parse_name
from trunkline.documents.zones.host_warnings import HostWarnings, affected_through_hosts, unsteered_records
from trunkline.documents.zones.records import ALLOWED_WITH_CNAME
from trunkline.documents.zones.rules import cname_targets
from trunkline.documents.zones.warnings import covering_dname, zone_warnings
from trunkline.documents.zones.wildcard_gaps import gap_problems
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Problem
from trunkline.policies import find_policy, policies_with
from trunkline.reasons.reason import Reason


def warn(config: Config, changed: Iterable[Key] | None = None) -> list[Problem]:
    """All warnings about a valid config. If `changed` is given, only the warnings that these changes can cause."""
    once_per_settings = OncePerSettings()
    host_warnings = HostWarnings(config)
    warnings = []
    of_servers: set[Reason] = set()
    for document in _affected(config, changed):
        for warning in run_rule(_warnings_of_document, document, config, once_per_settings, host_warnings):
            # These would be repeated for each address or name of the server.
            if warning.field == "server" or warning.reason.code == "private_address":
                if warning.reason in of_servers:
                    continue
                of_servers.add(warning.reason)
            warnings.append(warning.at(f"{document.kind} {document.key}"))
    return warnings


def _affected(config: Config, changed: Iterable[Key] | None) -> Iterable[Document]:
    """The documents that the changes may have given new warnings, or all documents if `changed` is None."""
    if changed is None:
        return config.documents.values()
    affected = config.dependent_names(changed)
    # A zone depends on no other document, so it is in `affected` only if it was changed itself.
    changed_zones = set(affected.get(Zone.kind, ()))
    if changed_zones:
        keys = [*_inside_zones(changed_zones, config), *affected_through_hosts(changed_zones, config)]
        for kind, key in keys:
            affected.setdefault(kind, {})[key] = None  # the inner dictionary serves as an ordered set
    documents: list[Document] = []
    for kind in sorted(affected):
        documents_of_kind = config.of_kind(kind)
        documents += [documents_of_kind[key] for key in sorted_in_steps(affected[kind]) if key in documents_of_kind]
    return documents


def _inside_zones(zones: Container[str], config: Config) -> Iterator[Key]:
    """The access domains of these zones, and their child zones."""
    for key, domain in config.access_domains.items():
        zone = config.zone_of(domain.name)
        if zone and zone.name in zones:
            yield AccessDomain.kind, key
    for name in config.zones:
        _, _, parent_name = name.partition(".")
        parent = config.zone_of(parent_name)
        if parent and parent.name in zones:
            yield Zone.kind, name


def _warnings_of_document(
    document: Document, config: Config, once_per_settings: OncePerSettings, host_warnings: HostWarnings
) -> Iterable[FieldProblem]:
    match document:
        case Address():
            return _warnings_of_address(document, config)
        case Monitor():
            return _warnings_of_monitor(document, config)
        case Pool():
            return _warnings_of_pool(document, config)
        case AccessDomain():
            return _warnings_of_access_domain(document, config, once_per_settings, host_warnings)
        case Zone():
            return zone_warnings(document, config)
        case Silence(of_name=True) if not config.domains_named(document.name):
            return [FieldProblem("name", Reason("not_found", kind="access domain", name=document.name))]
        case Settings():
            return _warnings_of_settings(document, config)
    return ()


def _warnings_of_address(address: Address, config: Config) -> FieldProblems:
    if address.mode == "auto" and address.manual_status == "unavailable":
        yield FieldProblem("manual_status", Reason("manual_status_ignored"))
    if not address.server:
        return
    if other := config.servers.conflict_of(address):
        yield FieldProblem("server", Reason("two_labels", name=other.name, endpoint=other.endpoint, other=other.server))
    elif similar := config.servers.similar_label(address.server):
        yield FieldProblem("server", Reason("similar_label", name=address.server, other=similar))


def _warnings_of_monitor(monitor: Monitor, config: Config) -> FieldProblems:
    for field in "send", "expect", "quit":
        payload = getattr(monitor, field, "")
        if isinstance(payload, str) and "\n" not in payload and (r"\r\n" in payload or payload.endswith(r"\n")):
            yield FieldProblem(field, Reason("literal_line_end"))
    if is_punished(monitor, config):
        yield FieldProblem("protocol", Reason("mysql_punishes"))
    # With two locations, every disagreement is a tie. Adding a node changes what a tie means.
    locations = sorted(monitor.places or config.locations)
    if len(locations) == 2 and monitor.failure_rate == 50 and config.keeps_tie and config.settings.tie is None:
        yield FieldProblem("failure_rate", Reason("tie_of_two", locations=tuple(locations)))


def _warnings_of_pool(pool: Pool, config: Config) -> FieldProblems:
    yield from _warnings_of_members("addresses", pool, pool.addresses)
    if find_policy(pool.policy).keeps_active:
        yield from _warnings_of_standbys(pool, config)


def _warnings_of_settings(settings: Settings, config: Config) -> FieldProblems:
    for index, name in enumerate(settings.rollout.first):
        if name not in config.nodes:
            yield FieldProblem(f"rollout.first.{index}", Reason("first_node_missing", name=name))
    if settings.brake.per_cent is None and settings.brake.window != DEFAULT_SETTINGS.brake.window:
        yield FieldProblem("brake.window", Reason("window_ignored"))
    if settings.alert_events and not settings.alerts_of(Event.NODE_PROBLEM) and config.alert_groups:
        yield FieldProblem("alert_events", Reason("node_alerts_left_out"))


def _warnings_of_access_domain(
    domain: AccessDomain, config: Config, once_per_settings: OncePerSettings, host_warnings: HostWarnings
) -> FieldProblems:
    yield from once_per_settings(_warnings_of_steering, domain, config)
    if domain.page not in ("", NO_PAGE) and domain.pools and not _has_web_check(domain, config):
        yield FieldProblem("page", Reason("page_not_asked"))
    zone = config.zone_of(domain.name)
    if zone is None or not domain.enabled:
        return
    yield from _warnings_of_other_records(domain, zone, config)
    yield from gap_problems(domain, zone, config)
    yield from unsteered_records(domain, zone, config)
    yield from host_warnings.svcb_hint_warnings(domain)
    if targets := once_per_settings(cname_targets, domain, config):
        _, field = targets[0]
        yield from host_warnings.cname_target_warnings(domain, field)
        yield from _warnings_of_weighted_cname(domain, zone, config)


def _has_web_check(domain: AccessDomain, config: Config) -> bool:
    references = (*address.monitors for address in config.addresses_of([domain]) if not address.flatten)
    return any(isinstance(config.monitors[reference.monitor], WebMonitor) for reference in references)


def _warnings_of_steering(domain: SteeringSettings, config: Config) -> FieldProblems:
    yield from _warnings_of_members("pools", domain, domain.pools)
    pools = [config.pools[ref.pool] for ref in domain.pools]
    if domain.all_down_records and domain.all_down != "records":
        yield FieldProblem("all_down_records", Reason("all_down_records_ignored", all_down=domain.all_down))
    if domain.sticky:
        yield from _warnings_of_random_pools(pools)
    if domain.spill_over:
        yield from _warnings_of_spill_over(domain, pools, config)
    if find_policy(domain.policy).keeps_active:
        yield from _warnings_of_standby_pools(domain, config)
    yield from _warnings_of_alerts(domain)
    yield from private_address_warnings(domain, config)
    address_names = (ref.address for pool in pools if pool.enabled for ref in pool.addresses)
    if domain.enabled and not any(config.addresses[name].enabled for name in address_names):
        yield FieldProblem("pools", Reason("no_enabled_pool"))


def _warnings_of_spill_over(domain: SteeringSettings, pools: Iterable[Pool], config: Config) -> FieldProblems:
    """Warns if spill-over can never move a client."""
    if len({ref.address for pool in pools for ref in pool.addresses}) == 1:
        yield FieldProblem("spill_over", Reason("spill_single_address"))
    elif not spills_over(domain, config):
        yield FieldProblem("spill_over", Reason("spill_without_limit"))


def _warnings_of_random_pools(pools: Iterable[Pool]) -> FieldProblems:
    """Warns of the pools in a sticky access domain that still draw their addresses at random."""
    for pool in pools:
        if find_policy(pool.policy).by_weight and not pool.sticky and len(pool.addresses) > 1:
            yield FieldProblem("sticky", Reason("pool_not_sticky", name=pool.name))


def _warnings_of_alerts(domain: SteeringSettings) -> FieldProblems:
    """Alert groups and events that have no effect, and access domains whose alerts nobody receives."""
    if domain.alert_mode == "global" and domain.alert_groups:
        yield FieldProblem("alert_groups", Reason("alerts_are_global"))
    if domain.alert_mode == "global" and domain.alert_events != DOMAIN_EVENTS:
        yield FieldProblem("alert_events", Reason("alerts_are_global"))
    if domain.alert_mode == "instance_config" and not (domain.alert_groups and domain.alert_events):
        yield FieldProblem("alert_mode", Reason("nobody_alerted"))


def _warnings_of_other_records(domain: AccessDomain, zone: Zone, config: Config) -> FieldProblems:
    """Warns if the access domain hides other records at its name, or is itself below a DNAME record."""
    other_types = set(_types_with_other_targets(domain, config))
    may_have_records = not zone.contents.has_none_at(domain.name)
    if zone.contents.dnames or may_have_records:  # most access domains skip this, which saves parsing their names
        name = parse_name(domain.name)
        if dname_owner := covering_dname(name, zone.contents.dnames):
            yield FieldProblem("name", Reason("dname_above", above=dname_owner, name=domain.name))
        types_at_name = zone.contents.sets.get(name, {})
        other_types.update(type_.name for type_ in types_at_name if type_ not in ALLOWED_WITH_CNAME)
    other_types.discard(domain.type)
    if not other_types:
        return
    types = tuple(sorted(other_types))
    if domain.type == "CNAME":
        yield FieldProblem("type", Reason("hides_records", types=types, name=domain.name, zone=zone.name))
    elif targets := list(cname_targets(domain, config)):
        _, field = targets[0]
        yield FieldProblem(field, Reason("cname_hides_records", types=types, name=domain.name, zone=zone.name))


def _warnings_of_weighted_cname(domain: AccessDomain, zone: Zone, config: Config) -> FieldProblems:
    """Warns if weights give a CNAME to only some of the queries, and nothing else answers the other address type.

    For example, if an access domain of type A returns its CNAME only sometimes, AAAA queries do not get that CNAME.
    """
    pools = (config.pools[ref.pool] for ref in domain.pools)
    pool_types = {pool.type for pool in pools if pool.enabled}
    mixes_ips_and_cnames = len(pool_types) > 1
    if not mixes_ips_and_cnames or not find_policy(domain.policy).by_weight:
        return
    other_type = "AAAA" if domain.type == "A" else "A"
    other_domain = config.access_domains.get(f"{domain.name}/{other_type}")
    has_records = zone.contents.has(parse_name(domain.name), RdataType[other_type])
    if not has_records and not (other_domain and other_domain.enabled):
        yield FieldProblem("policy", Reason("cname_for_share", type=other_type))


def _types_with_other_targets(domain: AccessDomain, config: Config) -> list[str]:
    """The types of the other enabled access domains at this name whose CNAME targets differ from those of `domain`.
    The difference matters, because clients query A and AAAA separately."""
    types: list[str] = []
    for type_ in ANSWERS_WITH:  # its keys are the record types that an access domain can have
        other = config.access_domains.get(f"{domain.name}/{type_}")
        if other is domain or other is None or not other.enabled:
            continue
        if _target_names(other, config) != _target_names(domain, config):
            types.append(type_)
    return types


def _target_names(domain: AccessDomain, config: Config) -> set[str]:
    return {name for name, _ in cname_targets(domain, config)}


def _warnings_of_members(field: str, owner: SteeringSettings | Pool, members: Sequence[Share]) -> FieldProblems:
    """Warns if a pool or access domain has settings that its policy ignores, or lacks some that the policy needs."""
    policy = find_policy(owner.policy)
    if owner.sequence_mode != "preemptive" and not policy.keeps_active:
        reason = Reason("sequence_mode_ignored", policy=policy.name, policies=policies_with("keeps_active"))
        yield FieldProblem("sequence_mode", reason)
    if not policy.by_weight and len({member.weight for member in members}) > 1:
        yield FieldProblem(field, Reason("weights_ignored", policy=policy.name, policies=policies_with("by_weight")))
    if policy.by_line:
        yield from _warnings_of_missing_lines(field, members)
    if policy.uses_lines:
        return
    for index, member in enumerate(members):
        if member.lines:
            reason = Reason("lines_ignored", policy=policy.name, policies=policies_with("by_line"))
            yield FieldProblem(f"{field}.{index}.lines", reason)


def _warnings_of_missing_lines(field: str, members: Sequence[Share]) -> FieldProblems:
    """Warns about missing lines in a list whose policy uses lines. If no member has the line `default`, the first
    member serves all other clients, and so needs no lines."""
    default_member = None
    if members and not any("default" in member.lines for member in members):
        default_member = min(members, key=lambda member: member.serial)
        yield FieldProblem(field, Reason("no_default"))
    for index, member in enumerate(members):
        if not member.lines and member is not default_member:
            yield FieldProblem(f"{field}.{index}", Reason("member_without_lines"))


def _warnings_of_standbys(pool: Pool, config: Config) -> FieldProblems:
    """Warns about standbys that are never used, because an earlier address has no monitor and so is never down."""
    addresses = _enabled_addresses(pool, config)
    for index, address in enumerate(addresses[:-1]):
        if _is_always_up(address):
            standbys = tuple(standby.name for standby in addresses[index + 1 :])
            yield FieldProblem("addresses", Reason("standbys_never_used", name=address.name, standbys=standbys))
            return


def _warnings_of_standby_pools(domain: SteeringSettings, config: Config) -> FieldProblems:
    """Warns about standby pools that are never used, because no address of an earlier pool has a monitor."""
    references = sorted(domain.pools, key=lambda ref: ref.serial)
    pools = [config.pools[ref.pool] for ref in references]
    serving = [pool for pool in pools if pool.enabled and _enabled_addresses(pool, config)]
    for index, pool in enumerate(serving[:-1]):
        if all(map(_is_always_up, _enabled_addresses(pool, config))):
            standbys = tuple(standby.name for standby in serving[index + 1 :])
            yield FieldProblem("pools", Reason("standby_pools_never_used", name=pool.name, standbys=standbys))
            return


def _enabled_addresses(pool: Pool, config: Config) -> list[Address]:
    """The enabled addresses of a pool, ordered by serial."""
    references = sorted(pool.addresses, key=lambda ref: ref.serial)
    addresses = [config.addresses[ref.address] for ref in references]
    return [address for address in addresses if address.enabled]


def _is_always_up(address: Address) -> bool:
    return address.mode == "auto" and not address.monitors
