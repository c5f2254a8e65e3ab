"""The idempotency keys that were used in a SQLite store. Everything runs in the store's thread."""

import sqlite3
from collections.abc import Iterable, Sequence
from dataclasses import astuple

from trunkline.store.contract import IdempotencyKey, Revision, UsedToken


class UsedKeys:
    """Reads and writes the table `client_tokens`. Methods that write must be called inside a transaction."""

    def __init__(self, connection: sqlite3.Connection) -> None:
        self._connection = connection

    def find(self, key: IdempotencyKey) -> UsedToken | None:
        """The earlier use of the key; None if it is unused. Raises Conflict if it was used for another request."""
        uses = self._select("WHERE value = ?", [key.value])
        if not uses:
            return None
        (use,) = uses
        key.refuse_other(use.digest, use.revision)
        return use

    def between(self, first: Revision, last: Revision, limit: int) -> tuple[UsedToken, ...]:
        """Up to `limit` keys that were used from revision `first` to `last`.

        If there are more, the keys of writes that changed something are preferred, and then the newer keys.
        """
        # The column `made` is 1 if the write changed something.
        return self._select("WHERE revision BETWEEN ? AND ? ORDER BY made DESC, at DESC LIMIT ?", [first, last, limit])

    def newest(self, limit: int) -> tuple[UsedToken, ...]:
        """The last keys that were used."""
        return self._select("ORDER BY at DESC LIMIT ?", [limit])

    def add(self, uses: Iterable[UsedToken]) -> None:
        """Adds used keys. If a key is already stored, its row is replaced."""
        statement = "INSERT OR REPLACE INTO client_tokens VALUES (?, ?, ?, ?, ?, ?, ?)"
        self._connection.executemany(statement, map(astuple, uses))

    def replace_all(self, uses: Iterable[UsedToken]) -> None:
        """Replaces all keys."""
        self._connection.execute("DELETE FROM client_tokens")
        self.add(uses)

    def prune(self, before: float) -> None:
        """Deletes the keys that were used before that time."""
        self._connection.execute("DELETE FROM client_tokens WHERE at < ?", (before,))

    def _select(self, clauses: str, values: Sequence[object]) -> tuple[UsedToken, ...]:
        query = f"SELECT value, digest, revision, made, at, by, why FROM client_tokens {clauses}"
        return tuple(
            UsedToken(value, digest, revision, bool(has_changes), at, by, reason)
            for value, digest, revision, has_changes, at, by, reason in self._connection.execute(query, values)
        )
