"""Metrics for Prometheus. Labels come from the configuration, never from queries, so their number is limited."""

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from itertools import islice
from typing import Any

from prometheus_client import generate_latest
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, InfoMetricFamily
from prometheus_client.metrics_core import Metric
from prometheus_client.registry import Collector

from trunkline.api.errors import AccessLog
from trunkline.api.problem_series import Labels, problem_series
from trunkline.control.line_table.status import age_in_days
from trunkline.control.status import status_counts
from trunkline.control.traffic import present_loads
from trunkline.documents.active_members import lists_on_standby
from trunkline.documents.config import Config
from trunkline.errors import NotReady
from trunkline.health.status import Status
from trunkline.impact.analyses import domain_statuses_of, spills_of
from trunkline.impact.load.spilled_lines import spilled_lines
from trunkline.node.node import Node
from trunkline.node.problems import NodeProblem
from trunkline.node.traffic.series_recorder import MAX_NAMES, traffic
from trunkline.replication.members import Members
from trunkline.results.answers import Traffic
from trunkline.results.problem_kinds import KINDS
from trunkline.results.status import StatusCount
from trunkline.runtime.memory import Latest
from trunkline.snapshot.state import EngineState

MAX_DOMAINS = 10_000
"""Up to this many access domains, each has its own series. With more, only the unavailable ones and the busiest ones
have series, unless the request asks for all. The reason is that Prometheus waits only ten seconds for a response."""

MAX_SHARE_SERIES = 1000
"""The maximum number of series for the shares of spill-over. Access domains get these series in order of name."""

FLOAT_EXACT_LIMIT = 2**53
"""Whole numbers below this limit are exact in a float."""

SECONDS_PER_DAY = 86400.0


class Metrics:
    """Writes the metrics of a node, and of the requests to its API."""

    def __init__(self, node: Node, members: Members, access_log: AccessLog) -> None:
        self._node = node
        self._members = members
        self._access_log = access_log
        self._status = Latest[StatusText]()

    def text(self, *, all_domains: bool = False) -> bytes:
        """The current values in the text format of Prometheus. Any thread may call this.

        With `all_domains`, every access domain has series, even if there are more than MAX_DOMAINS.
        """
        published = self._node.answers.publisher.published
        statuses = published.availability
        config = published.compiled.config
        status_inputs = (  # the text of the status metrics is reused while these stay the same
            statuses.addresses,
            statuses.pools,
            config.access_domains,
            config.addresses,
            config.pools,
            config.overrides or None,
            _is_published(self._node),
        )
        status = self._status.of(status_inputs, lambda: _status_text(published, self._node))
        current = _CurrentMetrics(self._node, self._members, self._access_log, published, status, all_domains)
        return generate_latest(current) + status.text


