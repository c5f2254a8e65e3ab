"""Real databases and a mail server on their usual ports. Each wants a password, and can begin to refuse its clients."""

import shlex
import shutil
import signal
import socket
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pytest

from tests.support.postgres import SUPERUSER, postgres
from tests.support.real_servers import program, running_server
from tests.support.waiting import TIMEOUT

Refuse = Callable[[], object]
"""Makes the server refuse new clients, while its port stays open."""

MAX_CONNECT_ERRORS = 5

MYSQL_USER = "CREATE USER IF NOT EXISTS app@'%' IDENTIFIED BY 'secret';\n"
MYSQL_OPTIONS = ("--no-defaults", "--user=root", "--innodb-flush-method=nosync", "--innodb-buffer-pool-size=16M")


@contextmanager
def postgresql(address: str, folder: Path) -> Iterator[Refuse]:
    with postgres(address, 5432) as server, socket.socket() as session:
        server.create()
        server.allow(f"host all {SUPERUSER} all trust", "host all all all scram-sha-256")
        server.start()

        def shut_down_after_last_session() -> None:
            startup = b"\0\3\0\0user\0%s\0\0" % SUPERUSER.encode()
            session.connect((address, 5432))
            session.sendall((4 + len(startup)).to_bytes(4) + startup)
            assert session.recv(1) == b"R"
            assert server.process
            server.process.send_signal(signal.SIGTERM)

        yield shut_down_after_last_session


def create_mariadb(data: Path) -> None:
    data.mkdir()
    scripts = (Path(f"/usr/share/mysql/mysql_system_{name}.sql").read_text() for name in ("tables", "tables_data"))
    sql = "CREATE DATABASE mysql;\nUSE mysql;\nSET @auth_root_socket=NULL;\n" + "".join(scripts)
    command = [program("mariadbd"), *MYSQL_OPTIONS, "--innodb-log-file-size=4M"]
    subprocess.run([*command, "--bootstrap", f"--datadir={data}"], input=sql, text=True, check=True)


@contextmanager
def mariadb(address: str, folder: Path) -> Iterator[Refuse]:
    command = [program("mariadbd"), *MYSQL_OPTIONS, "--innodb-log-file-size=4M"]
    with _like_mysql(command, create_mariadb, address, folder) as refuse:
        yield refuse


def mysql_program(version: int) -> str:
    """The path of the server. Skips the test if it is not installed."""
    path = Path(f"/usr/local/lib/trunkline-tests/mysql-{version}/bin/mysqld")
    if not path.exists():
        pytest.skip(f"MySQL {version} is not installed: run `make tools` with micromamba")
    return str(path)


@contextmanager
def mysql(version: int, address: str, folder: Path) -> Iterator[Refuse]:
    path = mysql_program(version)
    command = [path, *MYSQL_OPTIONS, "--innodb-redo-log-capacity=8M", "--skip-log-bin", "--performance-schema=OFF"]

    def create(data: Path) -> None:
        subprocess.run([*command, "--initialize-insecure", f"--datadir={data}"], check=True)

    with _like_mysql([*command, "--mysqlx=OFF"], create, address, folder) as refuse:
        yield refuse


@contextmanager
def _like_mysql(command: list[str], create: Callable[[Path], None], address: str, folder: Path) -> Iterator[Refuse]:
    """The server blocks only hosts whose names it has found, so it gets a file of hosts. Servers in one `folder` begin
    with the same data."""
    empty = folder / "empty"
    if not empty.exists():
        create(empty)
    data = shutil.copytree(empty, folder / address)
    (data / "hosts").write_text(f"{address} node.example.com\n")
    (data / "users.sql").write_text(MYSQL_USER)
    with_hosts = [
        "unshare",
        "--mount",
        "sh",
        "-c",
        f'mount --bind {shlex.quote(str(data))}/hosts /etc/hosts && exec "$@"',
    ]
    options = [f"--datadir={data}", f"--bind-address={address}", "--socket=socket", f"--init-file={data}/users.sql"]
    limits = ["--max-connections=10", "--connect-timeout=600", f"--max-connect-errors={MAX_CONNECT_ERRORS}"]
    started = [*with_hosts, "sh", *command, *options, *limits]
    with running_server(started, 3306, data / "output", address), ExitStack() as sessions:

        def open_session() -> socket.socket:
            return sessions.enter_context(socket.create_connection((address, 3306), TIMEOUT))

        def use_all_connections() -> None:
            held = 0
            while held <= 10:  # one more than the limit, which is kept for an administrator
                held += b"Too many connections" not in open_session().recv(1000)

        with open_session() as first:
            assert first.recv(1), "the port opens before the server is ready"
        yield use_all_connections


@contextmanager
def redis(address: str, folder: Path) -> Iterator[Refuse]:
    command = [program("redis-server"), "--bind", address, "--dir", str(folder), "--requirepass", "secret"]
    with running_server(command, 6379, folder / f"{address}.log", address), socket.socket() as session:

        def allow_only_one_client() -> None:
            session.connect((address, 6379))
            session.sendall(b"AUTH secret\r\nCONFIG SET maxclients 1\r\n")

        yield allow_only_one_client


EXIM = """
primary_hostname = mail.example.com
local_interfaces = {address}
daemon_smtp_ports = 25 : 465
tls_on_connect_ports = 465
spool_directory = {folder}
log_file_path = {folder}/%s.log
pid_file_path = {folder}/pid
keep_environment =
host_lookup =
rfc1413_hosts =
log_selector = +smtp_connection
smtp_banner = mail.example.com ESMTP\\nthe last line
smtp_accept_max = 0
smtp_connect_backlog = 100
acl_smtp_rcpt = deny
acl_smtp_connect = connect
begin acl
connect:
  defer condition = ${{if exists{{{folder}/busy}}}}
        message = 421 not now
  accept delay = {delay}s
"""
"""A mail server without routers, which cannot deliver anything, and makes no lookups."""


@contextmanager
def running_exim(address: str, delay: int = 0) -> Iterator[Path]:
    """Its folder. Exim changes to a user of its own, who cannot enter the folders of pytest."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        folder.chmod(0o777)
        configuration = folder / "exim.conf"
        configuration.write_text(EXIM.format(address=address, folder=folder, delay=delay))
        with running_server([program("exim4"), "-C", str(configuration), "-bdf"], 25, folder / "output", address):
            yield folder


@contextmanager
def exim(address: str, folder: Path) -> Iterator[Refuse]:
    with running_exim(address) as own_folder:
        yield (own_folder / "busy").touch
