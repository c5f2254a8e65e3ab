"""Begins and ends the failures of addresses and of their pages."""

from collections.abc import Callable, Iterable
from dataclasses import replace
from itertools import chain

from trunkline.documents.config import Config, Key
from trunkline.health.availability import NO_ENABLED_ADDRESS
from trunkline.health.web.name_faults import SUSPICION_SECONDS
from trunkline.health.web.page_count import MAX_CALM_SECONDS
from trunkline.impact.history.developments import Developments
from trunkline.impact.history.failing import Statuses, cut_lines, fails_in, further_parts
from trunkline.impact.history.failures import Failure, Onset, after, recovery_time, relapse_onset
from trunkline.impact.history.following import Follower
from trunkline.impact.history.ledger import Ledger
from trunkline.impact.history.page_failures import PageFailures
from trunkline.impact.history.revisions import Revisions
from trunkline.impact.history.step import Step
from trunkline.impact.problems.lost_pages import FailingPage
from trunkline.results.incidents import Bounds
from trunkline.snapshot.state import EngineState

START_SECONDS = 2.0
"""How long a node takes from its start until it can ask for pages."""


class FailureKeeper:
    """Decides whether a finding is a new failure, or belongs to one that lasts."""

    def __init__(self, ledger: Ledger, follower: Follower) -> None:
        self.revisions = Revisions()
        self._ledger = ledger
        self._follower = follower
        self._awaited: set[str] = set()
        """The addresses on dead machines that count as up only because a check has had no result yet."""

    def onsets(self, news: Developments, onset_of: Callable[[str], Onset]) -> dict[Key, Onset]:
        """When the new failures began. That of a check stands for those of the address's pages."""
        onsets = {("address", name): self._since_edit(name, onset_of(name)) for name in news.began}
        pages: list[FailingPage] = [*news.lost_pages, *news.avoided_pages]
        for page in pages:
            onsets.setdefault(("address", page.address), self._onset_of_page(page))
        return onsets

    def _onset_of_page(self, page: FailingPage) -> Onset:
        """A page that this process has never seen to work may have failed while the last one still had doubts."""
        stop = self._ledger.stop
        is_found_at_start = stop.low < page.began.low <= stop.high + START_SECONDS
        low = stop.low - SUSPICION_SECONDS if is_found_at_start else page.began.low
        return Onset(Bounds(low, page.began.high), page.failed_percent)

    def note_failures(self, news: Developments, onset_of: Callable[[str], Onset], step: Step) -> None:
        """Records the failures that have begun, and what has changed about those that last."""
        for name in news.began:
            self.note_failure(("address", name), step.began["address", name], step)
        for name in news.unsteady:
            self._note_share(("address", name), onset_of(name))
        for name in (*news.relapsed, *news.worsened):
            step.began["address", name] = relapse_onset(name, step.state.config, step.at)
        for name, status in news.worsened.items():  # as when a server dies that has refused only its checks
            for failure in self._ledger.incidents.lasting_of(("address", name)):
                if not failure.is_of_page:
                    self._ledger.incidents.store(replace(failure, reason=status.reason))

    def note_pages(self, step: Step) -> Iterable[str]:
        """Gives each failing page a failure. Returns the addresses at which some no longer fail."""
        lost = self._follower.lost
        pages = {(name, page.address): page for name, of_name in lost.by_name.items() for page in reversed(of_name)}
        new = [
            (name, page) for (name, address), page in pages.items() if address not in self._ledger.pages.of_name(name)
        ]
        for name, page in sorted(new, key=lambda pair: pair[1].began.low):
            if page.address in step.state.config.addresses:
                self._ledger.pages.add(name, page.address, self._failure_of_page(name, page, step).id)
        return self._ledger.pages.keep_only(pages) if lost.is_known else ()

    def _failure_of_page(self, name: str, page: FailingPage, step: Step) -> Failure:
        """A failure of the page's address in the name's incident. If the name has none, one that was found after the
        page last worked."""
        cause = "address", page.address
        other = self._lasting_for(name, step)
        for failure in reversed(self._ledger.incidents.lasting_of(cause)):
            is_covered = page.began.low <= failure.detected or not failure.is_of_page
            is_alike = bool(failure.failed_percent) >= bool(page.failed_percent)
            is_related = failure.incident == other.incident if other else is_covered
            if failure.detected == step.at or (is_alike and is_related):
                return failure
        failure = replace(
            self._new_failure(cause, self._onset_of_page(page), step, is_checked=True), reason=page.reason
        )
        if page.failed_percent:  # it may have begun at any time in minutes, so a revision in them suggests nothing
            failure = replace(failure, revision=0)
        return self._add_failure(failure, [name], step)

    def restore_pages(self) -> None:
        """The failures of pages last until the node knows that they are over."""
        self._ledger.pages = PageFailures()
        failing = self._follower.lost.by_name
        for failure in self._ledger.incidents.lasting():
            _, address = failure.cause
            incident = self._ledger.incidents.find(failure.incident)
            for name in incident.names if incident else ():
                is_known = any(page.address == address for page in failing.get(name, ()))
                if (failure.is_of_page or is_known) and address not in self._ledger.pages.of_name(name):
                    self._ledger.pages.add(name, address, failure.id)

    def is_recorded(self, address: str) -> bool:
        """Whether the address has a failure that lasts."""
        return bool(self._ledger.incidents.lasting_of(("address", address)))

    def _since_edit(self, address: str, onset: Onset) -> Onset:
        """A machine that was dead already can have hurt the users of this address from the edit on."""
        suspicion = self._follower.dead.suspects.get(address)
        if suspicion is None:
            return onset
        return onset._replace(began=Bounds(suspicion.since, max(suspicion.since, onset.began.high)))

    def note_moves(self, config: Config) -> None:
        """Notes the failing addresses that an edit has given another endpoint."""
        for name in self._follower.dead.moved:
            for failure in self._ledger.incidents.lasting_of(("address", name)):
                self._ledger.incidents.note_endpoint(failure, config.addresses[name].endpoint)

    def follow_awaited(self, state: EngineState) -> list[str]:
        """Returns the addresses that no longer wait for a result."""
        before = self._awaited
        self._awaited = {name for name in self._follower.dead.suspects if state.current.addresses[name].awaits_result}
        return sorted(before - self._awaited)

    def end_failures(self, causes: Iterable[Key], config: Config, at: float, known: Statuses) -> None:
        """Ends the failures that are repaired, or that a newer failure of the same cause has replaced."""
        for failure in [failure for cause in causes for failure in self._ledger.incidents.lasting_of(cause)]:
            if self._still_fails(failure) or not all(period.ended for period in failure.interruptions):
                continue
            if self._ledger.incidents.has_hurt(failure):
                earliest = self._ledger.earliest(
                    at - recovery_time(failure.cause, config, known) - self._calm_time(failure)
                )
                ended = replace(failure, ended=after(Bounds(earliest, at), failure.began.high))
                self._ledger.incidents.store(ended.repaired_by(at) if self._is_repaired(failure, config) else ended)
            else:
                self._ledger.incidents.remove([failure])

    def _calm_time(self, failure: Failure) -> float:
        """For how long a page may have worked before its users returned, if it has failed more than once."""
        incident = self._ledger.incidents.find(failure.incident) if failure.is_of_page else None
        causes = [other.cause for other in incident.failures] if incident else []
        return MAX_CALM_SECONDS if incident and (failure.failed_percent or causes.count(failure.cause) > 1) else 0.0

    def _is_repaired(self, failure: Failure, config: Config) -> bool:
        """Whether an IP address that was down for all users passes its checks again."""
        kind, name = failure.cause
        address = config.addresses.get(name) if kind == "address" else None
        if address is None or name in self._follower.failing or name in config.overrides:
            return False
        is_checked = address.enabled and bool(address.monitors) and address.mode != "manual"
        is_same = address.type != "domain" and address.endpoint == failure.endpoint
        return is_checked and is_same and not (failure.lines or failure.failed_percent)

    def _still_fails(self, failure: Failure) -> bool:
        kind, name = failure.cause
        status = self._follower.failing.get(name) if kind == "address" else None
        if failure.id in self._ledger.pages:
            return True
        if status is None:
            return kind == "address" and name in self._awaited
        if failure.parts:
            return any(fails_in(status, part) for part in failure.parts)
        last = self._ledger.incidents.last_failure(failure.cause) or failure
        return last.id == failure.id or bool(last.parts)

    def note_failure(self, cause: Key, onset: Onset, step: Step, names: Iterable[str] = ()) -> Failure:
        """The failure of a cause that began at that time. It is new unless other locations have found it already.

        `names` are those that an operator has left without a server, by taking this cause out of service.
        """
        _, name = cause
        failure = self._new_failure(cause, onset, step, is_checked=cause in step.began)
        last = self._ledger.incidents.last_failure(cause)
        page = step.lost_before.by_address.get(name)
        has_stricter_check = page is not None and page.is_of_check
        proven = self._follower.proofs.get(name)
        is_of_other_name = bool(last and last.is_of_page and proven and not self._has_page_of(proven, last))
        is_known = last and onset.began.low <= last.detected and not is_of_other_name
        if last and not last.ended and (failure.is_continued or is_known or has_stricter_check):
            parts = last.parts and last.parts | failure.parts
            last = last.as_partial(onset) if onset.failed_percent else last
            return self._ledger.incidents.store(replace(last, reason=failure.reason, parts=parts, lines=failure.lines))
        return self._add_failure(failure, proven or names, step)

    def _has_page_of(self, names: Iterable[str], failure: Failure) -> bool:
        return any(failure.id in self._ledger.pages.of_name(name).values() for name in names)

    def _add_failure(self, failure: Failure, names: Iterable[str], step: Step) -> Failure:
        """Adds a failure of only these `names`, or of a whole server. A name has one incident for as long as its page
        fails somewhere."""
        other = next(filter(None, (self._lasting_for(name, step) for name in sorted(names))), None)
        if failure.is_of_page:
            other = other or self._recent_alike(names, failure, step.state.config)
        is_of_edited_check = failure.revision and failure.is_checked and not failure.is_of_page
        if other and not is_of_edited_check:
            return self._ledger.incidents.add_beside(other.id, failure)
        return self._ledger.incidents.add(failure, step.state.config)

    def _recent_alike(self, names: Iterable[str], failure: Failure, config: Config) -> Failure | None:
        """A recent failure of these names. It may have lasted unseen, as on a drained server. Another response is
        another cause."""
        ids = filter(self._ledger.incidents.__contains__, filter(None, map(self._ledger.pages.newest.get, names)))
        since = failure.detected - config.settings.alerts.flapping_seconds
        earlier = map(self._ledger.incidents.__getitem__, ids)
        alike = (other for other in earlier if other.page_result in (failure.page_result, None))
        return next((other for other in alike if other.ended and since < other.ended.high), None)

    def _lasting_for(self, name: str, step: Step) -> Failure | None:
        """A lasting failure of this name's page, which requests for it or checks have found."""
        of_pages = map(self._ledger.incidents.__getitem__, self._ledger.pages.of_name(name).values())
        causes = (("address", address) for address in step.proving.get(name, ()))
        of_checks = map(self._ledger.incidents.last_failure_of_checks, causes)
        lasting = (failure for failure in of_checks if failure and not failure.ended)
        newest_first = sorted(lasting, key=lambda failure: -failure.detected)
        return next((failure for failure in chain(of_pages, newest_first) if not failure.ended), None)

    def _new_failure(self, cause: Key, onset: Onset, step: Step, *, is_checked: bool) -> Failure:
        kind, name = cause
        config = step.state.config
        began = onset.began
        status = step.state.current.addresses[name] if kind == "address" else None
        last = self._ledger.incidents.last_failure(cause)
        is_continued = is_checked and name in self._follower.dead.suspects
        if last and last.ended and last.ended.low <= step.at:  # otherwise the clock was set back
            began = onset.after(last.ended.low)
        suspect = after(began, began.high - recovery_time(cause, config, {})) if onset.failed_percent else began
        return Failure(
            incident="",
            cause=cause,
            reason=status.reason if status else NO_ENABLED_ADDRESS,
            began=began,
            detected=step.at,
            parts=further_parts(step.known.get(name), status) if status and is_checked else frozenset(),
            endpoint=config.addresses[name].endpoint if status else "",
            lines=cut_lines(status) if status and not onset.is_widespread else (),
            is_checked=is_checked,
            revision=0 if is_continued else self.revisions.before(cause, suspect, config, is_checked=is_checked),
            failed_percent=onset.failed_percent,
            failing_locations=onset.failing_locations,
            locations=onset.locations,
            is_continued=is_continued,
            server=server.name if (server := config.servers.of(name)).is_named and status else "",
        )

    def _note_share(self, cause: Key, onset: Onset) -> None:
        """A server that was found down has turned out to be unsteady."""
        for failure in self._ledger.incidents.lasting_of(cause) if onset.failed_percent else ():
            self._ledger.incidents.store(failure.as_partial(onset))
