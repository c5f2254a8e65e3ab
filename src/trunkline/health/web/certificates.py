"""Remembers which names an endpoint serves with one certificate, so that one response can stand for all of them."""

from collections.abc import Container, Iterator

from trunkline.health.web.response import Response
from trunkline.health.web.symptoms import Symptom
from trunkline.health.web.visits import Visit


class Certificates:
    """A certificate counts as replaced once two names have changed from it to the same one, until it is seen again. One
    name is no proof, because it may have got a certificate of its own."""

    def __init__(self) -> None:
        self.responses: dict[Visit, Response] = {}
        """The last one of each visit that had a certificate for its name."""
        self._successors: dict[int, int] = {}
        self._last_change = 0, 0, ""

    def note(self, visit: Visit, response: Response) -> Visit | None:
        """Adds a response. Returns another visit to make, if that would show whether all have a new certificate."""
        new = response.certificate
        old = self.responses.pop(visit, response).certificate
        if not new or Symptom.WRONG_NAME in response.symptoms:
            return None
        self.responses[visit] = response
        self._successors.pop(new, None)
        old = self._present(old)
        if old == new:
            return None
        if self._last_change[:2] == (old, new) and self._last_change[2] != visit.name:
            self._successors[old] = new
        self._last_change = old, new, visit.name
        return next((other for other in self._served_with(old) if other.name != visit.name), None)

    def keep_only(self, visits: Container[Visit]) -> None:
        self.responses = {visit: response for visit, response in self.responses.items() if visit in visits}

    def alike(self, visit: Visit) -> Iterator[tuple[Visit, Response]]:
        """The other visits with the same certificate, each with what it would get now. A failing page may be repaired
        by now, so it is left out."""
        seen = self.responses.get(visit)
        for other in self._served_with(seen.certificate) if seen else ():
            if seen and other != visit and not self.responses[other].fails:
                yield other, self.responses[other]._replace(flaws=seen.flaws)

    def _served_with(self, certificate: int) -> list[Visit]:
        return [visit for visit, seen in self.responses.items() if self._present(seen.certificate) == certificate]

    def _present(self, certificate: int) -> int:
        while certificate in self._successors:
            certificate = self._successors[certificate]
        return certificate
