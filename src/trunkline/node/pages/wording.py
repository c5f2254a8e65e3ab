"""Words the faults of web sites. Names with the same fault on the same servers share a sentence."""

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence, Set

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.monitors.http import GATE_STATUSES
from trunkline.documents.monitors.tls import TlsMonitor
from trunkline.documents.pool import Address
from trunkline.health.web.advice import remedy_for_all_servers, state_page
from trunkline.health.web.name_faults import FAULT_TYPES, NameFault, NameFaults
from trunkline.health.web.response import Cause
from trunkline.health.web.site_survey import failing_everywhere
from trunkline.health.web.symptoms import Symptom
from trunkline.health.web.unexpected_status import MAX_NAMED, find_unexpected, named_servers, warning_of
from trunkline.health.web.visits import Visit
from trunkline.impact.problems.avoided_pages import AvoidedPage, causes_in_words, stranded_on
from trunkline.impact.problems.lost_pages import FailingPage, LostPage, LostPages, just_returned, with_other_server
from trunkline.impact.problems.server_problems import first_names
from trunkline.node.problems import Finding, Objects
from trunkline.reasons.check_results import FLAWS
from trunkline.reasons.reason import Reason, several
from trunkline.reasons.shell import shell_arguments
from trunkline.results.problem_types import (
    FAILED_SITE_PASSES,
    NAME_FAILED_OVER,
    ONLY_DOWN_SERVER,
    PAGE_SILENCED,
    SERVER_CERTIFICATE_EXPIRES,
    SERVER_CERTIFICATE_REFUSED,
    SHARED_NAME_FAILS,
    UNEXPECTED_STATUS,
    WITHOUT_PAGE,
    ProblemType,
)
from trunkline.snapshot.state import EngineState

MAX_DRAINED = 10
"""The most servers in the command that a message advises."""

Shown = Mapping[Visit, NameFault]
"""Faults of one type."""


def finding_of(
    problem_type: ProblemType, faults: NameFaults, config: Config, names: Container[str] | None = None
) -> Finding | None:
    """The warning that the reported faults of this type are; None if there are none. It may be limited to `names`."""
    reported = _reported(problem_type, faults, names)
    if problem_type is UNEXPECTED_STATUS:
        return _finding_of_statuses(reported, faults, config)
    ending = {visit: fault for (visit, type_), fault in faults.ending.items() if type_ is problem_type}
    ending = {visit: fault for visit, fault in ending.items() if names is None or visit.name in names}
    listed = {**ending, **reported}
    if not listed:
        return None
    reason = _reason(problem_type, reported or ending, faults, config)
    addresses = {visit.task.address for visit in listed if not visit.domain}
    domains = {visit.domain for visit in listed if visit.domain}
    objects = {
        Address.kind: {name for name in addresses if name in config.addresses},
        AccessDomain.kind: {key for key in domains if key in config.access_domains},
    }
    return Finding(problem_type, reason, {fault.alert for fault in listed.values()}, objects=objects)


def _finding_of_statuses(reported: Shown, faults: NameFaults, config: Config) -> Finding | None:
    warning = warning_of(find_unexpected({visit.task for visit in reported}, faults, config), config)
    if warning is None:
        return None
    problem_type = FAILED_SITE_PASSES if any(fault.takes_page for fault in reported.values()) else UNEXPECTED_STATUS
    addresses = {visit.task.address for visit in reported}
    return Finding(
        problem_type, warning, {fault.alert for fault in reported.values()}, objects={Address.kind: addresses}
    )


def critical_finding(
    problem_type: ProblemType, warning: Finding | None, lost: LostPages, faults: NameFaults, config: Config
) -> Finding | None:
    """What a warning becomes while users meet some of its faults, and until it is known that they no longer do."""
    if pages := [page for page in lost.pages if page.problem_type is problem_type]:
        return _without_page(warning, pages, faults, config)
    pages = [page for page in lost.unconfirmed if isinstance(page, LostPage) and page.problem_type is problem_type]
    if not (pages and warning):
        return None
    reason = Reason("page_being_confirmed", names=_names_of(pages), cause=warning.reason)
    return _about(WITHOUT_PAGE[problem_type], reason, pages, warning.objects)


def failover_findings(lost: LostPages, state: EngineState) -> Iterator[Finding]:
    """A move counts as a failover only once users are known to have a page."""
    doubted = {(page.key, page.name) for page in lost.unconfirmed if isinstance(page, LostPage)}
    if moved := [page for page in lost.left if (page.key, page.name) not in doubted]:
        yield _failover(moved, state.config)
    if stranded := [page for page in lost.left if page.is_critical]:
        yield _only_down_server(stranded, state)
        return
    unconfirmed = (page for page in lost.unconfirmed if isinstance(page, AvoidedPage) and page.is_critical)
    if unseen := [page for page in unconfirmed if page.key not in lost.by_domain]:
        yield _about(ONLY_DOWN_SERVER, Reason("page_not_yet_seen", names=_names_of(unseen)), unseen)


