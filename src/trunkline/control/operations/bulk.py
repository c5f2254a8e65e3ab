"""The change that edits many access domains in one write."""

from collections.abc import Sequence

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.operations.apply import require_document, still_referenced
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.editing.bulk_edit import BulkEdit, PoolReplacement, edited
from trunkline.documents.pool import Pool
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason

MAX_PROBLEMS = 10
"""The maximum number of problems in one error. A problem that many access domains share is listed only once."""


def edit_access_domains(keys: Sequence[str], edit: BulkEdit) -> ConfigChange:
    """Makes the same edit in these access domains.

    The change is refused with NotFound, with DocumentError, or with StillReferenced if the edit deletes a pool that
    other access domains use.
    """

    def derive(present: Config) -> Draft:
        if edit.pool:
            _require_pools(present, edit.pool)
        require_access_domains(present, keys)
        domains = list(edited((present.access_domains[key] for key in keys), edit))
        # Access domains that the edit leaves as they are get written too. The store then notices if another node has
        # changed them meanwhile.
        edited_keys = {domain.key for domain in domains}
        unchanged = [present.access_domains[key] for key in keys if key not in edited_keys]
        deleted = []
        if edit.pool and edit.pool.delete:
            after_edit = present.changed(domains, (), present.revision)
            _require_unused(after_edit, edit.pool.old)
            deleted.append((Pool.kind, edit.pool.old))
        return Draft(put=domains, deleted=deleted, carried_over=unchanged, refusal=_refusal)

    return ConfigChange(derive)


def require_access_domains(config: Config, keys: Sequence[str]) -> None:
    """Raises NotFound for the first key that does not exist."""
    for key in keys:
        require_document(config, (AccessDomain.kind, key))


def _require_pools(config: Config, replacement: PoolReplacement) -> None:
    for field, name in (("old", replacement.old), ("new", replacement.new)):
        if name is not None and name not in config.pools:
            raise DocumentError([Problem("", f"pool.{field}", Reason("not_found", kind=Pool.kind, name=name))])


def _require_unused(config: Config, pool_name: str) -> None:
    if referrers := config.referrers(Pool.kind, pool_name):
        raise still_referenced(config, (Pool.kind, pool_name), sorted(referrers))


def _refusal(problems: Sequence[Problem]) -> DocumentError:
    distinct_problems: dict[tuple[str, Reason], Problem] = {}
    for problem in problems:
        distinct_problems.setdefault((problem.field, problem.reason), problem)
    return DocumentError(list(distinct_problems.values())[:MAX_PROBLEMS])
