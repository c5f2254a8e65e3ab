"""Lets further names use the pools of an existing one, and so its checks. They cost the servers next to nothing."""

from collections.abc import Iterator, Mapping, Sequence

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason
from trunkline.scenarios.notes import promised_seconds
from trunkline.scenarios.scenario import Scenario, build_document
from trunkline.scenarios.server_scenario import TIMING_FIELDS, ServerScenario
from trunkline.scenarios.servers_of import model_domains


def sharing_domains(
    scenario: Scenario, model: str, public_names: Mapping[str, tuple[str, ...]], config: Config
) -> tuple[Document, ...]:
    """For each name in `public_names`, access domains that answer as those of the name `model` do.

    Raises DocumentError if that name has no pools, or if the scenario asks for something that these pools do not do.
    """
    models = [domain for domain in model_domains(model, config) if domain.pools]
    if not models:
        raise DocumentError([scenario.problem("pools_of", Reason("name_without_servers", name=model))])
    if "ttl" in scenario.model_fields_set:
        models = [domain.model_copy(update={"ttl": scenario.ttl}) for domain in models]
    if scenario.check:
        models = [domain.model_copy(update={"fail_over_alone": True}) for domain in models]
    if isinstance(scenario, ServerScenario) and scenario.all_down:
        first, *others = sorted(models, key=lambda domain: domain.type)  # AAAA beside A keeps its empty answer
        models = [first.model_copy(update={"all_down": scenario.all_down}), *others]
    if isinstance(scenario, ServerScenario) and (problem := next(_conflicts(scenario, models, config), None)):
        raise DocumentError([problem])
    _require_same_check(scenario, models, config)
    domains = []
    for name, typed in public_names.items():
        for domain in models:
            fields = domain.settings.without_defaults() | {"type": domain.type, "enabled": True}
            if not scenario.enable:
                del fields["enabled"]
            domains.append(
                build_document("access_domains", name=name, public_names=typed, page=scenario.page, **fields)
            )
    return tuple(domains)


def _require_same_check(scenario: Scenario, models: Sequence[AccessDomain], config: Config) -> None:
    for domain in models:
        differences = map(scenario.differences_from_check, config.monitors_of([domain]))
        if fields := min(differences, key=len, default=["check"] if scenario.check else []):
            parameter = "check" if scenario.check and fields[0] not in TIMING_FIELDS else fields[0]
            reason = Reason("not_as_shared", name=domain.name, field=fields[0])
            raise DocumentError([scenario.problem(parameter, reason)])


def _conflicts(scenario: ServerScenario, models: Sequence[AccessDomain], config: Config) -> Iterator[Problem]:
    """A parameter may repeat what the pools and their checks do, but cannot change it."""
    for domain in models:
        name = domain.name
        if domain.policy != scenario.policy:
            reason = Reason("pools_of_other_policy", name=name, policy=domain.policy, wanted=scenario.policy)
            yield scenario.problem("pools_of", reason)
        fields = scenario.differences_from(domain, "sequence_mode")
        for pool in config.pools_of([domain]):
            fields += scenario.differences_from(pool, "judgement")
        for field in fields:
            yield scenario.problem(field, Reason("not_as_shared", name=name, field=field))
        seconds = promised_seconds(domain, config)
        if scenario.within and (seconds is None or seconds > scenario.within):
            yield scenario.problem("within", Reason("shared_too_slow", name=name, within=scenario.within))
