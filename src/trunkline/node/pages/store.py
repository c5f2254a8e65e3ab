"""Stores where the pages of names with `fail_over_alone` fail, so that all nodes answer alike."""

import asyncio
from collections import Counter
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from math import inf

from trunkline.documents.config import Config
from trunkline.documents.node_documents import LeftAddress, LeftAddresses
from trunkline.health.web.name_faults import NameFaults
from trunkline.health.web.page_count import Page, PageCount, pages_to_store
from trunkline.health.web.shared_names import REQUEST_GAP
from trunkline.impact.name_counts import names_of
from trunkline.node.loops.loop import DerivedChange, Loop, Now, Outcome, watch_slowdown
from trunkline.node.pages.count import PageCounts
from trunkline.reasons.reason import Reason
from trunkline.snapshot.advance import advance
from trunkline.snapshot.braking import holds_names
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs

REASON = Reason("change_left_addresses")

UNKNOWN_SECONDS = 120.0
"""A name returns to a server that this node has not been able to ask for so long, because unknown is not down."""

MANY_NAMES = 4
"""While more names than this fail on an endpoint, it causes at most two writes in a round of requests."""

Records = dict[str, dict[Page, LeftAddress]]
"""By the key of the access domain."""


class PageStorer(Loop):
    """Only the node that sends alerts has counts, and so only that node decides."""

    name = "leaving_names"
    interval = 1.0
    on_one_node = True

    def __init__(self, counts: PageCounts, faults: NameFaults, published: Callable[[], EngineState]) -> None:
        super().__init__()
        self._counts = counts
        self._faults = faults
        self._published = published
        self._unknown_since: dict[tuple[str, Page], float] = {}
        self._written_at = -inf

    def stand_by(self) -> None:
        """The results of this node say nothing about what another one stores."""
        self._unknown_since.clear()

    async def step(self, now: Now) -> Outcome:
        """Examines the names that fail on an address, or have left one."""
        state = self._published()
        config = state.config
        if config is not self._counts.config or not self._counts.decides:
            return Outcome()
        obsolete = {key for key in config.left_addresses if not _has_field(key, config)}
        stored = {key: _by_page(record) for key, record in config.left_addresses.items() if record.addresses}
        self.slowdown = watch_slowdown(len(stored))
        wanted = self._wanted({key: pages for key, pages in stored.items() if key not in obsolete}, now)
        if now.monotonic < self._written_at + self._half_round() and self._can_wait(wanted, stored, config):
            return Outcome()
        wanted = await _within_brake(wanted, stored, state, now.monotonic)
        put = _documents({key: pages for key, pages in wanted.items() if pages != stored.get(key, {})})
        if not (put or obsolete):
            return Outcome()

        def note_write() -> None:
            self._written_at = now.monotonic

        deleted = [(LeftAddresses.kind, key) for key in sorted(obsolete)]
        return Outcome(DerivedChange(config, REASON, put, deleted, is_urgent=bool(put)), on_written=note_write)

    def _half_round(self) -> float:
        return max(Counter(self._faults.server_of.values()).values(), default=0) * REQUEST_GAP / 2

    def _can_wait(self, wanted: Records, stored: Records, config: Config) -> bool:
        """Whether many names have had each change already, and no operator waits for a release.

        Names that fail everywhere are counted apart, so that they delay no move of another name. Busy names do not
        wait, nor do many that follow a certificate together.
        """
        counts = self._counts
        changes: set[tuple[str, bool]] = set()
        name_counts: Counter[tuple[str, bool]] = Counter()
        of_certificates = 0
        for key, pages in wanted.items():
            before = stored.get(key, {})
            has_moved = self._moves_users(key, before)
            name_counts.update((page.endpoint, has_moved) for page in before)
            if changed := pages.keys() ^ before.keys():
                of_certificates += any(
                    counts.of_visit[visit].is_of_certificate for visit in counts.visits_of_domain.get(key, ())
                )
                if key in counts.busy or of_certificates > MANY_NAMES:
                    return False
                is_move = has_moved or self._moves_users(key, pages)
                changes.update((page.endpoint, is_move) for page in changed)
        is_released = any(_is_released(key, left, config) for key, pages in stored.items() for left in pages.values())
        return bool(changes) and not is_released and all(name_counts[change] > MANY_NAMES for change in changes)

    def _moves_users(self, key: str, failing: Collection[Page]) -> bool:
        """Whether some candidate of the access domain does not have the failure."""
        counts = self._counts
        names = {page.name for page in failing}
        visits = (visit for visit in counts.visits_of_domain.get(key, ()) if visit.name in names)
        return any(counts.page_of(visit) not in failing and counts.is_candidate(visit) for visit in visits)

    def _wanted(self, stored: Records, now: Now) -> Records:
        counts = self._counts
        failing = {visit.domain for visit, count in counts.of_visit.items() if count.fails or count.fails_sometimes}
        unknown = self._unknown_pages(stored)
        self._unknown_since = {page: self._unknown_since.get(page, now.monotonic) for page in unknown}
        expired = {page for page, since in self._unknown_since.items() if now.monotonic >= since + UNKNOWN_SECONDS}
        last_alerts = self._last_alerts(stored)
        wanted: Records = {}
        for name in sorted(names_of(failing | stored.keys())):
            keys = [domain.key for domain in counts.config.domains_named(name)]
            asked = {counts.page_of(visit) for key in keys for visit in counts.visits_of_domain.get(key, ())}
            lasting = asked & {page for key in keys for page in stored.get(key, ()) if (key, page) not in expired}
            pages = self._pages_to_store(keys, lasting)
            for key in keys:
                wanted[key] = {page: entry for page, entry in stored.get(key, {}).items() if page in pages}
                for visit in counts.visits_of_domain.get(key, ()):
                    page = counts.page_of(visit)
                    count = counts.known_of(visit)
                    if count and page in pages and page not in wanted[key]:
                        wanted[key][page] = _new_entry(page, count, last_alerts.get(self._faults.server_of[visit]), now)
        return wanted

    def _pages_to_store(self, keys: Sequence[str], stored: set[Page]) -> set[Page]:
        """The failures of one name. Its A and AAAA are judged together, so that their entries come and go together."""
        counts = self._counts
        known = {}
        usable_by_name: dict[str, set[Page]] = {page.name: set() for page in stored}
        for visit in (visit for key in keys for visit in counts.visits_of_domain.get(key, ())):
            page = counts.page_of(visit)
            if count := counts.known_of(visit):
                known[page] = count
            if counts.is_candidate(visit):
                usable_by_name.setdefault(page.name, set()).add(page)
        unasked = [endpoint for key in keys for endpoint in counts.unasked_endpoints(key)]
        wanted = set()
        for name, asked in usable_by_name.items():
            usable = asked.union(Page(endpoint, name) for endpoint in unasked)
            wanted |= pages_to_store(known, {page for page in stored if page.name == name}, usable)
        return wanted

    def _unknown_pages(self, stored: Records) -> Iterator[tuple[str, Page]]:
        """If a name fails everywhere, a server would get all its users by becoming unknown. So that failure stays."""
        counts = self._counts
        for key, pages in stored.items():
            visits = counts.visits_of_domain.get(key, ())
            has_moved = self._moves_users(key, pages)
            known = {counts.page_of(visit) for visit in visits if counts.known_of(visit) or not has_moved}
            yield from ((key, page) for page in pages.keys() - known)

    def _last_alerts(self, stored: Records) -> dict[str, float]:
        """The newest `alerted_at` of each server."""
        times: dict[str, float] = {}
        for key, pages in stored.items():
            for visit in self._counts.visits_of_domain.get(key, ()):
                if left := pages.get(self._counts.page_of(visit)):
                    server = self._faults.server_of[visit]
                    times[server] = max(left.alerted_at, times.get(server, -inf))
        return times


