"""Digests to compare two nodes: of all answers that depend on the client, and of the configuration."""

import hashlib

from trunkline.documents.config import Config
from trunkline.snapshot.snapshot import Plan, Snapshot, Steered
from trunkline.store.document_codec import edit_of
from trunkline.store.json_object import encode


def configuration_digest(config: Config) -> str:
    """16 hexadecimal digits. All objects are encoded for this, so call it in a thread, and rarely."""
    digest = hashlib.sha256()
    for key in sorted(config.documents):
        body = edit_of(config.documents[key]).body
        assert body is not None, "the edit writes the object"
        digest.update(f"{key}{encode(body)}".encode())
    return digest.hexdigest()[:16]


class AnswersDigest:
    """Computes digests, and caches the parts that did not change between snapshots. Not thread-safe."""

    def __init__(self) -> None:
        self._name_hashes: dict[tuple[bytes, int], tuple[Steered, int]] = {}
        """The answers of each name and record type in the last snapshot, with their hash."""
        self._plan_digests: dict[int, tuple[Plan, bytes]] = {}
        """Each plan with its digest, by the `id` of the plan."""
        self._last_snapshot: Snapshot | None = None
        self._last_digest = ""

    def of(self, snapshot: Snapshot) -> str:
        """The digest as 16 hexadecimal digits. It does not depend on the order of the answers.

        It is computed only once for each snapshot, because nodes compare their digests each second.
        """
        if snapshot is not self._last_snapshot:
            self._last_digest = self._compute(snapshot)
            self._last_snapshot = snapshot
        return self._last_digest

    def _compute(self, snapshot: Snapshot) -> str:
        former_hashes = self._name_hashes
        self._name_hashes = {}
        used_plan_ids = {id(steered.plan) for steered in snapshot.steered.values()}
        self._plan_digests = {
            plan_id: entry for plan_id, entry in self._plan_digests.items() if plan_id in used_plan_ids
        }
        combined_hash = 0
        for key, steered in snapshot.steered.items():
            former_steered, name_hash = former_hashes.get(key, (None, 0))
            if former_steered is not steered:
                name_hash = self._hash(steered)
            self._name_hashes[key] = steered, name_hash
            combined_hash ^= name_hash  # XOR gives the same result in any order
        return f"{combined_hash:016x}"

    def _hash(self, steered: Steered) -> int:
        answers = repr((steered.name, steered.type, steered.ttl, steered.answers)).encode()
        digest = hashlib.sha256(answers + self._plan_digest(steered.plan)).digest()
        return int.from_bytes(digest[:8])

    def _plan_digest(self, plan: Plan) -> bytes:
        """The digest of a plan; cached, because many names share one plan."""
        cached_plan, digest = self._plan_digests.get(id(plan), (None, b""))
        if cached_plan is not plan:
            text = ",".join(map(str, plan.answer_of_class)).encode()
            digest = hashlib.sha256(text).digest()
            self._plan_digests[id(plan)] = plan, digest
        return digest


class RecentDigests:
    """The digests that the answers of this node have had during the last `seconds`."""

    def __init__(self, seconds: float) -> None:
        self._seconds = seconds
        self._last_seen: dict[str, float] = {}

    def add(self, digest: str, now: float) -> None:
        """Adds the current digest, and forgets old ones. `now` is a monotonic time."""
        self._last_seen = {seen: at for seen, at in self._last_seen.items() if now - at < self._seconds}
        self._last_seen[digest] = now

    def __contains__(self, digest: object) -> bool:
        return digest in self._last_seen
