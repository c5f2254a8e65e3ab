"""The files of a server's certificate. They are start options, which are read before the TLS modules are loaded."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True, slots=True)
class TlsFiles:
    """The certificate (a chain) and key of a server, both PEM. With `client_ca` only clients with a certificate of that
    authority may connect."""

    certificate: Path
    key: Path
    client_ca: Path | None = None
