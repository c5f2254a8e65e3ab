"""The errors that trunkline raises on purpose.

TrunklineError
├── DocumentError        documents are invalid; has a Problem for each mistake
├── NotFound             there is no such document
├── StillReferenced      a document cannot be deleted, because others refer to it
├── Conflict             the expected revision is not the current one
├── HarmRefused          the change would do harm that the caller has not confirmed
├── Unauthorized         the token is missing, unknown or expired
├── Forbidden            the token's role does not allow this; the message names a role that does
├── StoreUnreadable      the store cannot be opened or read
│   ├── StoreInUse       another process uses it
│   ├── StoreReplaced    another node's documents have replaced all documents: read them again
│   ├── EntryUnreadable  one document or log entry is damaged; the others can be read
│   └── StoreNotWritable the store can be read, but not written: the disk is full, or read-only
│       └── WriteTimeout a write has waited too long for the store, or for earlier writes
├── SnapshotUnreadable   the data is not a snapshot of this version
├── LineTableUnreadable  the data is not a line table of this version
├── LayerRefused         a file cannot be imported into the line table
├── CannotProbe          this machine could not check a server, which says nothing about the server
├── AddressInUse         the process cannot listen on an address and port
├── NotInstalled         a part that the command needs is not installed
├── PrivilegeError       the process cannot run as the given user
├── BadRequest           (api) the HTTP request is malformed
├── Unreachable          (client) no server answers at that URL
├── NotTrunkline         (client) the server at that URL is not a trunkline node
├── OtherServerFailed    the name server with which a zone is compared answers no query
└── NotReady             the node does not answer queries yet; the message says what it waits for

Each interface translates these errors in one module: `api/errors.py` to HTTP status codes, and `cli/errors.py` to exit
codes.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, overload

lazy from pydantic import GetCoreSchemaHandler, GetJsonSchemaHandler
lazy from pydantic_core import CoreSchema, core_schema

from trunkline.reasons.reason import Reason, text


@dataclass(frozen=True, slots=True)
class ProblemTexts:
    """A problem as English texts. The response has the same problem as data, in a separate list of reasons."""

    place: str
    field: str
    message: str
    remedy: str = ""


@dataclass(frozen=True, slots=True)
class Problem:
    """One mistake in the input: where it is, what is wrong, and how to correct it.

    `place` is a file and line ("gtm.yaml:12") or the name of a document. `field` is a dotted path in the document
    ("addresses.2.weight"), empty if the whole document is meant.
    """

    place: str
    field: str
    reason: Reason

    @property
    def message(self) -> str:
        """What is wrong, in English."""
        message, _ = self.reason.parts
        return message

    @property
    def remedy(self) -> str:
        """How to correct it, in English; empty if the message says enough."""
        _, remedy = self.reason.parts
        return remedy

    @property
    def located_reason(self) -> Reason:
        """The whole problem as one reason, with its place and field in front."""
        where = ": ".join(filter(None, (self.place, self.field)))
        return Reason("located", where=where, cause=self.reason) if where else self.reason

    @property
    def texts(self) -> ProblemTexts:
        """The problem as the API returns it."""
        message, remedy = self.reason.parts
        return ProblemTexts(self.place, self.field, message, remedy)

    @classmethod
    def __get_pydantic_core_schema__(cls, source: Any, handler: GetCoreSchemaHandler) -> CoreSchema:
        """Makes Pydantic serialize a problem as its `texts`."""
        schema = handler.generate_schema(ProblemTexts)
        serializer = core_schema.plain_serializer_function_ser_schema(
            lambda problem: problem.texts, return_schema=schema
        )
        return core_schema.is_instance_schema(cls, serialization=serializer)

    @classmethod
    def __get_pydantic_json_schema__(cls, schema: Any, handler: GetJsonSchemaHandler) -> dict[str, Any]:
        """The schema for OpenAPI."""
        return handler(schema["serialization"]["return_schema"])

    def __str__(self) -> str:
        return ": ".join(part for part in (self.place, self.field, str(self.reason)) if part)


class TrunklineError(Exception):
    """The base class. `str(error)` is a sentence for the person who can solve the problem."""


class _TakesReason:
    """Marks an error that the API or its client returns. It takes a Reason, so that it has a code and a translation.

    Only type checkers insist on that: a program that creates one with a plain text works too.
    """

    if TYPE_CHECKING:

        def __init__(self, reason: Reason, /) -> None: ...


class DocumentError(TrunklineError):
    """Documents are invalid; nothing was applied."""

    MAX_REPEATS = 20
    """The text has a more frequent mistake only once. `problems` has all its places."""

    def __init__(self, problems: Sequence[Problem]) -> None:
        self.problems = tuple(problems)
        super().__init__("\n".join(self._lines()))

    def _lines(self) -> Iterator[str]:
        mistakes = [(problem.field, str(problem.reason)) for problem in self.problems]
        counts = Counter(mistakes)
        for problem, mistake in zip(self.problems, mistakes, strict=True):
            if counts[mistake] > self.MAX_REPEATS:
                yield f"{problem} (and in {counts.pop(mistake) - 1:,} more places)"
            elif mistake in counts:
                yield str(problem)


class NotFound(_TakesReason, TrunklineError):
    """There is no such object."""


class StillReferenced(_TakesReason, TrunklineError):
    """An object cannot be deleted, because others refer to it."""


class Conflict(_TakesReason, TrunklineError):
    """The expected revision is not the current one: another client has written in the meantime."""


class HarmRefused(_TakesReason, TrunklineError):
    """The change would do harm that the caller has not confirmed; nothing was changed."""


class Unauthorized(_TakesReason, TrunklineError):
    """The token is missing, unknown or expired."""


class Forbidden(_TakesReason, TrunklineError):
    """The token's role does not allow this."""


