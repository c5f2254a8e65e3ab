"""Today's command at a node with further fields, a further policy and a further kind of object."""

import shutil
from pathlib import Path

import pytest

from tests.support.processes import GTM
from tests.support.releases import ROOT, node_of
from trunkline.compare.this_node import ThisNode
from trunkline.errors import DocumentError

pytestmark = pytest.mark.slow

NEW_KIND = 'class Rack(Document):\n    kind: ClassVar[str] = "rack"\n'
INSERTIONS = [
    ("documents/document.py", "    remark: Annotated", '    colour: str = ""\n'),
    ("documents/kind_names.py", '    "zone": "zones",', '    "rack": "racks",\n'),
    ("documents/kinds.py", "_MODELS: tuple", f"from typing import ClassVar\n{NEW_KIND}"),
    ("documents/kinds.py", "    Zone,", "    Rack,\n"),
]
"""What makes the newer release: a file, a text in it, and what is inserted before that text."""

NEWER = """
racks: [{name: first}]
monitors: [{name: new, protocol: tcp, colour: red}]
pools: [{name: Mobile, addresses: [server-mobile], policy: novel, colour: red}]
overrides: [{name: server-unicom, state: drain, reason: disks, colour: red}]
"""


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    folder = tmp_path_factory.mktemp("newer")
    package = shutil.copytree(ROOT / "src" / "trunkline", folder / "trunkline")
    for name, place, insertion in INSERTIONS:
        source = (package / name).read_text()
        assert source.count(place) == 1
        (package / name).write_text(source.replace(place, insertion + place))
    policy = (package / "policies" / "round_robin.py").read_text()
    (package / "policies" / "novel.py").write_text(policy.replace('name="round_robin"', 'name="novel"'))
    with node_of(folder, folder / "state") as newer:
        yield newer


@pytest.fixture
def do(run, tutorial):
    def succeed(command, typed=""):
        result = run(*command.split(), typed=typed)
        assert result.exit_code == 0, (command, result.output, result.exception)
        return result.stdout

    succeed("apply -", NEWER)
    return succeed


def test_an_export_restores_unknown_fields_values_and_kinds(do, node, gtm):
    before = gtm.documents().body
    assert before["racks"]
    export = do("export")
    do("plan - --prune --detailed-exitcode", export)
    node.reset(gtm, [])
    do("apply -", export)
    assert gtm.documents().body == before
    do("undrain server-unicom")
    do("apply - --with-overrides", export)
    assert gtm.documents().body == before


def test_other_commands_show_and_keep_what_is_unknown(do, gtm):
    do("set zone example.com colour=red")
    Path("example.com.zone").write_text(gtm.get_zone_file("example.com") + "added 60 A 127.0.0.9\n")
    for command in ("apply example.com.zone", "set pool Mobile remark=x", "disable Mobile", "enable Mobile"):
        do(command)
    for command in (
        "show",
        "show monitors",
        "show overrides",
        "status",
        "log history",
        f"explain {GTM} --from 221.130.33.52",
    ):
        do(command)
    for name in ("pool Mobile", "monitor new", "zone example.com"):
        assert "colour: red" in do(f"show {name}")
    do("apply example.com.zone -", "zones: [{name: example.com, colour: blue}]")
    assert "colour: blue" in do("show zone example.com")
    assert "added" in do("show zone example.com")


def test_only_a_mistake_is_refused_and_has_its_line(do, run):
    result = run("apply", "-", typed=NEWER + "addresses: [{name: a, endpoint: 127.0.0.9, colur: red}]")
    assert result.exit_code == 3
    (message,) = result.stderr.splitlines()
    assert message.startswith("standard input:6: colur: unknown field")
    assert "did you mean colour" in message
    assert "standard input:1: a.b: unknown section" in run("apply", "-", typed="a.b: [{name: a}]").stderr


def test_many_new_fields_are_applied_and_many_mistakes_stop_the_reading(do, run):
    lines = [f"- {{name: m{number}, protocol: tcp, colour: red}}\n" for number in range(150)]
    do("apply -", "monitors:\n" + "".join(lines))
    result = run("apply", "-", typed="monitors:\n" + "".join(lines).replace("colour", "colur"))
    assert "standard input:102: reading stops here, after 100 problems" in result.stderr


def test_a_comparison_ignores_unknown_fields_but_guesses_no_value(do, gtm):
    with pytest.raises(DocumentError, match=r"pool Mobile: policy: .*upgrade trunkline"):
        ThisNode(gtm, "example.com")
    do("set pool Mobile policy=round_robin")
    assert "Mobile" in ThisNode(gtm, "example.com").config.pools
