"""Changes the configuration of a node in the same process, as the routes of the API do."""

from dataclasses import replace

from tests.support.given import ANN
from trunkline.control import dnssec, internal_documents, tokens
from trunkline.control.change import NO_PRECONDITION, Precondition
from trunkline.control.operations import apply as applying
from trunkline.control.operations import rename as renaming
from trunkline.control.operations import rollback as restoring
from trunkline.control.operations import undo as undoing
from trunkline.control.writes import plan as planning
from trunkline.control.writes.submit import submit
from trunkline.documents.role import Role


async def request(node, change, precondition=NO_PRECONDITION, *, by=ANN, why="", idempotency_key=None):
    change = replace(change, reason=why or change.reason, expected=precondition, idempotency_key=idempotency_key)
    return await submit(node, change, by)


def object_at(key, revision):
    return NO_PRECONDITION if revision is None else Precondition(key=key, object_revision=revision)


async def apply(node, documents, *, prune=False, expected=None, **caller):
    change = applying.apply(await applying.parse_large_zones(documents, node.stored), prune=prune)
    return await request(node, change, Precondition(store_revision=expected), **caller)


async def put(node, document, *, expected=None, **caller):
    change = applying.apply(await applying.parse_large_zones([document], node.stored))
    return await request(node, change, object_at((document.kind, document.key), expected), **caller)


async def delete(node, kind, name, *, expected=None, **caller):
    return await request(node, applying.delete(kind, name), object_at((kind, name), expected), **caller)


async def rename(node, key, new, **caller):
    return await request(node, renaming.rename(key, new), **caller)


async def rollback(node, revision, *, expected=None, **caller):
    change = await restoring.rollback(node, revision)
    return await request(node, change, Precondition(store_revision=expected), **caller)


async def undo(node, revision, **caller):
    return await request(node, await undoing.undo(node, revision), **caller)


async def plan(node, documents, *, prune=False):
    return await planning.plan(node, applying.apply(documents, prune=prune), ANN)


async def plan_rollback(node, revision):
    return await planning.plan(node, await restoring.rollback(node, revision), ANN)


async def plan_rename(node, key, new):
    return await renaming.plan_rename(node, key, new, ANN)


async def create_token(node, name, **fields):
    """Returns the secret."""
    secret = tokens.new_secret()
    await request(node, tokens.create_token(name, secret, role=Role.ADMIN, **fields))
    return secret


async def release_brake(node, **caller):
    return (await request(node, internal_documents.release_brake(node.answers.publisher), **caller)).revision


async def rotate_cookie_secret(node, **caller):
    return (await request(node, internal_documents.rotate_cookie_secret(), **caller)).revision


async def roll_key(node, name, **caller):
    return (await request(node, dnssec.roll_key(name), **caller)).revision


async def retire_old_key(node, name, lookup, **caller):
    retirement = await dnssec.retire_old_key(node.stored, node.stored.zones[name], lookup)
    if retirement.change:
        await request(node, retirement.change, **caller)
    return retirement
