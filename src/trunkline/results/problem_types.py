"""The types of node problems. The list of problems, alerts and metrics all take their properties from this table.

A new problem needs an entry here, a title in `reasons/texts/faults.py`, and a row in docs/reference/problems.md.
Its code is part of the API and of the metrics.
"""

from dataclasses import dataclass

from trunkline.reasons.reason import Reason
from trunkline.results import problem_kinds as kinds
from trunkline.results.problem_kinds import Kind


@dataclass(frozen=True, eq=False)
class ProblemType:
    """Something that can be wrong with a part of the node. The `kind` gives its severity and its place in the list."""

    code: str
    kind: Kind
    shared: bool = False
    """Whether several nodes have the problem at the same time. Then only one node sends the alert."""
    alert_delay: float | None = None
    """Seconds for which the problem must last before an alert is sent; None for the usual delay."""
    advice: Reason | None = None
    """What to do, for the details in the list of problems."""
    has_alert: bool = True
    """False if the problem has no alert of its own."""
    title: str = ""
    """The reason code for the title of its alerts, unless that is `fault_` and `code`."""

    @property
    def is_critical(self) -> bool:
        return self.kind.severity == "critical"


# Answers

NOT_PUBLISHED = ProblemType("publishing", kinds.ANSWERING)
"""An internal error prevents changes from being published."""

NOT_COMPILED = ProblemType("compiling", kinds.ANSWERING)
"""Zones or access domains keep their former answers because of an internal error."""

DNS_OVERLOAD = ProblemType("dns_overload", kinds.ANSWERING)
"""This node gets more queries than it can answer."""

DNS_PROXY = ProblemType("dns_proxy", kinds.ANSWERING)
"""Messages are dropped at the addresses for proxies."""

CLIENTS_HIDDEN = ProblemType("clients_hidden", kinds.NOTICE)
"""Queries come from a few private addresses, so their clients get the default line."""

DISABLED_NAMES = ProblemType(
    "disabled_names", kinds.DISABLED_NAMES, advice=Reason("disabled_names_advice"), title="disabled_names_title"
)
"""Disabled access domains are still queried, and have no records."""

BRAKE = ProblemType("brake", kinds.NODE, shared=True, alert_delay=0.0)
"""The brake holds failovers, which only an operator can release."""

# Health checks and lookups

CANNOT_CHECK = ProblemType("cannot_check", kinds.UNCHECKED, shared=True)
"""No location can run some checks."""

LOCATIONS_SILENT = ProblemType("locations_silent", kinds.UNCHECKED, shared=True, alert_delay=55.0)
"""Locations send no reports. The delay is longer than a restart of an agent."""

LOCATIONS_CUT_OFF = ProblemType("locations_cut_off", kinds.NOTICE, shared=True)
"""Locations reach no server."""

LOCATIONS_DISAGREE = ProblemType("locations_disagree", kinds.NOTICE, shared=True)
"""Locations keep finding servers down that stay in the answers for their own lines."""

CHECKS_OFTEN_FAIL = ProblemType("checks_often_fail", kinds.NOTICE, shared=True)
"""Servers fail many of their checks, and stay in answers."""

AGENT_RUNS_TWICE = ProblemType("agent_runs_twice", kinds.UNCHECKED, shared=True)
"""Two processes report as one location."""

MONITORS_SKIPPED = ProblemType("monitors_skipped", kinds.UNCHECKED, shared=True)
"""Agents are running, but send no results for some monitors."""

UNEXPECTED_STATUS = ProblemType("unexpected_status", kinds.UNEXPECTED_STATUS, shared=True)
"""HTTP checks pass with a 3xx or 4xx status that their monitors do not ask for."""

FAILED_SITE_PASSES = ProblemType(
    "unexpected_status", kinds.UNEXPECTED_STATUS, shared=True, title="fault_failed_site_passes"
)
"""One of these statuses is a 4xx in place of a 2xx. The code is the same, so that getting worse resolves nothing."""

