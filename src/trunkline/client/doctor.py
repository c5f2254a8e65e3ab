"""The routes of `trunkline doctor`."""

from trunkline import results
from trunkline.client.http import HttpConnection

CHECKUP_TIMEOUT = 300.0
"""Seconds that a client waits for an examination, which queries other servers and searches all objects."""


class DoctorClient(HttpConnection):
    """Lists and accepts gaps."""

    def doctor(self, *, full: bool = True) -> results.doctor.Checkup:
        """What will go wrong in production. Without `full`, the node sends no queries and searches only small
        configurations."""
        return self.read(results.doctor.Checkup, "GET", "/v1/doctor", {"full": full}, timeout=CHECKUP_TIMEOUT)

    def accept_gap(self, gap: str, *also: str, why: str) -> results.doctor.AcceptanceChanged:
        """Accepts the gap with this id, or all gaps with this code, and those with the codes in `also`. Raises
        NotFound if there is no such gap."""
        query = {"gap": gap, "also": list(also), "why": why}
        return self.write(results.doctor.AcceptanceChanged, "PUT", "/v1/doctor/accepted", query)

    def reopen_gap(self, gap: str, *, why: str = "") -> results.doctor.AcceptanceChanged:
        """Ends the acceptance of a gap; raises NotFound if it is not accepted."""
        query = {"gap": gap, "why": why}
        return self.write(results.doctor.AcceptanceChanged, "DELETE", "/v1/doctor/accepted", query)
