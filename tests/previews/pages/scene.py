"""All that the judge knows: what operators have written and were told, where users go, and which pages load."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

from tests.previews.company import Json
from tests.previews.pages.browser import Page


class User(NamedTuple):
    name: str
    carrier: str


class Use(NamedTuple):
    """A name has this address in this pool."""

    page: Page
    pool: Json
    address: Json


@dataclass(frozen=True)
class Scene:
    documents: dict[str, dict[str, Json]]
    """The objects of each section, by name."""
    port: int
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
                        yield Use(Page(address["endpoint"], name, self.port), pool, address)

    def checks(self) -> set[tuple[Page, int]]:
        """The pages that monitors ask for, each with the status from which the check fails."""
        checks = set()
        for address in self.documents["addresses"].values():
            for entry in address["monitors"] if address["enabled"] else ():
                monitor = self.documents["monitors"][entry["monitor"]]
                page = Page(address["endpoint"], monitor["host"], entry["port"] or monitor["port"], monitor["path"])
                checks.add((page, monitor["status_threshold"]))
        return checks

    def has_checks_of(self, other: Scene) -> bool:
        return all(self.documents[section] == other.documents[section] for section in ("addresses", "monitors"))

    def summary(self) -> Iterator[str]:
        for name in dict.fromkeys(user.name for user, pages in self.visits.items() if pages):
            ips = {
                user.carrier: sorted(page.ip for page in pages)
                for user, pages in self.visits.items()
                if user.name == name
            }
            yield f"{name}: " + ", ".join(f"{carrier} {'+'.join(ips[carrier])}" for carrier in ips)
        for monitor in self.documents["monitors"].values():
            yield "{name}: {host}:{port}{path}, threshold {status_threshold}".format(**monitor)


class Reply(NamedTuple):
    """What an operator is told. `outcome` is done, refused or invalid. The sets have reason codes."""

    outcome: str
    text: str
    warnings: frozenset[str] = frozenset()
    harm: frozenset[str] = frozenset()


class Message(NamedTuple):
    """What contacts get, with the entries for webhooks, and the scene at that moment."""

    text: str
    alerts: list[Json]
    scene: Scene


class Verdict(NamedTuple):
    """`kind` is counted. A verdict with a `complaint` is a failure."""

    kind: str
    complaint: str = ""
