"""How users reach an access domain while their domain stays at its DNS provider.

The provider delegates a small zone, such as gtm.example.com, and www.example.com becomes an *alias*: a name with a
CNAME record for www.gtm.example.com. Delegating example.com itself would take all its other names off the air.
"""

import re
from collections.abc import Iterable

from trunkline.documents.monitors.host import host_for
from trunkline.documents.values.dns_name import with_parents
from trunkline.documents.values.ip_text import is_address

SMALL_ZONE_LABEL = "gtm"

REGISTRY = re.compile(
    r"[^.]*|(com|net|org|gov|edu|mil|ac|co|go|ne|or|idv|ltd|plc)\.[a-z]{2}"
    r"|(ah|bj|cq|fj|gd|gs|gx|gz|ha|hb|he|hi|hk|hl|hn|jl|js|jx|ln|mo|nm|nx|qh|sc|sd|sh|sn|sx|tj|tw|xj|xz|yn|zj)\.cn"
)
"""The usual names under which domains are registered, such as com, com.cn and bj.cn."""


def parent_of(name: str) -> str:
    """The name without its first label; empty for a top-level name."""
    _, *parents = with_parents(name)
    return parents[0] if parents else ""


def registered_domain(name: str) -> str:
    """The domain that a company has registered: example.com.cn for www.shop.example.com.cn."""
    return next(domain for domain in with_parents(name) if REGISTRY.fullmatch(parent_of(domain)))


def is_whole_domain(zone: str) -> bool:
    """Whether a delegation of this zone would take a company's whole domain from its provider."""
    return zone == registered_domain(zone)


def small_zone(name: str) -> str:
    """The zone to suggest: gtm.example.com for both www.example.com and www.gtm.example.com."""
    for zone in with_parents(name):
        if zone.startswith(f"{SMALL_ZONE_LABEL}.") and not is_whole_domain(zone):
            return zone
    return f"{SMALL_ZONE_LABEL}.{registered_domain(name)}"


def name_in_zone(name: str, zone: str) -> str:
    """The access domain for a name that users type: www.gtm.example.com for www.example.com in gtm.example.com.

    A name that is inside the zone stays as it is.
    """
    if zone in with_parents(name):
        return name
    domain = parent_of(zone) if parent_of(zone) in with_parents(name) else registered_domain(name)
    return name.removesuffix(domain) + zone


def usual_alias(name: str) -> str:
    """The name that users probably type: www.example.com for www.gtm.example.com, and for gtm.example.com itself.

    It is empty for a name outside such a zone.
    """
    zone = small_zone(name)
    if zone not in with_parents(name):
        return ""
    labels = name.removesuffix(zone) or "www."
    return labels + parent_of(zone)


def alias_of(name: str, zone: str, host: str) -> str:
    """The name that needs a CNAME record for the access domain `name` in `zone`; empty if none is known.

    `host` is the name that users type, if the operator has given one, perhaps with a port.
    """
    typed = host_for(host.partition(":")[0]) if host else None
    usual = usual_alias(name) if zone == small_zone(name) else ""
    if not typed or is_address(typed) or (usual and typed == host_for(usual)):
        return usual
    if typed == host_for(name):
        return ""
    return typed.replace("any", "*", 1) if host.startswith("*.") else typed


def label_of(name: str) -> str:
    """What the names of an access domain's objects begin with: www for www.gtm.example.com, any for the wildcard."""
    if name.startswith(f"*.{SMALL_ZONE_LABEL}."):
        return "any"
    return next((label for label in name.split(".") if label != "*"), "any")


def cname_record(alias: str, name: str) -> str:
    """The record that sends the users of `alias` to the access domain `name`."""
    target = name.replace("*", "any", 1)  # the target of a CNAME cannot be a wildcard
    return f"{alias}. CNAME {target}."


def delegation_records(zone: str, servers: Iterable[str], glue: Iterable[tuple[str, str]]) -> list[str]:
    """The records that delegate a zone. `glue` has a name server inside the zone and an IP address in each pair."""
    records = [f"{zone}. NS {server}." for server in servers]
    return records + [f"{server}. {address_type(address)} {address}" for server, address in glue]


def address_type(address: str) -> str:
    """The type of the record for an IP address."""
    return "AAAA" if ":" in address else "A"
