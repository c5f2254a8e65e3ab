"""Turns a conversion into a configuration that a node accepts, and summarizes the result.

What a node would refuse is left out and listed, so that one name never stops the others.
"""

import re
import sys
import textwrap
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

import dns.name

from trunkline.cli.files import documents_of
from trunkline.cli.output import count
from trunkline.documents.config import Config
from trunkline.documents.reading.read import read_data
from trunkline.documents.validation.check import check, refused_names
from trunkline.documents.zones.alias import type_from_text
from trunkline.documents.zones.record_data import read_record_data
from trunkline.errors import DocumentError, Problem
from trunkline.importers.access_domains import AccessDomainWriter
from trunkline.importers.answers import Body
from trunkline.importers.conversion import BY_HAND, Conversion
from trunkline.importers.provider_behaviour import write_out
from trunkline.importers.zones import Zones
from trunkline.lines.catalogue import published_codes
from trunkline.lines.embedded import manifest
from trunkline.lines.unmatched import line_warnings

KINDS = {
    "zones": "zone",
    "lines": "line",
    "monitors": "monitor",
    "addresses": "address",
    "pools": "pool",
    "access_domains": "access_domain",
}
"""The kind of the objects in each section. Objects refer only to those in earlier sections."""

MAX_REPEATS = 5
"""A text that concerns more subjects than this is printed once, followed by all its subjects."""

MAX_LISTED = 100
"""The short listing has at most so many texts with the same remedy, and so many subjects of one text."""

MESSAGE_WIDTH = 120

_SOURCE = "result"
_PLACE_IN_DATA = re.compile(rf"{_SOURCE}\.(\w+)\.(\d+)")
_RECORD_FIELD = re.compile(r"records\.(\d+)(?:\.data\.(\d+))?")

Sections = dict[str, list[Body]]


@dataclass(frozen=True, slots=True)
class Result:
    """The configuration as data for a file and as objects, and the conversion with its listing."""

    sections: Sections
    config: Config
    conversion: Conversion

    def messages(self, limit: int = sys.maxsize) -> Iterator[str]:
        """The summary, the differences and the notes, a line at a time. For the `limit`, see MAX_LISTED."""
        conversion = self.conversion
        names = {seen.name for seen in conversion.seen}
        differing_count = len(names & conversion.differences.keys())
        same_count = len(names) - differing_count
        yield f"{count(len(names), 'name')} read: {same_count:,} answer the same, {differing_count:,} differ"
        yield f"written: {self._contents()}"
        for title, texts_by_subject in (("differences", conversion.differences), ("notes", conversion.notes)):
            if texts_by_subject:
                yield f"{title}:"
            yield from _listed(texts_by_subject, conversion.remedies, limit)

    def _contents(self) -> str:
        record_set_count = sum(len(zone.records) for zone in self.config.zones.values())
        domains = self.config.access_domains.values()
        members = [*pool.addresses for pool in self.config.pools.values()]
        references = [*members, *(reference for domain in domains for reference in domain.pools)]
        lines = {*reference.lines for reference in references}
        counts = count(record_set_count, "record set"), count(len(domains), "access domain"), count(len(lines), "line")
        return ", ".join(counts)


def result_of(conversion: Conversion, nameservers: Sequence[str] = ()) -> Result:
    """The configuration. `nameservers` replace the NS records of each zone."""
    zones = Zones.of(conversion)
    writer = AccessDomainWriter(zones.names, conversion, conversion.default_check)
    for (name, type), (ttl, steering) in zones.steered.items():
        writer.add(name, type, ttl, steering)
    generated = {"lines": conversion.lines, **writer.sections}
    sections = {section: list(conversion.objects.get(section, ())) for section in KINDS}
    for section, bodies in generated.items():
        sections[section] += bodies.values()
    write_out(sections, conversion)
    sections["zones"] = list(zones.bodies(nameservers))
    while True:
        _remove_unused(sections, generated)
        config, problems = _validate(sections)
        if not problems:
            _list_unmatched_lines(config, conversion)
            filled_sections = {section: bodies for section, bodies in sections.items() if bodies}
            return Result(filled_sections, config, conversion)
        _leave_out(problems, sections, conversion)


