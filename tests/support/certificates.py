"""Certificates of servers, signed by a private authority."""

from __future__ import annotations

from pathlib import Path

import trustme


def renew(authority: trustme.CA, folder: Path) -> None:
    """Writes a new `cert.pem` and `key.pem` for this machine to the folder."""
    one = authority.issue_cert("localhost", "127.0.0.1")
    one.private_key_pem.write_to_path(folder / "key.pem")
    (folder / "new.pem").write_bytes(b"".join(part.bytes() for part in one.cert_chain_pems))
    (folder / "new.pem").replace(folder / "cert.pem")


def tls_options(folder: Path) -> list[str]:
    """The options of a server that uses them."""
    return ["--tls-cert", str(folder / "cert.pem"), "--tls-key", str(folder / "key.pem")]
