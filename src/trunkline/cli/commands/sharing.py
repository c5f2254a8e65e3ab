"""The commands share and unshare, which change whether a name has checks of its own."""

from functools import partial
from itertools import chain
from typing import Annotated

import typer
from rich.text import Text

from trunkline.cli.change_output import effect_of, print_change, print_plan, render_applied, render_price
from trunkline.cli.consent import Consent
from trunkline.cli.harm import confirm_harm, previewing, print_harm
from trunkline.cli.options import DryRun, Reason
from trunkline.cli.output import Output, count
from trunkline.cli.session import Session
lazy from trunkline.results.documents import ApplyResult, Plan


def share(
    session: Session,
    consent: Consent,
    pools_of: Annotated[str, typer.Option(metavar="NAME", help="The name whose pools and checks remain.")],
    names: Annotated[
        list[str] | None, typer.Argument(metavar="[NAME]…", help="The names with copies; default: all on its servers.")
    ] = None,
    drop_checks: Annotated[
        bool, typer.Option("--drop-checks", help="Also if the checks of the given names are different.")
    ] = False,
    dry_run: DryRun = False,
    reason: Reason = "",
) -> None:
    """Let names use the pools and checks of another name, and delete their copies. No answer changes.

    A name whose copies differ is left as it is. `trunkline unshare` gives a name its own checks again.

    For example: trunkline share --pools-of www.example.com --dry-run
    """
    make_plan = partial(session.client.plan_share, pools_of, names or (), drop_checks=drop_checks)
    if dry_run:
        plan = make_plan()
        print_harm(plan.harm)
        summary = f"compared with revision {plan.revision}: {count(len(plan.answers), 'steered answer')} would change"
        session.print(plan, _render(plan, summary))
        return
    with confirm_harm(make_plan, consent) as confirmed:
        result = session.client.share(pools_of, names or (), drop_checks=drop_checks, why=reason)
    summary = f"revision {result.revision}: {effect_of(result) if result.documents else 'no changes'}"
    print_change(session, result, False, lambda written: _render(written, summary), confirmed)


def _render(result: ApplyResult | Plan, summary: str) -> Output:
    """Lists the names, because twenty of them have 300 objects."""
    names = sorted({change.key.rpartition("/")[0] for change in result.documents if change.kind == "access_domain"})
    if names:
        deleted = sum(change.what == "deleted" for change in result.documents)
        yield Text(f"~ shared pools for {count(len(names), 'name')}: {', '.join(names)}")
        if deleted:
            yield Text(f"- {count(deleted, 'object')} that no other name uses")
    yield from (Text(f"warning: {warning}", "yellow") for warning in result.further_warnings)
    yield Text(summary)


def unshare(
    session: Session,
    consent: Consent,
    name: Annotated[str, typer.Argument(help="A name that shares its pools.")],
    path: Annotated[str | None, typer.Option(help="The path to check; default: that of the shared check.")] = None,
    dry_run: DryRun = False,
    reason: Reason = "",
) -> None:
    """Give a name its own checks, so that it leaves a server sooner if only this name fails there.

    It gets copies of its pools, addresses and monitors, with their drains and maintenance.

    For example: trunkline unshare pay.example.com --path /health
    """
    make_plan = partial(session.client.plan_unshare, name, path=path)
    with previewing(consent, dry_run=dry_run):
        plan = make_plan()
    if dry_run:
        print_plan(session, plan)
        return
    with confirm_harm(make_plan, consent, first=plan) as confirmed:
        result = session.client.unshare(name, path=path, why=reason)
    print_change(session, result, False, lambda written: chain(render_price(plan), render_applied(written)), confirmed)