SERVER_CERTIFICATE_EXPIRED = ProblemType("server_certificate_expired", kinds.NOTICE, shared=True)
"""Servers pass their checks with an expired certificate."""

SERVER_CERTIFICATE_EXPIRES = ProblemType("server_certificate_expires", kinds.NOTICE, shared=True)
"""The certificates of servers expire soon."""

SERVER_CERTIFICATE_REFUSED = ProblemType("server_certificate_refused", kinds.NOTICE, shared=True)
"""Servers pass their checks with a certificate for another name, or with one that is not trusted."""

SHARED_NAME_FAILS = ProblemType("shared_name_fails", kinds.NOTICE, shared=True)
"""Names without checks of their own fail on servers that pass the shared check."""

NAME_FAILED_OVER = ProblemType("name_failed_over", kinds.FAILOVER, shared=True, has_alert=False)
"""Names with `fail_over_alone` have left servers that pass their checks."""

PAGE_UNSETTLED = ProblemType("page_unsettled", kinds.FLAPPING, shared=True, has_alert=False)
"""The alert about some names stays open, although no page is known to fail now."""

PAGE_SILENCED = ProblemType("page_silenced", kinds.SILENCED, shared=True, has_alert=False)
"""The page of a silenced name fails."""

ONLY_DOWN_SERVER = ProblemType("only_down_server", kinds.FAILING_SERVER, shared=True, has_alert=False)
"""Names with `fail_over_alone` fail on all servers that are up, and keep one whose check fails."""

WITHOUT_PAGE = {
    warning: ProblemType(
        warning.code, kinds.FAILING_SERVER, shared=True, has_alert=False, title=f"no_page_by_{warning.code}"
    )
    for warning in (UNEXPECTED_STATUS, SERVER_CERTIFICATE_EXPIRED, SERVER_CERTIFICATE_REFUSED, SHARED_NAME_FAILS)
}
"""What these warnings become while users get a server on which a page has stopped working."""

PAGE_TYPES = (*WITHOUT_PAGE.values(), ONLY_DOWN_SERVER, NAME_FAILED_OVER)
"""The problems that show the record of failing pages. Their alerts follow the names, and not the type."""

CHECKS_LATE = ProblemType("checks_late", kinds.UNCHECKED, shared=True)
"""The checks of some locations begin late, so a failover may take longer than its printed time."""

WORKERS_LOST = ProblemType("workers_lost", kinds.NOTICE)
"""Worker processes of this node have ended, hang or cannot start."""

AGENT_WORKERS_LOST = ProblemType("agent_workers_lost", kinds.NOTICE, shared=True, title="fault_workers_lost")

HOSTS_UNRESOLVED = ProblemType("hosts_unresolved", kinds.UNCHECKED, shared=True)
"""Flattened host names cannot be resolved."""

HOSTS_INTERNAL = ProblemType("hosts_internal", kinds.NOTICE, shared=True)
"""Flattened host names resolve to IP addresses that the internet cannot reach."""

HOSTS_NOT_BY_LINE = ProblemType("hosts_not_by_line", kinds.NOTICE)
"""The resolver of this node drops client subnets, so carriers without a location get no result of their own."""

LOOKUPS_LATE = ProblemType("lookups_late", kinds.NOTICE)
"""More lookups of flattened hosts are due than the rate limit allows."""

RESOLVER_DOWN = ProblemType("resolver", kinds.UNCHECKED)
"""The resolver of this machine does not answer."""

NETWORK_DOWN = ProblemType("network", kinds.UNCHECKED)
"""The network of this machine is down."""

NO_FREE_PORT = ProblemType("local_ports", kinds.UNCHECKED)
"""This machine has no free port for checks."""

NO_DESCRIPTORS = ProblemType("file_descriptors", kinds.UNCHECKED)
"""This process has no free file descriptor for checks."""

NO_MEMORY = ProblemType("memory", kinds.UNCHECKED)
"""This machine has no memory for checks."""

