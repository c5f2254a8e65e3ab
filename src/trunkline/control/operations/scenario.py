"""The change that sets up a preset scenario: it writes all its objects at once, if none of them exists yet."""

import re
from collections.abc import Container, Iterator, Sequence

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.delegation.check import addresses_in_zone
from trunkline.control.teams.assignment import with_teams
from trunkline.control.writes.prepare import key_of
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Pool
from trunkline.documents.values.dns_name import parse_name, with_parents
from trunkline.documents.zones.move_rules import listed_nameservers
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Problem
from trunkline.impact.gaps.name_servers import public_address
from trunkline.impact.problems.unwatched_names import where_asked
from trunkline.reasons.reason import Reason
from trunkline.results.nodes import Member
from trunkline.scenarios.later_ipv6 import beside_ipv4
from trunkline.scenarios.next_steps import next_steps, provider_records
from trunkline.scenarios.notes import notes_on
from trunkline.scenarios.scenario import Scenario
from trunkline.scenarios.server_names import with_server_names
from trunkline.scenarios.server_scenario import ServerScenario
from trunkline.scenarios.way_in import address_type, is_whole_domain, name_in_zone, small_zone

NAME_SERVER_FIELDS = ("nameservers", "nameserver_addresses")

_LABEL = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")


def with_name_servers(
    scenario: Scenario, given: Container[str], config: Config, nodes: Sequence[Member]
) -> tuple[Scenario, tuple[str, ...]]:
    """The scenario with the nodes as the name servers of its new zone, unless others are among the `given` parameters.

    Also returns notes: that given name servers are not used, why the nodes are not, or that they lack IPv4.
    """
    is_given = any(field in given for field in NAME_SERVER_FIELDS)
    if not scenario.zone or scenario.zone in config.zones:
        zone = config.zones[scenario.zone] if scenario.zone else config.zone_of(scenario.name)
        if zone and is_given and not _has_name_servers(zone, scenario):
            return scenario, (str(Reason("name_servers_not_used", zone=zone.name)),)
        return scenario, ()
    if is_given or scenario.nameserver_addresses:  # the example has its own
        return scenario, ()
    if unknown := tuple(node.name for node in nodes if not public_address(node)):
        return scenario, (str(Reason("public_addresses_unknown", nodes=unknown)),) if len(nodes) > 1 else ()
    name_by_address = {public_address(node): node.name for node in nodes}  # nodes may share a load balancer
    addresses = tuple(name_by_address)
    labels = list(name_by_address.values())
    if len(labels) == 1 or not all(map(_LABEL.fullmatch, labels)):
        labels = [f"ns{number}" for number in range(1, len(labels) + 1)]
    servers = tuple(f"{label}.{scenario.zone}" for label in labels)
    lacks_ipv4 = all(address_type(address) == "AAAA" for address in addresses)
    gap = Reason("gap_no_ipv4_name_server", zone=scenario.zone).with_remedy(Reason("close_no_ipv4_name_server"))
    notes = (str(gap),) if lacks_ipv4 else ()
    return scenario.model_copy(update={"nameservers": servers, "nameserver_addresses": addresses}, deep=True), notes


def _has_name_servers(zone: Zone, scenario: Scenario) -> bool:
    """Whether the zone already has the name servers and addresses that the scenario names."""
    if set(scenario.zone_nameservers) != set(listed_nameservers(zone)):
        return False
    return all(address in addresses_in_zone(zone, parse_name(server)) for server, address in scenario.glue)


def set_up(scenario: Scenario, teams: Sequence[str] = ()) -> ConfigChange:
    """The change that creates the objects of the scenario.

    A zone that already exists stays as it is, and a name that has only IPv4 can get IPv6. If any other object exists,
    the change is refused with DocumentError.
    `teams` are the caller's teams. The objects go to the team that owns the scenario's name, or else to the first team.
    """

    def derive(present: Config) -> Draft:
        name_owner = present.name_owners.team_of(scenario.name)
        new_teams = [name_owner] if name_owner and name_owner in teams else teams[:1]
        planned = with_server_names(scenario.documents(present.zones), present, next(iter(new_teams), None))
        created, paired = beside_ipv4(scenario, planned, present)
        if problems := list(_problems(present, scenario, created)):
            raise DocumentError(problems)
        created = [document for document in created if key_of(document) not in present.documents]
        documents = *created, *paired
        new_documents = [document for document in documents if document != present.documents.get(key_of(document))]
        return Draft(put=with_teams(new_documents, present, new_teams))

    return ConfigChange(derive, reason=str(Reason("change_scenario", name=scenario.code)))


