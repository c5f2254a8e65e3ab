"""Plays what servers respond to the node of an operator who has written only what is required."""

import asyncio
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from typing import NamedTuple

from tests.simulation.installation import CARRIERS, Installation, Location
from tests.simulation.name_stage import ONE_NODE, NameStage, NameStory, name_of, play_names
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.requests import HttpReply, SeenCertificate
from trunkline.documents.settings import Settings
from trunkline.health.observation import Observation
from trunkline.health.outlook import Outlook
from trunkline.reasons.durations import DAY
from trunkline.reasons.reason import Reason, text

NAME = name_of(0)
PRIMARY, STANDBY, THIRD = CARRIERS
ENDPOINTS = {PRIMARY: "127.0.9.1", STANDBY: "127.0.9.2"}
THIRD_ENDPOINT = "127.0.9.3"
PRIMARY_IPV6 = "::1"
BEGINS = 40
"""When the fault of the primary begins."""


class Reply(NamedTuple):
    """Without a `status`, the server closes the connection. A monitor that follows redirects gets `redirected`."""

    status: int | None = 200
    seconds: float = 0.05
    is_for_other_name: bool = False
    redirected: Reply | None = None


class Asked(NamedTuple):
    """A request. It is the `count`th one for this host and path at its server."""

    host: str | None
    path: str
    count: int


Server = Callable[[Asked], Reply]


def works(_):
    return Reply()


@dataclass(frozen=True)
class Site:
    """The primary behaves as `usual` until `later` replaces that. The standby is `usual` too, unless it is given."""

    monitor: dict = field(default_factory=lambda: {"protocol": "https"})
    usual: Server = works
    later: Server | None = None
    standby: Server | None = None
    has_port_check: bool = False
    """Whether each server has a second monitor, which passes while its port is open."""
    other_sections: dict = field(default_factory=dict)
    """They replace those of the same name."""
    agents: tuple[Location, ...] = ()
    """With them, the node is on no carrier."""
    met_by: str = ""
    """The only location that meets `later`, if not all do."""

    @property
    def sections(self):
        """The file, or the body of a request. It has no monitor if that is empty."""
        monitors = [{"name": "web", **self.monitor}] if self.monitor else []
        if self.has_port_check:
            monitors.append({"name": "port", "protocol": "tcp", "port": 443})
        checked = {"monitors": [monitor["name"] for monitor in monitors]} if monitors else {}
        return {
            "monitors": monitors,
            "addresses": [{"name": server, "endpoint": ip, **checked} for server, ip in ENDPOINTS.items()],
            "pools": [{"name": "web", "policy": "sequence", "addresses": list(ENDPOINTS)}],
            "access_domains": [{"name": NAME, "enabled": True, "pools": ["web"]}],
            **self.other_sections,
        }


def play_site(site, documents, seconds):
    types = tuple(domain.get("type", "A") for domain in site.sections["access_domains"])
    installation = Installation((Location("ns1"),), site.agents) if site.agents else ONE_NODE
    story = NameStory((), installation=installation, name_count=1, types=types, seconds=seconds)
    return play_names(story, stage_class=partial(MinimalStage, site, documents))


class MinimalStage(NameStage):
    def __init__(self, site, documents, story, folder, log):
        super().__init__(story, folder, log)
        self._site = site
        self._documents = documents
        self._carrier_of = {ip: server for server, ip in ENDPOINTS.items()}
        self._carrier_of |= {THIRD_ENDPOINT: THIRD, PRIMARY_IPV6: PRIMARY}
        self._counts = Counter()

    @property
    def moves(self):
        """The time at which users got each server."""
        return [(time, servers[0]) for time, servers in self.answers["ns1", 0, "A"]]

    def _write(self, documents):
        """There are no settings, unless the site has some."""
        super()._write(one for one in documents if not isinstance(one, Settings) or one in self._documents)

    def _servers(self, installation, addresses):
        return self._documents

    def _steering(self, installation):
        return ()

    def _server_at(self, endpoint):
        site = self._site
        if self._carrier_of[endpoint] != PRIMARY:
            return site.standby or site.usual
        is_met = self._timeline.now >= BEGINS and site.met_by in ("", self._network._here)
        return site.later if site.later and is_met else site.usual

    async def _check(self, monitor, endpoint, port, ip=""):
        is_web = isinstance(monitor, WebMonitor)
        page = (monitor.host, monitor.path) if is_web else (None, "")
        self._counts[endpoint, page] += 1
        self.requests[self._carrier_of[endpoint]] += page == (NAME, "/")
        reply = self._server_at(endpoint)(Asked(*page, self._counts[endpoint, page]))
        if reply.redirected and monitor.follow_redirects:
            reply = reply.redirected
        await asyncio.sleep(min(reply.seconds, monitor.timeout))
        if reply.seconds > monitor.timeout:
            return Observation(False, Reason("no_answer", seconds=monitor.timeout))
        if reply.status is None:
            return Observation(False, Reason("hung_up"))
        if not is_web:
            return Observation(True, text("connected"))
        is_refused = reply.is_for_other_name and monitor.host
        refusal = Reason("certificate_of_other_name", name=monitor.host) if is_refused else None
        certificate = SeenCertificate(80 * DAY, 90 * DAY, refusal=refusal)
        response = HttpReply(reply.status, reply.seconds, {}, certificate=certificate)
        result = monitor.judge(response)
        return Observation(result.ok, result.reason, seen_outlook=None if result.ok else Outlook.of_reply(response))
