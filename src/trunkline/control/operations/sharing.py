"""The changes that turn names with copies of pools into names that share them, and back. Neither moves users."""

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from itertools import chain, count

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.writes.prepare import key_of
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.editing.copies import CopyComparison
from trunkline.documents.editing.rename import with_new_names
from trunkline.documents.editing.sharing import Share, Unshare
from trunkline.documents.editing.unused import left_unused
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.monitors.host import host_for, port_suffix
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.node_documents import ActiveMember, LastGood, Ranking, list_name
from trunkline.documents.pool import Address, Pool
from trunkline.documents.secrets import without_secrets
from trunkline.errors import DocumentError, NotFound, Problem
from trunkline.health.availability import Availability
from trunkline.health.web.unexpected_status import named_servers
from trunkline.impact.problems.unwatched_names import likely_names, unwatched_domains, where_asked
from trunkline.impact.typed_names import name_behind, typed_name, typed_names
from trunkline.reasons.reason import Reason
from trunkline.scenarios.scenario import build_document
from trunkline.scenarios.way_in import alias_of, label_of

MAX_NAME_LENGTH = 128


def failing_addresses(availability: Availability) -> set[str]:
    """The addresses that are out of the answers for some users."""
    return {name for name, status in availability.addresses.items() if not status.available or status.is_split}


def share(request: Share, failing: Container[str]) -> ConfigChange:
    """Names that differ are left, each with a warning. If that is true of all given names, the change is refused.

    Names that share the pools already, and are not watched, get their `public_names`.
    """
    ignored = ["team"] if request.names else []
    ignored += ["monitors"] if request.drop_checks else []

    def derive(present: Config) -> Draft:
        originals = _domains(request.pools_of, present)
        names = [_domains(name, present)[0].name for name in request.names] or _on_same_servers(originals, present)
        changed: list[Document] = []
        left = []
        users_of_host = _users_by_host(present)
        for name in dict.fromkeys(names):
            copies = [domain for domain in present.domains_named(name) if not _uses_only(domain, originals)]
            comparison = CopyComparison(present, failing, ignored)
            if cause := next(_differences(copies, originals, comparison), None):
                left.append(Problem(typed_name(name, present), "", Reason("copy_left", cause=cause)))
            elif copies:
                public_names = _public_names(name, users_of_host, present)
                moves_alone = any(domain.fail_over_alone for domain in (*copies, *originals))
                fields = {"public_names": public_names, "fail_over_alone": moves_alone}
                stating = [domain.model_copy(update=fields) for domain in copies]
                changed += _repointed([*stating, *_states_of(copies, present)], comparison.originals)
        unwatched = _unwatched(names, originals, present, of_any_team=bool(request.names))
        named = [_with_likely_names(domain, present) for domain in unwatched]
        if request.names and left and not (changed or named):
            raise DocumentError(left)
        return _draft([*changed, *named], present, [*left, *_warn_of_guesses(named, present)])

    return ConfigChange(derive, reason=str(Reason("change_shared", name=request.pools_of)), covers_all=True)


def _unwatched(
    names: Iterable[str], originals: Sequence[AccessDomain], config: Config, *, of_any_team: bool
) -> list[AccessDomain]:
    wanted = set(names)
    team = config.team_of(originals[0])
    domains = (domain for domain in unwatched_domains(config) if domain.name in wanted)
    sharing = (domain for domain in domains if _uses_only(domain, originals))
    return [domain for domain in sharing if of_any_team or config.team_of(domain) == team]


def _with_likely_names(domain: AccessDomain, config: Config) -> AccessDomain:
    return domain.model_copy(update={"public_names": likely_names(domain.name, config)})


def _warn_of_guesses(named: Sequence[AccessDomain], config: Config) -> Iterator[Problem]:
    if named:
        names = named_servers({*domain.public_names for domain in named})
        yield Problem("", "", Reason("public_names_guessed", names=names))
        if (note := where_asked(named, config)).code != "names_asked":
            yield Problem("", "", note)


def _domains(given: str, config: Config) -> list[AccessDomain]:
    domains = config.domains_named(name_behind(given, config))
    if not any(domain.pools for domain in domains):
        raise NotFound(Reason("name_without_servers", name=given))
    return domains


def _on_same_servers(domains: Sequence[AccessDomain], config: Config) -> list[str]:
    endpoints = {address.endpoint for address in config.addresses_of(domains)}
    addresses = [key_of(address) for address in config.addresses.values() if address.endpoint in endpoints]
    return sorted(_names_using(addresses, config))


def _names_using(keys: Iterable[Key], config: Config) -> set[str]:
    return {config.access_domains[key].name for key in config.dependent_names(keys).get(AccessDomain.kind, ())}


def _uses_only(domain: AccessDomain, originals: Sequence[AccessDomain]) -> bool:
    return set(domain.settings.pool_names) <= {*other.settings.pool_names for other in originals}


def _differences(
    copies: Sequence[AccessDomain], originals: Sequence[AccessDomain], comparison: CopyComparison
) -> Iterator[Reason]:
    by_type = {domain.type: domain for domain in originals}
    for copy in copies:
        if original := by_type.get(copy.type):
            yield from comparison.differences(copy, original)
        else:
            yield Reason("copy_has_other_type", name=originals[0].name, type=copy.type)


def _users_by_host(config: Config) -> dict[str, set[str]]:
    """The names whose checks ask for each host."""
    monitors: dict[str, list[Key]] = {}
    for monitor in config.monitors.values():
        if host := _host_of(monitor):
            monitors.setdefault(host, []).append(key_of(monitor))
    return {host: _names_using(keys, config) for host, keys in monitors.items()}


