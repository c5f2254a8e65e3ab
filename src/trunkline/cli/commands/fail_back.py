"""The command fail-back: moves a name back from its standby."""

from functools import partial
from typing import Annotated

import typer

from trunkline.cli.change_output import brief_warnings, changed_answers, effect_of, print_change, print_plan
from trunkline.cli.consent import Consent
from trunkline.cli.harm import confirm_harm
from trunkline.cli.options import AllNodes, DryRun, Reason
from trunkline.cli.output import Output
from trunkline.cli.session import Session
lazy from trunkline.results.documents import ApplyResult


def fail_back(
    session: Session,
    consent: Consent,
    name: Annotated[str, typer.Argument(help="The domain name.")],
    *,
    to: Annotated[
        str | None,
        typer.Option(
            metavar="MEMBER",
            help="A pool, address or server; the active one confirms a failover. Default: the first member.",
        ),
    ] = None,
    dry_run: DryRun = False,
    reason: Reason = "",
    wait: AllNodes = False,
) -> None:
    """Move a name back from its standby, together with all names that have the same pools.

    First make sure that the server has all data and accepts writes, and that the standby accepts none.

    For example: trunkline fail-back db.example.com
    """
    make_plan = partial(session.client.plan_fail_back, name, to=to)
    plan = make_plan()
    if dry_run:
        print_plan(session, plan)
        return

    def render(result: ApplyResult) -> Output:
        yield from brief_warnings(result.further_warnings)
        yield from changed_answers(plan.answers, list_all=False)
        yield f"revision {result.revision}: {effect_of(result)}"

    with confirm_harm(make_plan, consent, first=plan) as confirmed:
        result = session.client.fail_back(name, to=to, why=reason)
    print_change(session, result, wait, render, confirmed)
