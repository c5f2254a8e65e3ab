"""All rules of `trunkline doctor`, and their evaluation.

A new rule needs a row in RULES, a text `because_of_CODE` for its consequence, a planted gap in the tests, and a row in
docs/reference/doctor.md. Its code is part of the API, and stored when a gap is accepted.
"""

from collections.abc import Callable, Container, Iterable, Mapping

from trunkline.documents.accepted_gap import AcceptedGap
from trunkline.documents.config import Config
from trunkline.impact.gaps import aliases, failover, locations, name_servers, pace, price, sites, upkeep
from trunkline.impact.gaps.installation import Finding, Findings, Installation, Unknown, command_of
from trunkline.reasons.reason import Reason
from trunkline.results.doctor import Acceptance, Checkup, FieldChange, Gap, NeededMember, Unchecked

RULES: Mapping[str, Callable[[Installation], Findings]] = {
    "no_delegation": name_servers.no_delegation,
    "partial_delegation": name_servers.partial_delegation,
    "name_not_steered": aliases.name_not_steered,
    "one_name_server": name_servers.one_name_server,
    "no_ipv4_name_server": name_servers.no_ipv4_name_server,
    "ns_records_differ": name_servers.ns_records_differ,
    "faulty_delegation": name_servers.faulty_delegation,
    "no_alerts": upkeep.no_alerts,
    "address_without_monitor": failover.address_without_monitor,
    "fails_everywhere": sites.fails_everywhere,
    "check_of_other_name": sites.check_of_other_name,
    "unwatched_names": sites.unwatched_names,
    "no_web_site": sites.no_web_site,
    "page_proves_nothing": sites.page_proves_nothing,
    "check_passes_3xx": failover.check_passes_3xx,
    "check_passes_4xx": failover.check_passes_4xx,
    "weak_point": failover.weak_point,
    "slow_failover": failover.slow_failover,
    "split_capacity": failover.split_capacity,
    "too_many_checks": pace.too_many_checks,
    "busy_node": pace.busy_node,
    "monitor_without_group": locations.monitor_without_group,
    "costly_checks": price.costly_checks,
    "carrier_without_location": locations.carrier_without_location,
    "location_on_other_carrier": locations.location_on_other_carrier,
    "agent_without_ipv6": locations.agent_without_ipv6,
    "few_locations": locations.few_locations,
    "location_without_agent": locations.location_without_agent,
    "location_without_line": locations.location_without_line,
    "location_decides_alone": locations.location_decides_alone,
    "carrier_without_node": locations.carrier_without_node,
    "agent_with_one_node": locations.agent_with_one_node,
    "token_expires": upkeep.token_expires,
    "certificate_expires": upkeep.certificate_expires,
    "monitor_certificate_expires": upkeep.monitor_certificate_expires,
    "no_backup": upkeep.no_backup,
    "old_line_table": upkeep.old_line_table,
    "unused_pools": upkeep.unused_pools,
    "plan_warning": failover.plan_warning,
}
"""The rules by their codes, the most serious first."""

MAX_GAPS = 100
"""The most gaps that are listed for one rule."""

MAX_UNCHECKED = 3
"""The most reasons that are listed for one rule that could not be checked. The others are counted."""


def examine(installation: Installation, codes: Iterable[str] = RULES) -> Checkup:
    """Applies the rules with these codes, and leaves out what is accepted."""
    spent = installation.sites.spent
    accepted = tuple(entry for entry in acceptances(installation.config) if spent.get(entry.id) != entry.at)
    accepted_ids = {acceptance.id for acceptance in accepted}
    gaps: list[Gap] = []
    unchecked: list[Unchecked] = []
    shortened = []
    for code in codes:
        if code in accepted_ids:
            continue
        findings, reasons = _apply_rule(code, installation, accepted_ids)
        gaps += [_gap(code, finding) for finding in findings[:MAX_GAPS]]
        if len(findings) > MAX_GAPS:
            shortened.append(code)
        if len(reasons) > MAX_UNCHECKED:
            reasons[MAX_UNCHECKED:] = [Reason("unchecked_more", count=len(reasons) - MAX_UNCHECKED)]
        unchecked += [Unchecked(code, str(reason), reason) for reason in reasons]
    return Checkup(installation.config.revision, tuple(gaps), accepted, tuple(unchecked), tuple(shortened))


def _apply_rule(
    code: str, installation: Installation, accepted_ids: Container[str]
) -> tuple[list[Finding], list[Reason]]:
    """The findings of a rule, at most one more than MAX_GAPS, and the reasons for what it could not check."""
    findings = []
    reasons = []
    for finding in RULES[code](installation):
        if gap_id(code, finding.subject) in accepted_ids:
            continue
        if isinstance(finding, Unknown):
            reasons.append(finding.reason)
            continue
        findings.append(finding)
        if len(findings) > MAX_GAPS:
            break
    return findings, reasons


def is_gap(installation: Installation, id: str) -> bool:
    """Whether `id` is the code of a rule, or names a subject in which that rule finds a gap or cannot look for one."""
    code, has_subject, _ = id.partition(":")
    if code not in RULES:
        return False
    if not has_subject or id in sites.possible_gaps(installation):
        return True
    return any(gap_id(code, finding.subject) == id for finding in RULES[code](installation))


def gap_id(code: str, subject: str) -> str:
    """What identifies a gap from one examination to the next."""
    return f"{code}:{subject}" if subject else code


def acceptances(config: Config) -> tuple[Acceptance, ...]:
    """The accepted gaps, in order of id."""
    documents = [gap for gap in config.of_kind(AcceptedGap.kind).values() if isinstance(gap, AcceptedGap)]
    documents.sort(key=lambda document: document.gap)
    return tuple(Acceptance(document.gap, document.why, document.by, document.at) for document in documents)


def _gap(code: str, finding: Finding) -> Gap:
    consequence = Reason(f"because_of_{code}")
    changes = tuple(step for step in finding.steps if isinstance(step, FieldChange))
    return Gap(
        id=gap_id(code, finding.subject),
        code=code,
        summary=str(finding.summary),
        summary_reason=finding.summary,
        consequence=str(consequence),
        consequence_reason=consequence,
        remedy=str(finding.remedy),
        remedy_reason=finding.remedy,
        commands=tuple(map(command_of, finding.steps)),
        changes=changes if len(changes) == len(finding.steps) else (),
        members=tuple(step for step in finding.steps if isinstance(step, NeededMember)),
    )
