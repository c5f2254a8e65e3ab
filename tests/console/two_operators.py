"""Two operators and a pipeline change the same objects of a real node, in random order.

    python -m tests.console.two_operators 1000

The operators use the console's own drafts, forms and dialogs, without a browser, and commands. They read all that they
are shown, and then insist on their change. The pipeline applies a file. After each step, each value that has changed
must be one that the actor meant to change, and an operator in the console must have seen the value that is gone.
"""

import asyncio
import itertools
import json
import random
import re
import sys
import tempfile
from collections import Counter, defaultdict
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import nicegui
from nicegui import background_tasks, core, ui
from typer.testing import CliRunner

from tests.support.node_process import NodeProcess, running_node
from trunkline.cli.app import create_cli
from trunkline.client import Client
from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.drafts import storage
from trunkline.console.drafts.bulk import Selection, review_edit
from trunkline.console.drafts.draft import parse_document, values_of
from trunkline.console.drafts.session import DraftSession
from trunkline.console.forms import dialog
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.pages.contacts import ContactForm
from trunkline.console.readers import NodeReader
from trunkline.errors import TrunklineError

NAME = "www.example.com/A"
POOL = DocumentId("pool", "web")
MEMBERS = "a", "b", "c"
BUTTONS = "Apply", "Keep my changes", "Review and apply", "Save"
"""An operator presses the first of these that is there."""
MAX_PRESSES = 20

Facts = dict[str, Any]
"""The weight of each member (None if it is not in the pool), `ttl`, `enabled` of the address b, and the `contact`."""


def sections_of(facts: Facts) -> dict[str, Any]:
    """The pipeline's file."""
    members = [{"address": name, "weight": facts[name]} for name in MEMBERS if facts[name]]
    return {
        "addresses": [
            {"name": name, "endpoint": f"192.0.2.{number}", "enabled": name != "b" or facts["enabled"]}
            for number, name in enumerate(MEMBERS, start=1)
        ],
        "pools": [{"name": POOL.key, "policy": "weight", "addresses": members}],
        "access_domains": [{"name": "www.example.com", "enabled": True, "ttl": facts["ttl"], "pools": [POOL.key]}],
    }


def read_facts(client: Client) -> Facts:
    sections = client.documents(secrets=True).body
    weights = {member["address"]: member.get("weight", 1) for member in sections["pools"][0]["addresses"]}
    facts: Facts = {name: weights.get(name) for name in MEMBERS}
    facts["ttl"] = sections["access_domains"][0]["ttl"]
    facts["enabled"] = next(body for body in sections["addresses"] if body["name"] == "b").get("enabled", True)
    facts["contact"] = next((group["channels"][0]["url"] for group in sections.get("contact_groups", ())), None)
    return facts


class SlowFeed:
    """A feed that has news only when it is asked."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.reader = NodeReader(client)
        self.state = ConsoleState()

    def refresh_now(self) -> None:
        self.state = ConsoleState(read_at=self.state.read_at + 1)

    async def wait_for_revision(self, revision: int) -> None:
        self.refresh_now()

    def unsubscribe(self, listener: object) -> None:
        pass


class ContextWithoutThreads(PageContext):
    """So a step is over when the event loop has nothing to do."""

    async def call(self, work: Any, *args: Any, **kwargs: Any) -> Any:
        return work(*args, **kwargs)


errors: list[Exception] = []
"""What the console's handlers have raised."""


async def settle() -> None:
    for _ in range(30):
        await asyncio.sleep(0)
    while errors:
        if not isinstance(error := errors.pop(), TrunklineError):  # the console shows those to the user
            raise error


@dataclass
class Action:
    """What an actor means to change, and has seen."""

    kind: str = ""
    fact: str = ""
    seen: set[str] = field(default_factory=set)
    is_blind: bool = False
    """A command or a file says that the value shall be this, whatever it is."""


