"""What an operator can do if the response of a web site is meant."""

from trunkline.health.web.symptoms import Symptom
from trunkline.reasons.reason import Reason
from trunkline.reasons.shell import shell_word


def state_page(name: str) -> Reason:
    """The advice to set the field `page`."""
    return Reason("state_page", name=name, word=shell_word(name))


def remedy_for_all_servers(name: str, symptom: Symptom) -> Reason:
    """A status can be stated, but a certificate only accepted."""
    if symptom in (Symptom.FAILS, Symptom.CLIENT_ERROR):
        return Reason("repair_or_state", name=name, advice=state_page(name))
    return Reason("install_or_accept", name=name, gap=symptom.gap_of(name))
