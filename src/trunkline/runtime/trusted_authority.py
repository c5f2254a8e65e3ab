"""The authority that a node or an agent trusts, and the file that keeps it for the next start."""

from functools import cached_property
from pathlib import Path

from trunkline.runtime.disk import PUBLIC_MODE, write_whole

AUTHORITY_FILE = "authority.pem"

CERTIFICATE_REFUSALS = frozenset(
    {"authority_unknown", "authority_of_others", "authority_damaged", "certificate_refused"}
)
"""The reason codes with which a client refuses a node's certificate. Neither waiting nor another URL is the remedy."""


class TrustedAuthority:
    """The certificate of the installation's authority. Connections read it at each request, and so follow a change."""

    def __init__(self, state: Path) -> None:
        self.path = state / AUTHORITY_FILE

    @cached_property
    def certificate(self) -> str:
        """As PEM without the last line feed; empty if none is known. It is the file's until another one is assigned."""
        return self._saved()

    def save(self) -> None:
        """Writes the certificate to the file, unless it is there already. Raises OSError."""
        certificate = self.certificate
        if certificate != self._saved():
            write_whole(self.path, f"{certificate}\n".encode(), mode=PUBLIC_MODE, sync_name=True)

    def _saved(self) -> str:
        try:
            return self.path.read_text("ascii", errors="ignore").strip()
        except OSError:
            return ""
