"""One story: an operator makes random changes to the set-up of *Going live*, while machines break and are repaired."""

import json
import random
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from textwrap import indent

from tests.previews.company import record
from tests.previews.pages.changes import HEADERS, Operator, first_name, new_name, steered
from tests.previews.pages.judge_messages import MessageJudge
from tests.previews.pages.judge_severity import SeverityJudge
from tests.previews.pages.judge_writes import judge_passed, judge_refused
from tests.previews.pages.machines import FAULTS, FAULTS_OF_ONE_NAME, NAMES, SLOW_FAULTS, Condition
from tests.previews.pages.network import FORMER_HOST, IPS, machine_of
from tests.previews.pages.scene import Scene, Verdict, Write
from tests.previews.pages.stage import stage_with_machines
from tests.previews.pages.terminal import Change, Command, Terminal

CONTACTS = {
    "contact_groups": [{"name": "on call", "channels": [{"title": "robot", "url": "json://127.0.0.1:9"}]}],
    "settings": [{"name": "global", "by_line": True, "alert_groups": ["on call"]}],
}
ZONE = {
    "name": "gtm.example.com",
    "records": [record("gtm.example.com", "NS", "ns1.example.com."), record(steered(NAMES[3]), "A", FORMER_HOST)],
}
CHECKS = ("--host {name}", "--host {name} --protocol https", "--check https://{name}/health")
"""The default, which follows the redirect to HTTPS; HTTPS without verification; and the advised check."""

DELAYS = (0.6, 1.5, 2.5, 4, 8)
"""Seconds that a slow failure or a slow home page takes."""

TIMEOUTS = {"30s": 2, "90s": 5}
"""The monitor's timeout for each value of --within."""

SPREADING_FAULTS = (Condition("502", NAMES[1]), Condition("no intermediate"))
"""A broken application and a renewed certificate are copied to all machines, so they spread most often."""

ALERT_SECONDS = 45
"""Enough for the message that a server is down, or up again."""
NAME_ALERT_SECONDS = 620
"""Enough for the message about a shared name: a round of 5 minutes, 2 to confirm the fault, and 2 for other names."""


