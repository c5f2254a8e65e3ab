"""The command set, which changes single fields of an object."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import partial
from typing import Annotated, Any

import typer

from trunkline.cli.change_output import print_change, print_plan
from trunkline.cli.consent import Consent
from trunkline.cli.harm import confirm_harm
from trunkline.cli.kinds import keys_sharing_pools, kinds_only, name_after_kind, read_kind
from trunkline.cli.options import AllNodes, DryRun, Reason
from trunkline.cli.servers import single_key
from trunkline.cli.session import Session
from trunkline.client import Client, Fetched, Json
from trunkline.documents.editing.merge_patch import merge_monitor_patch
from trunkline.errors import DocumentError
lazy from trunkline.documents.reading.decode import SURROGATE
lazy from trunkline.documents.reading.yaml_text import plain_value, read_yaml

YAML_STARTS = ("[", "{", '"', "'")
"""A value that begins otherwise is one plain value, so that `#` and `: ` in a remark or a secret stay text."""

PATTERN_CHARACTERS = frozenset("*?[")


def set_fields(
    session: Session,
    consent: Consent,
    kind: Annotated[
        str, typer.Argument(help="settings, access_domain, pool, address, monitor …", autocompletion=kinds_only)
    ],
    name: Annotated[
        str,
        typer.Argument(
            help="Its name; global for the settings. For monitors also a pattern: '[a-m]*'.",
            autocompletion=name_after_kind,
        ),
    ],
    assignments: Annotated[
        list[str],
        typer.Argument(
            metavar="FIELD=VALUE…",
            help="Such as ttl=30, dns.nsid=true or 'alert_groups=[ops, night watch]'. null restores the default.",
        ),
    ],
    with_shared: Annotated[
        bool, typer.Option("--with-shared", help="Set ttl or fail_over_alone also for all names that share a pool.")
    ] = False,
    dry_run: DryRun = False,
    reason: Reason = "",
    wait: AllNodes = False,
) -> None:
    """Change single fields of an object. All other fields stay as they are.

    Values are written as in YAML. A dot leads to a nested field. A list is replaced as a whole. To change a server
    for all its names, use `trunkline server`.

    For example: trunkline set settings global dns.nsid=true --dry-run
    """
    client = session.client
    kind = read_kind(kind)
    if "=" in name and kind == "settings":
        raise typer.BadParameter("the name is missing: write trunkline set settings global FIELD=VALUE")
    patch = read_assignments(assignments)
    if with_shared:
        if kind != "access_domain" or patch.keys() - {"ttl", "fail_over_alone"} or None in patch.values():
            raise typer.BadParameter(
                "--with-shared sets only a TTL or fail_over_alone: trunkline set domain NAME ttl=30 --with-shared"
            )
        edit = {"keys": keys_sharing_pools(client, name), **patch}
        make_plan = partial(client.plan_edit, edit)
        write = partial(client.edit_many, edit)
    elif kind == "monitor" and (matching := _matching_monitors(client, name)):
        _require_common_fields(patch, matching.body)
        sections = {"monitors": [merge_monitor_patch(monitor, patch) for monitor in matching.body]}
        client.act_by_hand()
        make_plan = partial(client.plan, sections)
        write = partial(client.apply, sections, expected=matching.revision)
    else:
        key = single_key(client, kind, name, "set")
        make_plan = partial(client.plan_patch, kind, key, patch)
        write = partial(client.patch, kind, key, patch)
    if dry_run:
        print_plan(session, make_plan())
        return
    disables_name = kind == "access_domain" and patch == {"enabled": False}
    with confirm_harm(make_plan, consent, names_its_loss=disables_name) as confirmed:
        result = write(why=reason)
    print_change(session, result, wait, confirmed=confirmed)


def _matching_monitors(client: Client, pattern: str) -> Fetched[Sequence[Json]] | None:
    """The monitors whose names match a pattern of the shell, in any case. None if there are none, or if the text is no
    pattern but a name."""
    if PATTERN_CHARACTERS.isdisjoint(pattern):
        return None
    monitors = client.list("monitor")
    if any(monitor["name"] == pattern for monitor in monitors.body):
        return None
    matching = [monitor for monitor in monitors.body if fnmatchcase(monitor["name"].lower(), pattern.lower())]
    return replace(monitors, body=matching) if matching else None


def _require_common_fields(patch: Mapping[str, Json], monitors: Sequence[Json]) -> None:
    """Another protocol also resets fields, which only the node's change of a single monitor does."""
    if single := patch.keys() & {"name", "protocol"}:
        raise typer.BadParameter(f"a pattern cannot set the {min(single)}: give the name of one monitor")
    for field, value in patch.items():
        if value is None and not any(field in monitor for monitor in monitors):
            raise typer.BadParameter(f"these monitors have no field {field}: check the spelling")


def read_assignments(assignments: Sequence[str]) -> dict[str, Any]:
    """The JSON merge patch for arguments of the form FIELD=VALUE. Errors repeat no value: it may be a secret."""
    patch: dict[str, Any] = {}
    fields: list[str] = []
    for number, assignment in enumerate(assignments, start=1):
        field, equals_sign, text = assignment.partition("=")
        path = field.split(".")
        if not (equals_sign and all(path)):
            raise typer.BadParameter(
                f"change {number} is not FIELD=VALUE: write ttl=30, and put quotes around a value with spaces"
            )
        for earlier in fields:
            if f"{field}.".startswith(f"{earlier}.") or earlier.startswith(f"{field}."):
                raise typer.BadParameter(f"{min(field, earlier)} is set twice: leave one out")
        fields.append(field)
        parent = patch
        for step in path[:-1]:
            parent = parent.setdefault(step, {})
        parent[path[-1]] = _read_value(field, text)
    return patch


def _read_value(field: str, text: str) -> Any:
    if SURROGATE.search(field + text):
        raise typer.BadParameter("a change is not valid UTF-8: check the encoding of your terminal")
    if not text:  # often a variable of the shell that is not set
        raise typer.BadParameter(f"{field} has no value: to restore its default, write {field}=null")
    if not text.startswith(YAML_STARTS):
        value = plain_value(text)
    else:
        try:
            value = read_yaml(field, text)
        except DocumentError:
            raise typer.BadParameter(
                f"the value of {field} is not valid YAML: put the whole change in quotes, as in '{field}=[a, b]'"
            ) from None
    try:
        json.dumps(value, allow_nan=False)
    except ValueError:
        raise typer.BadParameter(f"the value of {field} has a number that is too large") from None
    return value
