"""All that the judge knows: what operators have written and were told, where users go, and which pages load."""

from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from tests.previews.company import Json
from tests.previews.pages.browser import Page
from tests.previews.pages.network import PORT, PORTS


class User(NamedTuple):
    """A user of IPv6 takes IPv4 if the name has no IPv6 address."""

    name: str
    carrier: str
    version: int = 4

    def __str__(self) -> str:
        return f"{self.name} on {self.carrier} with IPv{self.version}"


class Check(NamedTuple):
    """A monitor asks for this page, and fails from the status `threshold`."""

    page: Page
    threshold: int
    timeout: float
    headers: tuple[str, ...]
    verifies: bool

    def at(self, ip: str) -> Check:
        return self._replace(page=self.page._replace(ip=ip))


class Use(NamedTuple):
    """A name has this address in this pool."""

    page: Page
    pool: Json
    address: Json


@dataclass(frozen=True)
class Scene:
    documents: dict[str, dict[str, Json]]
    """The objects of each section, by name."""
    visits: dict[User, set[Page]]
    """All pages that DNS may send each user to."""
    errors: dict[Page, str]
    """The result of loading each name from each machine."""

    def errors_of(self, user: User) -> set[str]:
        """Includes the empty text if the page may load."""
        return {self.errors[page] for page in self.visits[user]} or {"no address"}

    def failing_visits(self) -> set[Page]:
        return {page for pages in self.visits.values() for page in pages if self.errors[page]}

    def uses(self) -> Iterator[Use]:
        for domain in self.documents["access_domains"].values():
            name = domain["name"].replace(".gtm.", ".")
            for pool in (self.documents["pools"][member["pool"]] for member in domain["pools"]):
                for address in (self.documents["addresses"][member["address"]] for member in pool["addresses"]):
                    if domain["enabled"] and pool["enabled"] and address["enabled"]:
                        yield Use(Page(address["endpoint"], name, PORT), pool, address)

    def checks(self) -> set[Check]:
        checks = set()
        for address in self.documents["addresses"].values():
            for entry in address["monitors"] if address["enabled"] else ():
                monitor = self.documents["monitors"][entry["monitor"]]
                port = entry["port"] or monitor["port"] or PORTS[monitor["protocol"]][0]
                page = Page(address["endpoint"], monitor["host"], port, monitor["path"])
                limits = monitor["status_threshold"], monitor["timeout"]
                checks.add(Check(page, *limits, tuple(monitor["headers"]), monitor.get("verify", False)))
        return checks

    def has_checks_of(self, other: Scene) -> bool:
        return all(self.documents[section] == other.documents[section] for section in ("addresses", "monitors"))

    def summary(self) -> Iterator[str]:
        for name in dict.fromkeys(user.name for user, pages in self.visits.items() if pages):
            ips = defaultdict(set)
            for user in (user for user in self.visits if user.name == name):
                ips[user.carrier] |= {page.ip for page in self.visits[user]}
            yield f"{name}: " + ", ".join(f"{carrier} {'+'.join(sorted(ips[carrier]))}" for carrier in ips)
        for monitor in self.documents["monitors"].values():
            fields = "port", "status_threshold", "timeout", "headers", "verify"
            settings = ", ".join(f"{field} {monitor[field]}" for field in fields if monitor.get(field))
            yield "{name}: {protocol}://{host}{path}, ".format(**monitor) + settings


class Reply(NamedTuple):
    """What an operator is told. `outcome` is done, refused or invalid. The sets have reason codes."""

    outcome: str
    text: str
    warnings: frozenset[str] = frozenset()
    harm: frozenset[str] = frozenset()
    reasons: tuple[Json, ...] = ()
    """The warnings with their parameters."""


class Write(NamedTuple):
    """A write with --refuse-harm. If it was refused, it was then made anyway."""

    reply: Reply
    before: Scene
    after: list[Scene]
    """The scenes from the write until the checks have settled."""
    load: Callable[[list[Page], float], dict[Page, str]]
    """Loads pages within so many seconds, and returns their errors."""
    tried: frozenset[Page] = frozenset()
    """The requests that its trial has sent."""
    is_drain: bool = False


class Message(NamedTuple):
    """What contacts get, with the entries for webhooks, and the scene at that moment."""

    text: str
    alerts: list[Json]
    scene: Scene


class Verdict(NamedTuple):
    """`kind` is counted. A verdict with a `complaint` is a failure."""

    kind: str
    complaint: str = ""
