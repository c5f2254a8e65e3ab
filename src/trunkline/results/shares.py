"""The shares in which spill-over divides the clients of a line, as the API returns them."""

from collections.abc import Iterable
from dataclasses import dataclass

from trunkline.reasons.reason import Reason


@dataclass(frozen=True, order=True)
class ClientShare:
    """The `percent` of a line's client networks that spill-over sends to an `address` of a `pool`.

    `full` says that the address has no room left. A full address is listed with 0 percent if the clients would get it
    without spill-over.
    """

    address: str
    pool: str
    percent: float
    full: bool

    @property
    def reason(self) -> Reason:
        """The share in words, such as "60 % server-telecom (full)"."""
        return Reason(
            "spill_share_full" if self.full else "spill_share", percent=f"{self.percent:g}", name=self.address
        )


def listed_shares(shares: Iterable[ClientShare]) -> Reason:
    """All shares of a line in words."""
    return Reason("spill_shares", shares=tuple(share.reason for share in shares))
