"""Joins the pages of a list, which may come in any order and overlap."""

from collections.abc import Iterable, Iterator

from trunkline.importers.export import ExportFile, refused, require_all
from trunkline.importers.settings import Settings


class Pages:
    """The entries of one list, each once. `id_fields` identify an entry, and `remedy` says how to get all pages."""

    def __init__(self, plural_noun: str, id_fields: tuple[str, ...], remedy: str) -> None:
        self._plural_noun = plural_noun
        self._id_fields = id_fields
        self._remedy = remedy
        self._entries: dict[str, Settings] = {}
        self._totals: list[tuple[ExportFile, int]] = []

    def add(self, file: ExportFile, entries: Iterable[Settings], total: int) -> None:
        """Adds a page of a list with `total` entries. Refuses an entry that another page has with other values."""
        self._totals.append((file, total))
        for entry in entries:
            ids = [str(entry.peek(field)) for field in self._id_fields if field in entry]
            key = " ".join(ids) or _content(entry)
            earlier = self._entries.setdefault(key, entry)
            if earlier is entry:
                continue
            if _content(earlier) != _content(entry):
                cause = f"the {self._plural_noun} have changed between two pages: {key} has two versions"
                raise refused(file, cause, "export all pages again")
            entry.skip_all()

    def complete(self) -> Iterator[Settings]:
        """All entries. Refuses the export if some are missing."""
        for file, total in self._totals:
            require_all(file, self._plural_noun, len(self._entries), total, self._remedy)
        return iter(self._entries.values())


def _content(entry: Settings) -> str:
    return repr([(key, entry.peek(key)) for key in sorted(entry.keys())])
