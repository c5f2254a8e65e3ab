"""Certificates for web servers, as a public authority issues them."""

import shlex
import subprocess
from pathlib import Path

SUBJECT = "-subj /CN=example.com -addext subjectAltName=DNS:*.example.com -addext basicConstraints=CA:FALSE"
AUTHORITY = "-addext basicConstraints=critical,CA:TRUE -addext keyUsage=keyCertSign"
CERTIFICATES = (
    f"{AUTHORITY} -subj /CN=root -keyout root.key -out root.pem",
    f"{AUTHORITY} -subj /CN=issuer -CA root.pem -CAkey root.key -keyout issuer.key -out issuer.pem",
    f"{SUBJECT} -CA issuer.pem -CAkey issuer.key -keyout web.key -out web.pem",
)


def write_certificates(folder: Path) -> None:
    """Writes chain.pem and web.key for all hosts in example.com, and root.pem for their clients."""
    for options in CERTIFICATES:
        command = shlex.split(f"openssl req -config /dev/null -x509 -newkey rsa:2048 -nodes -days 90 {options}")
        subprocess.run(command, cwd=folder, check=True, capture_output=True)
    chain = (folder / "web.pem").read_text() + (folder / "issuer.pem").read_text()
    (folder / "chain.pem").write_text(chain)
