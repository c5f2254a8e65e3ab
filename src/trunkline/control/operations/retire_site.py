"""The change that retires a site."""

from collections.abc import Collection
from dataclasses import replace

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.listing import listing
from trunkline.control.lookup import find_server
from trunkline.control.operations.servers import removal
from trunkline.control.site_servers import site_servers
from trunkline.documents.config import Config
from trunkline.documents.editing.server_requests import RetireSite
from trunkline.documents.sites import find_site
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason


def retire_site(request: RetireSite, teams: Collection[str]) -> ConfigChange:
    """The members of teams retire only the addresses and pools of their teams."""
    site = find_site(request.site)

    def derive(present: Config) -> Draft:
        if request.servers:
            servers = (find_server(present, name, teams) for name in request.servers)
            return removal({address.name for server in servers for address in server.addresses}, site, present)
        found = site_servers(present, request.site, teams)
        pools = (pool for pool in present.pools.values() if pool.site and find_site(pool.site).name == site.name)
        own_pools = [pool.name for pool in pools if not teams or pool.team in teams]
        draft = removal(set(found.addresses), site, present, own_pools)
        notes = list(found.left_out)
        members = {ref.address for name in own_pools for ref in present.pools[name].addresses}
        if notes and (others := present.servers.names(members.difference(found.addresses))):
            notes.append(listing("retired_pools_had", others))
        return replace(draft, warnings=(*(Problem("", "", reason) for reason in notes), *draft.warnings))

    return ConfigChange(derive, reason=str(Reason("change_site_retired", name=request.site)), covers_all=True)
