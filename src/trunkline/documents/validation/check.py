"""Checks that documents fit together: references exist, types match, and no name is used twice.

Some names are refused in new documents only: stores may contain them, and stay readable.
"""

import re
from collections.abc import Collection, Container, Iterable, Iterator, Mapping, Sequence
from itertools import chain

from trunkline.documents.access_domain import ANSWERS_WITH, AccessDomain, OncePerSettings, SteeringSettings
from trunkline.documents.config import Config, Key
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.containers.index import in_order
from trunkline.documents.document import Document
from trunkline.documents.field_problem import (
    FieldProblem,
    FieldProblems,
    MissingLine,
    MissingReference,
    duplicate_members,
    missing,
    run_rule,
)
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.line import CustomLine
from trunkline.documents.line_names import is_state
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.monitors.monitor import Location, Monitor
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.reference import MonitorReference, Share
from trunkline.documents.settings import Settings
from trunkline.documents.silence import Silence
from trunkline.documents.team import Team
from trunkline.documents.validation.team_rules import team_problems
from trunkline.documents.values.dns_name import TYPOGRAPHIC_QUOTES, host_in_url
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.documents.values.ip_text import is_address
from trunkline.documents.zones.rules import CnameCycles, alias_loops, check_zone_rules, cname_cycles, cname_targets
from trunkline.documents.zones.secondary_zone import zone_problems
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Problem
from trunkline.policies import all_policies, find_policy
from trunkline.reasons.reason import Reason

MAX_SUGGESTIONS = 5
"""Similar names are suggested only for the first few problems: searching them for thousands would take minutes."""

MAX_LIST_LENGTH = 65_535
"""The engine stores positions of pools and addresses in 16 bits, so the settings cannot allow longer lists."""

KINDS_AFFECTING_ALL = (Zone.kind, CustomLine.kind, Settings.kind, ContactGroup.kind, Team.kind)
"""After a change of one of these kinds, all documents are checked, because no index says which documents it
affects. Access domains have no reference to their zone, the limits in the settings apply to every document, and
references to custom lines, contact groups and teams are not indexed."""

_INVISIBLE = re.compile("[\x00-\x1f\x7f-\x9f\u00ad\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff]")
"""Control, invisible and bidirectional characters. Joiners (U+200C, U+200D) are allowed, because some scripts need
them."""

DOT_SEGMENTS = (".", "..")
"""Browsers and HTTP clients remove these from the path of a URL (RFC 3986 section 5.2.4)."""

_IN_QUOTES = re.compile(f"{TYPOGRAPHIC_QUOTES.pattern}(.+){TYPOGRAPHIC_QUOTES.pattern}")

_PLAIN_DOMAIN_NAME = re.compile(r"(?:\*\.)?[a-z0-9_.-]*[a-z]")
"""Matches most valid domain names, but no URL, IP address or misplaced wildcard."""


def check(config: Config, known_lines: Container[str], changed: Collection[Key] | None = None) -> list[Problem]:
    """Every problem between the documents of a config. `known_lines` are the codes of the built-in lines.

    If `changed` is given, only the documents that these changes can affect are checked. The source of each problem is
    the document's kind and key, as in "pool Global", because the document's file is not known at this point.
    """
    problems: list[Problem] = []
    once_per_settings = OncePerSettings()
    cycles = cname_cycles(config)
    has_teams = bool(config.teams)
    for document in _affected(config, changed):
        for problem in run_rule(_problems_of, document, config, known_lines, once_per_settings, cycles):
            if isinstance(problem, MissingReference) and len(problems) < MAX_SUGGESTIONS:
                problem = problem.with_suggestion()
            problems.append(problem.at(f"{document.kind} {document.key}"))
        if has_teams or vars(document).get("team"):
            problems += [problem.at(f"{document.kind} {document.key}") for problem in team_problems(document, config)]
    return problems


