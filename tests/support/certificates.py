"""Certificates of servers, signed by a private authority."""

from pathlib import Path
from typing import Any

import trustme


def renew(authority: trustme.CA, folder: Path) -> None:
    """Writes a new `cert.pem` and `key.pem` for this machine to the folder."""
    certificate = authority.issue_cert("localhost", "127.0.0.1")
    certificate.private_key_pem.write_to_path(folder / "key.pem")
    (folder / "new.pem").write_bytes(b"".join(part.bytes() for part in certificate.cert_chain_pems))
    (folder / "new.pem").replace(folder / "cert.pem")


def tls_options(folder: Path) -> list[str]:
    """The options of a server that uses the certificate in this folder."""
    return ["--tls-cert", str(folder / "cert.pem"), "--tls-key", str(folder / "key.pem")]


def client_fields(authority: trustme.CA, **validity: Any) -> dict[str, str]:
    """The fields of a monitor for a new client certificate with the common name `checks`."""
    issued = authority.issue_cert("checks.example.com", common_name="checks", **validity)
    chain = "".join(certificate.bytes().decode() for certificate in issued.cert_chain_pems)
    return {"client_certificate": chain, "client_key": issued.private_key_pem.bytes().decode()}