class StoreUnreadable(_TakesReason, TrunklineError):
    """The store cannot be opened or read."""


class StoreInUse(StoreUnreadable):
    """Another process uses the store."""


class StoreReplaced(StoreUnreadable):
    """Another node's documents have replaced all documents: read them again."""


class EntryUnreadable(StoreUnreadable):
    """One document or log entry is damaged; the others can be read."""


class StoreNotWritable(StoreUnreadable):
    """The store can be read, but not written."""


class WriteTimeout(StoreNotWritable):
    """A write has waited too long for the store, or for earlier writes."""


class SnapshotUnreadable(TrunklineError):
    """The data is not a snapshot of this version."""


class LineTableUnreadable(_TakesReason, TrunklineError):
    """The data is not a line table of this version."""


class LayerRefused(_TakesReason, TrunklineError):
    """A file cannot be imported; the line table has not changed."""

    @overload
    def __init__(self, reason: Reason, /) -> None: ...

    @overload
    def __init__(self, place: str, message: Reason) -> None: ...

    def __init__(self, place: Reason | str, message: Reason | str = "", remedy: str = "") -> None:
        """`place` is the file, perhaps with a line number. Without a `message`, `place` is the whole error.

        Programs may pass plain texts, with a `remedy`.
        """
        reason = Reason("located", where=place, cause=message) if message else place
        if remedy or not isinstance(reason, Reason):
            reason = text(str(reason), remedy)
        super().__init__(reason)


class CannotProbe(TrunklineError):
    """This machine could not check a server. That says nothing about the server.

    If the problem affects every check that this machine makes, `cause` is one of the codes in `checks.local_cause`.
    Otherwise it is empty.
    """

    def __init__(self, message: str | Reason, cause: str = "") -> None:
        self.cause = cause
        super().__init__(message)


class AddressInUse(TrunklineError):
    """The process cannot listen on an address and port, because they are in use or the process lacks the permission."""


class NotInstalled(TrunklineError):
    """An optional part of trunkline that the command needs is not installed. The message says how to install it."""


class PrivilegeError(TrunklineError):
    """The process cannot run as the given user."""


class BadRequest(_TakesReason, TrunklineError):
    """The HTTP request is malformed."""


class Unreachable(_TakesReason, TrunklineError):
    """No server answers at that URL."""


class OtherServerFailed(TrunklineError):
    """The name server with which a zone is compared answers no query."""


class NotTrunkline(_TakesReason, TrunklineError):
    """The server at that URL is not a trunkline node."""


class NotReady(_TakesReason, TrunklineError):
    """The node does not answer queries yet."""


if TYPE_CHECKING:  # mypy reports a needless `ignore`, so it fails if it ever accepts these plain texts
    NotFound("text")  # type: ignore[arg-type]
    LayerRefused("file", "text")  # type: ignore[call-overload]
