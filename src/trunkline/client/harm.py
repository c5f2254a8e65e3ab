"""Makes the node judge the harm of a change within the write, where no other writer can come in between, and lets a
plan do without its trial."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from typing import TYPE_CHECKING, NamedTuple, TypeVar

from trunkline.errors import DocumentError

if TYPE_CHECKING:
    from trunkline.results.harm import Harm

T = TypeVar("T")


class _Guard(NamedTuple):
    query: Mapping[str, str]
    is_previewed: bool


_guard: ContextVar[_Guard | None] = ContextVar("harm_guard", default=None)

skips_trial: ContextVar[bool] = ContextVar("skips_trial", default=False)

on_trial: ContextVar[Callable[[], object]] = ContextVar("on_trial", default=lambda: None)
"""Is called before each request that waits for a trial."""

_TRIED_PATHS = "/v1/plan", "/v1/scenarios/", "/v1/undo", "/v1/rollback", "/v1/deletion"


@contextmanager
def refusing_harm(confirmed: Harm | None = None, *, is_previewed: bool = False) -> Iterator[None]:
    """A change of the configuration in this block raises HarmRefused if it does other harm than the `confirmed` one.

    A node that is too old for this refuses every change with DocumentError. If the caller has just judged a plan, it
    can set `is_previewed`: such a node then makes the change.
    """
    query = {"refuse_harm": "true"}
    if confirmed:
        query["confirmed_harm"] = confirmed.digest or confirmed.confirmation
    token = _guard.set(_Guard(query, is_previewed))
    try:
        yield
    finally:
        _guard.reset(token)


@contextmanager
def without_trial() -> Iterator[None]:
    """A plan in this block asks no server, and so waits for none. Older nodes ignore that."""
    token = skips_trial.set(True)
    try:
        yield
    finally:
        skips_trial.reset(token)


def waits_for_trial(path: str, *, is_write: bool) -> bool:
    """Whether the node may wait for slow servers before it responds to this request."""
    if is_write and _guard.get():
        return True
    return path.startswith(_TRIED_PATHS) and path != "/v1/plan/price" and not skips_trial.get()


def send_guarded(send: Callable[[Mapping[str, str]], T]) -> T:
    """Calls `send` with the query parameters that an enclosing `refusing_harm` adds to a write."""
    guard = _guard.get()
    if guard is None:
        return send({})
    try:
        return send(guard.query)
    except DocumentError as error:
        is_too_old = any((problem.place, problem.field) == ("query", "refuse_harm") for problem in error.problems)
        if not (is_too_old and guard.is_previewed):
            raise
    return send({})
