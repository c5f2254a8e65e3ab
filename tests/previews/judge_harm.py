"""Compares the harm in a preview with what users lose: no loss is untold, and no alarm is false."""

from collections.abc import Iterator

from tests.previews.company import CHILD, CLIENTS, PARENT, VERSIONS, Json
from tests.previews.scene import Question, Scene

MAX_EXAMPLES = 20
LOST_VALIDATION = {("secure", "insecure"), ("secure", "bogus"), ("insecure", "bogus")}


def judge_harm(plan: Json, before: Scene, after: Scene, checked: Scene | None = None) -> Iterator[str]:
    """`checked` is the scene once the checks that the write adds have results."""
    groups = plan["harm"]["groups"] if plan["harm"] else []
    named = {example.split("/")[0] for group in groups for example in group["examples"]}
    is_cut_off = any(len(group["examples"]) == MAX_EXAMPLES for group in groups)
    for question in before.answers:
        loss = _loss(question, before, after)
        if loss and _is_in_use(question, before, after) and question.name not in named and not is_cut_off:
            old = sorted(before.resolve(question))
            new = sorted(after.resolve(question))
            yield f"{'unnamed' if groups else 'untold'} {loss}: {question} went from {old} to {new}"
    broken_zones = _broken_zones(before, after)
    if broken_zones and not any(group["effect"] == "no_validation" for group in groups):
        yield f"untold no_validation: {broken_zones}"
    for group in groups:
        if group["effect"] == "no_validation":
            is_true = broken_zones or (_delegation(before), _delegation(after)) in LOST_VALIDATION
        else:
            examples = group["examples"]
            is_true = examples and all(_is_true(key, group, before, after, checked or after) for key in examples)
        if not is_true:
            yield f"false {group['effect']}: {group['examples']}: {group['because']}"


def _loss(question: Question, before: Scene, after: Scene) -> str | None:
    """The worst that happens to the client."""
    old = before.resolve(question)
    new = after.resolve(question)
    dead = before.known_dead
    if old and not new:
        return "no_answer"
    if old - dead - before.taken_out and not new - dead - after.taken_out:
        return "no_server"
    if old - dead and (new <= dead or (new & dead) - old):
        return "dead_server"
    if old != new and _is_edit(before, after) and _moves_back(question, before, after):
        return "other_member"
    return None


def _is_edit(before: Scene, after: Scene) -> bool:
    """A drain or a forced state is meant to move clients."""
    sections = "access_domains", "pools", "addresses"
    return any(before.documents[section] != after.documents[section] for section in sections)


def _moves_back(question: Question, before: Scene, after: Scene) -> bool:
    """Whether a client that had the active standby of a list begins to get an earlier member. A standby that is a host
    name stays the active member for as long as the client gets that name."""
    old_answer = before.answers[question].data
    new_answer = after.answers[question].data
    old = old_answer | before.resolve(question)
    new = new_answer | after.resolve(question)
    standbys = before.standbys(question.name, question.type)
    is_back = any(old & standby and (new - old) & earlier for standby, earlier in standbys)
    return is_back and old_answer != new_answer


def _is_in_use(question: Question, before: Scene, after: Scene) -> bool:
    name, type_, _ = question
    if type_ not in VERSIONS:
        return type_ == "MX" and (name, type_) in before.written
    return bool({(name, type_), (name, "CNAME")} & before.written) or name in before.targets & after.targets


def is_from_trial(group: Json) -> bool:
    return group["reason"]["code"].startswith("trial_")


def _is_true(key: str, group: Json, before: Scene, after: Scene, checked: Scene) -> bool:
    """A trial sends the checks that the write adds, so it also knows what they will find, and what follows."""
    if group["effect"] in ("not_steered", "uneven_ipv6"):
        return _is_bypassed(key, group["effect"], after)
    if _suffers(key, group["effect"], before, after, before.known_dead):
        return True
    dead = before.known_dead | after.known_dead
    scenes = (after, checked) if is_from_trial(group) else ()
    return any(_suffers(key, group["effect"], before, scene, dead) for scene in scenes)


def _is_bypassed(key: str, effect: str, scene: Scene) -> bool:
    """Whether the users of this IP version miss the steering of the other one."""
    name, type_ = key.split("/")
    own = scene.machines(name, type_)
    other = scene.machines(name, "A" if type_ == "AAAA" else "AAAA")
    if effect == "uneven_ipv6":
        return bool(own and other and other - own)
    return own is None and other is not None and any(record[:2] == (name, type_) for record in scene.records)


def _suffers(key: str, effect: str, before: Scene, after: Scene, dead: frozenset[str]) -> bool:
    """Whether the effect is true of any client. An operator who has forced a server up may be believed."""
    name, type_ = key.split("/")
    types = VERSIONS if type_ == "CNAME" else [type_]
    for question in before.answers.keys() & {Question(name, type_, line) for type_ in types for line in CLIENTS}:
        old = before.resolve(question)
        new = after.resolve(question)
        had_server = old - (dead - before.forced("up")) - before.taken_out
        effects = {
            "no_answer": old and not new,
            "no_server": had_server and not new - dead - after.taken_out,
            "dead_server": (new & dead) - old or (old - dead and new <= dead),
            "other_member": new and new != old and before.has_non_preemptive_list(name, type_),
        }
        if effects.get(effect):
            return True
    return False


def _broken_zones(before: Scene, after: Scene) -> list[str]:
    """The zones that resolvers stop validating, or begin to reject. The registrar has a signed parent's DS record."""
    if PARENT in before.signed and before.signed[PARENT] != after.signed.get(PARENT):
        return [PARENT]
    if PARENT not in after.signed or not (before.has_zone(CHILD) and after.has_zone(CHILD)):
        return []
    old = _delegation(before) if PARENT in before.signed else "insecure"
    return [CHILD] if (old, _delegation(after)) in LOST_VALIDATION else []


def _delegation(scene: Scene) -> str:
    """What a resolver that trusts the parent makes of the child zone."""
    published = scene.answers[Question(CHILD, "DS")].data
    if not published:
        return "insecure"
    return "secure" if scene.signed.get(CHILD) in published else "bogus"
