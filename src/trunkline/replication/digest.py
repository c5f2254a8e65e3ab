"""A digest of all answers that depend on the client, to compare the answers of two nodes."""

from __future__ import annotations

import hashlib

from trunkline.snapshot.snapshot import Plan, Snapshot, Steered


class AnswersDigest:
    """Computes digests, and caches the parts that did not change between snapshots. Not thread-safe."""

    def __init__(self) -> None:
        self._of_names: dict[tuple[bytes, int], tuple[Steered, int]] = {}
        self._plans: dict[int, tuple[Plan, bytes]] = {}
        self._last: tuple[Snapshot, str] | None = None

    def of(self, snapshot: Snapshot) -> str:
        """16 hexadecimal digits. They do not depend on the order of the answers. The names of the same snapshot are
        read only once, although nodes compare their digests each second."""
        if self._last is None or self._last[0] is not snapshot:
            self._last = snapshot, self._compute(snapshot)
        return self._last[1]

    def _compute(self, snapshot: Snapshot) -> str:
        former = self._of_names
        self._of_names = {}
        used = {id(one.plan) for one in snapshot.steered.values()}
        self._plans = {number: one for number, one in self._plans.items() if number in used}
        total = 0
        for key, steered in snapshot.steered.items():
            known = former.get(key)
            one = known[1] if known and known[0] is steered else self._hash(steered)
            self._of_names[key] = steered, one
            total ^= one
        return f"{total:016x}"

    def _hash(self, steered: Steered) -> int:
        answers = repr((steered.name, steered.type, steered.ttl, steered.answers)).encode()
        return int.from_bytes(hashlib.sha256(answers + self._plan(steered.plan)).digest()[:8])

    def _plan(self, plan: Plan) -> bytes:
        """The digest of a plan; cached, because many names share one plan."""
        known = self._plans.get(id(plan))
        if known is None or known[0] is not plan:
            text = ",".join(map(str, plan.answer_of_class)).encode()
            known = self._plans[id(plan)] = plan, hashlib.sha256(text).digest()
        return known[1]


class RecentDigests:
    """The digests of one node during the last `seconds`."""

    def __init__(self, seconds: float) -> None:
        self._seconds = seconds
        self._last_seen: dict[str, float] = {}

    def add(self, digest: str, now: float) -> None:
        """Adds the current digest, and forgets old ones. `now` is a monotonic time."""
        recent = {one: at for one, at in self._last_seen.items() if now - at < self._seconds}
        self._last_seen = {**recent, digest: now}

    def __contains__(self, digest: object) -> bool:
        return digest in self._last_seen