# Load

OVERLOAD = ProblemType("overload", kinds.OVERLOAD, title="overload_title")
"""Addresses get more queries than their capacity."""

SPILLING = ProblemType("spilling", kinds.SPILL_OVER, shared=True, advice=Reason("spill_advice"))
"""Addresses are full, and their clients spill over to other addresses."""

LOAD_IGNORED = ProblemType("load_ignored", kinds.LOAD_IGNORED, shared=True)
"""Servers state an invalid utilisation, or none."""

DEMAND_INCOMPLETE = ProblemType("demand_incomplete", kinds.NOTICE, shared=True)
"""The query counts of some nodes are missing, although spill-over needs them."""

# Store and disk

DISK_FILLING = ProblemType("disk_filling", kinds.NOTICE)
"""The disk of the state folder is nearly full."""

STORE_FAILS = ProblemType("store", kinds.NODE)
"""The store cannot be read or written."""

WRITES_BLOCKED = ProblemType("writes_blocked", kinds.NODE)
"""A write does not end, so that all others wait."""

LOG_NOT_WRITABLE = ProblemType("event_log", kinds.NODE)
"""The event logs cannot be written."""

DOCUMENTS_NOT_SAVED = ProblemType("saved_documents", kinds.NODE)
"""The copy of the documents, for a start without the store, cannot be written."""

STATE_NOT_SAVED = ProblemType("state_file", kinds.NODE)
"""The answers and the state of the checks cannot be saved for the next start."""

# Several nodes

ROLLOUT = ProblemType("rollout", kinds.NODE, shared=True)
"""A staged rollout is stalled."""

CLOCKS = ProblemType("clocks_differ", kinds.NOTICE, shared=True)
"""The clocks of nodes differ."""

UNREACHABLE = ProblemType("node_unreachable", kinds.NODE)
"""Other nodes cannot be reached."""

NO_URL = ProblemType("node_without_url", kinds.NOTICE, shared=True)
"""Running nodes have no URL at which other nodes and agents could reach them."""

URL_FAILS = ProblemType("node_url_fails", kinds.NOTICE)
"""Other nodes run, but this node cannot connect to their URLs."""

MOVED = ProblemType("node_moved", kinds.NOTICE)
"""Other nodes respond at a new address, but still advertise their former URL."""

OWN_URL_FAILS = ProblemType("own_url_fails", kinds.NODE)
"""Replicas respond to this primary, but do not connect to it."""

AGENTS_WITH_ONE_NODE = ProblemType("agents_with_one_node", kinds.NOTICE, shared=True)
"""Agents report to only one of several nodes."""

DIFFERS = ProblemType("node_differs", kinds.NODE)
"""Other nodes give different answers from the same revision."""

LAGS = ProblemType("node_lags", kinds.NODE)
"""Other nodes answer from an older revision."""

RUNS_TWICE = ProblemType("node_runs_twice", kinds.NODE)
"""Several processes use the name of one node."""

NAME_TAKEN = ProblemType("node_name_taken", kinds.NODE)
"""Another node has the name of this node, or of one that connects to it."""

SECOND_PRIMARY = ProblemType("second_primary", kinds.NODE)
"""Several nodes accept writes as the primary."""


TOO_OLD = ProblemType("node_too_old", kinds.NOTICE, shared=True)
"""Other nodes run a release before the previous one."""

MEMBERS_SPLIT = ProblemType("active_members_differed", kinds.NODE, alert_delay=0.0)
"""Nodes that were apart have answered with different members of a non-preemptive list."""

MEMBERS_APART = ProblemType("active_members_apart", kinds.NOTICE, shared=True)
"""The non-preemptive lists for A and AAAA of a name have different active members."""

ON_STANDBY = ProblemType("on_standby", kinds.FAILOVER, shared=True, alert_delay=0.0)
"""The active member of a non-preemptive list is not its first."""