def _new_entry(page: Page, count: PageCount, last_alert: float | None, now: Now) -> LeftAddress:
    """A round finds the names with one fault one after the other. So a failure belongs to the last alert about its
    server, unless the name has worked there since. A fault from before a restart has no such time."""
    offset = now.wall - now.monotonic
    has_worked = count.worked_at > -inf
    is_covered = last_alert is not None and offset + count.worked_at <= last_alert
    cause = (count.tally.steadiness.cause or count.tally.reason).as_json()
    failed_at = count.changed_at
    worked_at = min(max(count.worked_at, count.unused_at), failed_at) if has_worked else failed_at
    if scattered := count.scattered:
        cause |= {"failed_percent": scattered.percent}
        failed_at = scattered.first_failed
        worked_at = scattered.earliest
    return LeftAddress(
        endpoint=page.endpoint,
        name=page.name,
        cause=cause,
        worked_at=offset + worked_at,
        failed_at=offset + failed_at,
        alerted_at=last_alert if last_alert and is_covered else now.wall,
    )


async def _within_brake(wanted: Records, stored: Records, state: EngineState, monotonic: float) -> Records:
    """The brake lets all new moves pass, or holds all. A hold ends with a release, and is judged anew with another
    limit. Waiting does not end it."""
    config = state.config
    per_cent = config.settings.brake.per_cent
    result = {key: dict(pages) for key, pages in wanted.items()}
    unjudged = []
    for key, pages in wanted.items():
        for page, left in pages.items():
            if _is_released(key, left, config):
                result[key][page] = left.model_copy(update={"held_by": None})
            elif page not in stored.get(key, ()) or left.held_by not in (None, per_cent):
                result[key][page] = left.model_copy(update={"held_by": None})
                unjudged.append((key, page))
    if per_cent is None or not unjudged:
        return result
    after = config.changed(_documents({key: result[key] for key, _ in unjudged}), (), config.revision)
    if await asyncio.to_thread(lambda: holds_names(advance(state, Inputs(config=after)), monotonic)):
        for key, page in unjudged:
            result[key][page] = result[key][page].model_copy(update={"held_by": per_cent})
    return result


def _is_released(key: str, left: LeftAddress, config: Config) -> bool:
    if left.held_by is None:
        return False
    written = config.revisions.get((LeftAddresses.kind, key), inf)
    return config.settings.brake.per_cent is None or config.brake_release_revision > written


def _has_field(key: str, config: Config) -> bool:
    return key in config.access_domains and config.access_domains[key].fail_over_alone


def _by_page(record: LeftAddresses) -> dict[Page, LeftAddress]:
    return {Page(left.endpoint, left.name): left for left in record.addresses}


def _documents(records: Mapping[str, Mapping[Page, LeftAddress]]) -> Sequence[LeftAddresses]:
    return [
        LeftAddresses(name=key, addresses=tuple(pages[page] for page in sorted(pages)))
        for key, pages in records.items()
    ]
