"""Records the users who have no service although the node knows of the failure, until they have it again."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cache
from heapq import nsmallest
from typing import NamedTuple

from trunkline.documents.config import Key
from trunkline.documents.kind_names import ACCESS_DOMAIN_TYPES
from trunkline.impact.history.exposure import Audience
from trunkline.impact.history.failure_keeper import FailureKeeper
from trunkline.impact.history.failures import Failure, FailureId, Interruption, Onset, recovery_time
from trunkline.impact.history.following import Follower
from trunkline.impact.history.ledger import Ledger
from trunkline.impact.history.step import Step
from trunkline.impact.history.timelines import TOTAL_OUTAGE
from trunkline.impact.problems.effects import MAX_IN_SENTENCE
from trunkline.results.incidents import Bounds


class Return(NamedTuple):
    """Names have a working server again, which ends their outage in this incident."""

    at: float
    names: frozenset[str]
    incident: str


class Interruptions:
    """Each belongs to the failure that has caused it."""

    def __init__(self, ledger: Ledger, follower: Follower, failures: FailureKeeper) -> None:
        self.returns: dict[Key, Return] = {}
        """The outage that the recovery of a cause has ended, until that cause fails again."""
        self._ledger = ledger
        self._follower = follower
        self._failures = failures
        self._suffering: dict[str, set[FailureId]] = {}
        """For each name: the failures that leave some of its users without service."""

    @property
    def has_lasting(self) -> bool:
        """Whether some users have no service now."""
        return bool(self._suffering)

    def review(self, step: Step) -> None:
        """Lets the step review the failures from which users of its names have suffered."""
        step.reviewed |= dict.fromkeys(sorted({id for name in step.names for id in self._suffering.pop(name, ())}))

    def follow(self, step: Step) -> None:
        """Ends and begins the interruptions of the step's names."""
        for cause in step.began:
            self.returns.pop(cause, None)
        self._begin_interruptions(self._end_interruptions(step), step)
        self._note_returns(step)

    def restore(self) -> None:
        """Continues the lasting interruptions of the ledger."""
        self._suffering = {}
        for failure in self._ledger.incidents.lasting():
            for period in failure.interruptions:
                self._note_suffering(() if period.ended else period.names, failure)

    def _end_interruptions(self, step: Step) -> Mapping[Audience, set[str]]:
        """Ends the interruptions of names that serve their users again. Returns the names of those that continue."""
        unserved = step.unserved_names
        continuing: defaultdict[Audience, set[str]] = defaultdict(set)
        for id in step.reviewed:
            failure = self._ledger.incidents[id]
            interruptions: list[Interruption] = []
            for period in failure.interruptions:
                examined = frozenset() if period.ended else period.names & step.names
                served = examined.difference(unserved.get(period.audience, ()))
                continuing[period.audience] |= examined - served
                self._note_suffering(examined - served, failure)
                if not served:
                    interruptions.append(period)
                    continue
                interruptions.append(self._ended(period, served, failure.incident, step))
                if lasting := period.names - served:
                    interruptions.append(replace(period, names=self._ledger.shared(lasting)))
            if tuple(interruptions) != failure.interruptions:
                self._ledger.incidents.store(replace(failure, interruptions=tuple(interruptions)))
        return continuing

    def _ended(self, interruption: Interruption, served: frozenset[str], incident: str, step: Step) -> Interruption:
        """The interruption as it has ended for the `served` names. Their servers may have been up for a while."""
        recovered = step.changed_servers_of(served)
        delay = max((recovery_time(cause, step.state.config, step.known) for cause in recovered), default=0.0)
        delay = max(delay, step.unseen_repair_time(served))
        if interruption.audience.level == "failing" and served <= step.unserved_names.get(TOTAL_OUTAGE, set()):
            delay = 0.0  # it has only spread
        if interruption.audience.level == "down" and (back := served - step.names_down):
            shared = self._ledger.shared(back)
            for cause in recovered:
                step.returned[cause, incident].add(shared)
        ended = interruption.end(self._ledger.earliest(step.at - delay), step.at, self._ledger.shared(served))
        for name in served if step.unserved else ():
            step.ended[name].append(ended)
        return ended

    def _note_returns(self, step: Step) -> None:
        """A server may bring back several names, one location after another."""
        config = step.state.config
        union = cache(lambda groups: frozenset().union(*groups))
        for (cause, incident), groups in step.returned.items():
            earlier = self.returns.get(cause)
            if earlier and earlier.incident == incident and step.at - earlier.at <= recovery_time(cause, config, {}):
                groups.add(earlier.names)
            self.returns[cause] = Return(step.at, union(frozenset(groups)), incident)

    def _begin_interruptions(self, recorded: Mapping[Audience, set[str]], step: Step) -> None:
        """Records the users who have just lost their service."""
        suffered = cache(lambda: self._suffered(step))
        unexplained = step.at if step.known else self._ledger.stop.high or step.at  # after a restart, it has continued
        for audience, names, causes, ttl, _ in step.unserved:
            new_names = names.difference(recorded.get(audience, ()))
            for failure, of_failure in self._failures_behind(new_names, causes, suffered, step) if causes else ():
                onset = step.began.get(failure.cause)
                if failure.id in self._ledger.pages:  # the page may have failed on another of these servers last
                    onset = next((step.began[cause] for cause in sorted(causes) if cause in step.began), None)
                latest = min(unexplained, step.last_certain(of_failure, audience))  # only the level may have changed
                began = onset.began if onset else Bounds(min([latest, *self._doubts_of(of_failure)]), latest)
                onsets = *step.onsets_among(of_failure, causes), *self._onsets_of_pages(of_failure, step)
                began = Bounds(min([began.low, *onsets]), began.high)
                others = nsmallest(MAX_IN_SENTENCE, (name for _, name in causes - {failure.cause}))
                failure = replace(failure, beside=tuple(others) or failure.beside)
                self._ledger.add_interruptions(
                    failure, Interruption(audience, self._ledger.shared(of_failure), ttl, began)
                )
                self._note_suffering(of_failure, failure)
                suffered().update(dict.fromkeys(of_failure, failure.id))

    def _failures_behind(
        self,
        names: frozenset[str],
        causes: frozenset[Key],
        suffered: Callable[[], Mapping[str, FailureId]],
        step: Step,
    ) -> Iterator[tuple[Failure, frozenset[str]]]:
        """Divides names by the failure that has left them without service. A page that users meet comes first."""
        by_name = self._follower.lost.by_name
        met = frozenset(name for name in names & by_name.keys() if any(page.is_critical for page in by_name[name]))
        groups = self._ledger.pages.divide(met, causes) if met else {}
        if others := names - met | groups.pop(None, frozenset()):
            yield self._failure_behind(others, causes, suffered(), step), others
        yield from ((self._ledger.incidents[id], group) for id, group in groups.items() if id)

    def _onsets_of_pages(self, names: Iterable[str], step: Step) -> Iterator[float]:
        """Users may have met a page that has just been found to fail, although they now get another server."""
        ids = {id for name in names for id in self._ledger.pages.of_name(name).values()}
        failures = map(self._ledger.incidents.__getitem__, ids)
        return (failure.began.low for failure in failures if failure.detected == step.at)

    def _doubts_of(self, names: Iterable[str]) -> list[float]:
        """For the names that depend on a server which is down: when they were last seen to work there."""
        doubted = self._follower.lost.doubted
        keys = (f"{name}/{type_}" for name in names for type_ in ACCESS_DOMAIN_TYPES) if doubted else ()
        return [doubted[key].began for key in keys if key in doubted]

    def _note_suffering(self, names: Iterable[str], failure: Failure) -> None:
        id = failure.id
        for name in names:
            self._suffering.setdefault(name, set()).add(id)

    def _suffered(self, step: Step) -> dict[str, FailureId]:
        """For each name of the step: the newest failure from which some of its users have suffered until now."""
        failures = sorted(map(self._ledger.incidents.__getitem__, step.reviewed), key=lambda failure: failure.detected)
        return {
            name: failure.id
            for failure in failures
            for period in failure.interruptions
            if period.cleared in (None, step.at, self._ledger.stop.high)
            for name in period.names & step.names
        }

    def _failure_behind(
        self, names: frozenset[str], causes: frozenset[Key], suffered: Mapping[str, FailureId], step: Step
    ) -> Failure:
        """The failure that has just left these names without service for some users.

        That is a server that has just failed, or else the failure from which other users of the names already suffer.
        Otherwise an operator has changed something.
        """
        changed = step.changed_servers_of(names)
        just_failed = (cause for cause in causes | changed if cause in step.began)
        if recorded := [cause for cause in just_failed if self._ledger.incidents.lasting_of(cause)]:
            return max(
                reversed(self._ledger.incidents.lasting_of(max(recorded))), key=lambda failure: not failure.is_of_page
            )
        if present := {suffered[name] for name in names if name in suffered}:
            return max(
                map(self._ledger.incidents.__getitem__, present), key=lambda failure: (failure.detected, failure.cause)
            )
        if self._doubts_of(names) and (lasting := self._ledger.incidents.lasting_of(max(causes))):
            return lasting[-1]
        return self._failures.note_failure(
            max(causes & changed or causes), Onset(Bounds(step.at, step.at)), step, names
        )