class Story:
    """Each of the `failures` describes a broken rule. `counts` has the number of each verdict."""

    def __init__(self, seed: int) -> None:
        self.seed = seed
        self.failures: list[str] = []
        self.counts: Counter[str] = Counter()
        self._random = random.Random(seed)
        within = self._random.choice([*TIMEOUTS])
        self._timeout = TIMEOUTS[within]
        self._options = f"{CHECKS[seed % len(CHECKS)]} --within {within}"
        self._steps: list[str] = []
        self._revisions: list[int] = []
        self._exports: dict[int, str] = {}
        self._message_judge = MessageJudge()
        self._severity_judge = SeverityJudge()

    def play(self, folder: Path, changes: int) -> None:
        random.seed(self.seed)  # for the jitter of the node's checks
        with stage_with_machines(folder, unknown_hosts=self._random.choice(["404", "closes"])) as self._stage:
            self._terminal = Terminal(self._stage, folder)
            self._go_live()
            regrets = False
            for _ in range(changes):
                self.counts["changes"] += 1
                if not regrets:
                    self._let_things_happen()
                was_bad = self._make_a_change(regrets)
                regrets = was_bad and not regrets and self._random.random() < 0.8
                self._judge_messages()

    def _go_live(self) -> None:
        run = self._terminal.output_of
        run(Command("apply", json.dumps(CONTACTS | {"zones": [ZONE]})))
        run(first_name(IPS[:3], self._options, has_ipv6=self._random.random() < 0.4))
        run(new_name(NAMES[1]))
        run(new_name(NAMES[2], self._random.choice(["", "", self._options])))
        if self._random.random() < 0.6:
            self._follow_advice()
        if self._random.random() < 0.3:
            self._set_monitors(f"'headers={json.dumps(HEADERS)}'")
        if self._random.random() < 0.25:
            self._timeout = 10
            self._set_monitors("timeout=10 interval=15")
        self._revisions.append(self._stage.revision)
        self._export()
        self._judge_severity()

    def _set_monitors(self, settings: str) -> None:
        for name in self._stage.scene().documents["monitors"]:
            self._terminal.output_of(Command(f"set monitor '{name}' {settings}"))

    def _follow_advice(self) -> None:
        self._set_monitors("status_threshold=400")
        for domain in self._stage.scene().documents["access_domains"].values():
            reply = self._terminal.make(Command(f"set domain {domain['name']} all_down=responding"))
        self.counts["stories with all_down responding"] += reply.outcome == "done"

    def _export(self) -> None:
        self._exports[self._stage.revision] = self._terminal.output_of(Command("export"))

    def _let_things_happen(self) -> None:
        used = self._used_ips()
        broken = [ip for ip in used if self._stage.machines[ip].condition.fault]
        chance = self._random.random()
        if chance < 0.03:
            self._spread(
                self._random.choice([self._draw_fault(), *SPREADING_FAULTS]), self._random.sample(used, len(used))
            )
        elif chance < 0.03 + 0.18 * len(broken):
            self._change_machines(self._random.choice([broken, broken[:1]]), self._draw_working())
        elif chance > 0.87:
            self._change_machines([self._random.choice(used)], self._draw_fault())
        elif chance > 0.8:
            self._prepare_machine()  # an undo or an earlier export may bring it back
        elif chance > 0.75:
            self._export()
        scene = self._stage.scene()
        if any(scene.errors[use.page] for use in scene.uses()) and self._random.random() < 0.1:
            self._judge_severity()

    def _spread(self, condition: Condition, ips: list[str]) -> None:
        """One machine gets a fault, and all others get it after the alert."""
        self.counts["spreading faults"] += 1
        for group in (ips[:1], ips[1:]):
            self._change_machines(group, condition)
            self._judge_severity()

    def _draw_fault(self, only_name: str = "") -> Condition:
        if not only_name and self._random.random() < 0.4:
            only_name = self._random.choice(NAMES[:3])
        fault = self._random.choice(FAULTS_OF_ONE_NAME if only_name else FAULTS)
        is_slow = fault in SLOW_FAULTS and self._random.random() < 0.5
        has_ipv6 = any(use.page.ip not in IPS for use in self._stage.scene().uses())
        only_version = self._random.choice([0, 0, 0, 4, 6, 6]) if has_ipv6 else 0
        return Condition(fault, only_name, self._random.choice(DELAYS) if is_slow else 0, only_version)

    def _draw_working(self) -> Condition:
        if self._random.random() < 0.1:
            return Condition(only_name=NAMES[1], delay=self._random.choice(DELAYS))
        return Condition(delay=self._random.choice([0, 0, 0, 0.45, 0.8]) * self._timeout)

    def _prepare_site(self, name: str, version: int) -> None:
        if self._random.random() < 0.5:
            used = self._used_ips()
            forgotten = self._random.sample(used, self._random.randint(1, len(used)))
            self._change_machines(forgotten, self._draw_fault(name)._replace(only_version=version))

    def _prepare_machine(self) -> str:
        ip = self._random.choice(self._unused_ips() or IPS)
        self._change_machines([ip], self._random.choice([self._draw_fault, self._draw_working])())
        return ip

    def _used_ips(self) -> list[str]:
        return sorted({machine_of(use.page.ip) for use in self._stage.scene().uses()}) or IPS

    def _unused_ips(self) -> list[str]:
        used = {machine_of(address["endpoint"]) for address in self._stage.scene().documents["addresses"].values()}
        return [ip for ip in IPS if ip not in used]

    def _change_machines(self, ips: Sequence[str], condition: Condition) -> None:
        self._judge_messages()
        self._steps.append(f"{', '.join(ips)}: {condition}")
        self._stage.change_machines(ips, condition)
        if not set(ips) <= set(self._unused_ips()):
            self._stage.wait(self._timeout)  # for the checks that began earlier
            self._stage.settle()
        self._judge_messages()

    def _make_a_change(self, regrets: bool) -> bool:
        """Draws changes until one is valid and changes something. Returns whether there is cause for regret."""
        while True:
            history = self._stage.drained, self._revisions, self._exports
            preparations = self._prepare_machine, self._prepare_site
            operator = Operator(self._random, self._stage.scene(), *history, self._options, *preparations)
            change = operator.undo(self._revisions[-1]) if regrets else operator.draw()
            regrets = False
            if change and (verdict := self._make(change)):
                return verdict.kind != "passed"

    def _make(self, change: Change) -> Verdict | None:
        """Also makes a change that is refused, to see whether it is harmful."""
        stage = self._stage
        before = stage.scene()
        revision = stage.revision
        stage.prober.tried.clear()
        reply = self._terminal.make(change, refuses_harm=True)
        tried = frozenset(stage.prober.tried)
        if reply.outcome == "refused":
            assert stage.revision == revision, f"seed {self.seed}: {change} was refused, but has written"
            forced = self._terminal.make(change)
            assert forced.outcome != "refused", f"seed {self.seed}: {change} was refused as a plain write"
        if stage.revision == revision:
            self.counts["invalid or empty drafts"] += 1
            return None
        self._revisions.append(stage.revision)
        self._steps.append(f"revision {stage.revision}: {change}" + (" (forced)" if reply.outcome == "refused" else ""))
        after = stage.settle(checks_again=not stage.scene().has_checks_of(before))
        write = Write(reply, before, after, stage.load, tried, is_drain=str(change).startswith("trunkline drain "))
        verdict = judge_refused(write) if reply.outcome == "refused" else judge_passed(write)
        self._severity_judge.note_write(after[-1])
        self.counts["incomplete trials"] += "trial_incomplete" in reply.warnings
        self.counts["during a fault"] += any(before.errors[use.page] for use in before.uses())
        self._record(verdict, before, reply.text)
        if after[-1].failing_visits() - before.failing_visits() and self._random.random() < 0.3:
            stage.wait(ALERT_SECONDS)  # nobody notices at once
        return verdict

    def _judge_severity(self) -> None:
        self._steps.append(f"{NAME_ALERT_SECONDS} s pass")
        self._stage.wait(NAME_ALERT_SECONDS)
        scene = self._stage.settle(checks_again=False)[-1]
        self._judge_messages()
        for verdict in self._severity_judge.judge(scene, self._stage.problems()):
            self._record(verdict, scene)

    def _judge_messages(self) -> None:
        while self._stage.messages:
            message = self._stage.messages.pop(0)
            self._steps.append(f"message: {message.text.splitlines()[0]}")
            self._severity_judge.note_message(message)
            for verdict in self._message_judge.judge(message):
                self._record(verdict, message.scene)
        self._message_judge.note_repairs(self._stage.scene())

    def _record(self, verdict: Verdict, scene: Scene, output: str = "") -> None:
        self.counts[verdict.kind] += 1
        if not verdict.complaint:
            return
        machines = [
            f"{ip}: {machine.condition}" for ip, machine in self._stage.machines.items() if any(machine.condition)
        ]
        sections = {
            "last steps": "\n".join(self._steps[-8:]),
            "before": "\n".join(["; ".join(machines), *scene.summary()]),
            "output": output.strip(),
            verdict.kind: verdict.complaint,
        }
        paragraphs = [f"  {title}:\n{indent(text, '    ')}" for title, text in sections.items() if text]
        command = f"make previews PAGES=1 SEED={self.seed} CHANGES={self.counts['changes']}"
        self.failures.append("\n".join([command, *paragraphs]))
