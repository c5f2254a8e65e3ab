"""Remembers to which recorded failure each failing page belongs. That failure lasts as long as one of its pages."""

from collections import Counter, defaultdict
from collections.abc import Container, Iterable

from trunkline.documents.config import Key
from trunkline.impact.history.failures import FailureId


class PageFailures:
    """A page is the name of an access domain at an address."""

    def __init__(self) -> None:
        self._of_name: dict[str, dict[str, FailureId]] = {}
        self._page_counts: Counter[FailureId] = Counter()
        self.newest: dict[str, FailureId] = {}
        """By name. It stays after the repair."""

    def __contains__(self, id: FailureId) -> bool:
        return id in self._page_counts

    def of_name(self, name: str) -> dict[str, FailureId]:
        """The failures of a name's pages, by address."""
        return self._of_name.get(name, {})

    def divide(self, names: frozenset[str], causes: Iterable[Key]) -> dict[FailureId | None, frozenset[str]]:
        """Divides names by the failure of their page at one of these causes. The others are under None."""
        if not self._of_name:
            return {None: names}
        addresses = sorted((name for _, name in causes), reverse=True)
        groups: defaultdict[FailureId | None, set[str]] = defaultdict(set)
        for name in sorted(names):
            groups[next(filter(None, map(self.of_name(name).get, addresses)), None)].add(name)
        return {id: frozenset(group) for id, group in groups.items()}

    def add(self, name: str, address: str, id: FailureId) -> None:
        """Notes a page that is not known to fail yet."""
        self._of_name.setdefault(name, {})[address] = id
        self._page_counts[id] += 1
        self.newest[name] = id

    def keep_only(self, pages: Container[tuple[str, str]]) -> Iterable[str]:
        """Forgets all other pages, and returns their addresses."""
        known = [(name, address) for name, of_name in self._of_name.items() for address in of_name]
        ended = [page for page in known if page not in pages]
        for name, address in ended:
            self._page_counts -= Counter([self._of_name[name].pop(address)])
            if not self._of_name[name]:
                del self._of_name[name]
        return dict.fromkeys(address for _, address in ended)
