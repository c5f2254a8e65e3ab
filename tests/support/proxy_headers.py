"""Headers of the PROXY protocol, version 2, as a proxy sends them."""

from ipaddress import ip_address

SIGNATURE = b"\r\n\r\n\0\r\nQUIT\n"
LOCAL = SIGNATURE + b"\x20\0\0\0"
"""The header of a proxy's own health check."""


def proxy_header(client: str, transport: str = "udp", tlvs: bytes = b"") -> bytes:
    """The header for a client that has reached the proxy over "udp" or "tcp"."""
    source = ip_address(client).packed
    family = 0x10 if len(source) == 4 else 0x20
    protocol = family + (2 if transport == "udp" else 1)
    body = source + bytes(len(source)) + (1024).to_bytes(2) + (53).to_bytes(2) + tlvs
    return SIGNATURE + bytes([0x21, protocol]) + len(body).to_bytes(2) + body
