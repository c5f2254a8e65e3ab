"""A file may have the plain URL of a webhook. The node stores an Apprise URL, which older nodes can use too."""

from pathlib import Path

from tests.cli.conftest import Run
from trunkline.client import Client
from trunkline.local_commands import check

TOKEN = "0123456789abcdef" * 3
DISCORD = f"https://discord.com/api/webhooks/123456789012345678/{TOKEN}"

STORED = {
    "https://hooks.example.com/gtm?key=1": "jsons://hooks.example.com/gtm?-key=1",
    "http://127.0.0.1:1/gtm": "json://127.0.0.1:1/gtm",
    f"https://oapi.dingtalk.com/robot/send?access_token={TOKEN}": f"dingtalk://{TOKEN}",
    DISCORD: DISCORD,
}


def write_file(*urls: str) -> None:
    channels = ", ".join(f"{{url: '{url}'}}" for url in urls)
    Path("ops.yaml").write_text(f"contact_groups: [{{name: ops, channels: [{channels}]}}]")


def test_plain_urls_are_converted_and_then_count_as_unchanged(run: Run, gtm: Client) -> None:
    write_file(*STORED)
    check([Path("ops.yaml")])
    assert run("apply", "ops.yaml").exit_code == 0
    assert [channel["url"] for channel in gtm.get("contact_group", "ops").body["channels"]] == list(STORED.values())
    assert run("plan", "ops.yaml", "--detailed-exitcode").exit_code == 0


def test_an_incomplete_url_of_a_robot_is_refused(run: Run) -> None:
    write_file("https://oapi.dingtalk.com/robot/send")
    result = run("apply", "ops.yaml")
    assert result.exit_code == 3
    assert "robot/send?access_token=" in result.stderr
