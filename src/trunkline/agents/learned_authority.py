"""An agent trusts the authority that its node names, so it reaches all nodes, and follows a replacement."""

from trunkline.reasons.reason import Reason
from trunkline.runtime.logs import log
from trunkline.runtime.trusted_authority import TrustedAuthority

NODE_STORE = "store.sqlite"


def learn_authority(trusted: TrustedAuthority, certificate: str) -> None:
    """Trusts `certificate` in place of the former authority, unless it is empty.

    Only an agent that has joined saves it. Other agents have no state folder, or use that of a node.
    """
    if certificate in ("", trusted.certificate):
        return
    if trusted.certificate:
        log.info("the installation has a new authority; the former one is no longer trusted")
    trusted.certificate = certificate
    try:
        if trusted.path.exists() and not trusted.path.with_name(NODE_STORE).exists():
            trusted.save()
    except OSError as error:
        log.warning(str(Reason("authority_not_saved", path=str(trusted.path), error=str(error.strerror))))
