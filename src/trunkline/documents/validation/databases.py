"""Refuses a sequence of databases that does not say whether clients return to the former primary, and checks that
MySQL punishes."""

from collections.abc import Collection, Iterable, Iterator

from trunkline.documents.active_members import Owner, member_names
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.known_ports import DATABASE_PORTS, MYSQL_PORT
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.payload import payload_bytes
from trunkline.documents.monitors.tcp import TcpMonitor
from trunkline.documents.pool import Address, Pool
from trunkline.errors import Problem
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason


def missing_modes(sent: Iterable[Document], config: Config) -> Iterator[Problem]:
    """The problems of objects as a user has written them. `config` is valid, and has them."""
    for owner in sent:
        if not (isinstance(owner, Owner) and find_policy(owner.policy).keeps_active):
            continue
        if "sequence_mode" in owner.model_fields_set or len(member_names(owner)) < 2:
            continue
        if port := min(database_ports(owner, config), default=None):
            yield Problem(f"{owner.kind} {owner.key}", "sequence_mode", Reason("database_needs_mode", port=port))


def database_ports(owner: Owner, config: Config) -> Iterator[int]:
    """The ports at which the addresses in a list are checked as databases."""
    pools = [owner] if isinstance(owner, Pool) else [config.pools[name] for name in member_names(owner)]
    for address in (config.addresses[name] for pool in pools for name in member_names(pool)):
        for ref in address.monitors:
            monitor = config.monitors[ref.monitor]
            port = monitor.port_for(ref.port)
            if port and (monitor.needs_writes or (port in DATABASE_PORTS and not isinstance(monitor, WebMonitor))):
                yield port


def punished_checks(before: Config, after: Config, changed_keys: Collection[Key]) -> Iterator[Problem]:
    """A problem for each tcp monitor that begins to check MySQL, and does not say what to send. `after` is valid."""
    names = {name for kind, name in changed_keys if kind == Monitor.kind}
    addresses = (after.addresses.get(name) for kind, name in changed_keys if kind == Address.kind)
    names |= {ref.monitor for address in addresses if address for ref in address.monitors if ref.port == MYSQL_PORT}
    for name in sorted(names):
        if leaves_send_open(name, after) and not leaves_send_open(name, before):
            yield Problem(f"monitor {name}", "send", Reason("mysql_punishes", field="send"))


def leaves_send_open(name: str, config: Config) -> bool:
    """Whether this monitor exists, is punished, and has not even chosen to only connect."""
    monitor = config.monitors.get(name)
    return isinstance(monitor, TcpMonitor) and not monitor.send and is_punished(monitor, config)


def is_punished(monitor: Monitor, config: Config) -> bool:
    """Whether it only connects to the port of MySQL, or logs in there without an account."""
    if not isinstance(monitor, TcpMonitor) or payload_bytes(monitor.send):
        return False
    addresses = (config.addresses[name] for name in config.addresses_of_monitor.get(monitor.name, ()))
    ports = (ref.port for address in addresses for ref in address.monitors if ref.monitor == monitor.name)
    return monitor.port == MYSQL_PORT or MYSQL_PORT in ports