def refused_names(documents: Iterable[Document], before: Mapping[tuple[str, str], Document]) -> list[Problem]:
    """Problems in the names of new documents, and in new or changed query names of monitors. `before` has the stored
    documents."""
    problems: list[Problem] = []
    for document in documents:
        stored = before.get((document.kind, document.key))
        if stored is None and not _has_plain_name(document):
            for reason in _name_problems(document):
                problems.append(Problem(f"{document.kind} {document.key}", "name", reason))
        query_name = getattr(document, "query_name", None) if document.kind == Monitor.kind else None
        if query_name and query_name != getattr(stored, "query_name", None):
            for reason in _domain_name_problems(query_name):
                problems.append(Problem(f"{document.kind} {document.key}", "query_name", reason))
    return problems


def _has_plain_name(document: Document) -> bool:
    """A quick test that most names pass. A name that passes has no problems."""
    name = document.name
    if document.kind in ("access_domain", "zone"):
        return _PLAIN_DOMAIN_NAME.fullmatch(name) is not None
    return name.isascii() and name.isprintable() and name not in DOT_SEGMENTS


def invisible_characters(name: str) -> Iterator[Reason]:
    """Yields a reason if the name has an invisible character, because users could not type such a name."""
    if invisible := _INVISIBLE.search(name):
        reason = Reason("invisible_character", given=repr(name), character=f"U+{ord(invisible[0]):04X}")
        visible_name = _INVISIBLE.sub("", name)
        yield reason.with_remedy(Reason("write", name=visible_name)) if visible_name else reason


def _problems_of(
    document: Document,
    config: Config,
    known_lines: Container[str],
    once_per_settings: OncePerSettings,
    cycles: CnameCycles,
) -> Iterable[FieldProblem]:
    """The problems between this document and others. Kinds that are not listed here cannot have any."""
    match document:
        case Address():
            return _address_problems(document, config)
        case Pool():
            return _pool_problems(document, config, known_lines)
        case AccessDomain():
            targets = once_per_settings(cname_targets, document, config)
            steering_problems = once_per_settings(_steering_problems, document, config, known_lines)
            name_problems = _public_name_problems(document, config) if document.public_names else ()
            return chain(steering_problems, name_problems, check_zone_rules(document, config, targets, cycles))
        case Zone():
            return chain(zone_problems(document), alias_loops(document, cycles))
        case Monitor():
            return _monitor_problems(document, config)
        case Location():
            return _unknown_lines("lines", document.lines, config, known_lines)
        case CustomLine() if document.name in known_lines and not is_state(document.name):
            return [FieldProblem("name", Reason("system_line", name=document.name))]
        case Override() if document.name not in config.addresses:
            # `apply --prune` keeps overrides, so the address may have been deleted on purpose.
            alternative = Reason("or_clear_override", name=document.name)
            return [_missing_address("name", document.name, config, alternative)]
        case Maintenance() if document.name not in config.addresses:
            alternative = Reason("or_delete_maintenance", name=document.name)
            return [_missing_address("name", document.name, config, alternative)]
        case Maintenance() if document.time_zone and not document.zone:
            return [FieldProblem("time_zone", Reason("unknown_time_zone", name=document.time_zone))]
        case Silence(of_name=True):
            return [FieldProblem("name", Reason("silence_is_ambiguous"))] if document.name in config.addresses else ()
        case Silence() if document.name not in config.addresses:
            alternative = Reason("or_end_silence", name=document.name)
            return [_missing_address("name", document.name, config, alternative)]
        case Settings():
            return _settings_problems(document, config)
    return ()


def _public_name_problems(domain: AccessDomain, config: Config) -> FieldProblems:
    """A name that users type can have only one CNAME record, so it leads to one name."""
    for index, name in enumerate(domain.public_names):
        field = f"public_names.{index}"
        owners = {config.access_domains[key].name for key in config.domains_of_public_name[name]}
        if reason := next(_domain_name_problems(name), None):
            yield FieldProblem(field, reason)
        elif "*" in name.removeprefix("*."):
            yield FieldProblem(field, Reason("misplaced_wildcard", name=name))
        elif others := owners - {domain.name}:
            yield FieldProblem(field, Reason("public_name_taken", name=name, other=min(others)))