class Tab:
    """A page of the console that only this program sees."""

    def __init__(self, client: Client, action: Action) -> None:
        self.ctx = ContextWithoutThreads(Translator("en"), SlowFeed(client), client.me(), {}, {})
        self.page = nicegui.Client(ui.page("/"))
        self._action = action

    def visible(self, kind: type = ui.element) -> list[Any]:
        elements = [element for element in self.page.elements.values() if isinstance(element, kind)]
        return [element for element in elements if all(part.visible for part in element.ancestors(include_self=True))]

    async def start(self, work: Callable[[], Awaitable[object]]) -> None:
        async def on_page() -> None:
            with self.page:
                await work()

        background_tasks.create(on_page())
        await settle()

    async def press(self, *labels: str) -> bool:
        """Reads the page, and presses the first of these buttons that it has."""
        for element in self.visible():
            text = f"{getattr(element, 'text', '')} {element.props.get('innerHTML', '')}"
            self._action.seen.update(re.findall(r"\w+", text))
        buttons = {button.text: button for button in self.visible(ui.button)}
        button = next((buttons[label] for label in labels if label in buttons), None)
        if button is None:
            return False
        for id in list(button._event_listeners):
            button._handle_event({"listener_id": id, "args": []})
        await settle()
        return True

    async def insist(self, generator: random.Random) -> AsyncIterator[None]:
        """Presses buttons until the change is made. Others act in between, and the page may or may not show that."""
        for _ in range(MAX_PRESSES):
            yield
            if generator.random() < 0.5:
                await self.start(lambda: self.ctx.wait_for_revision(0))
            if not await self.press(*BUTTONS):
                self.page.delete()
                return
        raise AssertionError(f"{self._action.kind} cannot be finished")


