"""Plays a story of names, and keeps all that an operator gets: messages, problems, incidents and availability."""

from typing import NamedTuple
from unittest.mock import patch

from tests.simulation.name_stage import NameStage, name_of
from tests.simulation.processes import FIRST_DAY
from trunkline.alerts.limits import TextLimit
from trunkline.control.incidents import list_incidents, name_availability
from trunkline.documents.contact_group import ContactGroup
from trunkline.reasons.reason import Language

LOOK_SECONDS = 5

CHANNELS = {
    "all": {},
    "critical": {"severity": "critical"},
    "pools": {"events": ["addr_pool_unavailable", "addr_pool_available"]},
    "nodes": {"events": ["node_problem", "node_recovered"]},
}
"""The fields of each channel. It exists twice: as a webhook, and at PagerDuty."""

WEBHOOKS = {f"json://localhost/{channel}": channel for channel in CHANNELS}
PAGERS = {f"pagerduty://{channel}@key": channel for channel in CHANNELS}


class Look(NamedTuple):
    """What `status` and the reports of incidents show at one time."""

    at: float
    listed: object
    incidents: tuple
    node: object = None
    """The process that shows it."""


class Delivered(NamedTuple):
    """A message. `alerts` are the entries for programs, and `sentences` has its text as data. At PagerDuty, it `opens`
    and `closes` keys."""

    at: float
    type: str
    title: str
    body: str
    alerts: list[dict]
    sentences: list
    opens: str
    closes: tuple[str, ...]

    @property
    def text(self):
        return f"{self.title}\n{self.body}"


class WatchedStage(NameStage):
    """`told` has the messages of each channel as a webhook, and `paged` those at PagerDuty."""

    channels = tuple(CHANNELS)

    def __init__(self, story, folder, log):
        super().__init__(story, folder, log)
        self.looks = []
        self.told = {channel: [] for channel in CHANNELS}
        self.paged = {channel: [] for channel in CHANNELS}
        self.availabilities = {}

    def _write(self, documents):
        urls = (WEBHOOKS | PAGERS).items()
        channels = [{"url": url, **CHANNELS[channel]} for url, channel in urls if channel in self.channels]
        group = ContactGroup.model_validate({"name": "on call", "channels": channels})
        super()._write(group if isinstance(document, ContactGroup) else document for document in documents)

    def _run_until(self, time):
        timeline = self._timeline
        while (next_look := (len(self.looks) + 1) * LOOK_SECONDS) <= time:
            timeline.run(next_look)
            self.looks.append(self._look(next_look))
        timeline.run(time)

    def _look(self, time):
        running = (self._network.processes.get(name) for name in self._stores if self._network.world.runs(name))
        process = next((process for process in running if process and process.node.ready), None)
        if process is None:
            return Look(time, None, ())
        self._timeline.enter(process)
        node = process.node
        if time == self.story.seconds - LOOK_SECONDS:
            process.create_task(self._note_availabilities(node))
        incidents = list_incidents(node.alerting.incidents, name=None, since=None, until=None, limit=100)
        return Look(time, node.problem_lister.list(node.problem_sources), incidents, process)

    async def _note_availabilities(self, node):
        for number in range(self.story.name_count):
            self.availabilities[number] = await name_availability(node, name_of(number), since=FIRST_DAY)

    def _send(self, send, url, write, message_type):
        message, sentences = _written(write)
        if self._is_recording:
            messages = self.told[WEBHOOKS[url]] if url in WEBHOOKS else self.paged[PAGERS[url]]
            text = message.title.removeprefix("trunkline: "), message.body
            details = list(message.alerts), sentences, message.opens, message.closes
            messages.append(Delivered(self._timeline.now, message_type, *text, *details))
        if WEBHOOKS.get(url) == "all":
            return super()._send(send, url, lambda limit: message, message_type)
        sent = self._timeline.current.create_future()
        sent.set_result(None)
        return sent


def _written(write):
    """The message, and the reasons that it shows. Remarks in brackets are not compared, because their punctuation
    depends on the sentence around them."""
    shown = {}
    parts = Language.parts

    def noting_parts(language, reason, **options):
        sentence, remedy = parts(language, reason, **options)
        shown[reason] = sentence.partition(" (")[0]
        return sentence, remedy

    with patch.object(Language, "parts", noting_parts):
        message = write(TextLimit(250, 32_768))
    text = f"{message.title}\n{message.body}"
    return message, [reason for reason, sentence in shown.items() if sentence in text]
