"""The everyday operations, by command, API and console."""

import shlex
from collections.abc import Callable
from typing import NamedTuple
from urllib.parse import quote

from playwright.sync_api import Page
from support.documents import CLIENTS, name_of

from growth.installation import SPARE_ENDPOINT, Installation
from trunkline.client import Client, accepting_harm

NAME = name_of(0)
ZONE = NAME.partition(".")[2]
DRAIN = "drain mobile-1 --reason disks"
UNDRAIN = "undrain mobile-1"

Action = Callable[[Installation], object]


class Operation(NamedTuple):
    """`way` is command, API or console. `prepare` is not measured."""

    way: str
    title: str
    run: Action
    prepare: Action = lambda installation: None


Story = tuple[Operation, ...]
"""Operations that together leave the configuration as it was."""


def command(line: str, exit_codes: tuple[int, ...] = (0,)) -> Operation:
    """The line may have {file} with the whole configuration, and the {revision} of the last change."""

    def run(installation: Installation) -> None:
        revision = installation.revision if "{revision}" in line else None  # reading it costs the node time
        arguments = shlex.split(line.format(file=installation.file, revision=revision))
        installation.node.run(*arguments, exit_codes=exit_codes)

    return Operation("command", line.replace("{", "").replace("}", ""), run)


def undone(line: str) -> Story:
    """A command that changes something, and its undo."""
    title = " ".join(line.split()[:2])
    return command(line), command("undo {revision} --yes")._replace(title=f"undo of {title}")


def api(title: str, request: Callable[[Client], object]) -> Operation:
    """Requests by the Python client."""
    return Operation("API", title, lambda installation: request(installation.client))


def api_undone(title: str, write: Callable[[Client], object]) -> Story:
    """A write by the Python client, and its undo."""
    return api(title, write), Operation("API", f"undo of {title}", _undo)


def _undo(installation: Installation) -> None:
    with accepting_harm():
        installation.client.undo(installation.revision)


def _drain(client: Client) -> None:
    overrides = [{"name": name, "state": "drain", "reason": "disks"} for name in client.server("mobile-1").addresses]
    client.apply({"overrides": overrides})


def _add_name(client: Client) -> None:
    client.apply({"access_domains": [{"name": f"added.{ZONE}", "enabled": True, "pools": ["app0 default"]}]})


def _add_record(client: Client) -> None:
    records = client.get("zone", ZONE).body["records"]
    client.patch("zone", ZONE, {"records": [*records, {"name": "note", "type": "TXT", "data": "text"}]})


def page(path: str, awaited: str = "main") -> Operation:
    """Loads a page, until it has an element that matches the selector."""
    return Operation("console", path, lambda installation: _open(installation.page, path, awaited), _leave)


def _leave(installation: Installation) -> None:
    installation.page.goto("about:blank")


def _open(tab: Page, path: str, awaited: str = "main") -> None:
    response = tab.goto(quote(path, safe="/?="))
    if not (response and response.ok) or 'class="refused">' in response.text().replace('class="refused"></', ""):
        raise SystemExit(f"the console did not show {path}")
    tab.wait_for_function("window.did_handshake === true")
    tab.locator(awaited).first.wait_for()


def dialog(button: str, inputs: dict[str, str], *confirmations: str, stays: bool = False, shows: str = "") -> Operation:
    """Makes a change with a button on the page of a server. With `stays`, the page of the last operation is used.

    `shows` is a text of a preview that must appear before the first confirmation.
    """

    def prepare(installation: Installation) -> None:
        if not stays:
            _open(installation.page, "/addresses/app0 mobile/server")

    def run(installation: Installation) -> None:
        tab = installation.page
        revision = installation.revision
        tab.get_by_role("button", name=button, exact=True).first.click()
        for label, text in inputs.items():
            tab.get_by_role("dialog").get_by_label(label, exact=True).fill(text)
        if shows:
            tab.get_by_role("dialog").get_by_text(shows).wait_for()
        for label in confirmations:
            tab.get_by_role("dialog").get_by_role("button", name=label, exact=True).click()
        toast = tab.get_by_text("Applied as revision")
        toast.filter(has_not_text=f"revision {revision}.").wait_for()

    return Operation("console", button.removesuffix(" …"), run, prepare)


def _search(installation: Installation) -> None:
    if NAME not in installation.page.request.get("/search?text=n0").text():
        raise SystemExit("the console's search found nothing")


def _incident(installation: Installation) -> str:
    return installation.client.logged_incidents(limit=1)[0].id


REASON = {"Reason (visible to all users)": "disks"}
FINDINGS = (0, 11)
"""The exit codes of a command that reports what is wrong."""