def _public_names(name: str, users_of_host: Mapping[str, set[str]], config: Config) -> tuple[str, ...]:
    """What users type. Until now, only the name's own monitor may have known that."""
    domains = config.domains_named(name)
    known = typed_names(name, config)
    if known != (name,) or any(domain.public_names for domain in domains):
        return known
    for host in filter(None, map(_host_of, config.monitors_of(domains))):
        alias = alias_of(name, "", host)
        if alias and users_of_host[host] == {name} and not config.domains_named(name_behind(alias, config)):
            return (alias,)
    return known


def _host_of(monitor: Monitor) -> str | None:
    return monitor.host if isinstance(monitor, WebMonitor) else None


def unshare(request: Unshare, failing: Container[str]) -> ConfigChange:
    """The copies get the drains, maintenance and silences of the shared addresses, and their active members."""

    def derive(present: Config) -> Draft:
        domains = _domains(request.name, present)
        typed = likely_names(domains[0].name, present)[0]
        if cause := next(_obstacles(request, domains, present, failing), None):
            raise DocumentError([Problem(typed, "", cause)])
        pools = present.pools_of(domains)
        addresses = present.addresses_of(domains)
        monitors = [_asking_for(monitor, typed, request.path) for monitor in present.monitors_of(domains)]
        shared: list[Document] = [*monitors, *addresses, *pools]
        new_names = _names_of_copies(shared, domains[0].name, present)
        team = present.team_of(domains[0])
        copies = [old.model_copy(update={"name": new_names[key_of(old)], "team": team}) for old in shared]
        states = _states_of([*domains, *pools, *addresses], present)
        is_sticky = any(domain.sticky for domain in domains) or any(pool.sticky for pool in pools)
        warnings = [Problem(typed, "", Reason("copy_is_sticky"))] if is_sticky else []
        return _draft(_repointed([*copies, *domains, *states], new_names), present, warnings)

    return ConfigChange(derive, reason=str(Reason("change_unshared", name=request.name)), covers_all=True)


def _obstacles(
    request: Unshare, domains: Sequence[AccessDomain], config: Config, failing: Container[str]
) -> Iterator[Reason]:
    addresses = config.addresses_of(domains)
    monitors = config.monitors_of(domains)
    if _names_using(map(key_of, addresses), config) <= {domains[0].name}:
        yield Reason("has_own_checks")
    if request.path and not any(isinstance(monitor, WebMonitor) for monitor in monitors):
        yield Reason("path_without_web_check")
    for monitor in monitors:
        if (team := config.team_of(domains[0])) != monitor.team and without_secrets(monitor) != monitor:
            yield Reason("shared_monitor_with_secret", name=monitor.name, team=team)
    checked = (address.name for address in addresses if address.enabled and address.mode == "auto")
    if down := [name for name in checked if name in failing and name not in config.overrides]:
        yield Reason("unshare_while_down", names=tuple(config.servers.names(down)))


def _asking_for(monitor: Monitor, typed: str, path: str | None) -> Document:
    if not isinstance(monitor, WebMonitor):
        return monitor
    fields = monitor.without_defaults()
    if host := host_for(typed):
        fields["host"] = host + port_suffix(monitor.host)
        fields.pop("tls_name", None)
    return build_document("monitors", **{**fields, "path": path or monitor.path})


def _names_of_copies(documents: Sequence[Document], name: str, config: Config) -> dict[Key, str]:
    """Free names that begin with the label of `name`: "pay Mobile 1" for "www Mobile 1"."""
    first_words = {document.name.partition(" ")[0] for document in documents}
    old_prefix = f"{min(first_words)} " if len(first_words) == 1 else ""
    label = label_of(name)
    labels = chain((label, typed_name(name, config).replace("*", "any")), (f"{label}-{number}" for number in count(2)))
    while True:
        prefix = next(labels)
        new_names = {key_of(old): f"{prefix} {old.name.removeprefix(old_prefix)}" for old in documents}
        if too_long := [old for (_, old), new in new_names.items() if len(new) > MAX_NAME_LENGTH]:
            raise DocumentError([Problem(name, "", Reason("name_of_copy_too_long", name=too_long[0]))])
        if not any((kind, new) in config.documents for (kind, _), new in new_names.items()):
            return new_names


def _states_of(documents: Iterable[Document], config: Config) -> list[Document]:
    """What operators have ordered for these addresses, and what nodes remember of these pools and access domains."""
    keys: list[Key] = []
    for document in documents:
        if isinstance(document, Address):
            keys += [(kind, document.name) for kind in OPERATIONS]
        else:
            keys += [(model.kind, list_name(document.kind, document.key)) for model in (ActiveMember, Ranking)]
            keys.append((LastGood.kind, document.key))
    return [config.documents[key] for key in keys if key in config.documents]


def _repointed(documents: Iterable[Document], new_names: Mapping[Key, str]) -> list[Document]:
    return [with_new_names(document, new_names) for document in documents]


def _draft(changed: Sequence[Document], present: Config, warnings: Sequence[Problem]) -> Draft:
    """Writes these objects, and deletes what is then unused. An undo needs the active members of deleted pools."""
    unused = left_unused(present, changed)
    pools = [present.pools[name] for kind, name in unused if kind == Pool.kind]
    deleted = [*unused, *map(key_of, _states_of(pools, present))]
    return Draft(carried_over=changed, deleted=deleted, warnings=tuple(warnings))
