"""What a node has saved when it is stopped during an alert about pages, and a story that begins with that.

`python -m tests.simulation.saved_node` records the files in `saved_nodes` with the installed trunkline.
"""

import json
from dataclasses import replace
from pathlib import Path

from tests.simulation.fault_pairs import Fault, story_of
from tests.simulation.name_stage import play_names
from tests.simulation.processes import FIRST_DAY
from tests.simulation.statements import open_alerts
from tests.simulation.story import stops
from tests.simulation.watched_stage import WatchedStage
from trunkline.store.contract import LIMITED_LOGS, Edit, LogEntry

FOLDER = Path(__file__).with_name("saved_nodes")
FAILURES = {"on-one-server": "mobile", "on-all-servers": "all"}
"""Where a page fails from 30 s on, by the name of the file."""

STOPS_AT = 90
STARTS_AT = 100


class _RecordingStage(WatchedStage):
    def _note_displays(self):
        self._timeline.world.create_task(self._read_saved())
        self._timeline.run(self._timeline.now)

    async def _read_saved(self):
        store = self._stores["ns1"]
        logs = [entry for log in LIMITED_LOGS for entry in await store.read_log(log, limit=1000)]
        logs.sort(key=lambda entry: entry.number)
        self.saved = {
            "documents": [[one.kind, one.key, one.body] for one in (await store.read()).documents],
            "logs": [[one.log, one.at, one.kind, one.key, one.body] for one in logs],
            "files": {path.name: json.loads(path.read_text()) for path in (self._folder / "ns1").glob("*.json")},
            "open_alerts": {channel: open_alerts(messages) for channel, messages in self.told.items()},
            "open_pages": {
                channel: [message.opens for message in messages] for channel, messages in self.paged.items()
            },
            "incidents": [incident.id for look in self.looks if look.at == STOPS_AT - 5 for incident in look.incidents],
        }


def record(name):
    story = story_of([Fault("shop-502", FAILURES[name], 30, 300)], faults=(stops("ns1").at(STOPS_AT, 300),))
    stage = play_names(replace(story, seconds=STARTS_AT), stage_class=_RecordingStage)
    sections = (f"{json.dumps(key)}: {json.dumps(value, default=dict)}" for key, value in stage.saved.items())
    (FOLDER / f"{name}.json").write_text("{\n" + ",\n".join(sections) + "\n}\n")


def play_after(name, repaired_at, log=None):
    """What was saved, and the stage of a node that starts with it."""
    saved = json.loads((FOLDER / f"{name}.json").read_text())

    class ResumedStage(WatchedStage):
        def _write(self, documents):
            store = self._stores["ns1"]
            edits = [Edit(*document) for document in saved["documents"]]
            self._timeline.world.create_task(store.write(edits, by="the operator", why="", at=0.0))
            self._timeline.world.create_task(store.record([LogEntry(*entry) for entry in saved["logs"]]))
            self._last_ran["ns1"] = FIRST_DAY + STOPS_AT
            (self._folder / "ns1").mkdir()
            for file, content in saved["files"].items():
                (self._folder / "ns1" / file).write_text(json.dumps(content))

    failure = Fault("shop-502", FAILURES[name], 30, repaired_at)
    return saved, play_names(story_of([failure], faults=(stops("ns1").at(0, STARTS_AT),)), log, ResumedStage)


if __name__ == "__main__":
    for failure_name in FAILURES:
        record(failure_name)