OVERVIEWS: tuple[Story, ...] = (
    (command("status", FINDINGS),),
    (command("show servers"),),
    (command("show mobile-1"),),
    (command("log"),),
    (command("log incidents"),),
    (command("doctor --quick", FINDINGS),),
    (command(DRAIN), command(UNDRAIN)),
    (api("problems", lambda client: client.problems(grids=3)),),
    (api("incidents", Client.incidents),),
    (api("logged incidents", Client.logged_incidents),),
    (api("availability", lambda client: client.availability(NAME)),),
    (api("servers", Client.servers),),
    (api("metrics", lambda client: client.request("GET", "/metrics")),),
    (page("/"),),
    (page("/incidents"),),
    (page("/events"),),
    (page("/addresses"),),
)
"""The stories that are also measured with incidents."""

OF_ONE_INCIDENT: tuple[Story, ...] = (
    (Operation("command", "log incidents ID", lambda it: it.node.run("log", "incidents", _incident(it))),),
    (Operation("console", "/incidents/ID", lambda it: _open(it.page, f"/incidents/{_incident(it)}"), _leave),),
)

OF_LARGE_OBJECTS: tuple[Story, ...] = (
    undone(f"set zone {ZONE} ttl=300"),
    (command("disable api-0"), command("enable api-0")),
    (page("/contacts"),),
)

FURTHER: tuple[Story, ...] = (
    (command("show domains"),),
    (command("show addresses"),),
    (command(f"show {NAME}"),),
    (command(f"explain {NAME} --from {CLIENTS['mobile']}"),),
    (command(f"probe {NAME}"),),
    (command("simulate --address mobile-1"),),
    (command("simulate --each"),),
    (command("export"),),
    (command("apply {file} --yes"),),
    undone("drain mobile-1 --reason undone"),
    (command("drain mobile-1 --reason disks --at 02:00 --for 1h"), command("undrain mobile-1 --planned")),
    (command("silence mobile-1 --reason known --for 1h"), command("unsilence mobile-1")),
    undone("set monitor 'app*' path=/other"),
    undone(f"set domain {NAME} ttl=30 --with-shared"),
    (command("disable mobile-1"), command("enable mobile-1")),
    (command(f"server add mobile-2 {SPARE_ENDPOINT} --beside mobile-1"), command("server remove mobile-2")),
    undone(f"server set mobile-1 {SPARE_ENDPOINT}"),
    undone("rename server mobile-1 mobile-2"),
    (command(f"scenario multi-isp new.{ZONE} --pools-of {NAME} --enable"), command(f"delete domain new.{ZONE} --yes")),
    (api("statuses of names", lambda client: client.statuses("access_domain")),),
    (api("weak points", Client.weak_points),),
    (api("history", lambda client: client.history(limit=20)),),
    (Operation("API", "plan of everything", lambda it: it.client.plan(it.sections)),),
    (api("drain", _drain), api("undrain", lambda client: client.undrain(client.server("mobile-1").addresses))),
    api_undone("new name", _add_name),
    api_undone("new record", _add_record),
    api_undone("one monitor", lambda client: client.patch("monitor", "app0", {"path": "/other"})),
    api_undone("all TTLs", lambda client: client.edit_many({"keys": None, "ttl": 30})),
    (page("/domains"),),
    (page(f"/domains/{NAME}/A"),),
    (page("/addresses/app0 mobile/server"),),
    (page("/pools"),),
    (page("/pools/app0 default"),),
    (page("/monitors"),),
    (page(f"/zones/{ZONE}"),),
    (page("/weak-points", "[role=status].message:not(:has-text('Searching'))"),),
    (Operation("console", "search", _search, _leave),),
    (dialog("Drain …", REASON, "Drain"), dialog("Put back …", {}, "Apply")),
)

EDITS = {
    "shared": dialog("Edit …", {"IP address or domain name": SPARE_ENDPOINT}, "Save", shows="Answers that change"),
    "own": dialog("Edit …", {"IP addresses": SPARE_ENDPOINT}, "Preview changes", "Apply"),
}
"""By set-up: a server with only one address has the form of that address."""


def stories_of(setup: str) -> list[Story]:
    """Those in the console come last, because a running console follows all changes."""
    if setup == "incidents":
        stories = (*OVERVIEWS, *OF_ONE_INCIDENT)
    elif setup == "large":
        stories = OF_LARGE_OBJECTS
    else:
        stories = (*OVERVIEWS, *FURTHER, (EDITS[setup], dialog("Undo", {}, "Apply", stays=True)))
    return sorted(stories, key=lambda story: ("command", "API", "console").index(story[0].way))
