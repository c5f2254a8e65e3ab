"""Sites that work on no server, and names of which nobody would learn that they fail."""

from __future__ import annotations

from collections.abc import Set

from trunkline.health.shared_names import NO_WEB_SITE
from trunkline.health.symptoms import Symptom
from trunkline.impact.gaps.installation import Finding, Findings, Installation, Unknown, set_command
from trunkline.reasons.reason import Reason


def fails_everywhere(installation: Installation) -> Findings:
    """Faults of shared names and certificates that all servers have, and that may be meant to last."""
    for name, symptom, cause, _ in installation.sites.failing:
        summary = Reason("gap_fails_everywhere", name=name, cause=cause)
        yield Finding(f"{name}:{symptom}", summary, Reason("repair_or_accept", name=name, gap=symptom.gap_of(name)))


def no_web_site(installation: Installation) -> Findings:
    """Shared names that no server has ever served."""
    config = installation.config
    for name, _, cause, _ in installation.sites.never_served:
        summary = Reason("gap_no_web_site", name=name, cause=cause)
        domains = [config.access_domains[key] for key in config.domains_of_public_name.get(name, ())]
        if not name.startswith("*"):
            yield Finding(name, summary, Reason("close_no_web_site", name=name, gap=f"{NO_WEB_SITE}:{name}"))
        elif domains and all(domain.public_names == (name,) for domain in domains):
            command = set_command("domain", domains[0].name, public_names=[name, name.replace("*", "SITE")])
            yield Finding(name, Reason("gap_wildcard_unwatched", name=name), Reason("list_real_names"), [command])
    for name, cause in sorted(installation.sites.unseen.items()):
        yield Unknown(Reason("unchecked_shared_name", name=name, cause=cause), name)


def possible_gaps(installation: Installation) -> Set[str]:
    """The gaps that can be accepted before this node has found them, because another node may ask sooner."""
    symptoms = [symptom for symptom in Symptom if not symptom.is_expiry]
    of_symptoms = {symptom.gap_of(name) for name in installation.sites.names for symptom in symptoms}
    return of_symptoms | {f"{NO_WEB_SITE}:{name}" for name in installation.config.domains_of_public_name}