@dataclass(frozen=True, eq=False)
class _CurrentMetrics(Collector):
    """The metrics that are computed for each request.

    It reads only values that the node replaces as a whole and never modifies, so any thread may collect them.
    """

    node: Node
    members: Members
    access_log: AccessLog
    published: EngineState
    status: StatusText
    all_domains: bool

    def collect(self) -> Iterator[Metric]:
        """The current value of every metric, except the status metrics of `_StatusMetrics`."""
        yield from self._dns()
        yield from self._xdp()
        yield from self._dnstap()
        counts = traffic(self.node.engine, time.time())
        yield from self._queries(counts)
        yield from self._loads()
        yield from self._spills()
        yield from self._state()
        yield from self._nodes()
        yield from self._line_table()
        yield from self._access_domains(counts)
        help_text = (
            "Refused API requests: no token, an unknown or expired one, or one that does not permit the request."
        )
        yield counter("api_refused", help_text, self.access_log.refusals, "reason")
        yield counter("console_logins", "Logins to the console.", self.access_log.logins)

    def _dns(self) -> Iterator[Metric]:
        counters = self.node.engine.counters()
        yield counter("dns_queries", "DNS queries received.", counters.queries, "transport")
        yield counter("dns_responses", "DNS responses.", counters.by_transport, "transport", "code")
        yield counter("dns_steered", "Responses with records that depend on the client.", counters.steered)
        yield counter("dns_truncated", "Truncated responses: the client asks again over TCP.", counters.truncated)
        yield counter("dns_dropped", "Messages without a response.", counters.dropped)
        limited = {"dropped": counters.limited_dropped, "slipped": counters.limited_slipped}
        help_text = "Responses that were rate-limited: dropped, or slipped, which is truncated."
        yield counter("dns_limited", help_text, limited, "how")
        overload = {"overflowed": counters.socket_overflowed, "shed": counters.socket_shed}
        help_text = "Queries lost to overload: overflowed a full UDP socket, or shed so that others are answered."
        yield counter("dns_overload", help_text, overload, "how")
        yield gauge("dns_connections_open", "Open TCP connections.", counters.connections_open)
        yield counter("dns_connections", "Accepted TCP connections.", counters.connections_taken)
        closed = {"displaced": counters.connections_displaced, "overdue": counters.connections_overdue}
        help_text = "TCP connections that the node closed: displaced by new ones, or overdue, that is too slow."
        yield counter("dns_connections_closed", help_text, closed, "why")
        yield counter("dns_failed", "Messages lost to an error in the engine.", counters.failed)
        help_text = "Queries missing in the query log, because too many were waiting to be written."
        yield counter("dns_query_log_lost", help_text, counters.samples_lost)
        help_text = "Messages other than queries that were dropped, because too many arrived at once."
        yield counter("dns_requests_lost", help_text, counters.requests_lost)
        proxy_drops = {drops.cause: drops.times for drops in self.node.engine.proxy_drops()}
        help_text = "Datagrams and connections that were dropped at --dns-proxy: untrusted, no_header or bad_header."
        yield counter("dns_proxy_dropped", help_text, proxy_drops, "why")

    def _dnstap(self) -> Iterator[Metric]:
        status = self.node.engine.dnstap_status()
        if status is None:
            return
        yield gauge("dnstap_up", "1 while the destination of --dnstap takes messages.", int(not status.error))
        yield counter("dnstap_written", "dnstap messages that were passed to the socket or file.", status.written)
        yield counter("dnstap_lost", "dnstap messages that were lost, because too many were waiting.", status.lost)
        yield gauge("dnstap_waiting", "dnstap messages that wait to be written.", status.waiting)

    def _xdp(self) -> Iterator[Metric]:
        states = self.node.engine.xdp_states()
        help_text = "Queues of an interface that are served through AF_XDP; with 0, its queries reach the sockets."
        queues = {(state.interface, state.mode): state.queues for state in states}
        yield gauge("dns_xdp_queues", help_text, queues, "interface", "mode")
        queries = {state.interface: state.queries for state in states}
        yield counter("dns_xdp_queries", "The UDP queries that were received through AF_XDP.", queries, "interface")
        lost = {
            (state.interface, cause): getattr(state, cause) for state in states for cause in ("damaged", "overflowed")
        }
        help_text = "Frames that AF_XDP dropped: damaged, or overflowed because too many were waiting."
        yield counter("dns_xdp_lost", help_text, lost, "interface", "why")
        help_text = "Responses that an overloaded queue of AF_XDP dropped: errors, and names that no zone lists."
        yield counter("dns_xdp_shed", help_text, self.node.engine.counters().shed)

    def _queries(self, counts: Traffic) -> Iterator[Metric]:
        help_text = "Queries for access domains by the client's line, as far as they use it."
        yield counter("line_queries", help_text, counts.lines, "line")
        domains = {(domain.name, domain.type): domain.queries for domain in counts.access_domains}
        others = {("", ""): counts.others} if counts.others else {}
        help_text = (
            f"Queries by access domain, for the {MAX_NAMES} with the most; the others are added up without a name."
        )
        yield counter("access_domain_queries", help_text, domains | others, "name", "type")

    def _loads(self) -> Iterator[Metric]:
        """The query rates of addresses and pools. Above MAX_NAMES, only those with queries have a series."""
        loads = present_loads(self.node.traffic.queries.meter, self.published, (), ())
        config = self.published.compiled.config
        for kind, names, kind_loads in (
            ("address", config.addresses, loads.addresses),
            ("pool", config.pools, loads.pools),
        ):
            rates = dict.fromkeys(names, 0.0) if len(names) <= MAX_NAMES else {}
            rates.update({load.name: load.now for load in kind_loads})
            help_text = f"Queries per second of the last minute whose answer begins with the {kind}."
            yield gauge(f"{kind}_query_rate", help_text, rates, kind)
        help_text = "The utilisation that the server states in its health checks; 1 is full. Only while it is fresh."
        yield gauge("address_utilisation_ratio", help_text, self.node.watches.stated_loads.utilisation, "address")
        help_text = "The share of the last checks of an address that failed at a location; only while some did."
        failed_shares = self.node.monitoring.health.failed_shares(time.time())
        yield gauge("address_failed_checks_ratio", help_text, failed_shares, "address", "location")

    def _spills(self) -> Iterator[Metric]:
        spills = spills_of(self.published)
        keys = spills.keys if spills else ()
        yield gauge("access_domains_spilling", "Access domains in which spill-over moves clients.", len(keys))
        full = dict.fromkeys(spills.full_addresses if spills else (), 1.0)
        yield gauge("address_full", "1 while spill-over finds the address full and moves clients.", full, "address")
        shares = dict(islice(_spill_shares(keys, self.published), MAX_SHARE_SERIES))
        help_text = (
            f"The part of a line's clients that spill-over sends to an address; at most {MAX_SHARE_SERIES} series."
        )
        yield gauge("spill_share_ratio", help_text, shares, "name", "type", "line", "pool", "address")

    def _state(self) -> Iterator[Metric]:
        node = self.node
        compiled = self.published.compiled
        yield gauge("ready", "1 if the node answers queries.", node.ready)
        yield gauge("stale", "1 if its answers may be outdated.", node.stale)
        present = [problem for problem in node.problems.present if problem.type.kind.severity != "planned"]
        problems = {problem.code: 1.0 for problem in present}
        yield gauge("problem", "1 for each part of the node that does not work now.", problems, "code")
        properties = {_problem_labels(problem): 1.0 for problem in present}
        help_text = "The kind and severity of each of these problems, and whether several nodes share it."
        yield gauge("problem_info", help_text, properties, "code", "kind", "severity", "shared")
        sources = node.problem_sources
        listed = node.problem_lister.list(sources)
        counts = {(kind.name, kind.severity): listed.kinds.get(kind.name, 0) for kind in KINDS}
        yield gauge(
            "problems", "The number of problems of each kind, without those of other nodes.", counts, "kind", "severity"
        )
        help_text = "The number of names that a problem of servers or names affects. The labels have the first ones."
        yield gauge("problem_names", help_text, problem_series(listed.problems, sources), *Labels._fields)
        help_text = "Names without a working server for all or some lines, and disabled names that get empty answers."
        yield gauge("names_down", help_text, listed.names_down)
        yield gauge("revision", "The revision that the node answers from.", compiled.config.revision)
        yield gauge("store_revision", "The newest revision known.", node.stored.revision)
        workers = node.watches.workers.counts
        running = {location: count.running for location, count in workers.items()}
        yield gauge("check_workers", "Worker processes for health checks that respond.", running, "location")
        lost = {location: count.lost for location, count in workers.items()}
        yield gauge("check_workers_lost", "Workers lost since the last minute without a loss.", lost, "location")
        if space := node.watches.disk_watch.space:
            yield gauge("disk_free_bytes", "The free space on the disk of the state folder.", space.free)
            yield gauge("store_bytes", "The size of this node's store on the disk.", space.store)

    def _nodes(self) -> Iterator[Metric]:
        """The metrics of each node that shares this configuration. A node that runs alone has none of them."""
        nodes = self.members.present()
        if len(nodes) < 2:
            return
        reachable = {node.name: node.reachable for node in nodes}
        yield gauge("node_reachable", "1 if the node was reachable recently.", reachable, "node")
        revisions = {node.name: node.published for node in nodes}
        yield gauge("node_revision", "The revision that each node answers from.", revisions, "node")
        contacts = {node.name: node.heard for node in nodes if node.heard}
        help_text = "When it was last reachable, in seconds since the epoch."
        yield gauge("node_last_contact_seconds", help_text, contacts, "node")
        digests = {node.name: float(int(node.digest, 16) % FLOAT_EXACT_LIMIT) for node in nodes if node.digest}
        yield gauge("node_answers", "A digest: nodes with the same value give the same answers.", digests, "node")
        roles = {(node.name, node.role.value, node.version): 1.0 for node in nodes}
        yield gauge("node_info", "The role and version of each node.", roles, "node", "role", "version")

    def _line_table(self) -> Iterator[Metric]:
        node = self.node
        today = datetime.now(UTC).date()
        yield InfoMetricFamily("trunkline_line_table", "The line table in use.", {"version": node.table.version})
        days = {name: age_in_days(source, today) for name, source in node.table.sources.items()}
        ages = {name: SECONDS_PER_DAY * age for name, age in days.items() if age is not None}
        help_text = "Age of the oldest data in the line table, by the date of its source or import."
        yield gauge("line_table_age_seconds", help_text, max(ages.values()) if ages else {})
        yield gauge("line_table_layer_age_seconds", "Age of the data of each layer.", ages, "layer")

    def _access_domains(self, counts: Traffic) -> Iterator[Metric]:
        config = self.published.compiled.config
        statuses = self.status.domains
        keys: Iterable[str] = config.access_domains
        if len(config.access_domains) > MAX_DOMAINS and not self.all_domains:
            busiest = (f"{domain.name}/{domain.type}" for domain in counts.access_domains if domain.queries)
            keys = dict.fromkeys([*busiest, *self.status.down[:MAX_DOMAINS]])
        known_keys = [key for key in keys if key in config.access_domains and key in statuses]
        domains = [config.access_domains[key] for key in known_keys]
        enabled = {(domain.name, domain.type): domain.enabled for domain in domains}
        help_text = "1 if it is enabled, and so replaces the zone's records."
        yield gauge("access_domain_enabled", help_text, enabled, "name", "type")
        available = {(domain.name, domain.type): statuses[domain.key].available for domain in domains}
        help_text = "1 if it answers from available pools, 0 if it is disabled or uses a fallback."
        yield gauge("access_domain_available", help_text, available, "name", "type")


