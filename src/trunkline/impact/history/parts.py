"""The part of an incident that concerns a team.

Failures that begin together are one incident, whoever owns the servers. A team must not read of another one's outage.
"""

from collections.abc import Iterable
from dataclasses import replace
from functools import cache

from trunkline.documents.config import Config, Key
from trunkline.documents.kind_names import ACCESS_DOMAIN_TYPES
from trunkline.impact.history.failures import Failure
from trunkline.impact.history.incident import Incident

Reader = tuple[str | None, tuple[str, ...] | None]
"""Who is alerted of an access domain: its team, and its own contact groups. None is none."""

Readers = frozenset[Reader]


class Parts:
    """Divides incidents by the readers of their access domains."""

    def __init__(self, config: Config) -> None:
        self._config = config
        self._readers_of_pool = cache(lambda pool: self._readers_of_domains(config.domains_of_pool.get(pool, ())))
        self._readers_of_name = cache(self._find_readers_of_name)
        self._readers_of_object = cache(self._find_readers_of_object)
        self.readers_of_incident = cache(lambda incident: self.readers_of(incident.objects))
        """Everyone whom an incident concerns."""

    def readers_of(self, objects: Iterable[Key]) -> Readers:
        """The readers of the access domains that use these objects."""
        return frozenset().union(*map(self._readers_of_object, objects))

    def part_of(self, incident: Incident, readers: Readers) -> Incident:
        """The incident without the servers and names that concern only others."""
        if self.readers_of_incident(incident) <= readers:
            return incident
        failures = [failure for failure in incident.failures if self._readers_of_object(failure.cause) & readers]
        return Incident([self._narrowed(failure, readers) for failure in failures]) if failures else incident

    def _narrowed(self, failure: Failure, readers: Readers) -> Failure:
        if self._readers_of_object(failure.cause) <= readers:
            return failure
        periods = []
        for period in failure.interruptions:
            if names := frozenset(name for name in period.names if self._readers_of_name(name) & readers):
                periods.append(replace(period, names=names))
        return replace(failure, interruptions=tuple(periods))

    def _find_readers_of_object(self, key: Key) -> Readers:
        kind, name = key
        if kind == "access_domain":
            return self._readers_of_domains([name])
        pools = self._config.pools_of_address.get(name, ()) if kind == "address" else [name]
        return frozenset().union(*map(self._readers_of_pool, pools))

    def _find_readers_of_name(self, name: str) -> Readers:
        return self._readers_of_domains(f"{name}/{type_}" for type_ in ACCESS_DOMAIN_TYPES)

    def _readers_of_domains(self, keys: Iterable[str]) -> Readers:
        config = self._config
        readers = set()
        for domain in filter(None, map(config.access_domains.get, keys)):
            team = config.team_of(domain) if config.teams else None
            readers.add((team, domain.alert_groups if domain.alert_mode == "instance_config" else None))
        return frozenset(readers)
