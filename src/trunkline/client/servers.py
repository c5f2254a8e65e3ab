"""The routes of the HTTP API about servers."""

from collections.abc import Sequence

from trunkline import results
from trunkline.client.http import HttpConnection
from trunkline.reasons.titles import TitleTable


class ServerClient(HttpConnection):
    """The part of `Client` for servers. A server is given by its name, an IP address, or the name of an address."""

    def servers(self) -> Sequence[results.servers.ServerStatus]:
        """All servers, by name."""
        return self.read(tuple[results.servers.ServerStatus, ...], "GET", "/v1/servers")

    def server_groups(self) -> results.servers.ServerGroups:
        """The servers in use in a few rows, by site or carrier."""
        return self.read(results.servers.ServerGroups, "GET", "/v1/servers/groups")

    def titles(self, *names: str) -> TitleTable:
        """How texts for people name these addresses, or all."""
        response = self.request("GET", "/v1/servers/titles", params={"name": names})
        return self.decode(response, TitleTable)

    def server(self, name: str) -> results.servers.ServerStatus:
        """One server; raises NotFound."""
        response = self.request("GET", "/v1/servers", params={"name": name})
        return self.decode(response, tuple[results.servers.ServerStatus, ...])[0]

    def add_server(
        self,
        name: str,
        endpoints: Sequence[str],
        beside: Sequence[str] = (),
        *,
        share: int | None = None,
        weight: int | None = None,
        lines: Sequence[str] = (),
        site: str | None = None,
        why: str = "",
    ) -> results.documents.ApplyResult:
        """Adds a server to all pools of the servers `beside`, with `share` per cent of their answers. With `lines`,
        their names get a new pool for these lines instead. With `site`, it joins or founds that site."""
        body = {
            "name": name,
            "endpoints": endpoints,
            "beside": beside,
            "share": share,
            "weight": weight,
            "lines": lines,
            "site": site,
        }
        return self.write(results.documents.ApplyResult, "POST", "/v1/servers/add", {"why": why}, json=body)

    def plan_add_server(
        self,
        name: str,
        endpoints: Sequence[str],
        beside: Sequence[str] = (),
        *,
        share: int | None = None,
        weight: int | None = None,
        lines: Sequence[str] = (),
        site: str | None = None,
    ) -> results.documents.Plan:
        """What `add_server` would change, without a write."""
        body = {
            "name": name,
            "endpoints": endpoints,
            "beside": beside,
            "share": share,
            "weight": weight,
            "lines": lines,
            "site": site,
        }
        return self.read(results.documents.Plan, "POST", "/v1/plan/servers/add", json=body)

    def change_server(
        self,
        name: str,
        endpoints: Sequence[str] = (),
        *,
        share: int | None = None,
        enabled: bool | None = None,
        why: str = "",
    ) -> results.documents.ApplyResult:
        """Changes a server for all its names. Each new endpoint replaces the one of its IP version."""
        body = {"name": name, "endpoints": endpoints, "share": share, "enabled": enabled}
        return self.write(results.documents.ApplyResult, "POST", "/v1/servers/change", {"why": why}, json=body)

    def plan_change_server(
        self, name: str, endpoints: Sequence[str] = (), *, share: int | None = None, enabled: bool | None = None
    ) -> results.documents.Plan:
        """What `change_server` would change, without a write."""
        body = {"name": name, "endpoints": endpoints, "share": share, "enabled": enabled}
        return self.read(results.documents.Plan, "POST", "/v1/plan/servers/change", json=body)

    def remove_server(self, name: str, *, why: str = "") -> results.documents.ApplyResult:
        """Deletes a server's addresses with their drains, and the pools and monitors that are then empty or unused."""
        return self.write(
            results.documents.ApplyResult, "POST", "/v1/servers/remove", {"why": why}, json={"name": name}
        )

    def plan_remove_server(self, name: str) -> results.documents.Plan:
        """What `remove_server` would change, without a write."""
        return self.read(results.documents.Plan, "POST", "/v1/plan/servers/remove", json={"name": name})

    def site(self, name: str, *, whole: bool = False) -> results.servers.SiteServers:
        """The servers of a site in any spelling; unless `whole`, only those of the caller's teams."""
        response = self.request("GET", "/v1/servers/site", params={"site": name, "whole": whole})
        return self.decode(response, results.servers.SiteServers)

    def address_statuses(self, names: Sequence[str]) -> Sequence[results.status.AddressStatus]:
        """The status of these addresses, in one request. Unknown names are skipped."""
        body = {"addresses": [*names]}
        return self.read(tuple[results.status.AddressStatus, ...], "POST", "/v1/servers/statuses", json=body)

    def retire_site(self, name: str, *, servers: Sequence[str] = (), why: str = "") -> results.documents.ApplyResult:
        """Removes the servers and pools of a site, or only these `servers`, in one write."""
        body = {"site": name, "servers": servers}
        return self.write(results.documents.ApplyResult, "POST", "/v1/servers/retire", {"why": why}, json=body)

    def plan_retire_site(self, name: str, *, servers: Sequence[str] = ()) -> results.documents.Plan:
        """What `retire_site` would change, without a write."""
        body = {"site": name, "servers": servers}
        return self.read(results.documents.Plan, "POST", "/v1/plan/servers/retire", json=body)