def _problem_labels(problem: NodeProblem) -> tuple[str, ...]:
    kind = problem.type.kind
    return problem.code, kind.name, kind.severity, "true" if problem.type.shared else "false"


def _spill_shares(keys: Iterable[str], published: EngineState) -> Iterator[tuple[tuple[str, ...], float]]:
    """The labels and the value of each share in these access domains."""
    for key in keys:
        domain = published.compiled.config.access_domains[key]
        for line, shares in spilled_lines(published.compiled.choices[key]):
            for share in shares:
                yield (domain.name, domain.type, line, share.pool, share.address), round(share.percent / 100, 3)


Values = float | Mapping[Any, float]
"""One value for a metric without labels, or else a value for each label value. With several labels, keys are tuples."""


def gauge(name: str, help_text: str, values: Values, *labels: str) -> Metric:
    """A metric that can go up and down."""
    return _with_values(GaugeMetricFamily(f"trunkline_{name}", help_text, labels=labels), values)


def counter(name: str, help_text: str, values: Values, *labels: str) -> Metric:
    """A metric that only grows while the process runs."""
    return _with_values(CounterMetricFamily(f"trunkline_{name}", help_text, labels=labels), values)


def _with_values(family: GaugeMetricFamily | CounterMetricFamily, values: Values) -> Metric:
    by_labels = values if isinstance(values, Mapping) else {(): values}
    for labels, value in by_labels.items():
        label_values = [labels] if isinstance(labels, str) else labels
        family.add_metric(label_values, value)
    return family


