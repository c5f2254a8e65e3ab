"""Compares a preview with the answers before and after its write: all that it says happens, and the reverse."""

from collections.abc import Iterable, Iterator

from tests.previews.company import CHILD, CLIENTS, PARENT, VERSIONS, WILDCARDS, Json, is_within, lines_of
from tests.previews.scene import Answer, Question, Scene


def judge_answers(plan: Json, before: Scene, after: Scene) -> Iterator[str]:
    yield from _false_answers(plan, before, after)
    yield from _false_records(plan, before, after)
    for question, old in before.answers.items():
        new = after.answers[question]
        if old == new or not (_is_known(question, before) or _is_known(question, after)):
            continue
        if not _is_told(plan, question, before, after):
            subject = "TTL" if old.data == new.data else "answer"
            yield f"untold {subject}: {question} went from {old} to {new}"
        if _leaves_wildcard(question, before, after) and "wildcard" not in str(plan["warning_reasons"]):
            yield f"no warning: {question} loses {old} of a wildcard"
    told_signing = {zone["zone"]: zone["dnssec"] for zone in plan["zones"]}
    for zone in filter(after.has_zone, (PARENT, CHILD)):
        is_signed = zone in after.signed
        expected = None if is_signed == (zone in before.signed) else is_signed
        if told_signing.get(zone) != expected:
            yield f"false signing: {zone} has dnssec={told_signing.get(zone)} in place of {expected}"


def _false_answers(plan: Json, before: Scene, after: Scene) -> Iterator[str]:
    for entry in plan["answers"]:
        name, type_ = entry["access_domain"].split("/")
        asked_lines = CLIENTS if type_ in (*VERSIONS, "CNAME") else ["default"]
        for line in asked_lines if entry["line"] == "any" else [entry["line"]]:
            # A continent stands for those of its countries that have no line of their own.
            clients = [line] if line in CLIENTS else [client for client in CLIENTS if line in lines_of(client)]
            questions = [Question(name, "A" if type_ == "CNAME" else type_, client) for client in clients or [line]]
            yield from min(([*_false_answer(entry, question, before, after)] for question in questions), key=len)


def _false_answer(entry: Json, question: Question, before: Scene, after: Scene) -> Iterator[str]:
    if question not in before.answers:
        yield f"unknown name: nobody asks for {question}"
        return
    for side, scene in (("before", before), ("after", after)):
        answer = scene.answers[question]
        if entry["access_domain"].endswith("/CNAME") and not answer.data:  # it stands for a query for any address
            answer = scene.answers[question._replace(type="AAAA")]
        if not _says(entry, side, answer):
            yield f"false answer: {question} gets {answer} {side}, not {entry[side]}"


def _false_records(plan: Json, before: Scene, after: Scene) -> Iterator[str]:
    """A record is answered unless it is marked as steered, lies below a delegation, or `answers` says otherwise."""
    listed = [(zone["zone"], entry) for zone in plan["zones"] for entry in zone["records"]]
    for zone, entry in listed:
        question = Question(entry["name"], "A" if entry["type"] == "CNAME" else entry["type"])
        if question not in before.answers or _entries(plan, question, [question.type, "CNAME"]):
            continue
        belongs_to_child = zone == PARENT and is_within(question.name, CHILD) and question.type != "DS"
        for side, scene in (("before", before), ("after", after)):
            is_hidden = belongs_to_child and (CHILD, "NS") in scene.written
            answer = scene.answers[question]
            if entry[side] and not is_hidden and _says(entry, side, answer) == entry["steered"]:
                yield f"false record: {question} gets {answer} {side}, but the preview has {entry}"


def _is_known(question: Question, scene: Scene) -> bool:
    """No preview can list all names below a wildcard, or all types that a CNAME record answers."""
    return (
        scene.has_name(question.name) if question.type in VERSIONS else (question.name, question.type) in scene.written
    )


def _is_told(plan: Json, question: Question, before: Scene, after: Scene) -> bool:
    old = before.answers[question]
    new = after.answers[question]
    if entries := _entries(plan, question, [question.type]):
        return all(_says(entry, "before", old) and _says(entry, "after", new) for entry in entries)
    for entry in _entries(plan, question, [*VERSIONS, "CNAME"]):  # a CNAME record applies to all types
        begins = new.is_alias and _says(entry, "after", new)
        ends = old.is_alias and _says(entry, "before", old)
        has_other_addresses = question.type in VERSIONS and new.data and not _says(entry, "after", new)
        if begins or (ends and not has_other_addresses):
            return True
    for entry in (entry for zone in plan["zones"] for entry in zone["records"]):
        is_about_it = entry["name"] == question.name and entry["type"] in (question.type, "CNAME")
        left = Answer() if new.is_alias and entry["type"] not in (*VERSIONS, "CNAME") else new
        if is_about_it and not entry["steered"] and _says(entry, "after", left):
            return True
    is_rewritten = (question.name, question.type) in before.written ^ after.written
    wildcards = _wildcards_above(question)
    return not is_rewritten and any((old, new) == (before.answers[above], after.answers[above]) for above in wildcards)


def _leaves_wildcard(question: Question, before: Scene, after: Scene) -> bool:
    """Whether the name loses the address of a wildcard because it begins to exist."""
    is_new = after.has_name(question.name) and not before.has_name(question.name)
    if not is_new or after.answers[question].data or (question.name, question.type) in after.written:
        return False
    old = before.answers[question]
    return any(old.data and old == after.answers[above] for above in _wildcards_above(question))


def _wildcards_above(question: Question) -> list[Question]:
    names = [name for name in WILDCARDS if name != question.name and question.name.endswith(name[1:])]
    return [question._replace(name=name) for name in names if question.type in VERSIONS]


def _entries(plan: Json, question: Question, types: Iterable[str]) -> list[Json]:
    """For each of the types, the entries of `answers` that this client's operator would read."""
    found = []
    for type_ in types:
        entries = [entry for entry in plan["answers"] if entry["access_domain"] == f"{question.name}/{type_}"]
        by_line = ([entry for entry in entries if entry["line"] in (line, "any")] for line in lines_of(question.line))
        found += next(filter(None, by_line), [])
    return found


def _says(entry: Json, side: str, answer: Answer) -> bool:
    data = {text.rstrip(".") for text in entry[side]} - {"NODATA"}
    ttl = entry[f"ttl_{side}"]
    return data == answer.data and (ttl == answer.ttl or None in (ttl, answer.ttl))
