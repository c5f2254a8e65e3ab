"""The node of `tests.previews.stage` with real checks of real machines. It runs only during the calls of its stage."""

import asyncio
import os
import time
from collections.abc import Iterator, Sequence
from contextlib import AsyncExitStack, contextmanager
from contextvars import copy_context
from dataclasses import replace
from ipaddress import ip_network
from itertools import product
from pathlib import Path

import httpx

from tests.previews.company import Json
from tests.previews.pages.browser import PATIENCE, Page, error_of
from tests.previews.pages.clock import CLOCK, SkippingLoop
from tests.previews.pages.machines import AUTHORITY, NAMES, Condition, Machine
from tests.previews.pages.network import ALL_IPS, IPV6_OF, PORT, machine_of, version_of
from tests.previews.pages.prober import IS_FOR_OPERATOR, SparingProber
from tests.previews.pages.scene import Message, Scene, User
from tests.previews.resolver import Resolver
from tests.previews.scene import SERVFAIL, Question
from tests.previews.stage import NOWHERE, running_stage, weighted_ips
from tests.support.in_process_node import NodeHarness
from tests.support.three_carriers import CARRIERS
from trunkline.alerts.limits import TextLimit
from trunkline.checks.prober import NetworkProber
from trunkline.health.tally import Tally
from trunkline.node.node import Node
from trunkline.results.checks import TaskState
from trunkline.runtime.destinations import Destinations

ONLY_MACHINES = Destinations(allowed=tuple(map(ip_network, ALL_IPS)), denied=NOWHERE.denied)
SECTIONS = ("monitors", "addresses", "pools", "access_domains")
QUESTIONS = {
    User(name, carrier, version): Question(name.replace(".", ".gtm.", 1), type_, carrier)
    for name, carrier in product(NAMES, CARRIERS)
    for version, type_ in ((4, "A"), (6, "AAAA"))
}
"""The CNAME records are at the company's DNS provider, so users ask the node for their targets."""

MAX_SETTLING_SECONDS = 900


