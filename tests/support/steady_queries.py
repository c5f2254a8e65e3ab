"""Traffic that lasts as long as a test. A node counts the last minute, so it forgets a single burst in a slow test."""

import socket
import threading
from collections.abc import Iterator
from contextlib import contextmanager

import dns.edns
import dns.message

from tests.support.processes import Node


@contextmanager
def steady_queries(node: Node, name: str, *, client: str = "") -> Iterator[None]:
    """Sends ten queries a second, with `client` as client subnet if there is one."""
    subnet = [dns.edns.ECSOption(client, 32)] if client else None
    query = dns.message.make_query(name, "A", options=subnet).to_wire()
    has_ended = threading.Event()

    def send() -> None:
        with socket.socket(type=socket.SOCK_DGRAM) as sender:
            while not has_ended.wait(0.1):
                sender.sendto(query, (node.host, node.dns))

    thread = threading.Thread(target=send)
    thread.start()
    try:
        yield
    finally:
        has_ended.set()
        thread.join()
