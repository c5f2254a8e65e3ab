"""F5 BIG-IP DNS (GTM): `bigip_gtm.conf`, or the output of `tmsh list gtm`."""

from collections.abc import Collection, Sequence

from trunkline.documents.values.dns_name import normalize_name, with_parents
from trunkline.importers.conversion import Conversion
from trunkline.importers.export import ExportFile, Provider, refused
from trunkline.importers.f5.global_settings import read_global_settings
from trunkline.importers.f5.leftovers import list_applications, list_other_modules, read_leftovers
from trunkline.importers.f5.objects import Entry, Objects, without_folder
from trunkline.importers.f5.servers import Servers
from trunkline.importers.f5.syntax import Stanza, parse
from trunkline.importers.f5.topology import Topology
from trunkline.importers.f5.wide_ips import WideIpReader
from trunkline.importers.settings import ANY_VALUE, NoEffect

EXPORT = "the file /config/bigip_gtm.conf, or tmsh list gtm all-properties"

SHOWN_LINE_NUMBERS = 5

NO_EFFECT: NoEffect = {
    # descriptions
    **dict.fromkeys(("description", "contact", "location", "metadata", "app-service", "partition"), ANY_VALUE),
    **dict.fromkeys(("product", "device-name", "ltm-name"), ANY_VALUE),
    # logs
    **dict.fromkeys(("debug", "load-balancing-decision-log-verbosity"), ANY_VALUE),
    # how BIG-IP devices find objects, and which of them checks
    **dict.fromkeys(("virtual-server-discovery", "link-discovery", "expose-route-domains"), ANY_VALUE),
    **dict.fromkeys(("iq-allow-path", "iq-allow-service-check", "iq-allow-snmp"), ANY_VALUE),
    **dict.fromkeys(("iquery-cipher-list", "iquery-minimum-tls-version"), ANY_VALUE),
    **dict.fromkeys(("prober-pool", "prober-preference", "prober-fallback", "probe-interval"), ANY_VALUE),
    # trunkline's checks accept all usual ciphers
    **dict.fromkeys(("cipherlist", "compatibility"), ANY_VALUE),
    # what a response has beside its answer, and empty responses
    **dict.fromkeys(("minimal-response", "ipv6-no-error-response", "ipv6-no-error-neg-ttl"), ANY_VALUE),
    "verify-vs-availability": ANY_VALUE,
}


def _read(files: Sequence[ExportFile], conversion: Conversion) -> None:
    conversion.has_whole_zones = False
    stanzas = [stanza for file in files for stanza in _stanzas(file, conversion)]
    objects = Objects([stanza for stanza in stanzas if stanza.header[0] == "gtm"], conversion)
    if not objects.kinds():
        raise refused(files[-1], "it has no objects of BIG-IP DNS", f"import {EXPORT}")
    global_settings = read_global_settings(objects)
    servers = Servers(objects, global_settings)
    topology = Topology(objects, global_settings)
    names = _names(objects)
    for (name, _), entry in names.items():
        part = f"its wide IP for {entry.type.upper()}" if entry.type else ""
        with conversion.reading(name, part):
            conversion.saw(name, entry.type.upper())
            for shared in objects.all("global-settings"):
                shared.settings.use()
            WideIpReader(servers, topology, entry, name).add()
    _list_wildcards({name for name, _ in names}, conversion)
    list_applications(objects)
    list_other_modules(stanzas, conversion)
    read_leftovers(servers, topology)


def _stanzas(file: ExportFile, conversion: Conversion) -> list[Stanza]:
    parsed = parse(file)
    if parsed.stray_lines:
        numbers = ", ".join(map(str, parsed.stray_lines[:SHOWN_LINE_NUMBERS]))
        more = " and more" if len(parsed.stray_lines) > SHOWN_LINE_NUMBERS else ""
        text = f"not converted: the text outside of all objects in line {numbers}{more}"
        conversion.differs(file.name, text, "if it is a damaged object, export it again")
    return parsed.stanzas


def _names(objects: Objects) -> dict[tuple[str, str], Entry]:
    """The wide IP for each DNS name and type. One wide IP's own name wins over another wide IP's alias."""
    entries = objects.all("wideip")
    spellings = [(entry.short_name, entry) for entry in entries]
    for entry in entries:
        aliases = entry.settings.peek("aliases")
        if isinstance(aliases, dict):
            spellings += [(without_folder(alias), entry) for alias in aliases]
    names: dict[tuple[str, str], Entry] = {}
    for spelling, entry in spellings:
        with objects.conversion.reading_object(spelling):
            entry.settings.use()
            name = _dns_name(spelling)
            first_entry = names.setdefault((name, entry.type), entry)
            if first_entry is not entry:
                text = f"the wide IP {entry.name} has this name too: only the first is converted"
                objects.conversion.differs(name, text, "remove one of them")
    return names


def _list_wildcards(names: Collection[str], conversion: Conversion) -> None:
    """Lists each wildcard with other wide IPs below its parent.

    On BIG-IP, a wildcard matches every name without a wide IP of its own. In DNS, a wildcard does not match an
    existing name, or the names below an existing name (RFC 4592).
    """
    for name in sorted(names):
        for parent in with_parents(name.removeprefix("*."))[1:]:
            if f"*.{parent}" in names:
                text = "no longer matches names above or below other wide IPs, or the types that these lack"
                conversion.differs(f"*.{parent}", text, "add those that clients use")


def _dns_name(spelling: str) -> str:
    """The normalized name. A name with a pattern is only converted to lower case, and is listed later."""
    is_pattern = "?" in spelling or "*" in spelling.removeprefix("*.")
    return spelling.lower() if is_pattern else normalize_name(spelling)


PROVIDER = Provider("f5", "F5 BIG-IP DNS", EXPORT, _read, no_effect=NO_EFFECT)
