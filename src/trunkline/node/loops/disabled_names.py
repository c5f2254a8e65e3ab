"""Reports access domains that were in use, are disabled and still queried, and for which the zone has no records.

The engine counts queries only for enabled access domains. So while any access domain is disabled, this loop looks for
empty responses among sampled queries.
"""

import asyncio
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress

import dns.rcode
from dns.rdatatype import RdataType

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.values.dns_name import parse_name
from trunkline.engine import Sample
from trunkline.errors import StoreUnreadable
from trunkline.impact.name_counts import names_of
from trunkline.impact.typed_names import typed_name
from trunkline.node.loops.disabled_times import past_of
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.loops.sampling import possible_keys
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import DISABLED_NAMES
from trunkline.store.contract import Store

CLEAR_DELAY = 300.0
"""A name is no longer reported after this many seconds without an empty response. By default, resolvers cache an empty
response for this long."""


class DisabledNameWatch(Loop):
    """Watches the responses for disabled access domains. `config` returns the documents that the node answers from."""

    name = "disabled_names"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(self, config: Callable[[], Config], store: Callable[[], Store]) -> None:
        super().__init__()
        self._config = config
        self._store = store
        self._was_in_use: dict[str, bool] = {}
        """By key, for the disabled access domains that were queried or seen enabled."""
        self._domains: Mapping[str, AccessDomain] = {}
        self._disabled: Mapping[str, int] = {}
        """By key: the revision in which each disabled access domain was first seen disabled."""
        self._unanswered_at: dict[str, float] = {}
        """By key: the monotonic time of the last empty response."""

    @property
    def needs_samples(self) -> bool:
        """Whether any access domain is disabled."""
        return bool(self._disabled)

    def examine(self, samples: Sequence[Sample], now: float) -> None:
        """Notes the responses for disabled names."""
        for sample in samples:
            key = self._disabled_key(sample)
            if key and sample.answers:
                self._unanswered_at.pop(key, None)
            elif key and _is_negative(sample):
                self._unanswered_at[key] = now

    async def step(self, now: Now) -> Outcome:
        """Reports the names that got empty responses."""
        config = self._config()
        if config.access_domains is not self._domains:
            self._disabled = await asyncio.to_thread(self._find_disabled, config)
            just_disabled = (key for key in self._disabled if key in self._domains and self._domains[key].enabled)
            in_use = (key for key in self._disabled if self._was_in_use.get(key))
            self._was_in_use = dict.fromkeys((*in_use, *just_disabled), True)
            self._domains = config.access_domains
        for key in (self._unanswered_at.keys() & self._disabled.keys()) - self._was_in_use.keys():
            self._was_in_use[key] = not await self._is_new(config.access_domains[key])
        self._unanswered_at = {
            key: at
            for key, at in self._unanswered_at.items()
            if self._was_in_use.get(key)
            and now.monotonic - at < CLEAR_DELAY
            and not _leaves_ipv4(config.access_domains[key], config)
        }
        if not self._unanswered_at:
            return Outcome()
        names = names_of(self._unanswered_at)
        reason = Reason("disabled_names", name=typed_name(min(names), config), more=len(names) - 1 or None)
        # Names that were disabled together cause one alert, although their queries arrive one by one.
        revisions = {str(self._disabled[key]) for key in self._unanswered_at}
        objects = {AccessDomain.kind: set(self._unanswered_at)}
        return Outcome(findings=[Finding(DISABLED_NAMES, reason, revisions, objects=objects)])

    async def _is_new(self, domain: AccessDomain) -> bool:
        with suppress(StoreUnreadable):
            return (await past_of(domain, self._store())).was_never_enabled
        return False

    def _find_disabled(self, config: Config) -> dict[str, int]:
        keys = [key for key, domain in config.access_domains.items() if not domain.enabled]
        return {key: self._disabled.get(key, config.revision) for key in keys}

    def _disabled_key(self, sample: Sample) -> str | None:
        """The key of the disabled access domain that would have answered this query, by exact name or as a wildcard."""
        if sample.question is None or sample.steered:
            return None
        may_match_wildcard = sample.code == dns.rcode.NXDOMAIN or bool(sample.answers)
        keys = possible_keys(sample.question, with_wildcards=may_match_wildcard)
        return next((key for key in keys if key in self._disabled), None)


def _leaves_ipv4(domain: AccessDomain, config: Config) -> bool:
    """Whether only the IPv6 of a name is switched off. Clients then use IPv4, so the name works."""
    if domain.type != "AAAA":
        return False
    ipv4 = config.access_domains.get(f"{domain.name}/A")
    if ipv4 and ipv4.enabled:
        return True
    zone = config.zone_of(domain.name)
    return zone is not None and RdataType.A in zone.contents.sets.get(parse_name(domain.name), {})


def _is_negative(sample: Sample) -> bool:
    """Whether a response without answers says that there are no records. False if a rate limit dropped the response."""
    return sample.code == dns.rcode.NXDOMAIN or (sample.code == dns.rcode.NOERROR and sample.size > 0)
