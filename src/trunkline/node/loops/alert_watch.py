"""Reports the channels that fail, and so keep alerts from reaching people."""

import asyncio
import json
from collections.abc import Callable, Container, Mapping
from hashlib import sha256
from pathlib import Path

from trunkline.alerts.channels import destination_of
from trunkline.documents.config import Config
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.node.loops.loop import Loop, Now, Outcome, Trigger
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import CHANNEL_FAILS
from trunkline.runtime.disk import write_whole
from trunkline.runtime.logs import log

FAILING_CHANNELS = "failing-channels.json"
"""The file in the state folder. A channel may not be used again for weeks, so its failure must survive a restart."""


class AlertWatch(Loop):
    """A channel fails from a failed attempt until a message reaches it, or until no contact group has it."""

    name = "alerts"
    triggers = frozenset({Trigger.DOCUMENTS})

    def __init__(self, config: Callable[[], Config], state_folder: Path) -> None:
        super().__init__()
        self._config = config
        self._file = state_folder / FAILING_CHANNELS
        self._saved = _read(self._file)
        self._errors = dict(self._saved)
        """The last error of each failing channel, by the digest of its destination."""

    def note(self, channel: Channel, error: str | None) -> None:
        """Takes the result of an attempt to send an alert or a test. `error` is None if the message was sent."""
        if error is None:
            self._errors.pop(_digest(channel), None)
        else:
            self._errors[_digest(channel)] = error
        self.due.set()

    async def step(self, now: Now) -> Outcome:
        config = self._config()
        if not config.revision:  # the documents are not read yet
            return Outcome()
        failing = self._failing(config) if self._errors else {}
        self._errors = {digest: self._errors[digest] for digest in failing}
        await self._save()
        findings = []
        if failing:
            first, *others = failing.values()
            reason = Reason(first.code, **dict(first.parameters), more=len(others) or None)
            groups = {name for name, group in config.contact_groups.items() if _has_any(group, failing)}
            findings.append(Finding(CHANNEL_FAILS, reason, failing.keys(), objects={ContactGroup.kind: groups}))
        return Outcome(findings=findings)

    def _failing(self, config: Config) -> dict[str, Reason]:
        """The failing channels that are still in use, by digest.

        A channel is named by its position, because its title may be personal, and /readyz needs no token.
        """
        failing: dict[str, Reason] = {}
        for name, group in sorted(config.contact_groups.items()):
            for position, channel in enumerate(group.channels, start=1):
                digest = _digest(channel)
                if digest in self._errors:
                    number = position if len(group.channels) > 1 else None
                    reason = Reason(CHANNEL_FAILS.code, name=name, number=number, error=self._errors[digest])
                    failing.setdefault(digest, reason)
        return failing

    async def _save(self) -> None:
        errors = dict(self._errors)
        if errors == self._saved:
            return
        try:
            await asyncio.to_thread(write_whole, self._file, json.dumps(errors).encode())
        except OSError as error:
            log.warning(f"{FAILING_CHANNELS} cannot be saved, so a restart may forget failing channels: {error}")
        else:
            self._saved = errors


def _has_any(group: ContactGroup, digests: Container[str]) -> bool:
    return any(_digest(channel) in digests for channel in group.channels)


def _digest(channel: Channel) -> str:
    """Identifies a destination without its URL, which is secret."""
    return sha256(destination_of(channel).encode(errors="replace")).hexdigest()


def _read(path: Path) -> Mapping[str, str]:
    """The saved errors; empty if the file is missing or damaged."""
    try:
        return {digest: str(error) for digest, error in json.loads(path.read_bytes()).items()}
    except FileNotFoundError:
        return {}
    except (OSError, ValueError, AttributeError) as error:
        log.warning(f"{path} cannot be read, so failing channels are unknown until their next message: {error!r}")
        return {}