class Stage:
    def __init__(self, runner: asyncio.Runner, unknown_hosts: str) -> None:
        self.machines = {ip: Machine(ip, unknown_hosts) for ip in IPV6_OF}
        self.messages: list[Message] = []
        self.prober = SparingProber(NetworkProber(destinations=ONLY_MACHINES), self.machines)
        self._run = runner.run
        self._loop = runner.get_loop()
        self._errors: dict[Page, str] = {}
        self._loaded: dict[tuple[Page, Condition], str] = {}
        self._stored = None
        self._scenes: list[Scene] = []
        self._documents = {}

    def make_node(self, open_store, engine, line_tables, scripted_prober, *arguments, **options) -> Node:
        return Node(open_store, engine, line_tables, self.prober, *arguments, send_alert=self._receive_alert, **options)

    def connect(self, harness: NodeHarness, client: httpx.AsyncClient, resolver: Resolver) -> None:
        self._node = harness.node
        self._node.prober = self.prober  # the harness gives trials a scripted one
        self._publications = harness.engine.published
        self._client = client
        self._resolver = resolver

    @property
    def revision(self) -> int:
        return self._node.stored.revision

    @property
    def drained(self) -> list[str]:
        return sorted(self._node.stored.overrides)

    def send(self, request: httpx.Request) -> httpx.Response:
        context = copy_context()
        context.run(IS_FOR_OPERATOR.set, True)
        return self._run(self._send(request), context=context)

    async def _send(self, request: httpx.Request) -> httpx.Response:
        """A plain write returns only after its trial. By then, checks may have taken a broken machine out again."""
        revision = self.revision
        sending = asyncio.create_task(self._client.send(request))
        while not sending.done():
            await asyncio.wait([sending], timeout=0.5)
            if self.revision != revision:
                self._scenes.append(self.scene())
        return sending.result()

    def problems(self) -> list[Json]:
        return self._run(self._client.get("/v1/problems")).json()["problems"]

    def change_machines(self, ips: Sequence[str], condition: Condition) -> None:
        """Also loads all their pages. A page stays as it is until its machine changes again."""
        earlier = len(self.messages)
        for ip in ips:
            self._run(self.machines[ip].change(condition))
        pages = [Page(ip, name, PORT) for ip, name in product([*ips, *map(IPV6_OF.get, ips)], NAMES)]
        unknown = [page for page in pages if (page, self._condition_of(page)) not in self._loaded]
        self._loaded |= {(page, self._condition_of(page)): error for page, error in self.load(unknown).items()}
        self._errors = self._errors | {page: self._loaded[page, self._condition_of(page)] for page in pages}
        # Messages may have arrived while the browser was waiting.
        for index, message in enumerate(self.messages[earlier:], earlier):
            self.messages[index] = message._replace(scene=replace(message.scene, errors=self._errors))

    def _condition_of(self, page: Page) -> Condition:
        return self.machines[machine_of(page.ip)].condition.met_by(version_of(page.ip), page.name)

    def load(self, pages: Sequence[Page], patience: float = PATIENCE) -> dict[Page, str]:
        async def load_all() -> list[str]:
            return await asyncio.gather(*(error_of(page, patience) for page in pages))

        return dict(zip(pages, self._run(load_all()), strict=True))

    def wait(self, seconds: float) -> None:
        self._run(asyncio.sleep(seconds))

    def settle(self, *, checks_again: bool = True) -> list[Scene]:
        """Runs until further checks would change nothing. Returns all scenes from the last write until then."""
        return self._run(self._settle(time.time() if checks_again else 0.0))

    def scene(self) -> Scene:
        if self._stored is not self._node.stored:
            self._stored = self._node.stored
            self._documents = {
                section: {
                    name: document.model_dump(mode="json")
                    for name, document in sorted(getattr(self._stored, section).items())
                }
                for section in SECTIONS
            }
        weighted = weighted_ips({section: objects.values() for section, objects in self._documents.items()})
        answers = self._resolver.answers(weighted, QUESTIONS.values())
        visits = {
            user: {Page(ip, user.name, PORT) for ip in answers[question].data - {SERVFAIL}}
            for user, question in QUESTIONS.items()
        }
        visits = {user: pages or visits[user._replace(version=4)] for user, pages in visits.items()}
        return Scene(self._documents, visits, self._errors)

    async def _settle(self, since: float) -> list[Scene]:
        scenes = [*self._scenes, self.scene()]
        self._scenes.clear()
        for _ in range(MAX_SETTLING_SECONDS):
            self._publications.clear()
            await asyncio.sleep(1)
            if self._publications:
                scenes.append(self.scene())
            elif self._is_settled(since):
                return scenes
        raise AssertionError(f"the checks do not settle: {self._node.monitoring.checks.scheduler.tallies}")

    def _is_settled(self, since: float) -> bool:
        checks = self._node.monitoring.checks
        if checks.changed or not self._node.answers.publishing.idle.is_set():
            return False
        tallies = checks.scheduler.tallies
        if len(tallies) < len(checks.scheduler.endpoints):
            return False
        return all(_is_final(tally, since) for tally in tallies.values())

    def _receive_alert(self, url: str, write, message_type: str) -> None:
        """Runs in a thread."""
        message = write(TextLimit(title=1000, body=100_000))
        text = f"{message.title}\n{message.body}"
        self._loop.call_soon_threadsafe(lambda: self.messages.append(Message(text, [*message.alerts], self.scene())))


def _is_final(tally: Tally, since: float) -> bool:
    """The users of an unsteady server still move by themselves, which must not be blamed on the next write."""
    if tally.checked <= since:
        return False
    if tally.steadiness.fails_often:
        return tally.steadiness.is_dead_now
    return tally.state is (TaskState.ALERT if tally.failures else TaskState.OK)


@contextmanager
def stage_with_machines(folder: Path, unknown_hosts: str) -> Iterator[Stage]:
    """The node trusts the same authority as users do."""
    AUTHORITY.cert_pem.write_to_path(folder / "authority.pem")
    os.environ["SSL_CERT_FILE"] = str(folder / "authority.pem")
    CLOCK.skip_to_full_hour()
    with asyncio.Runner(loop_factory=SkippingLoop) as runner:
        stage = Stage(runner, unknown_hosts)
        stack = AsyncExitStack()
        try:
            stage.change_machines([*IPV6_OF], Condition())
            runner.run(stack.enter_async_context(running_stage(folder, stage.connect, stage.make_node, ONLY_MACHINES)))
            yield stage
        finally:
            runner.run(stack.aclose())
            stage.change_machines([*IPV6_OF], Condition("off"))
