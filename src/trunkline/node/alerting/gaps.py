"""The times in which this node had no evidence: about one location, about the users on a line, or at all."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace

from trunkline.documents.config import Config
from trunkline.health.by_line import lines_of_location, main_lines
from trunkline.impact.problems.effects import widest_lines
from trunkline.node.alerting.incident_entries import gap_entry, gap_of
from trunkline.results.incidents import ReportGap
from trunkline.store.contract import LogEntry

MAX_GAPS = 1000
"""The number of gaps that are kept for each subject."""


class Gaps:
    """Gaps that are logged as entries of one `kind`. The `location` of a gap is its subject."""

    def __init__(self, kind: str) -> None:
        self._kind = kind
        self._gaps: dict[tuple[str, float], ReportGap] = {}
        self._lasting: dict[str, ReportGap] = {}

    def all(self) -> Sequence[ReportGap]:
        """Oldest first. Any thread may call it."""
        return sorted(self._gaps.values(), key=lambda gap: gap.since)

    def keep(self, gaps: Collection[ReportGap], now: float) -> list[LogEntry]:
        """Adds gaps, or replaces those with the same beginning. Returns the entries to log."""
        self._gaps |= {(gap.location, gap.since): gap for gap in gaps}
        return [gap_entry(self._kind, now, gap) for gap in gaps]

    def follow(self, lasting: Mapping[str, float], now: float) -> list[LogEntry]:
        """Takes the subjects that have a gap now, each with its beginning. Returns the entries to log."""
        changed = [replace(self._lasting.pop(subject), until=now) for subject in self._lasting.keys() - lasting.keys()]
        new = lasting.keys() - self._lasting.keys()
        newest_first: dict[str, list[ReportGap]] = {subject: [] for subject in new}
        for gap in reversed(self.all()) if new else ():
            newest_first.get(gap.location, []).append(gap)
        for subject in new:
            self._lasting[subject] = ReportGap(subject, min(lasting[subject], now), None)
            changed.append(self._lasting[subject])
            self.forget(newest_first[subject][MAX_GAPS - 1 :])
        return self.keep(changed, now)

    def restore(self, logged: Iterable[LogEntry], stopped: float, started: float) -> list[LogEntry]:
        """Adds the gaps of earlier processes, none of which lasts into this one. Returns the entries to log."""
        unlogged = self.all()
        gaps = [gap_of(entry) for entry in logged if entry.kind == self._kind]
        self.keep(gaps, started)
        unfinished = [replace(gap, until=max(gap.since, stopped)) for gap in gaps if gap.until is None]
        too_long = [replace(gap, until=started) for gap in gaps if gap.since <= started < (gap.until or 0.0)]
        return self.keep([*unfinished, *too_long, *unlogged], started)

    def renew(self, expiry: float, now: float) -> list[LogEntry]:
        """Forgets the gaps that ended before `expiry`. Returns entries for those that last."""
        gaps = self.all()
        self.forget(gap for gap in gaps if gap.until and gap.until < expiry)
        return [gap_entry(self._kind, now, gap) for gap in gaps if gap.until is None]

    def forget(self, gaps: Iterable[ReportGap]) -> None:
        """Removes gaps from memory."""
        for gap in gaps:
            self._gaps.pop((gap.location, gap.since), None)


def watched_lines(config: Config) -> set[str]:
    """The carriers that have a location. A location on no carrier stands for its region."""
    return {line for location in _checking(config) for line in _lines_of(location, config)}


def silent_lines(last_contacts: Mapping[str, float], config: Config) -> dict[str, float]:
    """The lines whose locations are all silent, each with the time at which the last of them was heard."""
    if not last_contacts:
        return {}
    heard = {line for name in _checking(config) - last_contacts.keys() for line in lines_of_location(name, config)}
    by_contact = sorted(last_contacts, key=last_contacts.__getitem__)
    return {line: last_contacts[name] for name in by_contact for line in _lines_of(name, config) if line not in heard}


def _checking(config: Config) -> frozenset[str]:
    """The locations that some monitor uses."""
    places = [monitor.places for monitor in config.monitors.values()]
    return config.locations if () in places else config.locations.intersection(set().union(*places))


def _lines_of(location: str, config: Config) -> Sequence[str]:
    return widest_lines(main_lines(lines_of_location(location, config)))
