"""The monitor postgresql through PgBouncer and Pgpool-II."""

import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

import pytest
import trustme

from tests.checks.databases import HERE, PASSWORD, Postgresql, begin_postgresql_login, check, refusal
from tests.support.ports import free_port
from tests.support.postgres import OWNER, SUPERUSER, postgres
from tests.support.real_servers import program
from tests.support.waiting import TIMEOUT, eventually

pytestmark = [pytest.mark.anyio, pytest.mark.slow]

PGBOUNCER = """
[databases]
postgres = host=127.0.0.1 port={backend}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = {port}
unix_socket_dir =
auth_type = scram-sha-256
auth_file = users
pool_mode = transaction
max_client_conn = 2
client_tls_sslmode = allow
client_tls_cert_file = server.pem
client_tls_key_file = server.pem
"""

PGPOOL = """
backend_clustering_mode = 'streaming_replication'
listen_addresses = '127.0.0.1'
port = {port}
pcp_listen_addresses = ''
pcp_port = {port}
socket_dir = '{folder}'
unix_socket_directories = '{folder}'
pcp_socket_dir = '{folder}'
logdir = '{folder}'
pid_file_name = '{folder}/pgpool.pid'
num_init_children = 2
enable_pool_hba = on
pool_passwd = 'pool_passwd'
sr_check_user = 'postgres'
load_balance_mode = on
backend_hostname0 = '127.0.0.1'
backend_port0 = {primary}
backend_weight0 = 0
backend_hostname1 = '127.0.0.1'
backend_port1 = {standby}
backend_weight1 = 1
"""
"""All queries that may go to the standby do so."""


@pytest.fixture(scope="module")
def server(authority: trustme.CA, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Postgresql]:
    with ExitStack() as stack:
        yield Postgresql(tmp_path_factory.mktemp("pooled"), authority, stack)


@contextmanager
def running(server: Postgresql, ready: str, *command: str) -> Iterator[None]:
    """Runs a pooler as the owner of the database. Pgpool-II frees its shared memory only if it is asked to end."""
    log = server.folder / "pooler.log"
    with (
        log.open("w") as output,
        subprocess.Popen(command, user=OWNER, cwd=server.folder, stdout=output, stderr=output) as process,
    ):
        try:
            eventually(lambda: process.poll() is not None or ready in log.read_text())
            assert process.poll() is None, log.read_text()
            yield
        finally:
            process.terminate()
            process.wait(TIMEOUT)


@contextmanager
def pgbouncer(server: Postgresql, backend: int) -> Iterator[int]:
    port = free_port()
    (server.folder / "users").write_text(f'"checks" "{PASSWORD}"\n')
    (server.folder / "pgbouncer.ini").write_text(PGBOUNCER.format(port=port, backend=backend))
    with running(server, "process up", program("pgbouncer"), "pgbouncer.ini"):
        yield port


async def test_pgbouncer_passes_on_whether_its_database_accepts_writes(server: Postgresql) -> None:
    with pgbouncer(server, server.port) as port:
        for fields in ({}, server.tls):
            assert (await check("postgresql", port, **fields)).reason.code == "accepts_writes"
        assert "WARNING" not in (server.folder / "pooler.log").read_text()
    server.set_read_only(True)
    with pgbouncer(server, server.port) as port:
        seen = await check("postgresql", port)
    server.set_read_only(False)
    assert seen.is_standby


async def test_pgbouncer_refuses_a_wrong_account(server: Postgresql) -> None:
    with pgbouncer(server, server.port) as port:
        for fields in ({"password": "mistaken"}, {"user": "unknown"}, {"database": "missing"}):
            await refusal("postgresql", port, **fields)


async def test_a_pgbouncer_without_its_database_fails(server: Postgresql) -> None:
    with pgbouncer(server, free_port()) as port:
        for _ in range(2):  # it treats clients differently once it knows of the failure
            assert not (await check("postgresql", port, timeout=1)).ok


async def test_a_full_pgbouncer_fails(server: Postgresql) -> None:
    with pgbouncer(server, server.port) as port, ExitStack() as sessions:
        for _ in range(2):
            sessions.enter_context(begin_postgresql_login(port, "checks"))
        seen = await check("postgresql", port)
    assert not seen.ok
    assert "max_client_conn" in str(seen.reason)


async def test_pgpool_is_judged_by_its_primary(server: Postgresql) -> None:
    port = free_port()
    folder = server.folder
    server.server.sql("CREATE USER pooled PASSWORD 'secret'")
    with postgres(HERE, free_port()) as standby:
        source = f"host={HERE} port={server.port} user={SUPERUSER}"
        options = "--write-recovery-conf", "--no-sync", "--checkpoint=fast"
        standby.run("pg_basebackup", f"--dbname={source}", f"--pgdata={standby.data}", *options)
        standby.start()
        settings = PGPOOL.format(port=port, folder=folder, primary=server.port, standby=standby.port)
        (folder / "pgpool.conf").write_text(settings)
        (folder / "pool_hba.conf").write_text("host all all 127.0.0.0/8 scram-sha-256\n")
        (folder / "pool_passwd").write_text("pooled:TEXTsecret\n")
        (folder / "pool_passwd").chmod(0o666)
        (folder / "pcp.conf").touch()
        files = "-f", f"{folder}/pgpool.conf", "-a", f"{folder}/pool_hba.conf", "-F", f"{folder}/pcp.conf"
        with running(server, "successfully started", program("pgpool"), "-n", *files):
            for _ in range(3):
                seen = await check("postgresql", port, user="pooled", password="secret")
                assert seen.reason.code == "accepts_writes", seen.reason
            await refusal("postgresql", port, user="pooled", password="mistaken")
            await refusal("postgresql", port, user="unknown")
