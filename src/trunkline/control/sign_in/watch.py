"""Reports a provider that is down or does not fit the settings, before users run into it."""

import math

from trunkline.control.sign_in.provider import connect
from trunkline.documents.sign_in import SignIn
from trunkline.errors import NotReady
from trunkline.node.loops.loop import Loop, Now, Outcome, Trigger
from trunkline.node.problems import Finding
from trunkline.node.storage.store_session import StoreSession
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.problem_types import SIGN_IN
from trunkline.runtime.destinations import Destinations

CHECK_INTERVAL = 60.0
"""Seconds between two requests for the provider's description and keys."""

SETUP_FAULTS = frozenset(
    {
        "provider_refuses_client",
        "provider_user_info_fails",
        "id_token_algorithm",
        "id_token_issuer",
        "id_token_expired",
        "id_token_early",
    }
)
"""The reason codes of faults that affect all users, but that only a real sign-in reveals."""


class ProviderWatch(Loop):
    """Checks the identity provider. Every node does so, because every node needs the provider to sign users in."""

    name = "identity provider"
    triggers = frozenset({Trigger.DOCUMENTS})

    def __init__(self, documents: StoreSession, destinations: Destinations) -> None:
        super().__init__()
        self._documents = documents
        self._destinations = destinations
        self._settings = SignIn()
        self._next_check = -math.inf
        self._outage: Reason | None = None
        self._setup_fault: Reason | None = None
        """One of SETUP_FAULTS. It is cleared when a sign-in succeeds, or the settings change."""

    def note_sign_in(self, failure: Reason | None) -> None:
        """Notes the result of a real sign-in. `failure` is None if the sign-in has succeeded.

        If the result contradicts the last check of the provider, the provider is checked again at once.
        """
        if failure is None or failure.code in SETUP_FAULTS:
            self._setup_fault = failure
        is_outage = failure is not None and failure.code.startswith("provider_") and failure.code not in SETUP_FAULTS
        was_outage = self._outage is not None
        if is_outage != was_outage:
            self._next_check = -math.inf
        self.due.set()

    async def step(self, now: Now) -> Outcome:
        """Checks the provider if that is due, or if the settings have changed."""
        settings = self._documents.config.settings.sign_in
        if settings != self._settings:
            self._settings = settings
            self._setup_fault = None
            self._next_check = -math.inf
        if not settings.issuer:
            return Outcome()
        if now.monotonic >= self._next_check:
            self._next_check = now.monotonic + CHECK_INTERVAL
            self._outage = await self._check(settings)
        cause = self._outage or self._setup_fault
        findings = [Finding(SIGN_IN, Reason("sign_in_fails", cause=cause))] if cause else []
        return Outcome(findings=findings, due_in=max(self._next_check - now.monotonic, 0))

    async def _check(self, settings: SignIn) -> Reason | None:
        try:
            async with connect(settings, self._destinations) as provider:
                description = await provider.describe()
                await provider.keys(description)
        except NotReady as error:
            return reason_of(error)
        return None