def _list_unmatched_lines(config: Config, conversion: Conversion) -> None:
    """Lists the names with a line on which the provider finds clients, but the built-in line table few or none."""
    unmatched = manifest()["unmatched_lines"]
    for domain in config.access_domains.values():
        members = [*config.pools[reference.pool].addresses for reference in domain.pools]
        lines = [*reference.lines for reference in (*domain.pools, *members)]
        for warning in line_warnings(lines, unmatched):
            conversion.differs(domain.name, *warning.parts)


def _validate(sections: Sections) -> tuple[Config, list[Problem]]:
    """The configuration, and the problems for which a node would refuse it.

    The `place` of each problem is the title of an object; see `_title`. All problems are wanted, because each further
    round of leaving things out reads everything again.
    """
    try:
        documents = documents_of(read_data(sections, _SOURCE, max_problems=sys.maxsize))
    except DocumentError as error:
        return Config.of(()), [_with_title(problem, sections) for problem in error.problems]
    config = Config.of(documents)
    return config, [*refused_names(documents, {}), *check(config, published_codes())]


def _with_title(problem: Problem, sections: Sections) -> Problem:
    place = _PLACE_IN_DATA.match(problem.place)
    if place is None:
        return problem
    section = place[1]
    body = sections[section][int(place[2])]
    return Problem(_title(section, body), problem.field, problem.reason)


def _title(section: str, body: Body) -> str:
    """What problems call an object, such as "pool Web"."""
    key = f"{body['name']}/{body.get('type', 'A')}" if section == "access_domains" else body["name"]
    return f"{KINDS[section]} {key}"


def _leave_out(problems: Sequence[Problem], sections: Sections, conversion: Conversion) -> None:
    """Removes what the problems are about. Raises DocumentError if that is impossible, as for a whole zone.

    Invalid records are removed first, because a problem of an access domain may be only a consequence of them.
    """
    by_title: dict[str, list[Problem]] = defaultdict(list)
    for problem in problems:
        by_title[problem.place].append(problem)
    zones = sections["zones"]
    changed_count = sum(_leave_out_records(zone, by_title[_title("zones", zone)], conversion) for zone in zones)
    if changed_count:
        return
    removed_count = _leave_out_objects(by_title, sections, conversion)
    if not removed_count:
        raise DocumentError(problems)


def _leave_out_records(zone: Body, problems: Sequence[Problem], conversion: Conversion) -> int:
    """Removes the records that have problems, and returns the number of sets that it has changed."""
    changed: set[int] = set()
    for problem in problems:
        field = _RECORD_FIELD.match(problem.field)
        if field is None:
            continue
        set_index = int(field[1])
        value_index = field[2]
        if set_index in changed:
            continue
        changed.add(set_index)
        record_set = zone["records"][set_index]
        data = record_set["data"]
        if value_index:
            invalid = dict.fromkeys([data[int(value_index)], *_unreadable(record_set)])
        else:
            invalid = dict.fromkeys(data)
        record_set["data"] = [value for value in data if value not in invalid]
        label = record_set["name"]
        if label == "@":
            name = zone["name"]
        elif label.endswith("."):
            name = label.removesuffix(".")
        else:
            name = f"{label}.{zone['name']}"
        difference = f"left out: {record_set['type']} {', '.join(invalid)}, because {problem.message}"
        conversion.differs(name, difference, BY_HAND)
    zone["records"] = [record_set for record_set in zone["records"] if record_set["data"]]
    if not any(record_set["name"] == "@" and record_set["type"] == "NS" for record_set in zone["records"]):
        zone["records"].insert(0, {"name": "@", "type": "NS", "data": [f"ns1.{zone['name']}."]})
    return len(changed)


def _unreadable(record_set: Body) -> Iterator[str]:
    """All values of a record set that cannot be parsed. Validation reports only the first such value of a set."""
    type = type_from_text(record_set["type"])
    for value in record_set["data"]:
        try:
            read_record_data(type, value, dns.name.root)
        except Exception:  # dnspython raises errors of many classes
            yield value


