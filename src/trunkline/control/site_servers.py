"""Finds the site that a user's text means, and the part of it that the user may change."""

from collections.abc import Collection

from trunkline.control.listing import listing
from trunkline.control.lookup import read_parameter
from trunkline.documents.config import Config
from trunkline.documents.sites import find_site
from trunkline.errors import Forbidden, NotFound
from trunkline.reasons.reason import Reason, several
from trunkline.results.servers import SiteServers


def site_servers(config: Config, text: str, teams: Collection[str] = ()) -> SiteServers:
    """With `teams`, only their addresses. Raises DocumentError, NotFound or Forbidden if there are none."""
    site = read_parameter("site", find_site, text)
    if site not in config.sites.servers:  # the name of a site has rounded coordinates
        site = next((other for other in config.sites.servers if other.name == site.name), site)
    if site not in config.sites.servers:
        used = tuple(other.description for other in config.sites.servers)
        raise NotFound(Reason("site_not_used", site=site.name, names=used or None))
    servers: dict[str, list[str]] = {}
    foreign = []
    for server in config.sites.servers[site]:
        for address in server.addresses:
            if teams and address.team not in teams:
                foreign.append(address.name if any(other.team in teams for other in server.addresses) else server.name)
            else:
                servers.setdefault(server.name, []).append(address.name)
    shared = [server.name for server in config.sites.shared[site]]
    groups = {"site_of_others": foreign, "site_shares_servers": shared}
    left_out = tuple(listing(code, set(names), site=site.name) for code, names in groups.items() if names)
    if not servers:
        error = Forbidden if foreign else NotFound
        raise error(several(left_out) if left_out else Reason("site_without_servers", site=site.name))
    return SiteServers(site.name, {name: tuple(addresses) for name, addresses in servers.items()}, left_out)
