"""The fields in the form of each kind, with labels, units and choices. Fields that are not listed get an input that is
generated from their schema."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Literal

from trunkline.client import Json
from trunkline.documents.monitors.monitor import PROTOCOLS
from trunkline.documents.monitors.tls import TLS_FIELDS
from trunkline.documents.values.endpoint import endpoint_type, normalize_endpoint
from trunkline.policies import all_policies
from trunkline.reasons.reason import JUDGEMENT
from trunkline.scenarios.check_url import ADVISED_THRESHOLD
from trunkline.scenarios.within import TIMINGS, USUAL_CHOICE

Values = Mapping[str, Json]
"""The content of a form, by field."""


@dataclass(frozen=True, slots=True)
class Field:
    """An input of a form."""

    name: str
    label: str
    hint: str = ""
    unit: str = ""
    choices: Mapping[Json, str] = frozendict()
    """The label of each value that can be chosen."""
    referenced_kind: str = ""
    """If the input offers the names of documents: their kind."""
    applies: Callable[[Values], bool] = lambda values: True
    """The input is shown only while this function returns true for the form's content."""
    only_new: bool = False
    """Whether the input appears only in the form of a new document."""
    entry: Literal["plain", "exact", "escaped", "lines", "secret"] = "plain"
    """How a text is typed. `exact` keeps the spaces at its ends. `escaped` does so too, and reads `\\r` and `\\n` as
    line ends. `lines` is an input with several lines. `secret` is like `exact`, and shows dots."""


@dataclass(frozen=True, slots=True)
class Layout:
    """The parts of a form, from top to bottom."""

    above_table: Sequence[Field]
    """The inputs above the table of references."""
    members: str
    """The field whose references are shown as a table; empty if the form has no table."""
    below_table: Sequence[Field]
    """The inputs directly below the table."""
    under_more: Sequence[Field]
    """The inputs under "More"."""

    @property
    def fields(self) -> tuple[Field, ...]:
        """All fields except the table of references, from top to bottom."""
        return *self.above_table, *self.below_table, *self.under_more


def _policy_has(property_name: str) -> Callable[[Values], bool]:
    def has_property(values: Values) -> bool:
        policy = all_policies().get(values.get("policy", ""))
        return bool(getattr(policy, property_name, False))

    return has_property


def _field_is(name: str, *wanted: Json) -> Callable[[Values], bool]:
    return lambda values: values.get(name) in wanted


def _uses_tls(values: Values) -> bool:
    """Whether a monitor uses TLS, or still has a setting for it that the user has to remove."""
    return values.get("protocol") == "https" or any(values.get(name) for name in ("tls", "verify", *TLS_FIELDS))


def has_host_name(values: Values) -> bool:
    """Whether the endpoint in the form of an address is a domain name."""
    try:
        return endpoint_type(normalize_endpoint(str(values.get("endpoint", "")))) == "domain"
    except ValueError:
        return False


def without_hidden_flatten(values: Values) -> Values:
    """Removes `flatten` from the content of a form if that switch is hidden. The switch is hidden unless the endpoint
    is a domain name, because only a domain name can be flattened."""
    return {name: value for name, value in values.items() if name != "flatten" or has_host_name(values)}


uses_weights = _policy_has("by_weight")
can_stick = _policy_has("can_stick")
uses_lines = _policy_has("uses_lines")
needs_lines = _policy_has("by_line")
uses_sites = _policy_has("by_distance")

POLICY = {
    "source_nearest": "Nearest: by the client's line",
    "proximity": "Nearest site: by distance, unless a pool has the client's line",
    "fastest": "Fastest: by the time measured from the client's line",
    "sequence": "Sequence: the first one that is up",
    "round_robin": "Round robin: all that are up, in turn",
    "weight": "Weighted: one that is up, by its weight",
}
POOL_POLICY = {name: label for name, label in POLICY.items() if not uses_sites({"policy": name})}
RECORD_TYPES = {"A": "A (IPv4)", "AAAA": "AAAA (IPv6)", "CNAME": "CNAME (domain name)"}
EVENTS = {
    "addr_alert": "Address down",
    "addr_resume": "Address up again",
    "addr_pool_unavailable": "Pool unavailable",
    "addr_pool_available": "Pool available again",
}
ENABLED = Field("enabled", "Enabled", only_new=True)
REMARK = Field("remark", "Remark")
SITE = Field("site", "Site", "for the policy Nearest site: a city, province, country or cloud region")
TEAM = Field("team", "Team")
STATUS_THRESHOLD = Field(
    "status_threshold", "Status codes that fail", choices={500: "500 and above", 400: "400 and above"}
)

