"""Plans and writes a draft. Canvas, forms and zones all do it here, so they all keep the changes of others, and a new
document never replaces one."""

from collections.abc import Iterable, Mapping, Sequence
from functools import partial

from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.drafts.draft import Draft
from trunkline.console.drafts.summary import conflict_text
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import field_error
from trunkline.console.previews.confirm import Proposal, confirm_proposals
from trunkline.console.previews.harm import confirm_harm
from trunkline.documents.editing.differences import body_changes
from trunkline.documents.field_change import FieldChange
from trunkline.errors import Conflict, DocumentError, Forbidden
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult

MAX_ATTEMPTS = 5
"""How often a draft is planned while others keep changing its documents."""

MAX_DESCRIBED = 5
"""The most documents whose conflicts are described, and the most writes of each that are searched for the author."""


class DraftConflict(Conflict):
    """Others have changed the same fields as the draft. `state` has their versions."""

    def __init__(self, text: str, state: ConsoleState) -> None:
        super().__init__(Reason("text", text=text))
        self.state = state


async def plan_draft(ctx: PageContext, draft: Draft) -> Proposal:
    """Merges the draft with what others have written, and plans it. Raises DraftConflict and other TrunklineErrors."""
    try:
        state = await ctx.read_documents(draft.changes)
    except Forbidden:  # the node says that only of a document that exists
        if [change.before for change in draft.changes.values()] == [None]:
            raise name_in_use(ctx.t, *draft.changes) from None
        raise
    for _ in range(MAX_ATTEMPTS):
        if taken := draft.taken_names(state):
            raise name_in_use(ctx.t, taken[0])
        if conflicts := draft.conflicts(state):
            raise DraftConflict(await describe_conflicts(ctx, conflicts), state)
        merged = draft.rebased_on(state)
        plan = await ctx.call(ctx.client.plan, merged.documents())
        # The plan would take back what was written between the reading and the planning.
        state = await ctx.read_documents(draft.changes)
        if all(state.documents.get(id) == change.before for id, change in merged.changes.items()):
            return Proposal.of_call(ctx, plan, partial(ctx.client.apply, merged.documents()))
    raise Conflict(Reason("preview_outdated"))


async def review_draft(ctx: PageContext, draft: Draft, reason: str = "") -> ApplyResult | None:
    """Shows a preview, and writes the draft if the user agrees. Raises TrunklineError."""
    return await confirm_proposals(ctx, partial(plan_draft, ctx, draft), reason)


async def write_draft(ctx: PageContext, draft: Draft, reason: str, action: str) -> ApplyResult | None:
    """Writes a draft without a preview. Harm must be confirmed, with a button labelled `action`; the result is None if
    it is not. Raises TrunklineError."""
    proposal = await plan_draft(ctx, draft)
    return await proposal.write(reason) if await confirm_harm(ctx.t, proposal.plan.harm, action) else None


def name_in_use(t: Translator, id: DocumentId) -> DocumentError:
    """The error for a new document whose name another has."""
    name = id.key.rpartition("/")[0] or id.key
    return field_error("name", t("The name {name} is already in use.", name=name))


async def describe_conflicts(ctx: PageContext, conflicts: Mapping[DocumentId, Sequence[FieldChange]]) -> str:
    """Says who has changed each field in conflict, and gives both values. Raises TrunklineError."""
    sentences = []
    for id, changes in list(conflicts.items())[:MAX_DESCRIBED]:
        author = await _author(ctx, id, [change.field for change in changes])
        sentences.append(conflict_text(ctx.t, id, changes, author))
    return " ".join(sentences)


async def after_renamings(ctx: PageContext, draft: Draft, state: ConsoleState) -> Draft:
    """The draft with the new names of the objects that others have renamed. Raises TrunklineError."""
    for id in list(draft.conflicts(state))[:MAX_DESCRIBED]:
        for write in reversed(await ctx.call(ctx.client.history, *id, limit=MAX_DESCRIBED)):
            if write.renamed and DocumentId(write.renamed.kind, write.renamed.before) not in state.documents:
                draft = draft.after_renaming(write.renamed)
    return draft


async def _author(ctx: PageContext, id: DocumentId, fields: Iterable[str]) -> str:
    """Who last changed one of these fields, or a part of it, or else the document."""
    writes = await ctx.call(ctx.client.history, *id, limit=MAX_DESCRIBED)
    paths = [f"{field}." for field in fields]
    for write in writes:
        for recorded in (change for change in write.changes if (change.kind, change.key) == id):
            changes = await ctx.call(body_changes, id.kind, recorded.before, recorded.after)
            written = [f"{change.field}." for change in changes]
            if any(one.startswith(other) or other.startswith(one) for one in paths for other in written):
                return write.by
    return writes[0].by if writes else ctx.t("Another user")
