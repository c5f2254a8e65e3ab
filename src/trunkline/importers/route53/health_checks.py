"""Converts Route 53's health checks. A check names its own endpoint, which need not be the server in the record."""

from collections.abc import Sequence

from trunkline.importers.answers import Body, Check
from trunkline.importers.conversion import Conversion
from trunkline.importers.listing import Caveat
from trunkline.importers.route53.conditions import DOWN, UP, Condition, at_least, unknown
from trunkline.importers.route53.pages import EXPORT_CHECKS, Page
from trunkline.importers.settings import Settings, Unusable

PROTOCOLS = {"HTTP": "http", "HTTP_STR_MATCH": "http", "HTTPS": "https", "HTTPS_STR_MATCH": "https", "TCP": "tcp"}

TIMEOUTS = {"HTTP": 6, "HTTPS": 6, "HTTP_STR_MATCH": 8, "HTTPS_STR_MATCH": 8, "TCP": 10}
"""Seconds. For HTTP, Route 53 allows four for the connection, two for the status and two for the body."""

WEB_PORTS = (80, 443)

FAILURE_RATE = 82
"""An endpoint is healthy while more than 18 % of Route 53's checkers reach it."""

INSIDE_AWS = {"CLOUDWATCH_METRIC": "a CloudWatch alarm", "RECOVERY_CONTROL": "a routing control"}
"""The types of checks without an endpoint, each with what it follows."""

_CHECK_IT = "give its addresses a monitor, or switch them with `trunkline override`"


