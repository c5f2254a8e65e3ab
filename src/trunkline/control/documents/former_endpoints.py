"""Warns of what still leads to the former machine after an address has got another endpoint. That can be intended."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator

from trunkline.documents.config import Config, Key
from trunkline.documents.pool import Address
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason

MAX_NAMED = 3


def warn_of_former_endpoints(before: Config, after: Config, changed_keys: Iterable[Key]) -> Iterator[Problem]:
    """One warning for each former endpoint that other addresses keep, and for each checked endpoint that stays."""
    moves: dict[str, str] = {}
    still_checked: dict[Reason, str] = {}
    for name in (name for kind, name in changed_keys if kind == Address.kind):
        old = before.addresses.get(name)
        new = after.addresses.get(name)
        if old and new and old.endpoint != new.endpoint:
            moves[old.endpoint] = name
            checked = {ref.endpoint for ref in old.monitors} & {ref.endpoint for ref in new.monitors}
            for other in sorted(filter(None, checked - {new.endpoint})):
                still_checked.setdefault(Reason("checked_endpoint_stays", endpoint=new.endpoint, other=other), name)
    yield from (Problem(f"{Address.kind} {name}", "monitors", reason) for reason, name in still_checked.items())
    keeping = defaultdict(list)
    for name, old in before.addresses.items() if moves else ():
        if old.endpoint in moves and name in after.addresses and after.addresses[name].endpoint == old.endpoint:
            keeping[old.endpoint].append(name)
    for endpoint, names in keeping.items():
        more = len(names[MAX_NAMED:]) or None
        reason = Reason("former_endpoint_stays", endpoint=endpoint, names=tuple(sorted(names)[:MAX_NAMED]), more=more)
        yield Problem(f"{Address.kind} {moves[endpoint]}", "endpoint", reason)
