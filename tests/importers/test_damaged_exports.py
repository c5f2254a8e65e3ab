"""An unknown setting is listed wherever it is, and no damage to an export causes an internal error."""

import copy
import json
import re
from contextlib import suppress
from random import Random

import pytest
import yaml

from tests.importers.imported import imported
from tests.importers.samples import CASES, EXPORTS
from tests.support.marks import LONG_RUN
from trunkline.errors import DocumentError
from trunkline.importers.export import ExportFile, responses

UNKNOWN = "zz-unheard-of"
OTHER_VALUES = [None, True, -1, 0, 2**70, 1.5, "", "text", "a b\n/\x00é", [], [[]], [None], {}, {"a": {"b": 1}}]
OTHER_WORDS = ["", "-1", "0", "9" * 30, "none", '"a b"', "{ }", "{ a { b } }", "/Common/missing", "a:b:c", "é"]
QUICK_SAMPLE = 25

LEFT_OUT = ("route53-records.json: (0, 'ResourceRecordSets', 8", "route53-checks.json: (0, 'HealthChecks', 5")
"""Objects that are listed as a whole, so that their single settings are not: a US state and a CloudWatch alarm."""

SAMPLES = [pytest.param(QUICK_SAMPLE, id="quick"), pytest.param(None, id="all", marks=LONG_RUN)]


class Export:
    """The files of a case, and ways to import them with one file replaced."""

    def __init__(self, case):
        self.source, arguments = CASES[case]
        self.files = {name: (EXPORTS / name).read_bytes() for name in arguments if (EXPORTS / name).is_file()}
        self.zones = [arguments[index + 1] for index, argument in enumerate(arguments) if argument == "--zone"]

    def changed(self, change_tree, change_lines):
        """Pairs of a description, and a function that imports the export with one change."""
        for name, data in self.files.items():
            if name.endswith(".conf"):
                changes = change_lines(data.decode().splitlines())
            elif name.endswith(".json"):
                changes = change_tree([tree for _, tree in responses([ExportFile(name, data)])], json_text)
            elif name.endswith(".yaml"):
                changes = change_tree([yaml.safe_load(data)], yaml.safe_dump_all)
            else:
                continue
            for description, write in changes:
                yield f"{name}: {description}", lambda name=name, write=write: self.imported({name: write()})

    def imported(self, replaced):
        return imported(self.source, self.files | replaced, self.zones)


def json_text(trees):
    return "\n".join(map(json.dumps, trees))


def mappings(tree, path=()):
    """The paths of all mappings in a tree."""
    if isinstance(tree, dict):
        yield path, tree
    children = tree.items() if isinstance(tree, dict) else enumerate(tree) if isinstance(tree, list) else ()
    for key, child in children:
        yield from mappings(child, (*path, key))


def writer(trees, dump, path, change):
    def write():
        changed = copy.deepcopy(trees)
        mapping = changed
        for key in path:
            mapping = mapping[key]
        change(mapping)
        return dump(changed)

    return write


def with_line(lines, index, replacement):
    return lambda: "\n".join([*lines[:index], *replacement, *lines[index + 1 :]]) + "\n"


def unknown_in_tree(trees, dump):
    for path, _ in mappings(trees):
        yield path, writer(trees, dump, path, lambda mapping: mapping.update({UNKNOWN: 7}))


def unknown_in_lines(lines):
    """Adds a setting to each block of the DNS configuration, except to the program text of iRules."""
    is_dns_object = False
    for index, line in enumerate(lines):
        if re.match(r"[a-z]+ [\w-]+ .*\{", line) and not line.startswith("when "):
            is_dns_object = line.startswith("gtm ") and not line.startswith("gtm rule ")
        if is_dns_object and line.endswith("{"):
            yield f"line {index + 1}", with_line(lines, index, [line, f"{UNKNOWN} 7"])


def damage_in_tree(trees, dump):
    random = Random(0)
    for path, mapping in mappings(trees):
        for key in mapping:
            value = random.choice(OTHER_VALUES)
            changes = {
                "removed": lambda fields, key=key: fields.pop(key),
                "misspelt": lambda fields, key=key: fields.update({f"{key}x": fields.pop(key)}),
                f"set to {value!r}": lambda fields, key=key, value=value: fields.update({key: value}),
            }
            for title, change in changes.items():
                yield f"{(*path, key)} {title}", writer(trees, dump, path, change)


def damage_in_lines(lines):
    random = Random(0)
    for index, line in enumerate(lines):
        words = line.split()
        if not words or words == ["}"]:
            continue
        ending = " {" if words[-1] == "{" else ""
        replacements = [f"{words[0]}x {' '.join(words[1:])}", f"{words[0]} {random.choice(OTHER_WORDS)}{ending}", ""]
        for replacement in replacements:
            yield f"line {index + 1} is {replacement!r}", with_line(lines, index, [replacement])


def sample(changes, size):
    changes = list(changes)
    return changes if size is None or size > len(changes) else Random(0).sample(changes, size)


@pytest.mark.slow_cases
@pytest.mark.parametrize("size", SAMPLES)
@pytest.mark.parametrize("case", CASES)
def test_an_unknown_setting_is_listed_wherever_it_is(case, size):
    unlisted = []
    for description, run in sample(Export(case).changed(unknown_in_tree, unknown_in_lines), size):
        if not description.startswith(LEFT_OUT) and UNKNOWN not in run().messages:
            unlisted.append(description)
    assert unlisted == []


@pytest.mark.slow_cases
@pytest.mark.parametrize("size", SAMPLES)
@pytest.mark.parametrize("case", CASES)
def test_no_damage_causes_an_internal_error(case, size):
    failures = []
    for description, run in sample(Export(case).changed(damage_in_tree, damage_in_lines), size):
        try:
            with suppress(DocumentError):  # the export is refused with a message
                run()
        except Exception as error:
            failures.append(f"{description}: {error!r:.200}")
    assert failures == []
