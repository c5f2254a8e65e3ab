"""The inputs for the health check of a new access domain, and the choice of how soon its users move."""

from __future__ import annotations

from collections.abc import Callable

from nicegui import ui

from trunkline.client import Json
from trunkline.console.i18n import Translator
from trunkline.console.labels.layout import STATUS_THRESHOLD
from trunkline.console.parts.fields import Fields, read_number
from trunkline.console.parts.widgets import Text, named
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.monitor import Monitor
from trunkline.scenarios.extras import ADVISED_THRESHOLD, AVOID_UNSTEADY, OWN_REDIRECTS
from trunkline.scenarios.notes import price
from trunkline.scenarios.within import TIMINGS, USUAL_CHOICE, Timing

PROTOCOLS = {"http": "HTTP", "https": "HTTPS", "tcp": "TCP", "ping": "Ping"}


class CheckInputs:
    """What to check, and how often. `within` is the chosen number of seconds."""

    def __init__(self, t: Translator, fields: Fields, changed: Callable[[], None]) -> None:
        self._t = t
        self._changed = changed
        self._suggested_host = ""
        self.within = USUAL_CHOICE
        with ui.element("div") as self.box:
            Text("h2", t("Health check"))
            with ui.element("div").classes("form-fields"):
                self._protocol = fields.add("protocol", ui.select(PROTOCOLS, label=t("Protocol"), value="http"))
                self._port = fields.text("port", t("Port"), hint=t("empty: the usual one"))
                self._path = fields.text("path", t("Path"), value="/")
                hint = t("Checks ask for it. With a CNAME, enter the name that has the CNAME.")
                self._host = fields.text("host", t("Name that users type"), hint=hint)
                choices = {status: t(label) for status, label in STATUS_THRESHOLD.choices.items()}
                threshold = ui.select(choices, label=t(STATUS_THRESHOLD.label), value=ADVISED_THRESHOLD)
                self._threshold = fields.add(STATUS_THRESHOLD.name, threshold)
            with ui.element("div") as self._speed:
                title = t("After a failure, users move within")
                Text("h2", title)
                with named(ui.element("div"), title).classes("presets").props("role=group"):
                    self._buttons = {seconds: self._draw_choice(seconds) for seconds in TIMINGS}
        self._suggested_request = [self._protocol.value, self._port.value, self._path.value]
        self._mark_choice()
        for control in (self._protocol, self._port, self._path, self._host, self._threshold):
            control.on_value_change(changed)

    def _draw_choice(self, seconds: int) -> ui.element:
        timing = TIMINGS[seconds]
        with ui.element("button").classes("preset").props("type=button") as button:
            Text("strong", self._t("{seconds} s", seconds=seconds))
            Text("span", self._t.reason(price(timing.interval, timing.timeout, timing.ttl)), "quiet")
        return button.on("click", lambda: self._choose(seconds), args=[])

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
        return TIMINGS[self.within]

    @property
    def host(self) -> str:
        """The name that users type. An empty input stands for the domain name."""
        return self._host.value.strip() or self._suggested_host

    @property
    def has_choice(self) -> bool:
        """Whether the user sees the choice of how soon users move."""
        return bool(self.box.visible and self._speed.visible)

    def allow_none(self, is_allowed: bool) -> None:
        """Offers or withdraws the choice to have no check."""
        protocols = PROTOCOLS | {"": self._t("None: no failover")} if is_allowed else PROTOCOLS
        self._protocol.set_options(protocols, value=self._protocol.value or "http")

    def suggest_host(self, domain_name: str) -> None:
        """Fills in the host for the typed domain name, unless the user has typed another host."""
        is_untouched = self._host.value in ("", self._suggested_host)
        self._suggested_host = host_for(domain_name.strip()) or ""
        if is_untouched:
            self._host.set_value(self._suggested_host)

    def suggest_request(self, monitor: Monitor) -> None:
        """Fills in the protocol, port and path of another name's check, unless the user has changed one of them."""
        controls = self._protocol, self._port, self._path
        is_untouched = [control.value for control in controls] == self._suggested_request
        fields = monitor.model_dump(mode="json")
        if is_untouched and fields["protocol"] in PROTOCOLS:
            self._suggested_request = [fields["protocol"], str(fields.get("port") or ""), fields.get("path", "/")]
            for control, value in zip(controls, self._suggested_request, strict=True):
                control.set_value(value)

    def show_applicable(self, *, has_failover: bool) -> None:
        """Shows the inputs that the protocol has. `has_failover` says whether failed checks change answers."""
        protocol = self._protocol.value
        self._port.set_visibility(protocol not in ("", "ping"))
        for control in (self._path, self._host, self._threshold):
            control.set_visibility(protocol in ("http", "https"))
        self._speed.set_visibility(has_failover and bool(protocol))

    def monitor_fields(self) -> dict[str, Json]:
        """The fields of the monitor; empty if the user wants no monitor."""
        if not self._protocol.value:
            return {}
        values = {"protocol": self._protocol.value, **self.timing.monitor_fields(), **AVOID_UNSTEADY}
        if self._port.visible:
            values["port"] = read_number(self._port.value)
        if self._path.visible:
            values |= {"path": self._path.value.strip(), "host": self.host, **OWN_REDIRECTS}
            values["status_threshold"] = self._threshold.value
        return {name: value for name, value in values.items() if value != ""}