def _settings_problems(settings: Settings, config: Config) -> FieldProblems:
    if settings.alerts.time_zone and not settings.alerts.zone:
        yield FieldProblem("alerts.time_zone", Reason("unknown_time_zone", name=settings.alerts.time_zone))
    yield from _missing_references("alert_groups", "contact_group", settings.alert_groups or (), config.contact_groups)
    yield from settings.sign_in.problems()
    for index, rule in enumerate(settings.sign_in.groups):
        if rule.team and rule.team not in config.teams:
            yield missing(f"sign_in.groups.{index}.team", "team", rule.team, config.teams)


def _monitor_problems(monitor: Monitor, config: Config) -> FieldProblems:
    yield from monitor.problems()
    yield from _missing_references("places", "place", monitor.places, config.location_documents)
    referrers = config.addresses_of_monitor.get(monitor.name, ())
    yield from _above_limit("", len(referrers), "references_per_monitor", config)


def _address_problems(address: Address, config: Config) -> Iterable[FieldProblem]:
    referrers = config.pools_of_address.get(address.name, ())
    limit_problems = _above_limit("", len(referrers), "references_per_address", config)
    return chain(_task_list_problems(address, config), limit_problems) if address.monitors else limit_problems


def _task_list_problems(address: Address, config: Config) -> FieldProblems:
    """Problems in the monitors of an address. A monitor may be listed twice, but only with different ports."""
    tasks: list[tuple[str, int | None]] = []
    for index, ref in enumerate(address.monitors):
        monitor = config.monitors.get(ref.monitor)
        tasks.append((ref.monitor, monitor.port_for(ref.port) if monitor else ref.port))
        if monitor is None:
            yield missing(f"monitors.{index}.monitor", "monitor", ref.monitor, config.monitors)
        else:
            yield from _task_problems(f"monitors.{index}", ref, monitor, address)
    yield from duplicate_members("monitors", "monitor", tasks)
    monitor_names = {name for name, _ in tasks}
    yield from _above_limit("monitors", len(monitor_names), "monitors_per_address", config)
    ports = {port for name, port in tasks if port and name in config.monitors}
    yield from _above_limit("monitors", len(ports), "ports_per_address", config)


def _task_problems(field: str, ref: MonitorReference, monitor: Monitor, address: Address) -> FieldProblems:
    """Problems that keep the monitor from checking this address: a missing or needless port, or another IP version."""
    if not monitor.takes_port and ref.port is not None:
        reason = Reason("monitor_without_port", monitor=ref.monitor, protocol=monitor.protocol)
        yield FieldProblem(f"{field}.port", reason)
    if monitor.takes_port and monitor.port_for(ref.port) is None:
        yield FieldProblem(f"{field}.port", Reason("port_missing", monitor=ref.monitor, protocol=monitor.protocol))
    checked_type = endpoint_type(ref.endpoint or address.endpoint)
    if checked_type != "domain" and monitor.ip_version not in (None, checked_type):
        reason = Reason("other_ip_version", monitor=ref.monitor, version=monitor.ip_version, type=checked_type)
        yield FieldProblem(f"{field}.endpoint" if ref.endpoint else f"{field}.monitor", reason)


