"""Keeps the failures, and decides which of them are one incident.

Failures that may have begun at the same moment are an *episode*. An episode is an incident of its own, unless it
continues a recent one:

- that incident still lasts, and has all servers of the episode. The failure has spread or returned; or
- the same users have lost the same servers in it.

The failure of single names on a server that works continues only a failure of one of these names. While a name's page
fails somewhere, its failures on further servers are of the same episode.

Servers seldom die in the same second, so a *moment* is as long as the timeouts that find one down. Those of a site may
fail one after the other, so their failures are one episode within SITE_SPREAD.

A failure that an edit has only interrupted or renamed stays in its episode. No other failure joins an incident that
followed a revision, once that revision is undone or replaced.

Locations report one after the other, so this is decided again whenever an episode grows.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from itertools import count, islice

from trunkline.documents.config import Config, Key
from trunkline.documents.containers.copy_on_write import with_changes
from trunkline.documents.sites import Site
from trunkline.health.by_line import main_lines
from trunkline.impact.history.failures import Failure, FailureId
from trunkline.impact.history.incident import Incident
from trunkline.impact.problems.effects import ANY
from trunkline.impact.problems.lost_sites import site_of
from trunkline.lines.catalogue import DEFAULT
from trunkline.results.incidents import Bounds

ID_FORMAT = "%Y%m%d-%H%M%S"
"""The ID of an incident is the time of its detection in UTC, or the next second that is free."""

MAX_COMPARED = 10
"""The number of recent episodes that a new failure is compared with."""

SITE_SPREAD = 300.0
"""Seconds after a failure in which the next one at its site belongs to it."""


@dataclass(eq=False, slots=True)
class _Episode:
    """`earlier` has the episodes that it may continue, each with whether its incident lasted when this one began."""

    id: str
    incident: str
    earlier: Sequence[tuple[_Episode, bool]] = ()
    failures: dict[FailureId, Failure] = field(default_factory=dict)
    causes: set[Key] = field(default_factory=set)
    lines: set[str] = field(default_factory=set)
    """The lines whose users were hurt."""
    lasting: int = 0
    """The number of failures that have not ended."""
    after_revision: FailureId | None = None
    """The newest failure that followed a revision."""
    shown: Mapping[FailureId, Failure] = frozendict()
    unshown: dict[FailureId, None] = field(default_factory=dict)
    """The failures that were stored or removed since the last snapshot."""

    def snapshot(self) -> Mapping[FailureId, Failure]:
        """The failures, in a mapping that never changes. It shares the unchanged ones with the previous snapshot."""
        if self.unshown:
            stored = {id: self.failures[id] for id in self.unshown if id in self.failures}
            self.shown = with_changes(self.shown, stored, self.unshown.keys() - stored.keys())
            self.unshown = {}
        return self.shown

    def continues(self, earlier: _Episode, has_lasted: bool) -> bool:
        if not (self.lines and earlier.lines and earlier.failures):
            return False
        if has_lasted:
            has_same_servers = self.causes <= earlier.causes
        else:
            has_same_servers = self.causes == earlier.causes and _are_same_users(self.lines, earlier.lines)
        if not has_same_servers:
            return False
        names = self.single_names()
        earlier_names = earlier.single_names()
        return not (names or earlier_names) or not names.isdisjoint(earlier_names)

    def single_names(self) -> set[str]:
        """The names whose pages have failed. Empty if a server has failed its checks."""
        failures = self.failures.values()
        if not all(failure.is_of_page for failure in failures):
            return set()
        return {name for failure in failures for period in failure.interruptions for name in period.names}


class Incidents:
    """Only one thread at a time may change it. Any thread may use `open`, `all`, `find`, `of_cause` and `last_failure`.

    An incident that has hurt nobody is never among the changed failures, which are logged.
    """

    def __init__(self) -> None:
        self.open: Mapping[str, Incident] = {}
        """The incidents that last, as of the last `publish`. The mapping is replaced, never modified."""
        self.lasting_count = 0
        """The number of failures that have not ended."""
        self._published: dict[str, Incident] = {}
        self._episodes: dict[str, _Episode] = {}
        self._lasting_episodes: dict[str, _Episode] = {}
        self._of_incident: dict[str, list[_Episode]] = {}
        self._episode_of: dict[FailureId, _Episode] = {}
        self._of_cause: dict[Key, dict[FailureId, None]] = {}
        self._last: dict[Key, Failure] = {}
        self._lasting: dict[Key, dict[FailureId, Failure]] = {}
        self._of_endpoint: dict[str, _Episode] = {}
        """The episode of the newest failure at each endpoint."""
        self._last_at_site: dict[Site, FailureId] = {}
        self._grown: dict[_Episode, None] = {}
        self._unpublished: dict[str, None] = {}
        self._changed: dict[FailureId, Failure] = {}

    def __len__(self) -> int:
        """The number of failures."""
        return len(self._episode_of)

    def __contains__(self, id: FailureId) -> bool:
        return id in self._episode_of

    def __getitem__(self, id: FailureId) -> Failure:
        return self._episode_of[id].failures[id]

    def all(self) -> Sequence[Incident]:
        """The incidents in the order in which they were recorded."""
        return tuple(self._published.values())

    def find(self, id: str) -> Incident | None:
        """The incident that has this ID, or that the one with this ID has turned out to continue."""
        episode = self._episodes.get(id)
        return self._published.get(episode.incident if episode else id)

    def of_cause(self, cause: Key) -> Incident | None:
        """The incident of an object's newest failure. One that lasts and has hurt users comes first."""
        lasting = sorted(self.lasting_of(cause), key=lambda failure: not failure.is_of_page)
        harmful = (failure for failure in reversed(lasting) if self.has_hurt(failure))
        failure = next(harmful, None) or self._last.get(cause)
        return self._published.get(failure.incident) if failure else None

    def last_failure(self, cause: Key) -> Failure | None:
        """The newest failure of a cause. That of a page does not replace a lasting one of its checks."""
        return self._last.get(cause)

    def last_failure_of_checks(self, cause: Key) -> Failure | None:
        """The newest failure of a cause that was more than a failure of pages."""
        failures = map(self.__getitem__, reversed(self._of_cause.get(cause, {})))
        return next((failure for failure in failures if not failure.is_of_page), None)

    def lasting_of(self, cause: Key) -> Sequence[Failure]:
        """The failures of a cause that have not ended, oldest first."""
        return tuple(self._lasting.get(cause, {}).values())

    def lasting(self) -> Sequence[Failure]:
        """All failures that have not ended."""
        return [failure for failures in self._lasting.values() for failure in failures.values()]

    def has_hurt(self, failure: Failure) -> bool:
        """Whether the failure, or one that began with it, has hurt users."""
        episode = self._episode_of.get(failure.id)
        return bool(episode and episode.lines)

    def add(self, failure: Failure, config: Config) -> Failure:
        """Adds a new failure, and gives it its incident. It may continue one that has changed recently."""
        kind, name = failure.cause
        address = config.addresses.get(name) if kind == "address" and failure.is_checked else None
        monitors = [config.monitors[reference.monitor] for reference in address.monitors] if address else []
        moment = max((monitor.evaluation_count * monitor.timeout for monitor in monitors), default=0.0)
        related = [self._episode_within(failure)]
        if address and not failure.is_of_page and (site := site_of(name, config)):
            related.append(self._episode_at_site(site, failure))
            self._last_at_site[site] = failure.id
        related += self._episodes_at(Bounds(failure.began.low - moment, failure.began.high))
        joinable = (episode for episode in related if episode and not self._is_closed(episode, config))
        episode = self._episode_continued_by(failure) or next(joinable, None) or self._new_episode(failure, config)
        if failure.revision:
            episode.earlier = ()
        return self._join(episode, failure)

    def add_beside(self, other: FailureId, failure: Failure) -> Failure:
        """Adds a new failure to the episode of another."""
        return self._join(self._episode_of[other], failure)

    def note_endpoint(self, failure: Failure, endpoint: str) -> None:
        """Notes that the address of a failure has got this endpoint, and still fails."""
        self._of_endpoint.setdefault(endpoint, self._episode_of[failure.id])

    def expect(self, ids: Iterable[str]) -> None:
        """Sets the order of the incidents that `add_to` is about to get."""
        self._unpublished |= dict.fromkeys(ids)

    def add_to(self, incident: str, failure: Failure) -> Failure:
        """Adds a failure whose incident is known."""
        return self._join(self._episodes.get(incident) or self._begin(_Episode(incident, incident)), failure)

    def store(self, failure: Failure) -> Failure:
        """Replaces a failure with a changed one."""
        id = failure.id
        episode = self._episode_of[id]
        before = episode.failures.get(id)
        episode.failures[id] = failure
        episode.unshown[id] = None
        if self._last[failure.cause].id == id:
            self._last[failure.cause] = failure
        self._note_lasting(episode, failure, was_lasting=bool(before and not before.ended))
        if not before or before.interruptions is not failure.interruptions:
            self._note_users(episode, failure)
        self.mark_as_changed(failure)
        self._unpublished[episode.incident] = None
        return failure

    def remove(self, failures: Iterable[Failure]) -> None:
        """Forgets failures."""
        for failure in failures:
            id = failure.id
            cause = failure.cause
            episode = self._episode_of.pop(id)
            del episode.failures[id], self._of_cause[cause][id]
            episode.unshown[id] = None
            if not failure.ended:
                self._note_end(episode, failure)
            if self._of_cause[cause]:
                self._last[cause] = self[next(reversed(self._of_cause[cause]))]
            else:
                del self._of_cause[cause], self._last[cause]
            self._unpublished[episode.incident] = None
            if not episode.failures:
                episode.earlier = ()
                self._leave(episode)
                del self._episodes[episode.id]
                if self._of_endpoint.get(failure.endpoint) is episode:
                    del self._of_endpoint[failure.endpoint]

    def mark_as_changed(self, failure: Failure) -> None:
        """Makes `pop_changed` return the failure, unless it has hurt nobody."""
        if self.has_hurt(failure):
            self._changed[failure.id] = failure

    def pop_changed(self) -> list[Failure]:
        """The failures that have changed since the last call."""
        changed = list(self._changed.values())
        self._changed = {}
        return changed

    def publish(self) -> None:
        """Decides what the episodes that have grown continue, and shows all changes to the readers."""
        for episode in self._grown:
            if episode.failures:
                self._place(episode)
        self._grown = {}
        if not self._unpublished:
            return
        lasting = dict(self.open)
        for id in self._unpublished:
            episodes = self._of_incident.get(id, ())
            if episodes:
                self._published[id] = Incident(*(episode.snapshot().values() for episode in episodes))
            else:
                self._published.pop(id, None)
            if self._lasts(id):
                lasting[id] = self._published[id]
            else:
                lasting.pop(id, None)
        self._unpublished = {}
        self.open = lasting

    def _lasts(self, incident: str) -> bool:
        return any(episode.lasting for episode in reversed(self._of_incident.get(incident, ())))

    def _is_closed(self, episode: _Episode, config: Config) -> bool:
        """Whether its incident blames a revision that can cause no further failure."""
        first = self._episodes.get(episode.incident, episode)
        blamed = first.after_revision and first.failures.get(first.after_revision)
        return bool(blamed and blamed.outlives_revision(config))

    def _episode_continued_by(self, failure: Failure) -> _Episode | None:
        episode = self._of_endpoint.get(failure.endpoint) if failure.is_continued else None
        return episode if episode and episode.failures else None

    def _episode_within(self, failure: Failure) -> _Episode | None:
        """The episode of a server's last failure, if its checks have kept failing now and then ever since."""
        last = self._last.get(failure.cause)
        if last and failure.failed_percent and failure.began.low <= last.detected <= failure.detected:
            return self._episode_of[last.id]
        return None

    def _episode_at_site(self, site: Site, failure: Failure) -> _Episode | None:
        """The lasting episode of a recent failure at this site."""
        id = self._last_at_site.get(site)
        if id is None or id not in self._episode_of or self[id].revision != failure.revision:
            return None
        episode = self._episode_of[id]
        return episode if episode.lasting and abs(failure.detected - self[id].detected) <= SITE_SPREAD else None

    def _episodes_at(self, began: Bounds) -> Iterator[_Episode]:
        """The lasting episodes that may have begun at the same moment."""
        for episode in islice(reversed(self._lasting_episodes.values()), MAX_COMPARED):
            first = next(iter(episode.failures.values())).began
            if first.low <= began.high and began.low <= first.high:
                yield episode

    def _new_episode(self, failure: Failure, config: Config) -> _Episode:
        recent_seconds = config.settings.alerts.flapping_seconds
        former = (self[id] for id in islice(reversed(self._of_cause.get(failure.cause, {})), MAX_COMPARED))
        recent = (past for past in former if not past.ended or abs(failure.detected - past.ended.high) < recent_seconds)
        earlier = [(self._episode_of[past.id], self._lasts(past.incident)) for past in recent]
        earlier = [(episode, has_lasted) for episode, has_lasted in earlier if not self._is_closed(episode, config)]
        times = (datetime.fromtimestamp(failure.detected + seconds, UTC) for seconds in count())
        ids = (time.strftime(ID_FORMAT) for time in times)
        id = next(id for id in ids if id not in self._episodes and id not in self._of_incident)
        return self._begin(_Episode(id, id, earlier))

    def _begin(self, episode: _Episode) -> _Episode:
        self._episodes[episode.id] = episode
        self._of_incident.setdefault(episode.incident, []).append(episode)
        return episode

    def _join(self, episode: _Episode, failure: Failure) -> Failure:
        if failure.incident != episode.incident:
            failure = replace(failure, incident=episode.incident)
        self._episode_of[failure.id] = episode
        self._of_cause.setdefault(failure.cause, {})[failure.id] = None
        last = self._last.get(failure.cause)
        if not (failure.is_of_page and last and not (last.ended or last.is_of_page)):
            self._last[failure.cause] = failure
        self._of_endpoint[failure.endpoint] = episode
        if not (failure.is_continued and episode.causes):
            episode.causes.add(failure.cause)
        if failure.revision:
            episode.after_revision = failure.id
        self._grown[episode] = None
        return self.store(failure)

    def _note_lasting(self, episode: _Episode, failure: Failure, *, was_lasting: bool) -> None:
        if not failure.ended:
            self._lasting.setdefault(failure.cause, {})[failure.id] = failure
            self._lasting_episodes[episode.id] = episode
            episode.lasting += not was_lasting
            self.lasting_count += not was_lasting
        elif was_lasting:
            self._note_end(episode, failure)

    def _note_end(self, episode: _Episode, failure: Failure) -> None:
        del self._lasting[failure.cause][failure.id]
        if not self._lasting[failure.cause]:
            del self._lasting[failure.cause]
        episode.lasting -= 1
        self.lasting_count -= 1
        if not episode.lasting:
            del self._lasting_episodes[episode.id]

    def _note_users(self, episode: _Episode, failure: Failure) -> None:
        if further := {period.audience.line for period in failure.interruptions} - episode.lines:
            if not episode.lines:
                self._changed |= episode.failures
            episode.lines |= further
            self._grown[episode] = None

    def _place(self, episode: _Episode) -> None:
        continued = (earlier for earlier, has_lasted in episode.earlier if episode.continues(earlier, has_lasted))
        id = next((earlier.incident for earlier in continued), episode.id)
        if id == episode.incident:
            return
        self._leave(episode)
        episode.incident = id
        self._begin(episode)
        for failure in list(episode.failures.values()):
            self.store(replace(failure, incident=id))

    def _leave(self, episode: _Episode) -> None:
        self._unpublished[episode.incident] = None
        self._of_incident[episode.incident].remove(episode)
        if not self._of_incident[episode.incident]:
            del self._of_incident[episode.incident]


def _are_same_users(lines: set[str], other_lines: set[str]) -> bool:
    """Whether both are the same carriers, or both go beyond carriers. Which further lines are recorded then depends on
    the order in which the locations report."""
    everyone = {ANY, DEFAULT}
    if lines & everyone and other_lines & everyone:
        return True
    return main_lines(sorted(lines - everyone)) == main_lines(sorted(other_lines - everyone))
