"""Whether a node takes a token. A node that has not read its configuration neither accepts nor refuses one."""

import httpx

from tests.support.processes import Node


def url_of(node: Node) -> str:
    return f"http://127.0.0.1:{node.http}"


def accepts(node: Node, secret: str) -> bool:
    return _status(node, secret) == httpx.codes.OK


def refuses(node: Node, secret: str) -> bool:
    return _status(node, secret) == httpx.codes.UNAUTHORIZED


def _status(node: Node, secret: str) -> int:
    headers = {"Authorization": f"Bearer {secret}"}
    return httpx.get(f"{url_of(node)}/v1/me", headers=headers, trust_env=False, timeout=None).status_code
