"""Staged rollout: a few nodes apply new documents first, and the others follow when the first answer correctly.

Determines which changes wait for the first nodes, and which take effect on all nodes at once.
"""

from collections.abc import Collection

from trunkline.documents.config import Config, Key, differences
from trunkline.documents.kind_names import OPERATIONS, SECTION_OF
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.node_documents import ActiveMember, KeptSerial, LastGood, LeftAddresses, Ranking, ZoneDeletion
from trunkline.documents.pool import Override
from trunkline.documents.settings import Settings
from trunkline.documents.silence import Silence


def applies_later(config: Config, node: str) -> bool:
    """Whether the node waits for the first nodes of the rollout before it applies new documents."""
    first_nodes = config.settings.rollout.first
    return bool(first_nodes) and node not in first_nodes and len(config.nodes) > 1


def must_wait(allowed: Config, newest: Config, node: str) -> bool:
    """Whether a node that answers from `allowed` has to wait for the first nodes before it uses `newest`."""
    return applies_later(newest, node) and bool(staged_changes(allowed, newest))


def is_staged(kind: str) -> bool:
    """Whether changes of this kind wait for the first nodes. Overrides, maintenance, silences, tokens and the documents
    that nodes write take effect at once."""
    return kind in SECTION_OF and kind not in OPERATIONS


def staged_changes(before: Config, after: Config) -> set[Key]:
    """The documents whose content differs between two configs, and whose kind is staged."""
    written = {(kind, name) for kind, name in differences(before, after) if is_staged(kind)}
    return {key for key in written if before.documents.get(key) != after.documents.get(key)}


def with_urgent_changes(answered: Config, newest: Config) -> Config:
    """The config to answer from while staged changes wait: `answered`, which the node uses now, plus those changes
    from `newest` that do not have to wait."""
    changed = {(kind, name) for kind, name in differences(answered, newest) if not is_staged(kind)}
    urgent = changed - delayed(changed, answered, newest)
    if not urgent:
        return answered
    put = [newest.documents[key] for key in urgent if key in newest.documents]
    deleted = [key for key in urgent if key not in newest.documents]
    return answered.changed(put, deleted, revision=answered.revision, written=newest.revisions)


def delayed(keys: Collection[Key], answered: Config, newest: Config) -> set[Key]:
    """The documents among `keys` that must wait for a staged change, although their own kind is not staged.

    - If a staged change deletes or renames an address, the address's override stays in effect until the change applies.
      So does the failover of a deleted name.
    - Nodes determine active members and last good addresses from other documents. While those documents differ between
      nodes, each node would overwrite what another has written. That cannot happen with manual_failback, whose
      failovers must never wait.
    - The serial of a zone increases together with its records.
    """
    if not keys:
        return set()
    staged = staged_changes(answered, newest)
    affected_by_staged = answered.dependents(staged) | newest.dependents(staged)
    changes_rankings = any(kind in (Location.kind, Settings.kind) for kind, _ in staged)

    def waits(kind: str, name: str) -> bool:
        if kind in (Override.kind, Silence.kind):
            return name in answered.addresses and name not in newest.addresses
        if kind == LeftAddresses.kind:
            return name in answered.access_domains and name not in newest.access_domains
        if kind in (ZoneDeletion.kind, KeptSerial.kind):
            return bool(staged)
        if kind == Ranking.kind and changes_rankings:
            return True
        if kind == ActiveMember.kind and _is_manual_failover(answered, newest, name):
            return False
        owners = {*answered.referrers(kind, name), *newest.referrers(kind, name)}
        return kind in (ActiveMember.kind, Ranking.kind, LastGood.kind) and not affected_by_staged.isdisjoint(owners)

    return {key for key in keys if waits(*key)}


def _is_manual_failover(answered: Config, newest: Config, name: str) -> bool:
    """Whether this list has moved on, and no operator has moved it back."""
    old = answered.active_members.get(name)
    new = newest.active_members.get(name)
    if not (old and old.progress and new and new.progress):
        return False
    return new.returns == old.returns and new.progress > old.progress
