"""Reads or lists the objects that no wide IP uses."""

from collections.abc import Callable, Sequence
from functools import partial

from trunkline.importers.conversion import Conversion
from trunkline.importers.f5.monitors import read_monitor
from trunkline.importers.f5.objects import Entry, Objects, is_enabled, without_folder
from trunkline.importers.f5.pools import read_pool
from trunkline.importers.f5.servers import Servers
from trunkline.importers.f5.syntax import Stanza
from trunkline.importers.f5.topology import Topology

READ_ELSEWHERE = ("wideip", "topology", "global-settings", "distributed-app", "rule")
"""The kinds whose objects are all read by other code. iRules are listed for the wide IPs that have them."""

LISTENERS = ("listener", "listener-doh-proxy", "listener-doh-server")
LISTENER_SETTINGS = (
    *("address", "advertise", "auto-lasthop", "enabled", "disabled", "fallback-persistence", "ip-protocol"),
    *("last-hop-pool", "mask", "persist", "port", "profiles", "source-address-translation", "source-port"),
    *("translate-address", "translate-port", "vlans", "vlans-disabled", "vlans-enabled"),
)
"""The settings of a listener that only say where and how queries arrive.

`rules` and `pool` are not among them, because these two can answer queries.
"""

SHOWN_NAMES = 5


def read_leftovers(servers: Servers, topology: Topology) -> None:
    """Reads the unused objects, and adds a note with the names of the unused pools.

    If an object were not read, all its settings would be listed as not converted, and not only the unknown ones.
    """
    objects = servers.objects
    if not objects.all("wideip"):
        objects.conversion.differs("the export", "has no wide IPs", "import the files of all partitions together")
    _note_unused_pools(objects)
    readers: dict[str, Callable[[Entry], object]] = {
        "pool": partial(_read_pool, servers),
        "server": servers.host,
        "datacenter": lambda entry: is_enabled(entry.settings),
        "region": topology.selectors.region,
        "monitor": lambda entry: read_monitor(objects, entry.name),
        "prober-pool": lambda entry: entry.settings.skip("members", "load-balancing-mode", "enabled", "disabled"),
        "link": lambda entry: entry.settings.skip_all(),  # listed for the names that have servers in its data centre
        **dict.fromkeys(LISTENERS, _read_listener),
    }
    for kind in objects.kinds():
        if kind in READ_ELSEWHERE:
            continue
        for entry in objects.all(kind):
            if kind not in readers:
                entry.settings.skip_all()
                text = "not converted: this kind of object is unknown"
                objects.conversion.differs(entry.settings.label, text, "if it changes answers, configure that by hand")
            elif not entry.is_used:
                _read_unused(objects.conversion, entry, readers[kind])
    for server in objects.all("server"):
        for entry in objects.virtual_servers(server):
            if not entry.is_used:
                _read_unused(objects.conversion, entry, partial(servers.virtual_server, server))


def list_applications(objects: Objects) -> None:
    """Lists the wide IPs of distributed applications, which fail over together."""
    for entry in objects.all("distributed-app"):
        settings = entry.settings
        with objects.conversion.reading_object(settings.label):
            wide_ips = settings.named_children("wideips")
            settings.skip_all()
            for wide_ip in wide_ips:
                text = f"fails over by itself, on BIG-IP together with the distributed application {entry.name}"
                remedy = "give the addresses of all its names the same checks"
                objects.conversion.differs(without_folder(wide_ip).lower(), text, remedy)


def list_other_modules(stanzas: Sequence[Stanza], conversion: Conversion) -> None:
    """Lists the zones that other parts of BIG-IP sign or serve. Nothing else in those parts affects DNS answers."""
    for stanza in stanzas:
        zone = without_folder(stanza.header[-1])
        if stanza.header[:4] == ("ltm", "dns", "dnssec", "zone"):
            conversion.differs(zone, "BIG-IP signs this zone, and its keys are not converted", "see Move a signed zone")
        elif stanza.header[:3] == ("ltm", "dns", "zone"):
            conversion.differs(
                zone, "the records of this DNS Express zone are not in the export", "import its zone file"
            )


def _read_unused(conversion: Conversion, entry: Entry, read: Callable[[Entry], object]) -> None:
    """Reads an unused object. An error in it changes no answer, so it is only a note."""
    try:
        read(entry)
    except ValueError as error:
        entry.settings.skip_all()
        conversion.note(entry.settings.label, f"is not used, and cannot be read: {error}")


def _read_pool(servers: Servers, entry: Entry) -> None:
    if entry.type in ("", "a", "aaaa", "cname"):
        read_pool(servers, entry, entry.type.upper() or "A")
    else:
        entry.settings.skip_all()  # as when such a pool is used


def _read_listener(entry: Entry) -> None:
    settings = entry.settings
    settings.skip(*LISTENER_SETTINGS)
    empty_keys = [key for key in ("rules", "pool") if settings.peek(key) in ({}, "none")]
    settings.skip(*empty_keys)


def _note_unused_pools(objects: Objects) -> None:
    names = [entry.name for entry in objects.all("pool") if not entry.is_used]
    if names:
        more = f" and {len(names) - SHOWN_NAMES:,} more" if len(names) > SHOWN_NAMES else ""
        objects.conversion.note("the export", f"unused pools are left out: {', '.join(names[:SHOWN_NAMES])}{more}")
