"""The scenario that sends users to the nearest site, and the names of a site's objects."""

import re
from collections import Counter
from collections.abc import Iterable
from typing import ClassVar

from pydantic import Field, field_validator

from trunkline.documents.document import Part
from trunkline.documents.pool import SiteName
from trunkline.documents.sites import find_site, named_points
from trunkline.reasons.reason import Reason
from trunkline.scenarios.pool_plan import PoolPlan, numbered_servers
from trunkline.scenarios.server_scenario import Endpoints, ServerScenario

MAX_SITES = 1000
"""An access domain can have no more pools. Building them to find that out would take seconds."""


class SiteServers(Part):
    """A site with the addresses of its servers."""

    site: SiteName = Field(description="as the site of a pool")
    addresses: Endpoints = Field(min_length=1, description="addresses of its servers")


class NearestSite(ServerScenario):
    """One pool per site. Clients get the nearest site that is available. Those of unknown origin get the first."""

    code: ClassVar[str] = "nearest_site"
    summary: ClassVar[str] = "sites in several countries or provinces: clients get the nearest one"
    servers: ClassVar[tuple[str, ...]] = ("sites",)
    policy: ClassVar[str] = "proximity"

    sites: tuple[SiteServers, ...] = Field(
        (  # not validated, so that only a command that needs the table of sites reads it
            SiteServers.model_construct(site="Frankfurt", addresses=("127.1.1.1",)),
            SiteServers.model_construct(site="Virginia", addresses=("127.2.2.2",)),
            SiteServers.model_construct(site="Singapore", addresses=("127.3.3.3",)),
        ),
        description="each site with its addresses. A site is a city, a Chinese province, a country or a cloud's "
        "region, in English or Chinese, or coordinates with a country, such as 50.1,8.7,DE",
    )

    @field_validator("sites", mode="before")
    @classmethod
    def _are_few_enough(cls, sites: object) -> object:
        if isinstance(sites, list | tuple) and len(sites) > MAX_SITES:
            raise ValueError(Reason("too_long", max_length=MAX_SITES, count=len(sites)))
        return sites

    @field_validator("sites")
    @classmethod
    def _are_different(cls, sites: tuple[SiteServers, ...]) -> tuple[SiteServers, ...]:
        for site, times in Counter(find_site(given.site) for given in sites).items():
            if times > 1:
                raise ValueError(Reason("site_given_twice", name=site.description))
        if len(sites) > 1 and len({frozenset(given.addresses) for given in sites}) == 1:
            raise ValueError(Reason("server_replaces_itself", endpoint=sites[0].addresses[0]))
        return sites

    def pools(self) -> Iterable[PoolPlan]:
        """One pool for each site, named after it."""
        uses: Counter[str] = Counter()
        for given in self.sites:
            stem = site_title(given.site)
            uses[stem] += 1
            title = stem if uses[stem] == 1 else f"{stem}{uses[stem]}"
            yield PoolPlan(title, numbered_servers(title, given.addresses), site=given.site)


def site_title(text: str) -> str:
    """What stands for a site in the names of objects: the operator's words, or the country's code for coordinates."""
    if point := named_points().get(text):
        return point["name"]
    words = re.findall(r"\w[\w-]*", text.partition(",")[0])
    title = " ".join(words)
    if not title[:1].isalpha():
        return find_site(text).country
    return title.title() if title.islower() and all(map(str.isalpha, words)) else title
