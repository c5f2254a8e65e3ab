"""Words the faults of shared names. Names with the same fault on the same servers share one sentence."""

from __future__ import annotations

from collections.abc import Mapping, Sequence, Set
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.health.certificate_flaws import urgency
from trunkline.health.shared_names import NameCheck
from trunkline.health.unexpected_status import MAX_NAMED, named_servers
from trunkline.impact.server_problems import first_names
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import SERVER_CERTIFICATE_REFUSED, SHARED_NAME_FAILS, ProblemType


class NameProblem(NamedTuple):
    """The reported faults of one type. `domains` are keys of access domains; for the other fields see `Finding`."""

    causes: Sequence[Reason] = ()
    first_name: str = ""
    subjects: Set[str] = frozenset()
    domains: Set[str] = frozenset()
    resumed_since: float | None = None


def describe_faults(
    problem_type: ProblemType, faults: Mapping[NameCheck, int | Reason], asked: Set[str], config: Config
) -> NameProblem:
    """`faults` has the cause for each check. `asked` are all addresses that are asked for shared names."""
    addresses_of: dict[tuple[int | Reason, str], set[str]] = {}
    for check in sorted(faults):
        addresses_of.setdefault((faults[check], check.name), set()).add(check.task.address)
    names_of: dict[tuple[int | Reason, frozenset[str]], list[str]] = {}
    for (cause, name), addresses in addresses_of.items():
        names_of.setdefault((cause, frozenset(addresses)), []).append(name)
    causes = [
        _sentence(problem_type, cause, names, first_names(config.servers.titles(sorted(addresses), asked)))
        for (cause, addresses), names in names_of.items()
    ]
    if problem_type is not SHARED_NAME_FAILS:
        causes.sort(key=lambda sentence: urgency(dict(sentence.parameters)["cause"]))
    return NameProblem(causes, min(faults).name, domains={check.domain for check in faults})


def _sentence(problem_type: ProblemType, cause: int | Reason, names: Sequence[str], servers: Reason | None) -> Reason:
    listed = named_servers(names)
    if problem_type is not SHARED_NAME_FAILS:
        return Reason("certificate_of_names", names=listed, servers=servers, cause=cause)
    if isinstance(cause, int):
        code = "shared_name_answers" if len(names) == 1 else "shared_names_answer"
        return Reason(code, names=listed, status=cause, servers=servers)
    code = "shared_name_fails_on" if len(names) == 1 else "shared_names_fail_on"
    return Reason(code, names=listed, servers=servers, cause=cause)


def problem_reason(problem_type: ProblemType, causes: Sequence[Reason], first_name: str = "") -> Reason:
    """The first causes of a failure or of a problem with certificates, and the remedy."""
    named = tuple(causes[:MAX_NAMED])
    more = len(causes[MAX_NAMED:]) or None
    if problem_type is SHARED_NAME_FAILS:
        return Reason("shared_name_fails", causes=named, more=more, name=first_name)
    if problem_type is not SERVER_CERTIFICATE_REFUSED:
        return Reason("server_certificates", causes=named, more=more)
    reason = Reason("refused_certificates", causes=named, more=more)
    return reason.with_remedy(Reason("install_certificate_of_name")) if first_name else reason