def silenced_findings(lost: LostPages, config: Config) -> Iterator[Finding]:
    """The pages that fail during a silence of their name."""
    present: list[FailingPage] = [*lost.pages, *lost.left]
    pages = [page for page in present if config.silence_of_all([page.key])]
    if pages and (silence := config.silence_of_all([pages[0].key])):
        yield Finding(PAGE_SILENCED, silence.added_to(causes_in_words(pages, config)))


def findings_of_pages(pages: Sequence[FailingPage], faults: NameFaults, state: EngineState) -> list[Finding]:
    """The problems that only these pages would be, the worst first."""
    findings = []
    for problem_type in WITHOUT_PAGE:
        if met := [page for page in pages if isinstance(page, LostPage) and page.problem_type is problem_type]:
            warning = finding_of(problem_type, faults, state.config, {page.name for page in met})
            findings.append(_without_page(warning, met, faults, state.config))
    avoided = [page for page in pages if isinstance(page, AvoidedPage)]
    if stranded := [page for page in avoided if page.is_critical]:
        findings.append(_only_down_server(stranded, state))
    elif avoided:
        findings.append(_failover(avoided, state.config))
    return findings


def _without_page(warning: Finding | None, pages: Sequence[LostPage], faults: NameFaults, config: Config) -> Finding:
    """With the commands that move the users, if they can go elsewhere."""
    problem_type = WITHOUT_PAGE[pages[0].problem_type]
    if all(page.failed_percent for page in pages):
        reason = Reason("page_fails_often", names=_names_of(pages), cause=causes_in_words(pages, config))
        return _about(problem_type, reason, pages)
    avoidable = with_other_server(pages, faults, config)
    way_out = _way_out(avoidable, config) if avoidable else None
    cause = warning.reason if warning else causes_in_words(pages, config)
    reason = Reason("users_without_page", names=_names_of(pages), cause=cause, way_out=way_out)
    return _about(problem_type, reason, pages, warning.objects if warning else None)


def _failover(pages: Sequence[AvoidedPage], config: Config) -> Finding:
    servers = first_names(config.servers.names(sorted({page.address for page in pages})))
    reason = Reason("name_failed_over", causes=causes_in_words(pages, config), names=_names_of(pages), servers=servers)
    return _about(NAME_FAILED_OVER, reason, pages)


def _only_down_server(pages: Sequence[AvoidedPage], state: EngineState) -> Finding:
    servers = state.config.servers
    down = set[str]().union(*(stranded_on(state).get(page.key, ()) for page in pages))
    failing = first_names(servers.names(sorted({page.address for page in pages})))
    given = first_names(servers.names(sorted(down))) or failing
    reason = Reason("only_down_server", names=_names_of(pages), servers=given, failing=failing)
    return _about(ONLY_DOWN_SERVER, reason, pages)


def _about(
    problem_type: ProblemType, reason: Reason, pages: Sequence[FailingPage], objects: Objects | None = None
) -> Finding:
    objects = objects or {AccessDomain.kind: {page.key for page in pages}}
    failing = {page.address for page in pages}
    return Finding(problem_type, reason, objects=objects, failing=failing, began=min(page.began.high for page in pages))


def _names_of(pages: Iterable[FailingPage]) -> Reason | None:
    return first_names(sorted({page.name for page in pages}))


def _way_out(pages: Sequence[LostPage], config: Config) -> Reason:
    servers = {page.address: config.servers.of(page.address) for page in pages}
    names = sorted({server.name if server.is_named else address for address, server in servers.items()})
    command = f"drain --reason 'no page' {shell_arguments(*names[:MAX_DRAINED])}"
    return Reason("move_users", names=_names_of(pages), command=command, more=len(names[MAX_DRAINED:]) or None)


def address_warning(address: str, domain: str, faults: NameFaults, config: Config) -> Reason | None:
    """The reported faults that an address has for the shared names of the access domain with this key."""
    reasons = []
    for problem_type in FAULT_TYPES:
        reported = _reported(problem_type, faults).items()
        if own := {
            visit: fault for visit, fault in reported if (visit.task.address, visit.domain) == (address, domain)
        }:
            reasons.append(_reason(problem_type, own, faults, config))
    return several(reasons) if reasons else None


def _reported(problem_type: ProblemType, faults: NameFaults, names: Container[str] | None = None) -> Shown:
    of_type = {visit: fault for (visit, type_), fault in faults.faults.items() if type_ is problem_type and fault.alert}
    if names is not None:
        of_type = {visit: fault for visit, fault in of_type.items() if visit.name in names}
    covered = faults.covered() if of_type else {}
    return {visit: fault for visit, fault in of_type.items() if (visit, problem_type) not in covered}