class Model:
    def __init__(self, node: NodeProcess, folder: Path) -> None:
        self._node = node
        self._file = folder / "pipeline.json"
        self._cli = create_cli()
        self._admin = node.client()
        self._tokens = {name: self._admin.create_token(name, role="admin").secret for name in ("ann", "bob", "ci")}
        self._clients = {name: Client(node.url, token, keeps_json=False) for name, token in self._tokens.items()}
        for operator in ("ann", "bob"):
            self._clients[operator].act_by_hand()  # as the console does
        self._weights = itertools.cycle(range(11, 100))
        self._ttls = itertools.cycle(range(101, 1000))
        zone = {"name": "example.com", "records": [{"type": "NS", "data": "ns.example.net."}]}
        self._admin.apply({"zones": [zone], **sections_of({"a": 5, "b": 3, "c": None, "ttl": 60, "enabled": True})})
        self._facts = read_facts(self._admin)
        self.counts: Counter[str] = Counter()
        self.faults: defaultdict[str, list[str]] = defaultdict(list)

    async def play(self, seed: int) -> None:
        """One sequence. It continues from the objects that the one before has left."""
        self._random = random.Random(seed)
        by_hand = self.draft, self.draft, self.form, self.form, self.many_names, self.new_contact, self.command
        chosen = {"ann": self._random.choice(by_hand), "bob": self._random.choice(by_hand), "ci": self.file}
        actions = {actor: Action(steps.__name__) for actor, steps in chosen.items()}
        running = {actor: steps(actor, actions[actor]) for actor, steps in chosen.items()}
        while running:
            actor = self._random.choice(list(running))
            if await anext(running[actor], "over"):
                del running[actor]
            self._judge(seed, actions[actor])
        self.counts["conflicts shown"] += sum("yours" in action.seen for action in actions.values())

    def _judge(self, seed: int, action: Action) -> None:
        before, self._facts = self._facts, read_facts(self._admin)
        for fact, old in before.items():
            if self._facts[fact] == old:
                continue
            self.counts[action.kind] += 1
            is_first_contact = fact == "contact" and old is None
            has_seen = action.is_blind or is_first_contact or str(old).lower() in action.seen
            if fact != action.fact or not has_seen:
                fault = "replaced a value unseen" if fact == action.fact else "changed what it was not meant to"
                self.faults[f"{action.kind} {fault}"].append(f"seed {seed}: {fact} {old} → {self._facts[fact]}")

    def _choose_member(self, action: Action, members: list[str]) -> None:
        action.fact = self._random.choice(members)
        action.seen.add(str(self._facts[action.fact]).lower())

    async def draft(self, actor: str, action: Action) -> AsyncIterator[None]:
        """Changes a weight on the canvas, or adds or removes the member c."""
        tab = Tab(self._clients[actor], action)
        self._choose_member(action, list(MEMBERS))
        is_removed = action.fact == "c" and self._facts["c"] and self._random.random() < 0.5
        facts = self._facts | {action.fact: None if is_removed else next(self._weights)}

        async def edit() -> None:
            session = DraftSession(tab.ctx, POOL, lambda: None)
            await session.start()
            values = values_of(session.document(POOL)) | sections_of(facts)["pools"][0]
            session.change_document(parse_document("pool", values))

        await tab.start(edit)
        async for _ in tab.insist(self._random):
            yield

    async def form(self, actor: str, action: Action) -> AsyncIterator[None]:
        """Changes a weight in the form of the pool."""
        tab = Tab(self._clients[actor], action)
        self._choose_member(action, ["a", "b"])
        await tab.start(lambda: dialog.open_form(tab.ctx, *POOL))
        weights = [number for number in tab.visible(ui.number) if number.props["label"] == "Weight"]
        weights[MEMBERS.index(action.fact)].set_value(next(self._weights))
        await settle()
        async for _ in tab.insist(self._random):
            yield

    async def many_names(self, actor: str, action: Action) -> AsyncIterator[None]:
        """Changes the TTL in the list of names."""
        tab = Tab(self._clients[actor], action)
        action.fact = "ttl"
        await tab.start(lambda: review_edit(tab.ctx, Selection(1, [NAME]), ttl=next(self._ttls)))
        async for _ in tab.insist(self._random):
            yield

    async def new_contact(self, actor: str, action: Action) -> AsyncIterator[None]:
        """Saves a new contact, always with the same name."""
        tab = Tab(self._clients[actor], action)
        action.fact = "contact"
        with tab.page:
            ContactForm(tab.ctx)
        inputs = {text.props["label"]: text for text in tab.visible(ui.input)}
        inputs["Name"].set_value("ops")
        inputs["URL"].set_value(f"{self._node.url.replace('http', 'json')}/{next(self._ttls)}")
        yield
        await tab.press("Save contact")
        tab.page.delete()

    async def command(self, actor: str, action: Action) -> AsyncIterator[None]:
        """Sets the TTL, or disables or enables a server."""
        yield
        action.is_blind = True
        action.fact = self._random.choice(["ttl", "enabled"])
        if action.fact == "ttl":
            assert self._run(actor, "set", "access_domain", NAME, f"ttl={next(self._ttls)}")
        else:
            assert self._run(actor, "disable" if self._facts["enabled"] else "enable", "b")

    async def file(self, actor: str, action: Action) -> AsyncIterator[None]:
        """Changes one value in an exported file, and applies the file later."""
        action.is_blind = True
        action.fact = self._random.choice(["a", "ttl"])
        exported = self._facts
        yield
        value = next(self._ttls if action.fact == "ttl" else self._weights)
        self._file.write_text(json.dumps(sections_of(exported | {action.fact: value})))
        if not self._run(actor, "apply", str(self._file), "--refuse-harm"):
            self.counts["files refused"] += 1

    def _run(self, actor: str, *arguments: str) -> bool:
        """Returns False if the command was refused for its harm."""
        environment = {"TRUNKLINE_URL": self._node.url, "TRUNKLINE_TOKEN": self._tokens[actor]}
        result = CliRunner().invoke(self._cli, arguments, env=environment)
        assert result.exit_code in (0, 14), result.output
        return result.exit_code == 0


async def play(model: Model, sequences: int) -> None:
    core.loop = asyncio.get_running_loop()
    core.app._exception_handlers[:] = [lambda error: errors.append(error)]
    dialog.PREVIEW_DELAY = 0
    storage.browser_storage = dict
    for seed in range(sequences):
        storage.app = SimpleNamespace(storage=SimpleNamespace(browser={"id": seed}))
        await model.play(seed)


def main(sequences: int) -> int:
    """Prints what was done and what was lost, as JSON. Fails if anything was lost."""
    with tempfile.TemporaryDirectory() as folder, running_node(Path(folder) / "state") as node:
        model = Model(node, Path(folder))
        asyncio.run(play(model, sequences))
    faults = {fault: f"{len(cases)} times, first in {cases[0]}" for fault, cases in model.faults.items()}
    print(json.dumps({"counts": model.counts, "faults": faults}, indent=2, ensure_ascii=False))
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1])))
