"""The change that renames a server, or an object and all references to it."""

from collections.abc import Collection
from dataclasses import replace

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.lookup import find_server
from trunkline.control.operations.apply import require_document
from trunkline.control.roles import Principal
from trunkline.control.writes.plan import plan
from trunkline.control.writes.prepare import key_of
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.editing.rename import RENAMABLE, renamed
from trunkline.documents.invitation import TOKEN_PREFIX
from trunkline.documents.pool import Address, Pool
from trunkline.documents.reading.read import read_document
from trunkline.documents.token import Token
from trunkline.documents.values.ip_text import is_address
from trunkline.errors import DocumentError, Problem
from trunkline.impact.weak_points.created import WEAK_POINT_CODES
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.documents import Plan
from trunkline.results.traffic import Loads


def rename(key: Key, new_name: str, teams: Collection[str] = ()) -> ConfigChange:
    """Renames one object, or a server. `teams` are those of the caller.

    It is refused with NotFound, or with DocumentError if objects of that kind cannot be renamed, or if the new name is
    taken or invalid.
    """
    kind, old_name = key

    def derive(present: Config) -> Draft:
        if kind == "server":
            return _server_renamed(present, old_name, new_name, teams)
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

    return ConfigChange(derive, reason=str(Reason("change_renamed", kind=kind, name=old_name, new_name=new_name)))


async def plan_rename(node: Node, key: Key, new_name: str, principal: Principal) -> Plan:
    """The plan of a renaming. It has no change of traffic and no new weak points, because the same servers get the
    same queries."""
    result = await plan(node, rename(key, new_name, principal.teams), principal)
    warnings = tuple(warning for warning in result.warnings if warning.reason.code not in WEAK_POINT_CODES)
    return replace(result, traffic=Loads(), warnings=warnings)


def _server_renamed(config: Config, text: str, new_name: str, teams: Collection[str]) -> Draft:
    """Sets `server` in all its addresses. Those of other teams without the field follow by their endpoint."""
    server = find_server(config, text, teams)
    source = f"server {text}"
    read_document(Address, {"name": new_name, "endpoint": server.addresses[0].endpoint}, lambda path: source)
    if is_address(new_name):
        raise DocumentError([Problem(source, "name", Reason("new_name_is_ip", name=new_name))])
    # In a command, the name of an address means only that address.
    hides_server = new_name in config.addresses and [address.name for address in server.addresses] != [new_name]
    if hides_server or any(other is not server for other in config.servers.named(new_name)):
        reason = Reason("name_taken", noun=Address.kind if hides_server else "server", name=new_name)
        raise DocumentError([Problem(source, "name", reason)])
    own_endpoints = {address.endpoint for address in server.addresses if address.team in teams}
    changed = [
        address.model_copy(update={"server": new_name})
        for address in server.addresses
        if address.server or address.team in teams or address.endpoint not in own_endpoints
    ]
    return Draft(carried_over=changed, is_renaming=True)