def _pool_problems(pool: Pool, config: Config, known_lines: Container[str]) -> FieldProblems:
    yield from duplicate_members("addresses", "address", [(ref.address, None) for ref in pool.addresses])
    address_by_endpoint: dict[str, str] = {}
    for index, ref in enumerate(pool.addresses):
        field = f"addresses.{index}.address"
        address = config.addresses.get(ref.address)
        if address is None:
            yield _missing_address(field, ref.address, config)
            continue
        if mismatch := _type_mismatch(address, pool):
            yield FieldProblem(field, mismatch)
        first_address = address_by_endpoint.setdefault(address.endpoint, ref.address)
        if first_address != ref.address:
            reason = Reason("same_endpoint", name=ref.address, endpoint=address.endpoint, other=first_address)
            yield FieldProblem(field, reason)
    yield from _above_limit("addresses", len(pool.addresses), "addresses_per_pool", config)
    referrers = config.domains_of_pool.get(pool.name, ())
    yield from _above_limit("", len(referrers), "references_per_pool", config)
    yield from _line_problems("addresses", pool.addresses, config, known_lines)


def _type_mismatch(address: Address, pool: Pool) -> Reason | None:
    """Why an address cannot be in a pool of this type; None if it can."""
    if address.flatten:
        return Reason("flattened_in_domain_pool", name=address.name) if pool.type == "domain" else None
    if address.type == pool.type:
        return None
    if address.type == "domain":
        return Reason("name_in_ip_pool", name=address.name, wanted=pool.type)
    # The message mentions a default type, because the operator may have forgotten to set the pool's type.
    default_type = pool.type if pool.type == Pool.model_fields["type"].default else None
    return Reason("address_of_other_type", name=address.name, type=address.type, wanted=pool.type, default=default_type)


def _steering_problems(domain: SteeringSettings, config: Config, known_lines: Container[str]) -> FieldProblems:
    yield from duplicate_members("pools", "pool", [(ref.pool, None) for ref in domain.pools])
    yield from _line_problems("pools", domain.pools, config, known_lines)
    wanted = ANSWERS_WITH[domain.type]
    needs_sites = find_policy(domain.policy).by_distance
    for index, ref in enumerate(domain.pools):
        pool = config.pools.get(ref.pool)
        if pool is None:
            yield missing(f"pools.{index}.pool", "pool", ref.pool, config.pools)
        elif pool.type not in wanted:
            reason = Reason("pool_of_other_type", name=ref.pool, held=pool.type, type=domain.type, wanted=wanted)
            yield FieldProblem(f"pools.{index}.pool", reason)
        elif needs_sites and pool.site is None:
            yield FieldProblem(f"pools.{index}.pool", Reason("pool_without_site", name=ref.pool, policy=domain.policy))
    yield from _mixed_type_problems(domain, config)
    yield from _missing_references("alert_groups", "contact_group", domain.alert_groups, config.contact_groups)
    yield from _above_limit("pools", len(domain.pools), "pools_per_access_domain", config)


def _mixed_type_problems(domain: SteeringSettings, config: Config) -> FieldProblems:
    """A policy that answers with several pools at once cannot combine IP addresses and a CNAME."""
    if len(domain.pools) < 2 or not find_policy(domain.policy).several:
        return
    pools = [(index, config.pools[ref.pool]) for index, ref in enumerate(domain.pools) if ref.pool in config.pools]
    cname_pools = [(index, pool.name) for index, pool in pools if pool.type == "domain"]
    ip_pools = [(index, pool.name) for index, pool in pools if pool.type != "domain"]
    if cname_pools and ip_pools:
        ip_index, ip_pool = ip_pools[0]
        cname_index, cname_pool = cname_pools[0]
        alternatives = tuple(
            name for name, policy in all_policies().items() if not (policy.several or policy.by_distance)
        )
        reason = Reason(
            "pools_of_two_types", policy=domain.policy, name=ip_pool, other=cname_pool, policies=alternatives
        )
        yield FieldProblem(f"pools.{max(ip_index, cname_index)}.pool", reason)


def _line_problems(field: str, shares: Iterable[Share], config: Config, known_lines: Container[str]) -> FieldProblems:
    for index, share in enumerate(shares):
        for code in share.lines:
            if code not in known_lines:  # rare; `_unknown_lines` then checks all lines of the member
                yield from _unknown_lines(f"{field}.{index}.lines", share.lines, config, known_lines)
                break


