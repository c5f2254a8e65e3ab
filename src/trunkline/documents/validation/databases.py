"""Refuses a sequence of databases that does not say whether clients return to the former primary."""

from collections.abc import Iterable, Iterator

from trunkline.documents.active_members import Owner, member_names
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.monitors.known_ports import DATABASE_PORTS
from trunkline.documents.pool import Pool
from trunkline.errors import Problem
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason


def missing_modes(sent: Iterable[Document], config: Config) -> Iterator[Problem]:
    """The problems of objects as a user has written them. `config` is valid, and has them."""
    for owner in sent:
        if not (isinstance(owner, Owner) and find_policy(owner.policy).keeps_active):
            continue
        if "sequence_mode" in owner.model_fields_set or len(member_names(owner)) < 2:
            continue
        if port := min(DATABASE_PORTS.intersection(checked_ports(owner, config)), default=None):
            yield Problem(f"{owner.kind} {owner.key}", "sequence_mode", Reason("database_needs_mode", port=port))


def checked_ports(owner: Owner, config: Config) -> Iterator[int | None]:
    """The port of each check of each address in a list."""
    pools = [owner] if isinstance(owner, Pool) else [config.pools[name] for name in member_names(owner)]
    for address in (config.addresses[name] for pool in pools for name in member_names(pool)):
        yield from (config.monitors[ref.monitor].port_for(ref.port) for ref in address.monitors)
