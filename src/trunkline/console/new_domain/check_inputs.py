"""The inputs for the health check of a new access domain, and the choice of how soon its users move."""

from collections.abc import Callable

from nicegui import ui

from trunkline.client import Json
from trunkline.console.i18n import Translator
from trunkline.console.parts.fields import Fields, field_error, read_number
from trunkline.console.parts.widgets import Text, named
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.monitor import Monitor
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason, reason_of
from trunkline.scenarios.check_url import USUAL_PORTS, advised_check, database_check, is_database_url
from trunkline.scenarios.notes import price
from trunkline.scenarios.within import TIMINGS, USUAL_CHOICE, Timing, timing_within

WEB = "web"
DATABASE = "database"
PROTOCOLS = {WEB: "HTTP(S)", DATABASE: "PostgreSQL / MySQL / Redis", "tcp": "TCP", "ping": "Ping"}


class CheckInputs:
    """What to check, and how often. `within` is the chosen number of seconds."""

    def __init__(self, t: Translator, fields: Fields, changed: Callable[[], None]) -> None:
        self._t = t
        self._changed = changed
        self._suggested_host = ""
        self._model: dict[str, Json] = {"protocol": "https"}
        """The fields of the check to suggest."""
        self.within = USUAL_CHOICE
        self._prices: dict[int, Text] = {}
        with ui.element("div") as self.box:
            Text("h2", t("Health check"))
            with ui.element("div").classes("form-fields"):
                self._protocol = fields.add("protocol", ui.select(PROTOCOLS, label=t("Protocol"), value=WEB))
                self._port = fields.text("port", t("Port"))
                choices = {
                    "public": t("Verify as browsers do"),
                    "private": t("Verify with a private CA"),
                    "any": t("Do not verify"),
                }
                self._trust = fields.add("verify", ui.select(choices, label=t("Certificate"), value="public"))
                self._url = fields.text("check", t("URL to check")).classes("whole-row")
                self._password = fields.text("password", t("Password"))
                self._password.props("type=password autocomplete=new-password")
                self._authority = fields.lines("ca_certificate", t("Certificate of the CA"))
                self._authority.classes("whole-row")
            with ui.element("div") as self._speed:
                title = t("After a failure, users move within")
                Text("h2", title)
                with named(ui.element("div"), title).classes("presets").props("role=group"):
                    self._buttons = {seconds: self._draw_choice(seconds) for seconds in TIMINGS}
        self._controls = self._protocol, self._port, self._trust, self._authority
        self._suggestions = [control.value for control in self._controls]
        self._suggested_url = ""
        self._mark_choice()
        self._protocol.on_value_change(self._suggest_url)
        for control in (*self._controls, self._url, self._password):
            control.on_value_change(changed)

    def _draw_choice(self, seconds: int) -> ui.element:
        with ui.element("button").classes("preset").props("type=button") as button:
            Text("strong", self._t("{seconds} s", seconds=seconds))
            self._prices[seconds] = Text("span", self._price(seconds), "quiet")
        return button.on("click", lambda: self._choose(seconds), args=[])

    def _price(self, seconds: int) -> str:
        timing = self._timing_within(seconds)
        return self._t.reason(price(timing.interval, timing.timeout, timing.ttl))

    def _timing_within(self, seconds: int) -> Timing:
        port = read_number(self._port.value) if self._protocol.value == "tcp" else None
        return timing_within(seconds, port if isinstance(port, int) else None)

    def _choose(self, seconds: int) -> None:
        self.within = seconds
        self._mark_choice()
        self._changed()

    def _mark_choice(self) -> None:
        for seconds, button in self._buttons.items():
            button.props(f"aria-pressed={'true' if seconds == self.within else 'false'}")

    @property
    def timing(self) -> Timing:
        """The values of the choice."""
        return self._timing_within(self.within)

    @property
    def host(self) -> str:
        """The name that users type: that in the URL, or else the domain name."""
        try:
            return str(advised_check(self._url.value)["host"]).partition(":")[0]
        except ValueError:
            return self._suggested_host

    @property
    def has_choice(self) -> bool:
        """Whether the user sees the choice of how soon users move."""
        return bool(self.box.visible and self._speed.visible)

    def allow_none(self, is_allowed: bool) -> None:
        """Offers or withdraws the choice to have no check."""
        protocols = PROTOCOLS | {"": self._t("None: no failover")} if is_allowed else PROTOCOLS
        self._protocol.set_options(protocols, value=self._protocol.value or WEB)

    def suggest_host(self, domain_name: str) -> None:
        """Fills in the URL for the typed domain name."""
        self._suggested_host = host_for(domain_name.strip()) or ""
        self._suggest()

    def suggest_request(self, monitor: Monitor) -> None:
        """Fills in another name's check, for the typed domain name."""
        if monitor.protocol in (*USUAL_PORTS, *PROTOCOLS):
            self._model = monitor.model_dump(mode="json")
            self._suggest()

    def _suggest(self) -> None:
        """An input that the user has changed keeps its value."""
        protocol = self._model["protocol"]
        is_web = protocol in USUAL_PORTS
        port = str(self._model.get("port") or "")
        authority = self._model.get("ca_certificate") or ""
        earlier_suggestions = self._suggestions
        self._suggestions = [WEB if is_web else protocol, port, "private" if authority else "public", authority]
        for control, earlier, value in zip(self._controls, earlier_suggestions, self._suggestions, strict=True):
            if control.value == earlier:
                control.set_value(value)
        self._suggest_url()

    def _suggest_url(self) -> None:
        protocol = self._model["protocol"]
        host = self._suggested_host
        url = ""
        if host and self._protocol.value == DATABASE:
            url = f"postgresql://trunkline@{host}"
        elif host and protocol in USUAL_PORTS:
            port = f":{self._model['port']}" if self._model.get("port") else ""
            url = f"{protocol}://{host}{port}{self._model.get('path', '/')}"
        if self._url.value == self._suggested_url:
            self._url.set_value(url)
        self._suggested_url = url

    def show_applicable(self, *, has_failover: bool) -> None:
        """Shows the inputs that the protocol has. `has_failover` says whether failed checks change answers."""
        protocol = self._protocol.value
        self._port.set_visibility(protocol == "tcp")
        self._url.set_visibility(protocol in (WEB, DATABASE))
        self._url.props["hint"] = (
            self._t("Or mysql:// or redis://, with the name that clients use. For TLS, add ?sslmode=verify-full.")
            if protocol == DATABASE
            else self._t("With the name that users type, and http:// if the servers have no TLS.")
        )
        self._password.set_visibility(protocol == DATABASE)
        is_plain = self._url.value.strip().lower().startswith("http:")
        self._trust.set_visibility(protocol == WEB and not is_plain)
        is_private = self._trust.visible and self._trust.value == "private"
        self._authority.set_visibility(is_private or protocol == DATABASE)
        self._authority.props["hint"] = "PEM" if is_private else self._t("PEM; empty: the system's")
        self._speed.set_visibility(has_failover and bool(protocol))
        for seconds, text in self._prices.items():
            text.set_text(self._price(seconds))

    def monitor_fields(self) -> dict[str, Json]:
        """The fields of the monitor; empty if the user wants none. Raises DocumentError."""
        if not self._protocol.value:
            return {}
        values = {"protocol": self._protocol.value, **self.timing.monitor_fields()}
        if self._port.visible:
            values["port"] = read_number(self._port.value)
        if self._url.visible:
            try:
                values |= self._database_fields() if self._password.visible else self._web_fields()
            except ValueError as error:
                raise DocumentError([Problem("", "check", reason_of(error))]) from None
        return {name: value for name, value in values.items() if value != ""}

    def scenario_parameters(self) -> dict[str, Json]:
        """The `monitor_fields`, and the URL of a database. Raises DocumentError."""
        return self.monitor_fields() | ({"check": self._url.value} if self._password.visible else {})

    def _database_fields(self) -> dict[str, Json]:
        if not is_database_url(self._url.value):
            raise ValueError(Reason("check_not_database_url"))
        authority = self._authority.value.strip()
        values = database_check(self._url.value, {"ca_certificate": authority} if authority else {})
        return values | {"password": self._password.value}

    def _web_fields(self) -> dict[str, Json]:
        if is_database_url(self._url.value):
            raise field_error("protocol", self._t("Choose the databases here, or check the URL of a page."))
        values = advised_check(self._url.value)
        if self._trust.visible:
            values["verify"] = self._trust.value != "any"
        if self._authority.visible:
            values["ca_certificate"] = self._authority.value.strip()
            if not values["ca_certificate"]:
                raise field_error("ca_certificate", self._t("Paste the certificate of your CA."))
        return values
