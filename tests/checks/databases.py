"""Real databases with the account `checks`, which has no privileges, and a prober for their monitors."""

import shlex
import shutil
import socket
import subprocess
from abc import ABC, abstractmethod
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pymysql
import pytest
import trustme

from tests.checks.known_servers import MYSQL_OPTIONS, create_mariadb, mysql_program
from tests.support import given
from tests.support.ports import free_port
from tests.support.postgres import SUPERUSER, postgres
from tests.support.real_servers import program, running_server
from tests.support.waiting import TIMEOUT, eventually
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.database import DatabaseMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation

HERE = "127.0.0.1"
PASSWORD = " pässwörd 密码 "
TLS_NAME = "db.example.com"

SOURCE = "127.0.0.9"
"""MySQL keeps clients from this address in its host cache, unlike those from 127.0.0.1."""


def monitor_of(protocol: str, **fields: Any) -> DatabaseMonitor:
    usual = {"name": "db", "protocol": protocol, "user": "checks", "password": PASSWORD, "interval": 60, "timeout": 30}
    monitor = given.as_stored(Monitor, usual | fields)
    assert isinstance(monitor, DatabaseMonitor)
    return monitor


async def check(protocol: str, port: int, **fields: Any) -> Observation:
    return await NetworkProber().check(monitor_of(protocol, **fields), HERE, port)


async def refusal(protocol: str, port: int, **fields: Any) -> str:
    with pytest.raises(CannotProbe, match="refuses the login") as raised:
        await check(protocol, port, **fields)
    return str(raised.value)


def begin_postgresql_login(port: int, user: str) -> socket.socket:
    startup = b"\0\3\0\0user\0%s\0database\0postgres\0\0" % user.encode()
    session = socket.create_connection((HERE, port), TIMEOUT)
    session.sendall((4 + len(startup)).to_bytes(4) + startup)
    assert session.recv(1) == b"R"
    return session


class Database(ABC):
    """A server that offers TLS. The account `certified` also needs a client certificate."""

    protocol: str
    wrong_password: str
    too_many: str
    log: Path

    def __init__(self, folder: Path, authority: trustme.CA, stack: ExitStack) -> None:
        self.folder = folder
        self.port = free_port()
        self.tls_port = self.port
        self.is_running = False
        self._running = stack.enter_context(ExitStack())
        self.tls = {"tls": True, "tls_name": TLS_NAME, "ca_certificate": authority.cert_pem.bytes().decode()}
        self.certificate = folder / "server.pem"
        self.authority = folder / "authority.pem"
        authority.issue_cert(TLS_NAME).private_key_and_cert_chain_pem.write_to_path(self.certificate)
        authority.cert_pem.write_to_path(self.authority)

    async def check(self, **fields: Any) -> Observation:
        return await check(self.protocol, self.tls_port if fields.get("tls") else self.port, **fields)

    def start(self, *, tls: bool = True) -> None:
        self._start(tls)
        self.is_running = True

    def stop(self) -> None:
        self._running.close()
        self.is_running = False

    @abstractmethod
    def _start(self, tls: bool) -> None: ...

    @abstractmethod
    def set_read_only(self, is_on: bool) -> None: ...

    @abstractmethod
    def refused_logins(self) -> int: ...

    @abstractmethod
    def fill(self, sessions: ExitStack) -> None:
        """Uses all connections until `sessions` is closed."""


class Postgresql(Database):
    protocol = "postgresql"
    wrong_password = "password authentication failed"
    too_many = "connection slots are reserved"

    def __init__(self, folder: Path, authority: trustme.CA, stack: ExitStack) -> None:
        self.server = stack.enter_context(postgres(HERE, free_port()))
        super().__init__(self.server.folder, authority, stack)
        self.port = self.tls_port = self.server.port
        self.log = self.server.log
        self.certificate.chmod(0o600)
        owner = self.folder.stat()
        shutil.chown(self.certificate, owner.st_uid)
        self.server.create()
        self.server.allow(
            f"host all,replication {SUPERUSER} all trust",
            "hostssl all certified all scram-sha-256 clientcert=verify-ca",
            "host all checks,pooled all scram-sha-256",
        )
        self.start()
        self.server.sql(f"CREATE USER checks PASSWORD '{PASSWORD}'; CREATE USER certified PASSWORD '{PASSWORD}'")

    def _start(self, tls: bool) -> None:
        files = f"ssl_cert_file={self.certificate}", f"ssl_key_file={self.certificate}", f"ssl_ca_file={self.authority}"
        self.server.start(f"ssl={tls}", "max_connections=12", *files)
        self._running.callback(self.server.stop)

    def set_read_only(self, is_on: bool) -> None:
        self.server.sql(f"ALTER ROLE checks SET default_transaction_read_only = {is_on}")

    def refused_logins(self) -> int:
        return self.log.read_text().count(self.wrong_password)

    def fill(self, sessions: ExitStack) -> None:
        sessions.callback(self.stop)  # it frees its slots only some time after their clients have left
        for _ in range(10):
            session = sessions.enter_context(begin_postgresql_login(self.port, SUPERUSER))
            received = b""
            while not received.endswith(b"Z\0\0\0\5I"):
                received += session.recv(4096) or pytest.fail(f"the login has failed: {received!r}")


