"""Describes a change of the configuration. `writes` carries a change out, or shows what it would do.

An operation, such as a rollback or a key roll, only derives new objects from the present ones. Validation,
permissions, conflicts with other nodes and repeated requests are the same for all operations.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Literal

from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.field_problem import first_problems
from trunkline.documents.reading.read import MAX_PROBLEMS
from trunkline.documents.team import NameOwners
from trunkline.errors import Conflict, DocumentError, Problem, TrunklineError
from trunkline.reasons.reason import Reason
from trunkline.results.harm import Harm
from trunkline.store.contract import Edit, IdempotencyKey, Revision
from trunkline.store.edits import require_document_revision


def _refusal(problems: Sequence[Problem]) -> DocumentError:
    return DocumentError(first_problems(problems, MAX_PROBLEMS))


@dataclass(frozen=True)
class Draft:
    """The objects that a change writes and deletes, before they are validated."""

    put: Sequence[Document] = ()
    """Objects that the caller has sent. The change is refused if they have any problem, even a problem that their
    stored versions have too."""
    deleted: Sequence[Key] = ()
    carried_over: Sequence[Document] = ()
    """Objects that come from the store, such as the referrers of a renamed object. They keep their author, and may keep
    problems that a new object must not have."""
    warnings: tuple[Problem, ...] = ()
    notes: tuple[Reason, ...] = ()
    """What the reader of a plan should know, although nothing is wrong."""
    refusal: Callable[[Sequence[Problem]], TrunklineError] = _refusal
    """Makes the error for the problems that validation finds."""
    as_sent: Sequence[Document] = ()
    """The objects of `put` before the stored secrets have replaced their placeholders."""
    former_owners: NameOwners | None = None
    """For objects from the history: who owned the DNS names at that time."""
    has_whole_zones: bool = False
    """Whether it is from files that stand for all records of their zones, and not for the part of a team."""
    is_renaming: bool = False
    """Whether the deleted objects remain under other names."""
    kept: Mapping[Key, Collection[str]] = frozendict()
    """The fields that keep a value which was set by hand, although the file has the former one."""

    @property
    def written(self) -> Sequence[Document]:
        """All objects that are written."""
        return [*self.put, *self.carried_over]


Derive = Callable[[Config], Draft]
"""Returns what a change does to a configuration, or raises an error that says why the change cannot be made. It runs in
a thread, and runs again if another node has written first, so it must not have side effects."""


@dataclass(frozen=True)
class Precondition:
    """The state that the client has read, and expects. If the state is different, the change fails with Conflict."""

    store_revision: Revision | None = None
    key: Key | None = None
    """The object that the next two fields are about."""
    object_revision: Revision | None = None
    """The revision that the object must have. 0 means that the object must not exist."""
    must_exist: bool = False

    def require_of_store(self, config: Config) -> None:
        """Raises Conflict if the store is at another revision."""
        if self.store_revision not in (None, config.revision):
            raise Conflict(Reason("revision_changed", revision=config.revision, expected=self.store_revision))

    def require_of_object(self, config: Config) -> None:
        """Raises Conflict if the object is at another revision, or is missing."""
        if self.key is None:
            return
        kind, name = self.key
        if self.must_exist and self.key not in config.documents:
            raise Conflict(Reason("if_match_missing", kind=kind, name=name))
        expectation = Edit(kind, name, body=None, expected=self.object_revision)
        require_document_revision(expectation, config.revisions.get(self.key, 0))


NO_PRECONDITION = Precondition()


@dataclass(frozen=True)
class Consent:
    """The harm that the author of a change accepts."""

    names: Collection[str] = ()
    """The names that may be lost."""
    digests: str = ""
    """The `digest` of a previewed harm, or several with commas; or its `confirmation`."""

    def covers(self, harm: Harm) -> bool:
        """Whether the change may do this harm."""
        is_previewed = self.digests == harm.confirmation or harm.has_digest(self.digests)
        return is_previewed or harm.is_only_to(self.names)


@dataclass(frozen=True)
class ConfigChange:
    """An operation on the configuration. The fields from `reason` to `consent` come from the request."""

    derive: Derive
    reason: str = ""
    """Why the change is made, for the history."""
    expected: Precondition = NO_PRECONDITION
    previewed: str = ""
    """The `digest` of a plan. The change fails with Conflict if it would change other objects, or other versions."""
    idempotency_key: IdempotencyKey | None = None
    """A request that is repeated with the same key is executed once, and gets the first result."""
    consent: Consent | None = None
    """With a consent, the change fails with HarmRefused if it does any other harm. Without one, it is not judged."""

    overwrites: bool = False
    """Whether the objects replace whatever version is stored, as in a PUT. Otherwise the objects depend on the stored
    versions, and are derived again if another node has changed any of those stored versions."""
    covers_all: bool = False
    """Whether the change depends on all objects, as a rollback does. Then the node first reads the newest writes of the
    other nodes, and validates all objects."""
    origin: Literal["file", "hand", "program"] | None = None
    """A file must not undo a change by hand in silence. It may undo that of a program, or of a node, which is None."""
    is_urgent: bool = False
    """Whether the change must not wait for a slow store. It may only set or clear overrides, or else sign a user in or
    revoke tokens."""
    size: int = 0
    """For an urgent change: how many objects it names."""
    is_undoable: bool = True
    """Whether an undo can revert the change. An undo never changes the records from dynamic updates."""
    wants_plan: bool = False
    """Whether the result has the plan of the change. That is made after the write, and so does not delay it."""
    revision_only: bool = False
    """Whether the caller needs only the new revision. The change then returns as soon as it is stored: it lists no
    differences and no warnings, and does not wait until the engine answers from it."""
