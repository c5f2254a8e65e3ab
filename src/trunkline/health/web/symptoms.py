"""What can be wrong with the response of a site, and when that is a fault.

An API may have no home page, and users may trust a private authority. So most symptoms are faults only at a site that
has been seen without them, on any server and at any time. A fault therefore does not end by reaching all servers.

A 4xx may be what a name has always had, and the server without it the one that lacks the site. So it takes the page
only where the same server has given a better response. If nobody types a name, each server answers it with a default
site, so there that holds for all symptoms. A stated page needs no such past for its status.
"""

from collections.abc import Iterable, Mapping, Set
from enum import StrEnum
from http import HTTPStatus

from trunkline.health.web.visits import Site, Visit
from trunkline.reasons.check_results import OF_OTHER_NAME
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import (
    SERVER_CERTIFICATE_EXPIRED,
    SERVER_CERTIFICATE_EXPIRES,
    SERVER_CERTIFICATE_REFUSED,
    SHARED_NAME_FAILS,
    UNEXPECTED_STATUS,
    ProblemType,
)

FAILS_EVERYWHERE = "fails_everywhere"
"""The rule of `trunkline doctor` with whose gaps operators accept a symptom."""


class Symptom(StrEnum):
    """The values are saved, and are part of the ids of gaps."""

    FAILS = "5xx"
    CLIENT_ERROR = "4xx"
    WRONG_NAME = "wrong_name"
    UNTRUSTED = "untrusted"
    EXPIRED = "expired"
    EXPIRES = "expires"
    UNASKED_STATUS = "unasked_status"
    """A check passes with a 3xx or 4xx status that its monitor does not name."""
    EXPIRED_COPY = "expired_copy"

    @classmethod
    def of_flaw(cls, flaw: Reason) -> Symptom:
        """The symptom for a flaw of a certificate."""
        if flaw.code == "browsers_refuse":
            return cls.UNTRUSTED if flaw.codes.isdisjoint(OF_OTHER_NAME) else cls.WRONG_NAME
        return cls.EXPIRED if flaw.code == "certificate_expired" else cls.EXPIRES

    @property
    def problem_type(self) -> ProblemType:
        """The problem that lists faults with this symptom."""
        return _PROBLEM_TYPES[self]

    @property
    def is_expiry(self) -> bool:
        return self in (Symptom.EXPIRED, Symptom.EXPIRES)

    @property
    def may_be_meant(self) -> bool:
        """The others are always faults, and cannot be accepted."""
        return not self.is_expiry and self.problem_type is not UNEXPECTED_STATUS

    @property
    def costs_page(self) -> bool:
        """Whether users who had a page have none with this symptom."""
        return self.may_be_meant or self is Symptom.EXPIRED

    def gap_of(self, name: str) -> str:
        """The id of the gap that accepts this symptom for a name."""
        return f"{FAILS_EVERYWHERE}:{name}:{self}"


_PROBLEM_TYPES = {
    Symptom.FAILS: SHARED_NAME_FAILS,
    Symptom.CLIENT_ERROR: SHARED_NAME_FAILS,
    Symptom.WRONG_NAME: SERVER_CERTIFICATE_REFUSED,
    Symptom.UNTRUSTED: SERVER_CERTIFICATE_REFUSED,
    Symptom.EXPIRED: SERVER_CERTIFICATE_EXPIRED,
    Symptom.EXPIRES: SERVER_CERTIFICATE_EXPIRES,
    Symptom.UNASKED_STATUS: UNEXPECTED_STATUS,
    Symptom.EXPIRED_COPY: UNEXPECTED_STATUS,
}

APPLICATION_ERRORS = (HTTPStatus.INTERNAL_SERVER_ERROR, HTTPStatus.BAD_GATEWAY, HTTPStatus.GATEWAY_TIMEOUT)
"""No server turns away an unknown name with these, unlike with 503."""

SeenWithout = dict[Site, Mapping[Symptom, float]]


