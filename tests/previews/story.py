"""One story: an operator previews and makes random changes on a new node, while servers die and recover."""

import asyncio
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from random import Random

from tests.previews.changes import Change, Operator, undo
from tests.previews.company import NETWORKS, SERVERS, Json, first_documents
from tests.previews.judge_answers import judge_answers
from tests.previews.judge_harm import is_from_trial, judge_harm
from tests.previews.resolver import line_table
from tests.previews.scene import Scene
from tests.previews.stage import Stage, running_stage

INVALID = (409, 422)
"""The statuses for a change that cannot be made, such as a CNAME record beside other records."""


@dataclass
class Story:
    """Each of the `failures` describes a change whose preview was wrong. `counts` says what the previews had."""

    seed: int
    failures: list[str] = field(default_factory=list)
    counts: Counter[str] = field(default_factory=Counter)
    judged: list[tuple[Json, Scene, Scene]] = field(default_factory=list)
    """Each preview, with the scenes before and after its write."""
    _steps: list[str] = field(default_factory=list)
    _revisions: list[int] = field(default_factory=list)

    def play(self, folder: Path, changes: int) -> None:
        asyncio.run(self._play(folder, changes))

    async def _play(self, folder: Path, changes: int) -> None:
        random = Random(self.seed)
        async with running_stage(folder, table=line_table) as stage:
            while (await stage.send("POST /apply", first_documents(random), refuse_harm=False)).status_code in INVALID:
                pass
            scene = await stage.settled_scene()
            regrets = False
            while self.counts["changes"] < changes:
                if random.random() < 0.15:
                    stage.dead = _next_dead(random, stage.dead)
                    self._steps.append(f"dead are {sorted(stage.dead)}")
                if stage.report_checks() or stage.dead != scene.dead:
                    scene = await stage.settled_scene()
                change = undo(self._revisions[-1]) if regrets else Operator(random, scene, self._revisions).draw()
                before = scene
                if change:
                    scene = await self._make(stage, change, before)
                regrets = _answered(scene) < _answered(before) and random.random() < 0.4

    async def _make(self, stage: Stage, change: Change, before: Scene) -> Scene:
        """Also makes a change that is refused as harmful, to see whether it is."""
        preview = await stage.send(change.preview, change.body)
        written = await stage.send(change.write, change.body, refuse_harm=True)
        if preview.status_code in INVALID and written.status_code == preview.status_code:
            return before
        assert preview.is_success, (self.seed, change, preview.text)
        plan = preview.json()
        is_refused = written.status_code == 409
        if is_refused:
            written = await stage.send(change.write, change.body, refuse_harm=False)
        assert written.is_success, (self.seed, change, written.text)
        after = await stage.settled_scene()
        self.judged.append((plan, before, after))
        checked = after
        if plan["harm"] and any(map(is_from_trial, plan["harm"]["groups"])) and stage.report_checks():
            checked = await stage.settled_scene()
        complaints = [*judge_answers(plan, before, after), *judge_harm(plan, before, after, checked)]
        if is_refused != bool(plan["harm"]):
            complaints.append(f"other refusal: refused={is_refused}")
        if _harm_in(written.json()) != _harm_in(plan):
            complaints.append(f"other harm: the write reports {_harm_in(written.json())}")
        if change.write.startswith("POST /apply"):
            repeated = await stage.send(change.write, change.body, refuse_harm=True)
            if not repeated.is_success:
                complaints.append(f"refused repetition: {repeated.text}")
        revision = written.json()["revision"]
        if (before.documents, before.overrides) != (after.documents, after.overrides):
            self._revisions.append(revision)
        self._steps.append(f"revision {revision}: {change.title}")
        self.counts.update(["changes", *filter(plan.get, ("answers", "zones", "harm")), *_harm_in(plan)])
        if complaints:
            self.failures.append(self._describe(complaints, plan, before))
        return checked

    def _describe(self, complaints: list[str], plan: Json, before: Scene) -> str:
        answers = ["{access_domain} on {line}: {before} to {after}".format(**entry) for entry in plan["answers"]]
        sections = {
            "last steps": self._steps[-3:],
            "before": [f"dead {sorted(before.known_dead)}, overrides {before.overrides}", *before.summary()],
            "preview": [*answers, f"harm {_harm_in(plan)}"],
            "wrong": complaints,
        }
        paragraphs = ["\n    ".join([f"  {title}:", *lines]) for title, lines in sections.items()]
        return "\n".join([f"make previews SEED={self.seed} CHANGES={self.counts['changes']}", *paragraphs])


def _next_dead(random: Random, dead: frozenset[str]) -> frozenset[str]:
    """A server dies or recovers, sometimes in only one IP version."""
    server = random.choice(SERVERS)
    ips = {f"{NETWORKS[version]}{server}" for version in random.choice([[4], [6], [4, 6], [4, 6]])}
    return dead - ips if dead & ips or len(dead) > 3 else dead | ips


def _answered(scene: Scene) -> int:
    return sum(1 for answer in scene.answers.values() if answer.data)


def _harm_in(result: Json) -> dict[str, list[str]]:
    groups = result["harm"]["groups"] if result["harm"] else []
    return {group["effect"]: sorted(group["examples"]) for group in groups}