def _unknown_lines(field: str, codes: Iterable[str], config: Config, known_lines: Container[str]) -> FieldProblems:
    for number, code in enumerate(codes):
        if code not in known_lines and code not in config.lines:
            yield MissingLine(f"{field}.{number}", Reason("line_missing", name=code), code, config.lines)


def _missing_references(field: str, kind: str, names: Sequence[str], existing_names: Collection[str]) -> FieldProblems:
    for index, name in enumerate(names):
        if name not in existing_names:
            yield missing(f"{field}.{index}", kind, name, existing_names)


def _above_limit(field: str, count: int, setting: str, config: Config) -> Sequence[FieldProblem]:
    """A problem if `count` references exceed the limit named `setting`. An empty `field` means the whole document."""
    limit: int = getattr(config.settings.limits, setting)
    if count > MAX_LIST_LENGTH and field in ("pools", "addresses"):
        return [FieldProblem(field, Reason("list_too_long", field=field, count=count, limit=MAX_LIST_LENGTH))]
    if count > limit:
        return [FieldProblem(field, Reason(setting, count=count, limit=limit))]
    return ()


def _affected(config: Config, changed: Collection[Key] | None) -> Iterable[Document]:
    """The documents that the changes can affect, or all documents if `changed` is None."""
    if changed is None or any(kind in KINDS_AFFECTING_ALL for kind, _ in changed):
        return config.documents.values()
    keys = set(changed)
    affected = keys | config.dependents(key for key in keys if key[0] not in OPERATIONS)  # no rule reads those
    for key in keys:
        if key in config.documents:
            affected.update(_neighbours(config.documents[key]))
    for kind in (Maintenance.kind, Silence.kind):
        affected.update((kind, name) for name in config.of_kind(kind) if (Address.kind, name) in keys)
    return [config.documents[key] for key in in_order(affected) if key in config.documents]


def _neighbours(document: Document) -> Iterator[Key]:
    """The other documents to check after a change of this document.

    These are the documents that it refers to, because they may now have too many referrers. For an access domain, the
    access domains with the same name and any type are included too.
    """
    match document:
        case Address():
            yield from ((Monitor.kind, ref.monitor) for ref in document.monitors)
        case Pool():
            yield from ((Address.kind, ref.address) for ref in document.addresses)
        case AccessDomain():
            yield from ((Pool.kind, ref.pool) for ref in document.pools)
            yield from ((AccessDomain.kind, f"{document.name}/{type_}") for type_ in ANSWERS_WITH)


def _name_problems(document: Document) -> Iterator[Reason]:
    if not isinstance(document, AccessDomain | Zone):
        yield from invisible_characters(document.name)
        if document.name in DOT_SEGMENTS:
            yield Reason("dots_as_name", given=document.name)
        if quoted := _IN_QUOTES.fullmatch(document.name):
            yield Reason("name_in_quotes", given=document.name, remedy=Reason("write", name=quoted[1]))
        return
    yield from _domain_name_problems(document.name)
    if isinstance(document, AccessDomain) and "*" in document.name.removeprefix("*."):
        yield Reason("misplaced_wildcard", name=document.name)


def _domain_name_problems(name: str) -> Iterator[Reason]:
    name = name.removesuffix(".")
    if is_address(name):
        yield Reason("address_as_name", name=name)
    elif name and (host := host_in_url(name)):
        yield Reason("not_a_domain_name", given=name, remedy=Reason("write", name=host))


def _missing_address(field: str, name: str, config: Config, alternative: Reason | None = None) -> FieldProblem:
    """People read the names of servers everywhere, and so may write one in a file."""
    problem = missing(field, "address", name, config.addresses, alternative)
    if meant := sorted(address.name for server in config.servers.named(name) for address in server.addresses):
        remedy = Reason("write_address_of_server", name=name, names=tuple(map(repr, meant[:4])))
        return FieldProblem(field, problem.reason.with_remedy(remedy))
    return problem
