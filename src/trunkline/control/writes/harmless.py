"""The changes that do no harm whatever else is written. They need no forecast, and no order among writes."""

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document
from trunkline.documents.node_documents import HandChange
from trunkline.documents.pool import Address, Pool
from trunkline.store.contract import StoredChange, Write
from trunkline.store.document_codec import document_of

HARMLESS_KINDS = frozenset({"silence", "team"})


def is_harmless(kind: str, old: Document | None, new: Document | None) -> bool:
    """Whether this change of an object is harmless whatever else is written."""
    if old is None or new is None:  # only a change of its referrers makes a difference
        return kind in HARMLESS_KINDS or kind in (Address.kind, Pool.kind)
    if not isinstance(old, AccessDomain | Pool | Address):
        return kind in HARMLESS_KINDS
    spills_over = isinstance(old, AccessDomain) and old.spill_over  # then the TTL changes the shares of servers
    harmless_fields = {"remark"} if spills_over else {"remark", "ttl"}
    return all(getattr(old, name) == getattr(new, name) for name in type(old).model_fields.keys() - harmless_fields)


def is_harmless_write(write: Write) -> bool:
    """Whether all changes of a stored write are harmless."""
    return not write.left_out and all(map(_is_harmless_in_store, write.changes))


def _is_harmless_in_store(change: StoredChange) -> bool:
    kind = change.kind
    if kind not in (AccessDomain.kind, Pool.kind, Address.kind):
        return kind in HARMLESS_KINDS or kind == HandChange.kind  # which only notes the other changes of its write
    old = None if change.before is None else document_of(kind, change.key, change.before)
    new = None if change.after is None else document_of(kind, change.key, change.after)
    return is_harmless(kind, old, new)
