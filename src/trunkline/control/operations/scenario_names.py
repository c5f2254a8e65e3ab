"""Fits a scenario to the configuration: where its names are hosted, what users type, and how its objects are named."""

from trunkline.control.writes.prepare import key_of
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.values.dns_name import with_parents
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError
from trunkline.impact.typed_names import name_behind
from trunkline.reasons.reason import Reason
from trunkline.scenarios.later_ipv6 import beside_ipv4
from trunkline.scenarios.pools_of import sharing_domains
from trunkline.scenarios.scenario import Custom, Scenario
from trunkline.scenarios.server_scenario import ServerScenario
from trunkline.scenarios.servers_of import model_domains, with_servers
from trunkline.scenarios.way_in import alias_of, is_whole_domain, name_in_zone, small_zone


def fitted(scenario: Scenario, config: Config) -> Scenario:
    """The scenario as it is set up in this configuration. Each name in it may be one that users type. Raises
    DocumentError."""
    if scenario.pools_of:
        domains = _sharing(scenario, name_behind(scenario.pools_of, config), config)
        return scenario.model_copy(update={"name": domains[0].name}, deep=True).fitted(sharing_domains=domains)
    given = scenario.name
    name = _hosted_name(given, scenario, config)
    alias = _alias(name, scenario, config) if _host(scenario) else ""
    others = {_hosted_name(other, scenario, config) for other in scenario.more_names} - {name}
    if alias and _hosted_name(alias, scenario, config) in others:
        alias = alias_of(name, _zone_of(name, scenario, config), "") or name
    typed = given if name != given else alias
    # The checks of several names may ask for one host.
    is_own = typed and name_behind(typed, config) in (typed, name) and not config.domains_named(typed)
    scenario = scenario.model_copy(update={"name": name}, deep=True).fitted(public_names=(typed,) if is_own else ())
    if not isinstance(scenario, ServerScenario):
        return scenario
    if scenario.servers_of:
        scenario = with_servers(scenario, name_behind(scenario.servers_of, config), config)
    scenario = _with_free_label(scenario, typed or name, config)
    return _with_more_names(scenario, config) if others else scenario


def _with_more_names(scenario: Scenario, config: Config) -> Scenario:
    """The further names share the pools of the first, as if they were added later with `pools_of`. All must be new."""
    planned = config.changed(scenario.documents(config.zones), (), config.revision)
    later = Custom.model_construct(
        name=scenario.name, more_names=scenario.more_names, page=scenario.page, enable=scenario.enable
    )
    try:
        domains = _sharing(later, scenario.name, planned)
    except DocumentError as error:
        raise DocumentError([scenario.problem(problem.field, problem.reason) for problem in error.problems]) from None
    for domain in domains:
        if config.domains_named(domain.name):
            raise DocumentError([scenario.problem("name", Reason("one_of_names_exists", name=domain.name))])
    return scenario.fitted(sharing_domains=tuple(domain for domain in domains if domain.name != scenario.name))


def _sharing(scenario: Scenario, model: str, config: Config) -> tuple[Document, ...]:
    model_zones = [_zone_of(domain.name, scenario, config) for domain in model_domains(model, config)]
    public_names: dict[str, tuple[str, ...]] = {}
    for given in (scenario.name, *scenario.more_names):
        name = _hosted_name(given, scenario, config)
        if any(model_zones) and not _zone_of(name, scenario, config) and small_zone(name) not in with_parents(name):
            if is_whole_domain(name):
                raise DocumentError([scenario.problem("name", Reason("apex_without_cname", name=name))])
            # The target of a CNAME record can be in any zone, so a further domain needs no delegation.
            name = f"{name}.{model_zones[0]}"
        typed = given if name != given else _alias(name, scenario, config) or name
        stated = (domain.public_names for domain in config.domains_named(name) if domain.public_names)
        public_names[name] = next(stated, (typed,))
    return sharing_domains(scenario, model, public_names, config)


def _hosted_name(given: str, scenario: Scenario, config: Config) -> str:
    """The name of the access domain: www.gtm.example.com for www.example.com, if only gtm.example.com is hosted."""
    if _zone_of(given, scenario, config) or is_whole_domain(given):
        return given
    if (existing := name_behind(given, config)) != given:
        return existing
    zone = small_zone(given)
    return name_in_zone(given, zone) if zone == scenario.zone or zone in config.zones else given


def _zone_of(name: str, scenario: Scenario, config: Config) -> str:
    return next((zone for zone in with_parents(name) if zone == scenario.zone or zone in config.zones), "")


def _host(scenario: Scenario) -> str:
    return (scenario.host or "") if isinstance(scenario, ServerScenario) else ""


def _alias(name: str, scenario: Scenario, config: Config) -> str:
    return alias_of(name, _zone_of(name, scenario, config), _host(scenario))


def _with_free_label(scenario: ServerScenario, typed: str, config: Config) -> ServerScenario:
    """Objects are named after the first label, or after the whole name if another name has that label."""
    whole = scenario.fitted(label=typed.replace("*", "any"))
    own_pools = config.pools_of(config.domains_named(scenario.name))
    if any(pool.name.startswith(whole.prefixed("", "A")) for pool in own_pools):
        return whole
    created, _ = beside_ipv4(scenario, scenario.documents(config.zones), config)
    taken_kinds = {document.kind for document in created if key_of(document) in config.documents} - {Zone.kind}
    return whole if taken_kinds and AccessDomain.kind not in taken_kinds else scenario