TWO_WRITERS = ProblemType("two_writers", kinds.DATABASE, shared=True, alert_delay=0.0)
"""Two databases in one sequence accept writes."""

STANDBY_NEEDS_OPERATOR = ProblemType(
    "on_standby", kinds.DATABASE, shared=True, alert_delay=0.0, title="fault_standby_needs_operator"
)
"""The same with manual_failback, if nobody has ordered the move, or if only a failback can end an outage."""

STANDBY_TYPES = (ON_STANDBY, STANDBY_NEEDS_OPERATOR)

UNREPLICATED = ProblemType("unreplicated_writes", kinds.NODE)
"""This node had writes that the other nodes never got."""

NOT_COMPACTED = ProblemType("etcd_not_compacted", kinds.NODE)
"""The history in etcd cannot be compacted."""

# Zones. Each zone has its own problems of the delegation, which are reported only when confirmed, and so need no delay.

DELEGATION_BROKEN = ProblemType("delegation_broken", kinds.BROKEN_DELEGATION, shared=True, alert_delay=0.0)
"""Faults of a delegation keep resolvers from resolving the zone."""

DELEGATION_FAULTY = ProblemType("delegation_faulty", kinds.DELEGATION, shared=True, alert_delay=0.0)
"""A delegation has other faults."""

DELEGATION_UNCHECKED = ProblemType("delegation_unchecked", kinds.DELEGATION, shared=True, alert_delay=0.0)
"""A delegation could not be checked for a long time."""

TRANSFER_FAILS = ProblemType("zone_transfer", kinds.NODE)
"""Secondary zones cannot be copied from their primaries."""

ZONE_EMPTIED = ProblemType("zone_emptied", kinds.NODE, shared=True, alert_delay=0.0)
"""A transfer or dynamic updates have removed most names of a zone. Each zone has its own problem."""

COPIES_OUTDATED = ProblemType("zone_copies", kinds.NODE)
"""Other name servers do not have the newest version of a zone."""

MOVE_BROKEN = ProblemType("move_broken", kinds.BROKEN_DELEGATION, shared=True)
"""Validating resolvers may reject the answers of a zone that moves from or to another provider."""

MOVE_FAULTY = ProblemType("move_faulty", kinds.DELEGATION, shared=True)
"""The other provider of a move has a new key, or the move could not be checked for a long time."""

MOVE_OVERDUE = ProblemType("move_overdue", kinds.NODE, shared=True)
"""The move of a signed zone from or to another provider was never finished."""

# Alerts

CHANNEL_FAILS = ProblemType("channel_fails", kinds.ALERTS, alert_delay=60.0)
"""The last message to a channel was not delivered. The other channels are told after three failed attempts."""

"""There are contact groups, but the settings send alerts to none."""

# Other parts

REPORTING_FAILS = ProblemType("reporting_fails", kinds.NODE)
"""Alerts, incidents, logs, charts or other observers have an internal error."""

LOOP_FAILING = ProblemType("loop_failing", kinds.NODE)
"""Loops that derive state fail repeatedly."""

XDP_UNUSABLE = ProblemType("xdp", kinds.NODE)
"""An interface cannot use AF_XDP, and falls back to sockets."""

CERTIFICATE_UNREADABLE = ProblemType("certificate", kinds.NODE)
"""The certificate of the API cannot be read."""

CERTIFICATE_EXPIRES = ProblemType("certificate", kinds.NOTICE, title="fault_certificate_expires")
"""The certificate of the API expires soon. It has the code of CERTIFICATE_UNREADABLE, so each replaces the other."""

DNSTAP = ProblemType("dnstap", kinds.DNSTAP)
"""dnstap messages cannot be written, or are lost."""

SIGN_IN = ProblemType("sign_in", kinds.SIGN_IN, shared=True)
"""The identity provider is down, or does not fit the settings."""

TYPES = (*(value for value in globals().values() if isinstance(value, ProblemType)), *WITHOUT_PAGE.values())
"""All of the above."""
