"""Builds a running node from its parts. Only this module chooses the concrete store, prober and server."""

from __future__ import annotations

import socket
from functools import partial

import uvloop

from trunkline.alerts.attempt import sender
from trunkline.control.secondary.sources import known_addresses
from trunkline.control.tokens import local_secret
from trunkline.documents.ip_text import join_host_port
from trunkline.engine import Engine
from trunkline.line_tables.tables import LineTables
from trunkline.node.node import Node
from trunkline.node.state_file import is_backup
from trunkline.probes.host_query import HostResolver
from trunkline.probes.prober import NetworkProber
from trunkline.replication.mesh import Mesh
from trunkline.replication.replica_set import ReplicaSet
from trunkline.runtime.destinations import is_local, plain_http_warning
from trunkline.runtime.logs import log, set_up_logs
from trunkline.runtime.memory import tune_gc
from trunkline.runtime.threads import favor_event_loop
from trunkline.runtime.tls import Certificate
from trunkline.serve.console_process import console_running
from trunkline.serve.http import HttpSockets
from trunkline.serve.listening import InheritedSockets
from trunkline.serve.open_store import SNAPSHOT, STORE, TOKEN, connect, open_store
from trunkline.serve.options import AUTO
from trunkline.serve.server import Server, Share
from trunkline.serve.settings import Settings
from trunkline.serve.systemd import Systemd
from trunkline.serve.upgrade import ProcessChannel
from trunkline.serve.url_file import UrlFile, local_url
from trunkline.serve.xdp import XdpInterfaces
from trunkline.snapshot.server_options import ServerIdentity


def run(
    settings: Settings,
    engine: Engine,
    dns: tuple[tuple[str, int], ...],
    xdp: XdpInterfaces,
    http: socket.socket,
    https: socket.socket | None,
    metrics: socket.socket | None,
    systemd: Systemd,
    inherited: InheritedSockets | None,
    *,
    answering: bool,
) -> None:
    """Runs the node until it stops. `answering` says that the engine already answers from the saved snapshot."""
    set_up_logs(settings.log_format)
    tune_gc()
    favor_event_loop()
    if not settings.insecure and (warning := plain_http_warning((settings.follow, settings.advertise))):
        log.warning(warning)

    certificate = Certificate(settings.tls) if settings.tls else None
    sockets = HttpSockets(plain=http, secure=https, certificate=certificate, metrics=metrics)

    async def run_server() -> None:
        node = _create_node(settings, engine, takes_over=inherited is not None, answering=answering)
        node.dns = dns
        node.resolvers = settings.resolvers
        node.dns_proxy = tuple((bound.host, bound.port) for bound in engine.sockets(proxied=True))
        node.trusted_proxies = tuple(map(str, settings.dns_proxy.networks))
        node.known_addresses = known_addresses(settings.transfer_source, dns)
        url = local_url(http.getsockname())
        node.alerts.console_url = _console_url(settings)
        _log_xdp_modes(engine, xdp)
        _log_addresses(node, http, metrics, settings)
        old_process = await ProcessChannel.over(socket.socket(fileno=inherited.channel)) if inherited else None
        url_file = UrlFile(settings.state, url, inherited.url_lock if inherited else None)
        console = console_running(settings.console, url, settings.state, settings.log_format, settings.console_tls)
        async with url_file.written(), console:
            share = _share(settings, url)
            process = settings.process
            server = Server(node, sockets, systemd, url_file, share, settings.destinations, process, xdp)
            await server.run(old_process)

    uvloop.run(run_server())
    engine.stop()
    if dnstap := engine.dnstap_status():
        write_log = log.warning if dnstap.lost else log.info
        write_log(f"dnstap messages of this process: {dnstap.written} written, {dnstap.lost} lost")


def _create_node(settings: Settings, engine: Engine, *, takes_over: bool, answering: bool) -> Node:
    host = socket.gethostname()
    tables = LineTables(settings.state / "lines")
    is_alone = not (settings.follow or settings.store)  # a node that joins other nodes gets their line table
    if is_alone and not (settings.state / STORE).exists() and not (settings.state / "lines").exists():
        tables.begin_with_provinces()
    return Node(
        partial(open_store, settings),
        engine,
        tables,
        NetworkProber(settings.references, settings.destinations),
        settings.state / SNAPSHOT,
        settings.place,
        settings.checks_at_once,
        ServerIdentity(settings.hostname or host, settings.nsid or host),
        takes_over=takes_over,
        answering=answering,
        is_restored=is_alone and is_backup(settings.state / STORE),
        send_alert=sender(settings.destinations),
        resolve=HostResolver(settings.resolvers).resolve,
        destinations=settings.destinations,
    )


def _console_url(settings: Settings) -> str:
    """The URL at which users open the console of this node; empty if it has none."""
    if settings.console is None:
        return ""
    host, port = settings.console
    if host in ("0.0.0.0", "::"):
        host = socket.gethostname()
    scheme = "https" if settings.console_tls else "http"
    return f"{scheme}://{join_host_port(host, port)}"


def _share(settings: Settings, url: str) -> Share:
    """Chooses how the node shares its documents with other nodes: through etcd, or as a primary or replica.

    `url` is the node's URL for clients on this machine.
    """
    if settings.store:
        secret = local_secret(settings.state / TOKEN)
        return partial(Mesh, url=settings.advertise or url, secret=secret)
    return partial(
        ReplicaSet,
        follow=settings.follow,
        url=settings.advertise or _url_for_others(url, settings.follow),
        state=settings.state,
        secret=partial(local_secret, settings.state / TOKEN),
        connect=partial(connect, settings),
    )


def _url_for_others(url: str, follow: str) -> str:
    """The URL to announce to other nodes. Empty if `url` is a loopback URL, unless `follow` is on this machine too."""
    if is_local(url) and not is_local(follow):
        return ""
    return url


def _log_xdp_modes(engine: Engine, xdp: XdpInterfaces) -> None:
    for state in engine.xdp_states():
        message = f"AF_XDP is attached to {state.interface} in {state.mode} mode"
        if cause := xdp.fallbacks.get(state.interface):
            log.warning(f"{message}, because {cause}")
        else:
            log.info(message)


def _log_addresses(node: Node, http: socket.socket, metrics: socket.socket | None, settings: Settings) -> None:
    dns = ", ".join(join_host_port(host, port) for host, port in node.dns)
    for host, port in settings.dns:
        if host == AUTO and ("0.0.0.0", port) not in node.dns:
            log.warning(
                f"another program, such as systemd-resolved, has port {port} on one address: DNS listens on the other "
                "addresses of this machine; restart the node when they change"
            )
    if node.dns_proxy:
        addresses = ", ".join(join_host_port(host, port) for host, port in node.dns_proxy)
        log.info(f"PROXY protocol on {addresses}, from {', '.join(node.trusted_proxies)}")
    if metrics:
        log.info(f"metrics and health on {_address_of(metrics)}")
    log.info(f"DNS on {dns}; HTTP on {_address_of(http)}; state in {settings.state}")


def _address_of(listener: socket.socket) -> str:
    """The address and port of a socket, or the path of a Unix socket."""
    name = listener.getsockname()
    if isinstance(name, str):
        return name
    host, port, *_ = name
    return join_host_port(host, port)