def _leave_out_objects(problems: Mapping[str, Sequence[Problem]], sections: Sections, conversion: Conversion) -> int:
    """Removes the objects that have problems, and all that refer to them. Returns their number."""
    causes: dict[str, str] = {}
    removable_sections = [section for section in KINDS if section != "zones"]
    for section in removable_sections:
        for body in sections[section]:
            title = _title(section, body)
            if cause := _cause(title, body, problems, causes):
                causes[title] = cause
                if section == "access_domains":
                    part = f"its {body.get('type', 'A')} answers"
                    conversion.differs(body["name"], f"left out: {part}, because {cause}", BY_HAND)
                elif body in conversion.objects.get(section, ()):
                    conversion.differs(title, f"left out, because {cause}", BY_HAND)
        sections[section] = [body for body in sections[section] if _title(section, body) not in causes]
    return len(causes)


def _cause(title: str, body: Body, problems: Mapping[str, Sequence[Problem]], causes: Mapping[str, str]) -> str:
    """Why an object must be left out; empty if it can stay.

    The cause is a problem of the object itself, or else the cause of a left-out object that it refers to.
    """
    if own_problems := problems.get(title):
        problem = own_problems[0]
        is_access_domain = title.startswith("access_domain ")
        return problem.message if is_access_domain else f"{title} is invalid: {problem.field} {problem.message}"
    return next((causes[reference] for reference in _references(body) if reference in causes), "")


def _remove_unused(sections: Sections, generated: Mapping[str, Mapping[str, Body]]) -> None:
    """Removes the generated objects to which nothing refers."""
    used: set[str] = set()
    for section in reversed(KINDS):
        optional = generated.get(section, {}) if section != "access_domains" else {}
        bodies = sections[section]
        sections[section] = [body for body in bodies if body["name"] not in optional or _title(section, body) in used]
        used.update(reference for body in sections[section] for reference in _references(body))


def _references(body: Body) -> Iterator[str]:
    """The titles of the objects that an object refers to."""
    for section in ("monitors", "addresses", "pools"):
        kind = KINDS[section]
        for reference in body.get(section, ()):
            fields = reference if isinstance(reference, dict) else {kind: reference}
            yield f"{kind} {fields[kind]}"
            yield from (f"line {line}" for line in fields.get("lines", ()))


def _listed(texts_by_subject: Mapping[str, Sequence[str]], remedies: Mapping[str, str], limit: int) -> Iterator[str]:
    """A line for each text of each subject. Frequent texts come last, so that they do not hide the others."""
    subjects_by_text: dict[str, list[str]] = defaultdict(list)
    for subject, texts in texts_by_subject.items():
        for text in texts:
            subjects_by_text[text].append(subject)
    frequent = {text: subjects for text, subjects in subjects_by_text.items() if len(subjects) > MAX_REPEATS}
    counts: Counter[str] = Counter()

    def has_room(text: str) -> bool:
        remedy = remedies.get(text, "")
        counts[remedy] += 1
        return counts[remedy] <= limit

    for subject, texts in texts_by_subject.items():
        yield from (f"  {subject}  {text}" for text in texts if text not in frequent and has_room(text))
    yield from _left_out(counts, limit)
    counts.clear()
    for text in filter(has_room, frequent):
        subjects = frequent[text]
        yield f"  {len(subjects):,} times  {text}:"
        names = ", ".join(subjects[:limit]) + (", ..." if len(subjects) > limit else "")
        lines = textwrap.wrap(names, MESSAGE_WIDTH, break_long_words=False, break_on_hyphens=False)
        yield from (f"    {line}" for line in lines)
    yield from _left_out(counts, limit)


def _left_out(counts: Mapping[str, int], limit: int) -> Iterator[str]:
    for remedy, total in counts.items():
        if total > limit:
            yield f"  and {total - limit:,} more" + (f"; {remedy}" if remedy else "")
