"""Reads, creates and replaces the installation's certificate authority."""

import time

from trunkline.authority import key_hash
from trunkline.control.change import ConfigChange, Draft
from trunkline.control.roles import Principal
from trunkline.control.writes.submit import submit
from trunkline.documents.config import Config
from trunkline.documents.node_documents import Authority
from trunkline.errors import NotFound, StoreUnreadable
from trunkline.node.loops.authority import new_authority
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.security import AuthorityStatus


def authority_status(node: Node) -> AuthorityStatus:
    """The public part of the authority. Raises NotFound if there is none."""
    if not node.storage.documents.has_documents:
        raise StoreUnreadable(Reason("documents_not_read", cause=node.reason))
    authority = _required(node.stored)
    return AuthorityStatus(f"{authority.certificate}\n", key_hash(authority.certificate), authority.made)


async def ensure_authority(node: Node, principal: Principal) -> Authority:
    """The stored authority. If there is none yet, it is created in the name of the principal, who must be an admin."""

    def derive(present: Config) -> Draft:
        return Draft() if present.authority else Draft(put=[new_authority(time.time())])

    if node.stored.authority is None:
        await submit(node, ConfigChange(derive, reason=str(Reason("change_authority")), revision_only=True), principal)
    return _required(node.stored)


def replace_authority() -> ConfigChange:
    """Gives the installation a new authority. Each member stops trusting the former one when it learns of the new."""

    def derive(present: Config) -> Draft:
        return Draft(put=[new_authority(time.time(), _required(present))])

    return ConfigChange(derive)


def _required(config: Config) -> Authority:
    if config.authority is None:
        raise NotFound(Reason("no_authority"))
    return config.authority
