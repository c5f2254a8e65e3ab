"""The usual layouts of repositories and mounted volumes."""

from pathlib import Path

import pytest

from trunkline.cli.files import read_paths, reading_warnings
from trunkline.errors import DocumentError

POOL = "pools: [{name: Web}]"
ZONE = "$TTL 60\n@ SOA ns.example.org. hostmaster 1 3600 600 86400 60\n@ NS ns.example.org.\n"


@pytest.mark.parametrize(
    ("entries", "zones", "warning"),
    [
        ({".gitlab-ci.yml": "stages: [a]", ".github/settings.yml": "teams: []\nlabels: []"}, [], ""),
        ({"..1/a.test.zone": ZONE, "..data": Path("..1"), "a.test.zone": Path("..data/a.test.zone")}, ["a.test"], ""),
        ({"../other/a.test.zone": ZONE, "zones": Path("../other"), "again": Path("zones")}, ["a.test"], ""),
        ({"link.yaml": Path("web.yaml"), "loop": Path(), "up": Path(".."), "../other.yaml": "a: 1"}, [], ""),
        ({"a.test.zone": ZONE, "b.test.zone": Path("a.test.zone")}, ["a.test", "b.test"], ""),
        ({"../other/db.a": ZONE, "zones": Path("../other")}, [], "does not end in .zone: zones/db.a"),
        ({"zones": Path("missing")}, [], "zones: not read: No such file"),
        ({"self.yaml": Path("self.yaml")}, [], "self.yaml: not read"),
        ({".more.yaml": POOL, ".old/a.test.zone": ZONE}, [], "hidden: .more.yaml, .old/a.test.zone"),
        ({".a.yaml": f"\ufeff{POOL}", ".b.yaml": f"{{{POOL}}}"}, [], "hidden: .a.yaml, .b.yaml"),
        ({".a.yaml": f"  {POOL}", ".b.json": '\n{\t"pools": [{"name": "a"}]}'}, [], "hidden: .a.yaml, .b.json"),
        ({".a.yaml": f"{POOL}\nnovelties: []", ".b.yaml": "pools: [{"}, [], "hidden: .a.yaml, .b.yaml"),
        ({".a.yaml": "#\n" * 40_000 + POOL}, [], "hidden: .a.yaml"),
        ({".a.yaml": POOL.encode("utf-16"), "logo.png": bytes(range(256))}, [], "hidden: .a.yaml"),
        ({".prettierrc.json": '{"overrides": [{"files": "*"}]}', ".b.yml": "teams: [{name: a}]\nlabels: []"}, [], ""),
        ({"README.md": f"# Zones\n{ZONE}", "test.sh": "#!/bin/sh\ndig a.test SOA +short"}, [], ""),
        ({"a.txt": "; a dump\n\na.test. 60 IN SOA a. b. 1 2 3 4 5"}, [], "does not end in .zone: a.txt"),
        ({"gtm.yaml.txt": POOL, "ci.yml.txt": "stages: [a]", "notes.txt": POOL}, [], "in .txt: gtm.yaml.txt ("),
        ({"a.zone": ZONE, "a.zone.bak": ZONE, "._a.zone": "", ".#a.zone": Path("lock")}, ["a"], ""),
        ({"a.test.ZONE": ZONE, "a.test.ZONE.BAK": ZONE, ".OLD.YAML": POOL}, ["a.test"], "hidden: .OLD.YAML"),
    ],
)
def test_each_visible_file_is_read_once(tmp_path: Path, entries: dict, zones: list[str], warning: str) -> None:
    folder = tmp_path / ".repository"
    for name, content in {"web.yaml": POOL, **entries}.items():
        path = folder / name
        path.parent.mkdir(exist_ok=True)
        if isinstance(content, Path):
            path.symlink_to(content)
        else:
            path.write_bytes(content if isinstance(content, bytes) else content.encode())
    parsed = read_paths([folder])
    assert [item.document.key for item in parsed] == ["Web", *zones]
    assert [warning in str(problem) for problem in reading_warnings(parsed)] == [True] * bool(warning)
    if warning:
        with pytest.raises(DocumentError, match="--prune would delete"):
            read_paths([folder], prune=True)
    else:
        assert len(read_paths([folder], prune=True)) == len(parsed)


def test_a_hidden_file_is_read_if_it_is_named(tmp_path: Path) -> None:
    (tmp_path / ".web.yaml").write_text(POOL)
    (tmp_path / "a.test.zone").write_text(ZONE)
    parsed = read_paths([tmp_path, tmp_path / ".web.yaml"], prune=True)
    assert (len(parsed), reading_warnings(parsed)) == (2, [])


def test_letter_case_does_not_matter_in_an_extension(tmp_path: Path) -> None:
    files = {"GTM.YAML": POOL, "b.Json": '{\t"pools": [{"name": "b"}]}', "a.test.ZONE": ZONE}
    for name, content in files.items():
        (tmp_path / name).write_text(content)
    for paths in ([tmp_path], [tmp_path / name for name in files]):
        assert sorted(parsed.document.name for parsed in read_paths(paths)) == ["Web", "a.test", "b"]
