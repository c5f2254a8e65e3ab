"""Addresses and ports as tmsh writes them: 192.0.2.1:https, 2001:db8::1.443, 10.0.0.1%2:80, *:*."""

import re
import socket
from ipaddress import ip_address
from typing import NamedTuple

from trunkline.importers.settings import Unusable

WILDCARDS = ("*", "any", "any6", "0.0.0.0", "::", "0", "none")

PORTS = {
    **{"ftp": 21, "ssh": 22, "telnet": 23, "smtp": 25, "domain": 53, "http": 80, "pop3": 110, "ntp": 123},
    **{"imap": 143, "snmp": 161, "ldap": 389, "https": 443, "microsoft-ds": 445, "urd": 465, "isakmp": 500},
    **{"submission": 587, "ldaps": 636, "imaps": 993, "pop3s": 995, "ms-sql-s": 1433, "ncube-lm": 1521},
    **{"radius": 1812, "squid": 3128, "mysql": 3306, "ms-wbt-server": 3389, "sip": 5060, "postgres": 5432},
    **{"afs3-callback": 7001, "irdmi": 8000, "http-alt": 8008, "webcache": 8080, "tproxy": 8081, "us-cli": 8082},
    **{"radan-http": 8088, "pcsync-https": 8443, "ddi-tcp-1": 8888, "cslistener": 9000, "websm": 9090},
    "tungsten-https": 9443,
}
"""The names that BIG-IP has for common ports. Some differ from /etc/services. Other names are looked up there."""

_ROUTE_DOMAIN = re.compile(r"%\d+")


class Destination(NamedTuple):
    """An IP address and a port. The port may be a name such as https. A field is empty if it is a wildcard."""

    address: str
    port: str


def read_destination(text: str) -> Destination:
    """Splits a destination into address and port. Raises Unusable if the text is not a destination."""
    bare = text.rpartition("/")[2]
    separator = ":" if bare.count(":") == 1 else "."
    address, _, port = bare.rpartition(separator)
    if not address or not port:
        raise Unusable(f"the destination {text} is not an IP address with a port")
    return Destination(read_address(address), "" if port in WILDCARDS else port)


def read_address(text: str) -> str:
    """An IP address; empty for a wildcard. The route domain is removed, because DNS answers cannot carry it."""
    address = without_route_domain(text)
    if address in WILDCARDS:
        return ""
    try:
        return str(ip_address(address))
    except ValueError:
        raise Unusable(f"{text} is not an IP address") from None


def without_route_domain(text: str) -> str:
    """An address or a subnet without the suffix `%2`."""
    return _ROUTE_DOMAIN.sub("", text)


def port_number(port: str) -> int | None:
    """The number of a port; None for a wildcard or an unknown name."""
    if port.isdecimal():
        return int(port)
    try:
        return PORTS.get(port) or socket.getservbyname(port)
    except OSError, ValueError:
        return None
