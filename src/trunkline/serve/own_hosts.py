"""The names and addresses at which others reach a node over HTTPS, as far as its options say."""

from ipaddress import ip_address
from urllib.parse import urlsplit

from trunkline.documents.values.ip_text import join_host_port
from trunkline.runtime.addresses import main_address


def https_url(https: tuple[str, int] | None) -> str:
    """The URL of the address of --https; empty unless it is one address with a fixed port."""
    if https is None:
        return ""
    host, port = https
    if ip_address(host).is_unspecified or not port:
        return ""
    return f"https://{join_host_port(host, port)}"


def url_for_members(https: tuple[str, int] | None, advertise: str) -> str:
    """The URL at which other machines reach the port of --https; empty if they cannot. `advertise` is the given value
    of --advertise, which may also name loopback."""
    if https is None:
        return ""
    if advertise.lower().startswith("https://"):
        return advertise
    host, port = https
    address = main_address() if ip_address(host).is_unspecified else ip_address(host)
    if address is None or address.is_loopback:
        return ""
    return https_url((str(address), port))


def own_hosts(https: tuple[str, int] | None, advertise: str) -> tuple[str, ...]:
    """The hosts for the certificate that the node signs itself: those of --advertise and --https, and loopback."""
    hosts = host_in(advertise), host_in(https_url(https)), "localhost", "127.0.0.1", "::1"
    return tuple(host for host in hosts if host)


def host_in(url: str) -> str:
    """The host of a URL in the form that certificates have; empty if it has none."""
    try:
        return (urlsplit(url).hostname or "").encode("idna").decode()
    except ValueError:
        return ""