PAGE = Field("page", "Page that shows whether it works", "such as /ping, / 200 404, or none; empty: the home page")
SEQUENCE_MODE = Field(
    "sequence_mode",
    "When an earlier one recovers",
    choices={
        "preemptive": "Return to it",
        "non_preemptive": "Stay with the current one",
        "manual_failback": "Only an operator returns to it",
    },
    applies=_policy_has("keeps_active"),
)
STICKY = Field("sticky", "Sticky: a client network always gets the same one", applies=can_stick)

ACCESS_DOMAIN = Layout(
    (
        Field("name", "Domain name", only_new=True),
        Field("type", "Record type", choices=RECORD_TYPES, only_new=True),
    ),
    "pools",
    (
        Field("ttl", "TTL", unit="s"),
        Field("policy", "Policy", choices=POLICY),
        STICKY,
        SEQUENCE_MODE,
        Field(
            "public_names", "Names that users type", "one per line, such as www.example.com; for A and AAAA together"
        ),
        PAGE,
    ),
    (
        Field(
            "spill_over",
            "Spill-over",
            "clients that exceed the capacity of an address get the next available one",
            choices={None: "As in the settings", True: "On", False: "Off"},
        ),
        Field("fail_over_alone", "Leave a server on which only this name fails"),
        Field("parent_lines", "Try wider lines before the default line", applies=uses_lines),
        Field(
            "all_down",
            "Answer if all pools are down",
            choices={
                "all_addresses": "All addresses, although they are down",
                "responding": "The servers that still respond, although with an error",
                "last_good": "The last answer with an address that was up",
                "as_if_up": "As if all servers were up, never a pool of another line",
                "records": "Other records",
                "servfail": "SERVFAIL",
                "empty": "Empty answer: clients use the other IP version",
            },
        ),
        Field(
            "all_down_records",
            "Records",
            "one IP address per line, or one domain name",
            applies=_field_is("all_down", "records"),
        ),
        Field(
            "alert_mode",
            "Alerts",
            choices={"global": "As in the settings", "instance_config": "Chosen for this access domain"},
        ),
        Field(
            "alert_groups",
            "Contacts",
            referenced_kind="contact_group",
            applies=_field_is("alert_mode", "instance_config"),
        ),
        Field("alert_events", "Events", choices=EVENTS, applies=_field_is("alert_mode", "instance_config")),
        ENABLED,
        REMARK,
    ),
)

POOL = Layout(
    (
        Field("name", "Name"),
        Field(
            "type",
            "Type of its addresses",
            choices={"IPv4": "IPv4", "IPv6": "IPv6", "domain": "Domain names"},
            only_new=True,
        ),
    ),
    "addresses",
    (
        Field("policy", "Policy", choices=POOL_POLICY),
        STICKY,
        Field("judgement", "Addresses that must be up", "else the pool is down", choices=JUDGEMENT),
        SEQUENCE_MODE,
        SITE,
        TEAM,
    ),
    (ENABLED, REMARK),
)

ADDRESS = Layout(
    (
        Field("endpoint", "IP address or domain name"),
        Field("flatten", "Flatten to IP addresses", applies=has_host_name),
        Field("name", "Name", "empty: the same as the address"),
    ),
    "monitors",
    (
        Field(
            "judgement",
            "Monitors that must find it up",
            "while fewer do, users do not get this address",
            choices=JUDGEMENT,
            applies=lambda values: len(values.get("monitors", ())) > 1,
        ),
        TEAM,
    ),
    (
        Field("mode", "Status", choices={"auto": "From health checks", "manual": "Set by hand"}),
        Field(
            "manual_status",
            "Status set by hand",
            choices={"available": "Up", "unavailable": "Down"},
            applies=_field_is("mode", "manual"),
        ),
        Field("server", "Server", "the same name for all addresses of one machine, so that they are drained together"),
        Field(
            "capacity", "Capacity", "DNS queries at one node; with spill-over, at all nodes together", unit="queries/s"
        ),
        ENABLED,
        Field(
            "stays_disabled",
            "Stays disabled when its server is enabled",
            applies=lambda values: values.get("enabled") is False,
        ),
        REMARK,
    ),
)

PAYLOAD_HINT = r"text, with \r\n for a line end, or hex: 00 ff"

