"""What the assigned checks need of a machine."""

from dataclasses import dataclass

from trunkline.documents.monitors.monitor import Monitor

TLS_CPU_SECONDS = 0.0025
PLAIN_CPU_SECONDS = 0.0005


@dataclass(slots=True)
class Demand:
    """`cores` is an estimate. `hanging` is how many regular checks run at one time if no server responds."""

    cores: float = 0.0
    hanging: float = 0.0

    def add(self, monitor: Monitor, tasks: int) -> None:
        """Counts so many more tasks of a monitor; fewer if the number is negative."""
        rate = tasks / monitor.interval
        uses_tls = monitor.protocol == "https" or getattr(monitor, "tls", False)
        self.cores += rate * (TLS_CPU_SECONDS if uses_tls else PLAIN_CPU_SECONDS)
        self.hanging += rate * monitor.timeout