@dataclass(frozen=True, slots=True)
class StatusText:
    """The text of the status metrics, and the statuses of access domains, which other metrics need too."""

    text: bytes
    """Thousands of lines in the format of Prometheus. They are cached, because they seldom change."""
    domains: Mapping[str, Status]
    """The status of each access domain by key."""
    down: Sequence[str]
    """The keys of the access domains that are enabled, but not available."""


def _status_text(published: EngineState, node: Node) -> StatusText:
    domains = domain_statuses_of(published)
    down = [key for key, status in domains.items() if not status.available and not status.is_disabled]
    return StatusText(generate_latest(_StatusMetrics(published, status_counts(node))), domains, down)


def _is_published(node: Node) -> bool:
    """Whether the node has published answers. Before that, `status_counts` is empty."""
    try:
        return node.published is not None
    except NotReady:
        return False


@dataclass(frozen=True, eq=False)
class _StatusMetrics(Collector):
    published: EngineState
    counts: Mapping[str, StatusCount]

    def collect(self) -> Iterator[Metric]:
        statuses = self.published.availability
        config = self.published.compiled.config
        up = {name: status.available for name, status in statuses.addresses.items()}
        yield gauge("address_up", "1 if the address is available.", up, "address")
        by_line = {
            (name, line): line_status.available
            for name, status in statuses.addresses.items()
            for line, line_status in status.lines
        }
        help_text = "1 if the address is available for clients on the line; only while its health differs by line."
        yield gauge("address_up_for_line", help_text, by_line, "address", "line")
        unsteady = {name: True for name, status in statuses.addresses.items() if status.is_unsteady_somewhere}
        help_text = "1 while some or all clients avoid the address because it fails many checks."
        yield gauge("address_unsteady", help_text, unsteady, "address")
        in_service = {name: _in_service(name, config) for name in statuses.addresses if name in config.addresses}
        help_text = "0 if an operator disabled or drained the address, or forces it down."
        yield gauge("address_enabled", help_text, in_service, "address")
        pools = {name: status.available for name, status in statuses.pools.items()}
        yield gauge("pool_available", "1 if the pool is available.", pools, "pool")
        enabled_pools = {name: pool.enabled for name, pool in config.pools.items()}
        yield gauge("pool_enabled", "1 if the pool is enabled.", enabled_pools, "pool")
        help_text = "1 while the active member of the access domain, or of one of its pools, is not the first."
        yield gauge("on_standby", help_text, dict.fromkeys(lists_on_standby(config), True), "access_domain")
        for section, count in self.counts.items():
            unavailable = count.enabled - count.available
            disabled = count.total - count.enabled
            states = {"available": count.available, "unavailable": unavailable, "disabled": disabled}
            yield gauge(section, f"The number of {section.replace('_', ' ')} by state.", states, "state")


def _in_service(name: str, config: Config) -> bool:
    """Whether operators want this address in answers. Only then is its failure worth an alert."""
    address = config.addresses[name]
    override = config.overrides.get(name)
    if address.mode == "manual" and override is None:
        return address.enabled and address.manual_status == "available"
    return address.enabled and (override is None or override.state == "up")