class Baselines:
    """Remembers without which symptoms each site has been seen.

    An acceptance holds until the site is next seen without the symptom. So each entry has the time of the acceptance
    that existed at that moment, or 0. That needs no comparison with the clock of this node.
    """

    def __init__(self) -> None:
        self.seen_without: SeenWithout = {}
        self.accepted_at: Mapping[str, float] = {}
        """By the id of the gap."""
        self.guessed_names: Set[str] = frozenset()

    def learn(self, visit: Visit, absent: Iterable[Symptom]) -> bool:
        """Notes that a response lacks these symptoms. Returns whether that is news."""
        is_news = False
        for symptom in absent:
            site = _site_of(visit, symptom)
            before = self.seen_without.get(site, {})
            acceptance = self._acceptance(visit, symptom)
            if before.get(symptom) != acceptance:
                self.seen_without[site] = {**before, symptom: acceptance}
                is_news = True
            self._learn_of_endpoint(visit, symptom)
        return is_news

    def note_status(self, visit: Visit, status: int | None) -> None:
        """An error of an application shows that the server has the site, so that it can be compared with others."""
        if status in APPLICATION_ERRORS:
            self._learn_of_endpoint(visit, Symptom.FAILS)

    def _learn_of_endpoint(self, visit: Visit, symptom: Symptom) -> None:
        known = self.seen_without.get(visit.site_at_endpoint, {})
        if symptom not in known and (_is_by_server(visit, symptom) or self.is_guessed(visit)):
            self.seen_without[visit.site_at_endpoint] = {**known, symptom: 0.0}

    def is_guessed(self, visit: Visit) -> bool:
        """Whether the visit asks for a name that perhaps nobody types."""
        return bool(visit.domain) and visit.name in self.guessed_names and not visit.stated

    def may_be_unknown_name(self, visit: Visit, symptom: Symptom) -> bool:
        """Whether the symptom may just be how this server treats a name that nobody types."""
        if not (symptom.costs_page and self.is_guessed(visit)) or _is_by_server(visit, symptom):
            return False
        return symptom not in self.seen_without.get(visit.site_at_endpoint, ())

    def pass_on(self, former: Site, present: Site) -> None:
        """Lets a site continue under another access domain or monitor."""
        self.seen_without[present] = {**self.seen_without.get(former, {}), **self.seen_without.get(present, {})}

    def was_always_so(self, visit: Visit, symptom: Symptom) -> bool:
        """Whether the site has never been seen without the symptom; for a 4xx, on this server."""
        site = visit.site_at_endpoint if _is_by_server(visit, symptom) else _site_of(visit, symptom)
        return not (visit.stated and symptom is Symptom.FAILS) and symptom not in self.seen_without.get(site, ())

    def has_had_page(self, visit: Visit) -> bool:
        """Whether any server of the site has given a better response than a 4xx."""
        return Symptom.CLIENT_ERROR in self.seen_without.get(visit.site, ())

    def is_fault(self, visit: Visit, symptom: Symptom) -> bool:
        """No browser accepts a wrong name. But the host that stands for a wildcard is invented, and may not exist."""
        if self.may_be_unknown_name(visit, symptom):
            return False
        if not symptom.may_be_meant:
            return True
        is_never_meant = symptom is Symptom.WRONG_NAME and not visit.name.startswith("*")
        of_site = self.seen_without.get(visit.site, {})
        if self.was_always_so(visit, symptom) and not (is_never_meant or symptom in of_site):
            return False
        return self._acceptance(visit, symptom) <= of_site.get(symptom, 0.0)

    def _acceptance(self, visit: Visit, symptom: Symptom) -> float:
        """An authority that is accepted for a monitor's host is accepted for the names that share this check."""
        names = (visit.name, visit.host) if symptom is Symptom.UNTRUSTED else (visit.name,)
        gaps = FAILS_EVERYWHERE, *map(symptom.gap_of, names)
        return max(self.accepted_at.get(gap, 0.0) for gap in gaps)


def _is_by_server(visit: Visit, symptom: Symptom) -> bool:
    return bool(visit.domain) and symptom is Symptom.CLIENT_ERROR


def _site_of(visit: Visit, symptom: Symptom) -> Site:
    return visit.checked_page if symptom is Symptom.UNASKED_STATUS else visit.site
