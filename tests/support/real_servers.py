"""Real servers as processes on loopback, and the monitors that the manual shows for them."""

import re
import shutil
import socket
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

import pytest
import trustme

from tests.support.ports import free_port
from tests.support.waiting import TIMEOUT, eventually
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.reading.read import read_texts

DOCS = Path(__file__).parents[2] / "docs"


def from_the_manual(name: str, page: str = "monitors.md") -> Monitor:
    """The monitor of this name in the examples of a page, with a timeout that a busy machine can meet."""
    blocks = re.findall(r"```yaml\n(monitors:.*?)```", (DOCS / page).read_text(), re.DOTALL)
    (block,) = [block for block in blocks if re.search(rf"name: {name}[,\n]", block)]
    (monitor,) = [parsed.document for parsed in read_texts([(page, block)]) if parsed.document.name == name]
    assert isinstance(monitor, Monitor)
    return monitor.model_copy(update={"timeout": 30})


def program(name: str) -> str:
    """The path of a program. Skips the test if it is not installed."""
    path = shutil.which(name) or shutil.which(name, path="/usr/sbin")
    if path is None:
        pytest.skip(f"{name} is not installed: run `make tools`")
    return path


@contextmanager
def running_server(command: Sequence[str], port: int, log: Path, address: str = "127.0.0.1") -> Iterator[None]:
    """A process that listens on this port during the block. Its output goes to `log`."""
    with log.open("w") as output, subprocess.Popen(command, stdout=output, stderr=output) as process:
        try:
            eventually(lambda: process.poll() is not None or _is_listening(address, port))
            assert process.poll() is None, log.read_text()
            yield
        finally:
            process.kill()
            process.wait(TIMEOUT)


def _is_listening(address: str, port: int) -> bool:
    """Looks at the kernel's table, because a connection would appear in the server's log."""
    local = f"{int.from_bytes(socket.inet_aton(address), 'little'):08X}:{port:04X}"
    return f"{local} 00000000:0000 0A" in Path("/proc/thread-self/net/tcp").read_text()


NGINX = """
daemon off;
master_process off;
pid {folder}/nginx.pid;
events {{}}
http {{
    access_log off;
    client_body_temp_path {folder}; proxy_temp_path {folder}; fastcgi_temp_path {folder};
    uwsgi_temp_path {folder}; scgi_temp_path {folder};
    server {{ listen 127.0.0.1:{port} ssl default_server; ssl_reject_handshake on; }}
    server {{
        listen 127.0.0.1:{port} ssl;
        server_name billing.internal;
        ssl_certificate {folder}/server.pem;
        ssl_certificate_key {folder}/server.pem;
        ssl_client_certificate {folder}/authority.pem;
        ssl_verify_client on;
        ssl_verify_depth 2;
        return 200 "$ssl_client_s_dn at $ssl_server_name";
    }}
}}
"""


@contextmanager
def running_nginx(authority: trustme.CA, folder: Path) -> Iterator[int]:
    """The port of a server that has only the TLS name billing.internal, and requires a client certificate."""
    port = free_port()
    authority.cert_pem.write_to_path(str(folder / "authority.pem"))
    authority.issue_cert("billing.internal").private_key_and_cert_chain_pem.write_to_path(str(folder / "server.pem"))
    (folder / "nginx.conf").write_text(NGINX.format(folder=folder, port=port))
    with running_server([program("nginx"), "-e", "stderr", "-c", str(folder / "nginx.conf")], port, folder / "log"):
        yield port
