"""Refuses a change that does harm which its author has not confirmed.

A change is judged under the lock for writes, against the revision that it follows, apart from harmless writes. If the
judgement needs answers from other machines, the change leaves the lock for its trial, so that it delays no other, and
is then judged again.
"""

import asyncio
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from trunkline.control.change import ConfigChange, Consent
from trunkline.control.present import present_reader, present_without_queries
from trunkline.control.roles import Principal
from trunkline.control.writes.harmless import is_harmless
from trunkline.control.writes.plan import foresee, lost_by, needs_lookups, with_lookups
from trunkline.control.writes.prepare import PreparedChange
from trunkline.control.writes.trial import Trial
from trunkline.errors import HarmRefused
from trunkline.impact.changes.forecast import Transition
from trunkline.impact.changes.harm import find_harm
from trunkline.impact.present import Present
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, several
from trunkline.results.harm import SHORT_DIGEST, Harm
from trunkline.runtime.memory import Latest

MAX_TRIAL_ROUNDS = 3
"""How often a trial looks for its requests: a write that passes it meanwhile may call for further ones."""

START_TIMEOUT = 30.0
"""Seconds that a change waits for the first answers of a node that is starting."""


class NeedsTrial(Exception):
    """The change cannot be judged before `Guard.try_out` has run. Without `transitions`, lookups are missing."""

    def __init__(self, prepared: PreparedChange, transitions: Sequence[Transition] = ()) -> None:
        self.prepared = prepared
        self.transitions = transitions


class Foreseen(NamedTuple):
    """The node just before a change, and the transitions that the change causes."""

    present: Present
    transitions: Sequence[Transition]


class Guard:
    """Judges the attempts of one change."""

    def __init__(self, node: Node, change: ConfigChange, principal: Principal, consent: Consent) -> None:
        self._node = node
        self._consent = consent
        self._trial = Trial(node, change, principal)
        self._rounds = 0
        self._looked_up: Present | None = None
        self._forecast = Latest[tuple[Present, Sequence[Transition]]]()
        """It still holds after a trial during which neither the configuration nor the answers have changed."""
        self.foreseen: Foreseen | None = None
        """Of the latest attempt. None if that is harmless whatever the configuration and the health of servers."""

    @property
    def trial(self) -> Trial | None:
        """The trial, if it has begun before the write."""
        return self._trial if self._trial.has_begun else None

    async def judge(self, prepared: PreparedChange) -> None:
        """Raises HarmRefused, NeedsTrial, and NotReady if the node does not answer."""
        self.foreseen = None
        if _is_always_harmless(prepared):
            return
        if self._looked_up is None and not self._node.answers.publishing.published:
            raise NeedsTrial(prepared)
        read = present_reader(self._node)
        self.foreseen = await asyncio.to_thread(lambda: self._judge(read(), prepared))

    def _judge(self, present: Present, prepared: PreparedChange) -> Foreseen:
        if self._looked_up:  # another lookup might give addresses that were not tried
            present = replace(present, new_hosts=self._looked_up.new_hosts, parent_has_ds=self._looked_up.parent_has_ds)
        elif needs_lookups(present, prepared):
            raise NeedsTrial(prepared)
        basis = prepared.before, present.state, present.waiting, present.lost_pages
        present, transitions = self._forecast.of(basis, partial(foresee, present, prepared))
        findings = self._trial.judge(transitions, may_ask=self._rounds < MAX_TRIAL_ROUNDS)
        if findings is None:
            raise NeedsTrial(prepared, transitions)
        harm = find_harm(transitions, lost_by(prepared, present), findings)
        if harm and not self._consent.covers(harm):
            raise HarmRefused(_refusal(harm, self._consent))
        return Foreseen(present, transitions)

    async def try_out(self, need: NeedsTrial) -> None:
        """Asks the servers or name servers on whose answers the judgement depends. Raises NotReady."""
        if need.transitions:
            self._rounds += 1
            await self._trial.run(need.transitions)
            return
        answers = self._node.answers
        await answers.revisions.changes.until(lambda: answers.publishing.published, START_TIMEOUT)
        self._looked_up = await with_lookups(present_without_queries(self._node), self._node, need.prepared)


def _is_always_harmless(prepared: PreparedChange) -> bool:
    """Whether the change is harmless whatever else is written. It then needs no forecast, and no order among writes."""
    if prepared.lost_orders:
        return False
    before = prepared.before.documents
    after = prepared.after.documents
    return all(is_harmless(key[0], before.get(key), after.get(key)) for key in prepared.changed_keys)


def _refusal(harm: Harm, consent: Consent) -> Reason:
    cause = several([group.reason for group in harm.groups])
    digest = harm.digest[:SHORT_DIGEST]
    advice = Reason("preview_again", digest=digest)
    if not consent.digests:
        keep = "keep_hand_changes" if harm.undoes_hand_change else None
        advice = Reason("confirm_harm", keep=keep, names=harm.names_to_accept or None, digest=digest)
    return Reason("harm_refused", cause=cause, remedy=advice)
