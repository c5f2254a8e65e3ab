"""When Route 53 considers a record set healthy, in terms of trunkline's checks."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from trunkline.documents.reference import Judgement
from trunkline.importers.answers import Check, checks_needed
from trunkline.importers.listing import Caveat


@dataclass(frozen=True, slots=True)
class Condition:
    """Holds if enough of the checks succeed, or if there are no checks.

    `constant` is set if the result is known for all times. A condition with neither checks nor a constant may get
    checks later, so the standbys behind it are kept. `caveats` say how the condition differs from the one at Route 53.
    They are listed only for names whose answers depend on the condition.
    """

    checks: tuple[Check, ...] = ()
    judgement: Judgement = Judgement.ALL_OK
    caveats: tuple[Caveat, ...] = ()
    constant: bool | None = None
    is_last_standby: bool = False
    """See `Server.is_last_standby`."""

    @property
    def needs_all(self) -> bool:
        """Whether every check must succeed."""
        return self.judgement is Judgement.ALL_OK


UP = Condition(constant=True)
DOWN = Condition(constant=False)
OPEN = Condition()
"""For a server that gets its check from the option --monitor."""

_SET_BY_HAND = "set the monitors and the judgement of its addresses by hand"


def unknown(difference: str, remedy: str) -> Condition:
    """A condition that only Route 53 can judge. After the import it always holds."""
    return Condition(caveats=(Caveat(difference, remedy),))


def both(inner: Condition, outer: Condition) -> Condition:
    """Holds if both hold. If no judgement can express that, only the checks of `inner` are kept."""
    if DOWN in (inner, outer):
        return DOWN
    if UP in (inner, outer):
        return outer if inner == UP else inner
    caveats = _distinct_caveats((inner, outer))
    are_alike = replace(inner, caveats=()) == replace(outer, caveats=())
    if not inner.checks or not outer.checks or are_alike:
        return replace(inner if inner.checks else outer, caveats=caveats)
    if inner.needs_all and outer.needs_all:
        return Condition(tuple(dict.fromkeys(inner.checks + outer.checks)), caveats=caveats)
    difference = (
        "an alias and its target have health checks that one judgement cannot combine: only the target's are kept"
    )
    return replace(inner, caveats=(*caveats, Caveat(difference, _SET_BY_HAND)))


def at_least(count: int, conditions: Sequence[Condition], label: str) -> Condition:
    """A condition that holds if at least `count` of the conditions hold. `label` is for messages.

    If no judgement expresses that exactly, the closest judgement is used, and the result has a caveat.
    """
    varying = [condition for condition in conditions if condition.constant is None]
    count -= conditions.count(UP)
    if count <= 0:
        return UP
    if count > len(varying):
        return DOWN
    caveats = _distinct_caveats(varying)
    checked = [condition for condition in varying if condition.checks]
    count -= len(varying) - len(checked)  # conditions without checks always hold after the import
    if count <= 0:
        return Condition(caveats=caveats)
    checks = tuple(dict.fromkeys(check for condition in checked for check in condition.checks))
    needed = len(checks) if count == len(checked) else min(count, len(checks))
    judgement = _closest_judgement(needed, len(checks))
    counts_once_each = len(checks) == len(checked) or count in (1, len(checked))
    needed_after_import = checks_needed(judgement, len(checks))
    if not counts_once_each or needed_after_import != needed:
        converted = f"{needed_after_import} of {len(checks)} ({judgement})"
        difference = f"{label} needs {count} of {len(checked)} checks, but {converted} after the import"
        caveats += (Caveat(difference, _SET_BY_HAND),)
    return Condition(checks, judgement, caveats)


def _closest_judgement(needed: int, total: int) -> Judgement:
    if needed == total:
        return Judgement.ALL_OK
    return min(Judgement, key=lambda judgement: abs(checks_needed(judgement, total) - needed))


def _distinct_caveats(conditions: Iterable[Condition]) -> tuple[Caveat, ...]:
    return tuple(dict.fromkeys(caveat for condition in conditions for caveat in condition.caveats))