class HealthChecks:
    """The health checks of an export by their ids."""

    def __init__(self, pages: Sequence[Page], conversion: Conversion) -> None:
        self._conversion = conversion
        self._entries: dict[str, Settings] = {}
        self._used: set[str] = set()
        self._truncated_page = next((page for page in pages if page.is_truncated), None)
        entries = [*page.entries for page in pages]
        for entry in entries:
            with conversion.reading_object(entry.label):
                check_id = entry.text("Id")
                entry.label = f"health check {check_id}"
                earlier = self._entries.setdefault(check_id, entry)
                if earlier is not entry and earlier.peek("HealthCheckConfig") == entry.peek("HealthCheckConfig"):
                    entry.skip_all()  # the checks of an account are often exported with each of its zones

    def condition(self, check_id: str, name: str, *, is_child: bool = False) -> Condition:
        """The condition under which a health check is healthy. `name` is the name of the record set that uses it."""
        entry = self._entries.get(check_id)
        if entry is None and self._truncated_page:
            raise self._truncated_page.missing(f"the page with the health check {check_id}")
        if entry is None:
            difference = f"health check {check_id} is not in the export, so its servers always count as up"
            return unknown(difference, f"add the output of `{EXPORT_CHECKS}`")
        self._used.add(check_id)
        try:
            return self._condition(entry, name, is_child)
        except ValueError as error:
            entry.skip_all()
            return unknown(f"{entry.label} is left out, and its servers always count as up, because {error}", _CHECK_IT)

    def note_unused(self) -> None:
        """Notes the checks that no record set uses. Route 53 lists all checks of the account."""
        unused = [check_id for check_id in self._entries if check_id not in self._used]
        for check_id in unused:
            self.condition(check_id, "")  # reads it, so that only its unknown settings are listed
        if unused:
            self._conversion.note("health checks", f"left out, because no record set uses them: {len(unused):,}")

    def _condition(self, entry: Settings, name: str, is_child: bool) -> Condition:
        config = entry.child("HealthCheckConfig")
        type = config.choice("Type", (*PROTOCOLS, *INSIDE_AWS, "CALCULATED"))
        is_inverted = config.flag("Inverted", False)
        if "LinkedService" in entry:
            entry.skip("LinkedService")
            difference = "belongs to another service of AWS, which changes it and its record sets as instances change"
            self._conversion.differs(name or entry.label, f"{entry.label} {difference}", "update trunkline instead")
        if type not in PROTOCOLS:
            config.skip("Port", "EnableSNI", "RequestInterval", "FailureThreshold")  # it connects to nothing
        if type == "CALCULATED" and is_child:
            raise Unusable("it is a calculated check within another")
        if type == "CALCULATED":
            children = [self.condition(child, name, is_child=True) for child in config.texts("ChildHealthChecks")]
            condition = at_least(config.number("HealthThreshold"), children, entry.label)
        elif type in INSIDE_AWS:
            entry.skip("CloudWatchAlarmConfiguration")
            config.skip("AlarmIdentifier", "InsufficientDataHealthStatus", "RoutingControlArn")
            difference = f"{entry.label} follows {INSIDE_AWS[type]}, so after the import its servers always count as up"
            condition = unknown(difference, _CHECK_IT)
        else:
            condition = self._endpoint_condition(config, type, name)
        if config.flag("Disabled", False):
            condition = UP
        if not is_inverted:
            return condition
        if condition.constant is not None:
            return DOWN if condition.constant else UP
        difference = f"{entry.label} is inverted, which no monitor can be, so its servers always count as up"
        return unknown(difference, _CHECK_IT)

    def _endpoint_condition(self, config: Settings, type: str, name: str) -> Condition:
        ip_address = config.text("IPAddress", "")
        domain_name = config.text("FullyQualifiedDomainName", "").lower().removesuffix(".")
        if not ip_address and not domain_name:
            raise Unusable("it has neither an IPAddress nor a FullyQualifiedDomainName")
        if ip_address:
            return Condition((self._check(config, type, ip_address, domain_name),))
        if domain_name != name:
            return Condition((self._check(config, type, domain_name, "", ip_version="IPv4"),))
        difference = f"{config.label} checks whichever server the name leads to, and trunkline checks each"
        caveat = Caveat(difference, "make sure that the nodes can reach each server")
        return Condition((self._check(config, type, "", domain_name),), caveats=(caveat,))

    def _check(self, config: Settings, type: str, endpoint: str, host: str, **fields: str) -> Check:
        """A check of `endpoint`, or of the server itself if `endpoint` is empty.

        If `host` is empty, the Host header has the name or address that is checked.
        """
        protocol = PROTOCOLS[type]
        threshold = config.number("FailureThreshold", 3)
        port = config.number("Port", None)
        monitor: Body = {"protocol": protocol, **fields}
        if port:
            monitor["port"] = port
        if protocol != "tcp":
            monitor |= _http_fields(config, type, _with_port(host, port))
        path, _, _query = monitor.get("path", "").partition("?")
        label_parts = (protocol, host if "host" in monitor else "", port, path.strip("/"))
        monitor["name"] = " ".join(str(part) for part in label_parts if part)
        monitor["interval"] = config.number("RequestInterval", 30)
        monitor["timeout"] = TIMEOUTS[type]
        monitor["evaluation_count"] = threshold
        monitor["recovery_count"] = threshold
        monitor["failure_rate"] = FAILURE_RATE
        if not config.flag("EnableSNI", True) and protocol == "https":
            monitor["sni"] = False
        if config.texts("Regions"):
            self._conversion.note("health checks", "run at your nodes and agents instead of the chosen AWS regions")
        return self._conversion.check(monitor, endpoint=endpoint)


def _with_port(host: str, port: int | None) -> str:
    """The Host header of Route 53, which has the port unless that is 80 or 443. Empty if `host` is empty."""
    return f"{host}:{port}" if host and port not in (None, *WEB_PORTS) else host


def _http_fields(config: Settings, type: str, host: str) -> Body:
    fields: Body = {"status_codes": ["200-399"]}
    if host:
        fields["host"] = host
    if path := config.text("ResourcePath", "").removeprefix("/"):
        fields["path"] = f"/{path}"
    if type.endswith("_STR_MATCH"):
        fields["body_text"] = config.text("SearchString")
    return fields
