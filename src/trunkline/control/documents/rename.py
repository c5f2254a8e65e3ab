"""The change that renames an object and all references to it."""

from __future__ import annotations

from trunkline.control.documents.apply import require_document
from trunkline.control.documents.change import Change, Draft
from trunkline.control.documents.prepare import key_of
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.invitation import TOKEN_PREFIX
from trunkline.documents.pool import Address, Pool
from trunkline.documents.rename import RENAMABLE, renamed
from trunkline.documents.token import Token
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason


def rename(key: Key, new_name: str) -> Change:
    """Renames one object.

    It is refused with NotFound, or with DocumentError if objects of that kind cannot be renamed, or if the new name is
    taken or invalid.
    """
    kind, old_name = key

    def derive(present: Config) -> Draft:
        if kind not in RENAMABLE:
            raise DocumentError([Problem("query", "kind", Reason("not_renamable", kind=kind, kinds=tuple(RENAMABLE)))])
        require_document(present, key)
        document, updated_by_old_key = renamed(present, key, new_name)
        if key_of(document) in present.documents:
            reason = Reason("name_taken", noun=kind.replace("_", " "), name=document.key)
            raise DocumentError([Problem(f"{kind} {old_name}", "name", reason)])
        referrers = [updated for old_key, updated in updated_by_old_key.items() if old_key != key]
        vacated_keys = [old_key for old_key, updated in updated_by_old_key.items() if old_key != key_of(updated)]
        warnings = []
        list_owners = (referrer for referrer in referrers if isinstance(referrer, Pool | AccessDomain))
        if kind in (Address.kind, Pool.kind) and any(owner.sticky for owner in list_owners):
            warnings.append(Problem(f"{kind} {old_name}", "name", Reason("renaming_moves_clients", name=old_name)))
        if any(isinstance(token, Token) and token.name.startswith(TOKEN_PREFIX) for token in referrers):
            warnings.append(Problem(f"{kind} {old_name}", "name", Reason("renaming_stops_agent", name=document.key)))
        return Draft([document], vacated_keys, referrers, tuple(warnings), is_renaming=True)

    return Change(derive, reason=str(Reason("change_renamed", kind=kind, name=old_name, new_name=new_name)))