MONITOR = Layout(
    (
        Field("name", "Name"),
        Field(
            "protocol",
            "Protocol",
            choices={
                protocol: {
                    "grpc": "gRPC",
                    "ping": "Ping",
                    "postgresql": "PostgreSQL",
                    "mysql": "MySQL",
                    "redis": "Redis",
                }.get(protocol, protocol.upper())
                for protocol in PROTOCOLS
            },
        ),
        Field("port", "Port", "empty: the usual one of the protocol, and 80 for TCP"),
        Field("user", "User name"),
        Field("password", "Password", entry="secret"),
        Field("database", "Database"),
        Field("accept_replicas", "Read-only servers pass too"),
        Field("path", "Path"),
        Field("host", "Host name", "the name that users type; empty: that of the address"),
        Field("service", "Service", "empty: the server as a whole"),
        Field("query_name", "Domain name of the query"),
        Field("query_type", "Record type"),
        Field("send", "Send", PAYLOAD_HINT, entry="escaped"),
        Field("expect", "Expected beginning of the reply", PAYLOAD_HINT, entry="escaped"),
        Field("accept_silence", "Pass without a reply, even if the server is off"),
        Field("quit", "Send at the end", PAYLOAD_HINT, entry="escaped"),
        Field("interval", "Interval", "from one check to the next", unit="s"),
        Field("timeout", "Timeout", unit="s"),
        Field("evaluation_count", "Consecutive failures until it is down"),
        Field("retry_interval", "Pause after a failed check", "until it is down; empty: the usual interval", unit="s"),
        TEAM,
    ),
    "",
    (),
    (
        Field("avoid_unsteady", "Avoid unsteady servers", "those that fail many checks, but too few consecutive ones"),
        Field("recovery_count", "Consecutive successes until it is up"),
        Field("fail_back_delay", "Delay before it is up again", unit="s"),
        Field("failure_rate", "Locations that must find it down", "0: one is enough", unit="%"),
        Field("places", "Locations that check it", "none: all", referenced_kind="place"),
        Field("ip_version", "IP version", choices={None: "Any", "IPv4": "IPv4", "IPv6": "IPv6"}),
        STATUS_THRESHOLD,
        Field("status_codes", "Only status codes that pass", "for example 200, 300-399; empty: as chosen above"),
        Field("body_text", "Text that the response must contain"),
        Field("absent_text", "Text that the response must not contain"),
        Field("pattern", "Pattern that must match", "RE2; for HTTP also over status line and headers", entry="exact"),
        Field("absent_pattern", "Pattern that must not match", entry="exact"),
        Field("load_header", "Response header with the load", "such as X-Load; the server sends 0.83 or 83%"),
        Field("method", "Method"),
        Field("headers", "Headers", "Name: value, one per line; viewers do not see credentials"),
        Field(
            "header_env", "Headers from environment variables", "Name: variable, one per line; set on nodes and agents"
        ),
        Field("request_body", "Request body", applies=_field_is("method", "POST", "PUT", "OPTIONS")),
        Field("follow_redirects", "Follow redirects"),
        Field(
            "same_host_only",
            "Follow only redirects to the same host",
            applies=lambda values: bool(values.get("follow_redirects", True)),
        ),
        Field("tls", "Use TLS"),
        Field("verify", "Fail if the certificate is not trusted", applies=_uses_tls),
        Field("ca_certificate", "Trusted authorities", "PEM; empty: the system's", applies=_uses_tls, entry="lines"),
        Field("tls_name", "TLS server name", "empty: the host name", applies=_uses_tls),
        Field("client_certificate", "Client certificate", "PEM", applies=_uses_tls, entry="lines"),
        Field(
            "client_key",
            "Key of the client certificate",
            "PEM, without a password; never shown again",
            applies=_uses_tls,
            entry="lines",
        ),
        Field("sni", "Send the host name (SNI)"),
        Field("certificate_days", "Warn before the certificate expires", unit="days"),
        Field(
            "certificate_fails",
            "Fail when that warning starts",
            applies=lambda values: bool(values.get("certificate_days")),
        ),
        Field("rcode", "Expected response code"),
        Field("answer", "Record that the answer must contain"),
        Field("recursive", "Ask for recursion"),
        Field("packets", "Packets per check"),
        Field("loss_rate", "Lost packets that fail the check", unit="%"),
        REMARK,
    ),
)

LAYOUTS: Mapping[str, Layout] = {
    "access_domain": ACCESS_DOMAIN,
    "pool": POOL,
    "address": ADDRESS,
    "monitor": MONITOR,
}

NEW_LABELS = {
    "pool": "New pool …",
    "address": "New address …",
    "monitor": "New monitor …",
}
"""Kind → label of the button that opens the form of a new document."""

DEFAULTS: Mapping[str, Values] = {
    "pool": {"type": "IPv4"},
    "monitor": {
        "protocol": "http",
        "status_threshold": ADVISED_THRESHOLD,
        **TIMINGS[USUAL_CHOICE].monitor_fields(),
    },
}
"""The initial values in the form of a new document, for fields whose own default is less useful."""
