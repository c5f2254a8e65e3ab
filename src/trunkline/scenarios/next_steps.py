"""What is left to do after a scenario, and the records to add at the present DNS provider."""

from collections.abc import Iterator

from trunkline.documents.values.dns_name import with_parents
from trunkline.reasons.reason import Reason
from trunkline.reasons.shell import shell_arguments
from trunkline.scenarios.scenario import Custom, Scenario
from trunkline.scenarios.server_scenario import ServerScenario
from trunkline.scenarios.way_in import alias_of, cname_record, delegation_records, is_whole_domain, parent_of


def next_steps(scenario: Scenario, zone: str, *, is_new_zone: bool) -> tuple[str, ...]:
    """What the user should do next, with one sentence for each step.

    `zone` contains the access domain.
    """
    steps = []
    first, *others = scenario.names
    if isinstance(scenario, Custom) and not scenario.pools_of:
        key = f"{first}/{scenario.type}"
        steps.append(f"{key} has no pools yet, so the records of its zone answer: declare pools and apply them")
    if others and not scenario.enable:
        steps.append(f"the names are disabled: `trunkline enable {shell_arguments(first, *others)}` enables them")
    elif not scenario.enable:
        key = first if scenario.pools_of or len(scenario.types) > 1 else f"{first}/{scenario.types[0]}"
        steps.append(f"{key} is disabled: `trunkline enable {shell_arguments(key)}` enables it")
    if is_new_zone:
        steps += _delegation_steps(scenario, zone)
    steps.append(_cname_step(scenario, zone))
    return tuple(steps)


def provider_records(scenario: Scenario, zone: str, *, is_new_zone: bool) -> tuple[str, ...]:
    """The records to add at the present DNS provider. They never delegate a whole domain, or a zone whose name servers
    resolvers could not find."""
    records = []
    if is_new_zone and scenario.nameservers_without_address:
        return ()
    if is_new_zone and not is_whole_domain(zone):
        records += delegation_records(zone, scenario.zone_nameservers, scenario.glue)
    awaits_move = is_new_zone and is_whole_domain(zone)
    for name, alias in _aliases(scenario, zone).items():
        if not is_whole_domain(alias) and not awaits_move:
            records.append(cname_record(alias, name))
    return tuple(records)


def _aliases(scenario: Scenario, zone: str) -> dict[str, str]:
    """For each access domain, the name that needs a CNAME record for it, if one is known."""
    host = scenario.host if isinstance(scenario, ServerScenario) else None
    aliases = {name: typed or alias_of(name, zone, host or "") for name, typed in scenario.names.items()}
    return {name: alias for name, alias in aliases.items() if alias not in ("", name)}


def _delegation_steps(scenario: Scenario, zone: str) -> Iterator[str]:
    if servers_without_address := scenario.nameservers_without_address:
        names = ", ".join(servers_without_address)
        yield f"add A records for {names} to the zone {zone}: resolvers answer SERVFAIL without them"
    if is_whole_domain(zone):
        yield str(Reason("whole_domain", zone=zone))
        return
    if outside := tuple(server for server in scenario.zone_nameservers if zone not in with_parents(server)):
        yield str(Reason("nameservers_outside", names=outside, zone=zone))
    servers = ", ".join(scenario.zone_nameservers)
    yield (
        f"at the DNS provider of {parent_of(zone)}, delegate {zone} to {servers}; "
        f"`trunkline zone check {shell_arguments(zone)}` then tests it"
    )


def _cname_step(scenario: Scenario, zone: str) -> str:
    aliases = _aliases(scenario, zone)
    if aliases and len(scenario.names) > 1:
        return "last, replace the records of each name with its CNAME record: this moves its users"
    alias = aliases.get(scenario.name)
    if not alias:
        record = cname_record("www.shop.example", scenario.name)
        return f"to use it for a name that is hosted elsewhere, add a record to its zone: {record}"
    if is_whole_domain(alias):
        return str(Reason("apex_without_cname", name=alias))
    return f"last, replace the records of {alias} with a CNAME record for {scenario.name}: this moves its users"
