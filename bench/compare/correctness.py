"""Checks the answers and scopes of twenty thousand queries against the expected ones."""

from collections.abc import Sequence
from dataclasses import dataclass

from compare.queries import LOCALHOST, Reply, ask_all
from compare.workload import Question, Workload

SAMPLE = 20_000


@dataclass(frozen=True, slots=True)
class Correctness:
    """Counts over `asked` queries of one type.

    `silent`: no response. `unsafe`: some clients within the scope are on another line, and would get a wrong answer
    from a cache. `longer`: the scope is safe but longer than needed, so caches can use the answer for fewer clients.
    An answer without the option is valid for all clients (RFC 7871 section 7.3), so it counts as scope 0.
    """

    asked: int
    silent: int
    wrong: int
    unsafe: int
    longer: int


def check_answers(
    workload: Workload, query_type: str, port: int, sample: int = SAMPLE, host: str = LOCALHOST
) -> Correctness:
    """Queries the server at that port."""
    questions = workload.questions(query_type, sample)
    return correctness_of(workload, questions, ask_all(port, questions, host), scoped=query_type == "ecs")


def correctness_of(
    workload: Workload, questions: Sequence[Question], replies: Sequence[Reply | None], scoped: bool
) -> Correctness:
    """Compares the replies (None: no response) with the expected answers; `scoped`: also the scopes."""
    answered = [(question, reply) for question, reply in zip(questions, replies, strict=True) if reply]
    wrong = sum(reply.only != workload.answer(question) for question, reply in answered)
    scopes = [(int(question.client), reply.scope or 0) for question, reply in answered if scoped]
    safe = [(client, scope) for client, scope in scopes if workload.networks.safe(client, scope)]
    longer = sum(scope > workload.networks.shortest_scope(client) for client, scope in safe)
    return Correctness(len(questions), len(questions) - len(answered), wrong, len(scopes) - len(safe), longer)