class Mysql(Database):
    """MySQL 8 or 9 with the plugin connection_control, or MariaDB if there is no `version`."""

    protocol = "mysql"
    wrong_password = "Access denied for user"
    too_many = "Too many connections"

    def __init__(self, folder: Path, authority: trustme.CA, stack: ExitStack, version: int | None = None) -> None:
        super().__init__(folder, authority, stack)
        self.log = folder / "log"
        self._version = version
        data = folder / "data"
        if version:
            small = "--innodb-redo-log-capacity=8M", "--skip-log-bin", "--innodb-doublewrite=OFF"
            self._command = [mysql_program(version), *MYSQL_OPTIONS, *small, f"--datadir={data}"]
            subprocess.run([*self._command, "--initialize-insecure"], check=True)
            self._command += ["--mysqlx=OFF", "--plugin-load-add=connection_control.so"]
        else:
            self._command = [program("mariadbd"), *MYSQL_OPTIONS, "--innodb-log-file-size=4M", f"--datadir={data}"]
            create_mariadb(data)
        (folder / "hosts").write_text(f"{HERE} localhost\n{SOURCE} node.example.com\n")
        self.start()
        self.sql(f"CREATE USER checks IDENTIFIED BY '{PASSWORD}'")
        self.sql(f"CREATE USER certified IDENTIFIED BY '{PASSWORD}' REQUIRE X509")

    def _start(self, tls: bool) -> None:
        mount = f'mount --bind {shlex.quote(str(self.folder))}/hosts /etc/hosts && exec "$@"'
        options = [f"--bind-address={HERE}", f"--port={self.port}", "--socket=socket", "--max-connections=10"]
        if tls:
            options += [f"--ssl-cert={self.certificate}", f"--ssl-key={self.certificate}", f"--ssl-ca={self.authority}"]
        else:
            options.append("--tls-version=" if self._version else "--skip-ssl")
        command = ["unshare", "--mount", "sh", "-c", mount, "sh", *self._command, *options]
        self._running.enter_context(running_server(command, self.port, self.log))
        eventually(lambda: "ready for connections" in self.log.read_text())
        self._root = self._running.enter_context(self._connect())

    def _connect(self) -> Any:
        return pymysql.connect(host=HERE, port=self.port, user="root", ssl_disabled=True, autocommit=True)

    def sql(self, statement: str) -> list[tuple[Any, ...]]:
        with self._root.cursor() as cursor:
            cursor.execute(statement)
            return list(cursor.fetchall())

    def counter(self, name: str) -> int:
        return int(self.sql(f"SHOW GLOBAL STATUS LIKE '{name}'")[0][1])

    def set_read_only(self, is_on: bool) -> None:
        self.sql(f"SET GLOBAL read_only = {int(is_on)}")

    def refused_logins(self) -> int:
        eventually(lambda: self.counter("Threads_connected") == 1)
        return self.counter("Aborted_connects")

    def fill(self, sessions: ExitStack) -> None:
        eventually(lambda: self.counter("Threads_connected") == 1)
        sessions.callback(eventually, lambda: self.counter("Threads_connected") == 1)
        for _ in range(10):
            sessions.enter_context(self._connect())


class Redis(Database):
    """The default user has the same password. It demands client certificates from all users or from none."""

    protocol = "redis"
    wrong_password = "WRONGPASS"
    too_many = "max number of clients"

    def __init__(self, folder: Path, authority: trustme.CA, stack: ExitStack) -> None:
        super().__init__(folder, authority, stack)
        self.tls_port = free_port()
        self.log = folder / "log"
        self.start()

    def _start(self, tls: bool) -> None:
        settings = {"bind": HERE, "port": self.port, "dir": self.folder, "requirepass": PASSWORD}
        if tls:
            settings |= {"tls-port": self.tls_port, "tls-auth-clients": "no", "tls-ca-cert-file": self.authority}
            settings |= {"tls-cert-file": self.certificate, "tls-key-file": self.certificate}
        options = [word for name, value in settings.items() for word in (f"--{name}", str(value))]
        self._running.enter_context(running_server([program("redis-server"), *options], self.port, self.log))
        self._root = self._running.enter_context(socket.create_connection((HERE, self.port), TIMEOUT))
        self.command("AUTH", PASSWORD)
        for user in ("checks", "certified"):
            self.command("ACL", "SETUSER", user, "on", f">{PASSWORD}", "+ping", "+info")

    def command(self, *words: str) -> str:
        arguments = "".join(f"${len(word.encode())}\r\n{word}\r\n" for word in words)
        self._root.sendall(f"*{len(words)}\r\n{arguments}".encode())
        reply = self._root.recv(65_536).decode()
        assert not reply.startswith("-"), reply
        return reply

    def set_read_only(self, is_on: bool) -> None:
        self.command("REPLICAOF", *((HERE, str(free_port())) if is_on else ("NO", "ONE")))

    def refused_logins(self) -> int:
        _, _, rest = self.command("INFO", "errorstats").partition("WRONGPASS:count=")
        return int(rest.split()[0]) if rest else 0

    def fill(self, sessions: ExitStack) -> None:
        self.command("CONFIG", "SET", "maxclients", "1")
        sessions.callback(self.command, "CONFIG", "SET", "maxclients", "100")
