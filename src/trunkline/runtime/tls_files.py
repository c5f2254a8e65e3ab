"""The paths of a server's certificate files.

They are not in tls.py, because start options are parsed before the TLS modules are loaded.
"""

from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True, slots=True)
class TlsFiles:
    """The certificate chain and the private key of a server, both as PEM files.

    If `client_ca` is set, only clients with a certificate from that authority may connect.
    """

    certificate: Path
    key: Path
    client_ca: Path | None = None
