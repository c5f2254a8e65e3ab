"""The start options that `trunkline join` or `trunkline listen` has saved for a node."""

import os
from collections.abc import Collection, Mapping
from typing import Any

from trunkline.documents.role import MemberRole
from trunkline.errors import Conflict
from trunkline.reasons.reason import Reason
from trunkline.runtime.member_file import MEMBER_TOKEN, read_member
from trunkline.serve.options import FOLLOW_TOKEN


def with_saved_options(options: Mapping[str, Any], given_names: Collection[str]) -> dict[str, Any]:
    """The options of `serve`, with saved values for those that the user has not given.

    Raises Conflict for the folder of an agent, and StoreUnreadable if the saved options are damaged.
    """
    state = options["state"]
    member = read_member(state)
    if member is None:
        return dict(options)
    if member.role is MemberRole.AGENT:
        raise Conflict(Reason("folder_of_agent", folder=str(state), name=member.name))
    saved = {**member.options, "place": member.name or None}
    if FOLLOW_TOKEN not in os.environ:
        saved["follow_token_file"] = state / MEMBER_TOKEN
    if options["store"]:  # the node has moved to etcd
        saved["follow"] = ""
    return {name: value if name in given_names else saved.get(name, value) for name, value in options.items()}