def _reason(problem_type: ProblemType, shown: Shown, faults: NameFaults, config: Config) -> Reason:
    """The first causes, and the remedy."""
    lasting = {visit: fault for visit, fault in shown.items() if (visit, problem_type) in faults.faults}
    serving = {visit: fault for visit, fault in lasting.items() if faults.has_users(visit)}
    out = {visit: fault for visit, fault in lasting.items() if visit not in serving}
    causes = _sentences(problem_type, serving if lasting else shown, faults, config)
    causes += [Reason("on_server_out", cause=cause) for cause in _sentences(problem_type, out, faults, config)]
    named = tuple(causes[:MAX_NAMED])
    more = len(causes[MAX_NAMED:]) or None
    if not serving:
        return Reason("faults_of_servers_out" if out else "faults_until_recently", causes=named, more=more)
    if problem_type is SHARED_NAME_FAILS and all(visit in faults.counted.behind_failed_check for visit in serving):
        return Reason("page_causes", causes=named, more=more)
    remedy = _remedy_for_all_servers(serving, faults)
    if problem_type is SHARED_NAME_FAILS and remedy:
        return Reason("shared_name_fails_everywhere", causes=named, more=more, remedy=remedy)
    if problem_type is SHARED_NAME_FAILS and any(just_returned(name, faults) for name in {one.name for one in serving}):
        return Reason("page_causes", causes=named, more=more)
    if problem_type is SHARED_NAME_FAILS:
        code = "shared_name_fails" if any(fault.has_worked for fault in serving.values()) else "servers_differ"
        is_guess = any(fault.symptom is Symptom.CLIENT_ERROR for fault in serving.values())
        return Reason(code, causes=named, more=more, advice=state_page(min(serving).name) if is_guess else None)
    if problem_type is not SERVER_CERTIFICATE_REFUSED:
        will_move = problem_type is SERVER_CERTIFICATE_EXPIRES and all(_moves_at_expiry(one, config) for one in serving)
        remedy = Reason("renew_before_failover") if will_move else None
        return Reason("server_certificates", causes=named, more=more, remedy=remedy)
    if not remedy and all(visit.domain for visit in serving):
        remedy = Reason("install_certificate_for_name", advice=state_page(min(serving).name))
    return Reason("refused_certificates", causes=named, more=more, remedy=remedy)


def _moves_at_expiry(visit: Visit, config: Config) -> bool:
    monitor = config.monitors.get(visit.task.monitor)
    address = config.addresses.get(visit.task.address)
    is_decisive = address is not None and address.mode == "auto" and len(address.monitors) == 1
    return is_decisive and not visit.domain and isinstance(monitor, TlsMonitor) and monitor.verify


def _remedy_for_all_servers(shown: Shown, faults: NameFaults) -> Reason | None:
    """What to do about the first name that works on no server; None if there is no such name."""
    visits = {(visit.name, fault.symptom): visit for visit, fault in shown.items()}
    for name, symptom, _, has_worked in failing_everywhere(faults):
        visit = visits.get((name, symptom))
        if visit and has_worked:
            return remedy_for_all_servers(name, symptom)
        if visit and visit.domain:
            return Reason("set_up_web_site", name=name, advice=state_page(name))
    return None


def _sentences(problem_type: ProblemType, shown: Shown, faults: NameFaults, config: Config) -> list[Reason]:
    addresses_of: dict[tuple[Cause, str], set[str]] = {}
    for visit in sorted(shown):
        # The name of the address may now stand for another machine.
        address = visit.task.address if visit in faults.server_of else visit.endpoint
        shared_name = visit.name if visit.domain else ""
        addresses_of.setdefault((shown[visit].cause, shared_name), set()).add(address)
    sentences = []
    names_of: dict[tuple[Cause, frozenset[str]], list[str]] = {}
    for (cause, name), addresses in addresses_of.items():
        if name:
            names_of.setdefault((cause, frozenset(addresses)), []).append(name)
        else:
            titles = named_servers(config.servers.titles(addresses))
            sentences.append(Reason("certificate_of_servers", servers=titles, cause=cause))
    for (cause, failing), names in names_of.items():
        servers = first_names(config.servers.titles(sorted(failing), _asked_addresses(names, faults)))
        sentences.append(_sentence(problem_type, cause, names, servers))
    if problem_type is not SHARED_NAME_FAILS:
        sentences.sort(key=lambda sentence: _urgency(dict(sentence.parameters)["cause"]))
    return sentences


def _urgency(flaw: Reason) -> tuple[int, int, str]:
    """The sort key that puts the worst flaw first."""
    return FLAWS.index(flaw.code), dict(flaw.parameters).get("days", 0), str(flaw)


def _asked_addresses(names: Sequence[str], faults: NameFaults) -> Set[str]:
    return {visit.task.address for name in names for visit in faults.visits_of_name.get(name, ())}


def _sentence(problem_type: ProblemType, cause: Cause, names: Sequence[str], servers: Reason | None) -> Reason:
    listed = named_servers(names)
    if problem_type is not SHARED_NAME_FAILS:
        return Reason("certificate_of_names", names=listed, servers=servers, cause=cause)
    if isinstance(cause, int):
        code = "shared_name_answers" if len(names) == 1 else "shared_names_answer"
        return Reason(code, names=listed, status=cause, servers=servers, gate=cause if cause in GATE_STATUSES else None)
    code = "shared_name_fails_on" if len(names) == 1 else "shared_names_fail_on"
    return Reason(code, names=listed, servers=servers, cause=cause)