def remaining_steps(config: Config, scenario: Scenario, created: Sequence[Document]) -> tuple[str, ...]:
    """What the operator still has to do after these objects of the scenario were created."""
    zone, is_new_zone = _zone(config, scenario, created)
    return next_steps(scenario, zone, is_new_zone=is_new_zone)


def records_to_add(config: Config, scenario: Scenario, created: Sequence[Document]) -> tuple[str, ...]:
    """The records that the operator has to add at the present DNS provider."""
    zone, is_new_zone = _zone(config, scenario, created)
    return provider_records(scenario, zone, is_new_zone=is_new_zone)


def _zone(config: Config, scenario: Scenario, created: Sequence[Document]) -> tuple[str, bool]:
    """The name of the scenario's zone, and whether that is among the created objects."""
    if new_zones := [document.name for document in created if isinstance(document, Zone)]:
        return new_zones[0], True
    hosted = config.zone_of(scenario.name)
    return hosted.name if hosted else "", False


def notes(config: Config, scenario: Scenario, created: Sequence[Document]) -> tuple[str, ...]:
    """What the operator should know about the created objects of a scenario, which `config` may contain already."""
    reasons = list(notes_on(Config.of(created), config.changed(created, (), config.revision)))
    if scenario.check:  # the user has just typed that URL
        reasons = [reason for reason in reasons if reason.code != "checks_ask_for"]
    domains = [domain for domain in created if isinstance(domain, AccessDomain) and domain.public_names]
    if scenario.pools_of:
        reasons.append(Reason("shares_checks", name=scenario.pools_of))
        if domains:
            reasons.append(where_asked(domains, config))
    elif len(scenario.names) > 1:
        host = next((getattr(new, "host", None) for new in created if isinstance(new, Monitor)), None)
        reasons += Reason("names_share_check", host=host), where_asked(domains, config)
        reasons = [reason for reason in reasons if reason.code not in ("checks_ask_for", "names_asked")]
    ipv4 = config.access_domains.get(f"{scenario.name}/A")
    if ipv4 and isinstance(scenario, ServerScenario) and scenario.all_down not in (None, ipv4.all_down):
        reasons.append(Reason("all_down_not_changed", name=ipv4.key, setting=f"all_down={scenario.all_down}"))
    return tuple(map(str, reasons))


def _zone_remedy(given: str, scenario: Scenario) -> Reason:
    """How to get a zone for the name, without taking its domain from the present provider."""
    if is_whole_domain(given):
        return Reason("move_domain", name=given)
    zone = small_zone(given)
    name = name_in_zone(given, zone)
    if name == given:
        return Reason("create_zone", name=zone)
    is_web = isinstance(scenario, ServerScenario) and scenario.protocol in ("http", "https")
    return Reason(
        "use_small_zone", name=name, zone=zone, host=host_for(given) if is_web and not scenario.check else None
    )


def _problems(config: Config, scenario: Scenario, documents: Sequence[Document]) -> Iterator[Problem]:
    for name in scenario.names:
        if not (scenario.zone in with_parents(name) or config.zone_of(name)):
            yield scenario.problem("zone", Reason("no_zone", name=name, remedy=_zone_remedy(name, scenario)))
    zones = [*config.zones.values(), *(document for document in documents if isinstance(document, Zone))]
    zone_by_name_server = {name: zone.name for zone in zones for name in listed_nameservers(zone)}
    for name in scenario.names:
        if zone := zone_by_name_server.get(name):
            yield scenario.problem("name", Reason("name_of_name_server", name=name, zone=zone))
    own_pool_names = scenario.pool_names if isinstance(scenario, ServerScenario) else ()
    taken = [new for new in documents if key_of(new) in config.documents and not isinstance(new, Zone)]
    taken_domains: list[Document] = [document for document in taken if isinstance(document, AccessDomain)]
    for document in taken_domains or taken:  # no other prefix helps if the name exists
        name_taken = Reason("name_taken", noun=document.kind.replace("_", " "), name=document.key)
        if isinstance(document, AccessDomain):
            remedy = Reason("change_or_delete", kind=document.kind, name=document.key)
            yield scenario.problem("name", name_taken.with_remedy(remedy))
        elif document.kind == Pool.kind and document.name in own_pool_names:
            yield scenario.problem("pool_names", name_taken.with_remedy(Reason("choose_pool_name")))
        else:
            yield scenario.problem("prefix", name_taken.with_remedy(Reason("choose_prefix")))
