"""Builds a running node from its parts. Only this module chooses the concrete store, prober and server."""

import asyncio
import socket
from collections.abc import Awaitable, Callable
from dataclasses import replace
from functools import partial
from ipaddress import ip_address

import uvloop

from trunkline.alerts.attempt import sender
from trunkline.api.app import create_app
from trunkline.api.parts import Parts
from trunkline.checks.host_query import HostResolver
from trunkline.checks.prober import NetworkProber
from trunkline.control.delegation.moves.watch import MoveWatch
from trunkline.control.delegation.watch import DelegationWatch
from trunkline.control.dns_client import DnsClient
from trunkline.control.dns_requests.dispatch import Dispatch
from trunkline.control.dns_requests.receive import DnsRequests
from trunkline.control.reminder import Reminder
from trunkline.control.sign_in.watch import ProviderWatch
from trunkline.control.tokens import local_secret
from trunkline.control.transfers.announce import Announcements
from trunkline.control.transfers.copy_watch import CopyWatch
from trunkline.control.transfers.drained_copies import DrainedCopies
from trunkline.control.transfers.follow import SecondaryZones
from trunkline.control.transfers.sources import known_addresses
from trunkline.documents.values.ip_text import join_host_port
from trunkline.engine import Engine
from trunkline.line_tables.tables import LineTables, begin_with_provinces
from trunkline.node.answers.former_table import keep_former_table
from trunkline.node.answers.state_file import is_backup
from trunkline.node.backups.backup import take_lines_of_backup
from trunkline.node.folder_token import FolderToken
from trunkline.node.loops.authority import AuthorityUpkeep
from trunkline.node.monitoring.reference_nodes import ReferenceNodes
from trunkline.node.network import Network
from trunkline.node.node import Node
from trunkline.replication.cluster import KnownNodes
from trunkline.replication.cluster_watch import ClusterWatch
from trunkline.replication.drain_watch import DrainWatch
from trunkline.replication.members import Members
from trunkline.replication.mesh import Mesh
from trunkline.replication.notified_zones import NotifiedZones
from trunkline.replication.replica_set import ReplicaSet
from trunkline.replication.rollout import Rollout
from trunkline.replication.unreplicated import report_saved_writes
from trunkline.results.problem_types import XDP_UNUSABLE
from trunkline.runtime.destinations import is_local, plain_http_warning
from trunkline.runtime.logs import log, set_up_logs
from trunkline.runtime.memory import tune_gc
from trunkline.runtime.signed_certificate import SignedCertificate
from trunkline.runtime.threads import favor_event_loop
from trunkline.runtime.tls import Certificate
from trunkline.serve.console_process import console_running
from trunkline.serve.http import HttpServer, HttpSockets
from trunkline.serve.listening import InheritedSockets
from trunkline.serve.open_store import SNAPSHOT, STORE, TOKEN, connect, open_store
from trunkline.serve.options import AUTO
from trunkline.serve.own_hosts import host_in, own_hosts
from trunkline.serve.server import Jobs, Server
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

    async def run_server() -> None:
        network = _network(settings, engine, dns)
        node = _create_node(settings, engine, network, takes_over=inherited is not None, answering=answering)
        sockets = _with_tls(HttpSockets(plain=http, secure=https, metrics=metrics), settings, node)
        url = local_url(http.getsockname())
        _log_xdp_modes(engine, xdp)
        _log_addresses(network, http, metrics, settings)
        old_process = await ProcessChannel.over(socket.socket(fileno=inherited.channel)) if inherited else None
        url_file = UrlFile(settings.state, url, inherited.url_lock if inherited else None)
        console = console_running(
            settings.console, url, settings.state, settings.log_format, settings.console_tls, settings.trusted_proxies
        )
        async with url_file.written(), console:
            parts = create_parts(node, settings.process)
            parts.members.upkeep.certificate = settings.tls.certificate if settings.tls else None
            jobs = _connect(parts, _share(settings, url, parts.members), xdp)
            http_server = HttpServer(create_app(parts), sockets, parts.stopping, settings.trusted_proxies)
            server = Server(node, http_server, sockets, jobs, systemd, url_file)
            await server.run(old_process)

    uvloop.run(run_server())
    engine.stop()
    if dnstap := engine.dnstap_status():
        write_log = log.warning if dnstap.lost else log.info
        write_log(f"dnstap messages of this process: {dnstap.written} written, {dnstap.lost} lost")


def _with_tls(sockets: HttpSockets, settings: Settings, node: Node) -> HttpSockets:
    """Adds the certificates: that of --tls-cert if there is one, and the one that the node signs itself."""
    signed = SignedCertificate(lambda: node.stored.authority, own_hosts(settings.https, settings.advertise))
    if settings.tls is None:
        return replace(sockets, tls=signed.listening_context())
    certificate = Certificate(settings.tls, host_in(settings.advertise), signed.current)
    return replace(sockets, tls=certificate.context, certificate=certificate)


def _network(settings: Settings, engine: Engine, dns: tuple[tuple[str, int], ...]) -> Network:
    return Network(
        destinations=settings.destinations,
        dns=dns,
        dns_proxy=tuple((bound.host, bound.port) for bound in engine.sockets(proxied=True)),
        trusted_proxies=tuple(map(str, settings.dns_proxy.networks)),
        source_addresses=tuple(known_addresses(settings.transfer_source, dns)),
        resolvers=tuple(settings.resolvers),
        console_url=_console_url(settings),
        https_url=settings.https_url,
        public_addresses=settings.public_addresses,
    )


def _create_node(settings: Settings, engine: Engine, network: Network, *, takes_over: bool, answering: bool) -> Node:
    host = socket.gethostname()
    has_backup = is_backup(settings.state / STORE)
    if has_backup:
        take_lines_of_backup(settings.state)
    is_alone = not (settings.follow or settings.store)  # a node that joins other nodes gets their line table
    if is_alone and not (settings.state / STORE).exists() and not (settings.state / "lines").exists():
        begin_with_provinces(settings.state / "lines")
    tables = LineTables(settings.state / "lines")
    keep_former_table(tables, settings.state / SNAPSHOT)
    prober = NetworkProber(settings.references, settings.destinations)
    folder_token = FolderToken()
    node = Node(
        partial(open_store, settings, folder_token),
        engine,
        tables,
        prober,
        settings.state / SNAPSHOT,
        network,
        settings.place,
        settings.checks_at_once,
        ServerIdentity(settings.hostname or host, settings.nsid or host),
        takes_over=takes_over,
        is_answering=answering,
        is_restored=is_alone and has_backup,
        send_alert=sender(settings.destinations),
        resolve=HostResolver(settings.resolvers).resolve,
        folder_token=folder_token,
    )
    node.monitoring.checks.scheduler.use_workers(prober)
    needs_authority = bool(settings.https) and not settings.tls
    node.loops.add(AuthorityUpkeep(node.storage.documents, settings.authority, is_needed=needs_authority))
    reference_nodes = ReferenceNodes(node.place)
    prober.reach.node_urls = lambda: reference_nodes.urls(node.allowed)
    return node


def create_parts(node: Node, process: str = "") -> Parts:
    """The parts that the API needs. None of them runs yet. `process` identifies this process; see Members."""
    members = Members(node, process)
    dns_client = DnsClient(node.network, lambda: members.url)
    return Parts(
        node=node,
        members=members,
        dns_client=dns_client,
        announcements=Announcements(lambda: node.published, node.change_feed, dns_client),
        delegations=DelegationWatch(node.storage.documents, node.state_folder, dns_client, node.send_status),
        provider_watch=ProviderWatch(node.storage.documents, node.network.destinations),
        stopping=asyncio.Event(),
    )


def _connect(parts: Parts, sharing: Mesh | ReplicaSet, xdp: XdpInterfaces) -> Jobs:
    """Gives the node its cluster and the loops of higher layers. Returns the jobs that run beside the node."""
    node = parts.node
    members = parts.members
    rollout = Rollout(node, members)
    drains = DrainWatch(members)
    node.join(KnownNodes(members, rollout, drains, sharing.meet_others))
    copy_watch = CopyWatch(node.storage.documents, lambda: node.published, node.monitoring.hosts, parts.dns_client)
    move_watch = MoveWatch(node.storage.documents, parts.dns_client, node.cluster.is_responsible)
    node.loops.add(copy_watch, move_watch, parts.delegations, parts.provider_watch, Reminder(node, members.present))
    node.loops.add(DrainedCopies(node, parts.dns_client))
    secondary_zones = SecondaryZones(node, parts.dns_client, members.is_alerting)
    notified = NotifiedZones(members, secondary_zones.notify, node.send_status)
    dns_requests = DnsRequests(node.engine, node.storage.documents, Dispatch(node, notified.notify))
    jobs: dict[str, Callable[[], Awaitable[None]]] = {
        "watch over other nodes": ClusterWatch(node, members).run,
        "check of new revisions": rollout.run,
        "watch over drains": drains.run,
        "watch over backups, the certificate and the load": members.upkeep.run,
        "zone transfers": secondary_zones.run,
        "NOTIFY to other servers": parts.announcements.run,
        "answers to NOTIFY": dns_requests.run,
        "exchange with other nodes": sharing.run,
        "search for unreplicated writes": partial(report_saved_writes, node.state_folder, node.problems),
    }
    if xdp.names:
        jobs["watch over interfaces"] = partial(xdp.follow, partial(node.problems.note, XDP_UNUSABLE))
    return jobs


def _console_url(settings: Settings) -> str:
    """The URL at which users open the console of this node; empty if other machines cannot open one."""
    if settings.console is None:
        return ""
    host, port = settings.console
    if ip_address(host).is_loopback:
        return ""
    if ip_address(host).is_unspecified:
        host = host_in(settings.https_url) or socket.gethostname()
    scheme = "https" if settings.console_tls else "http"
    return f"{scheme}://{join_host_port(host, port)}"


def _share(settings: Settings, url: str, members: Members) -> Mesh | ReplicaSet:
    """Chooses how the node shares its documents with other nodes: through etcd, or as a primary or replica.

    `url` is the node's URL for clients on this machine.
    """
    if settings.store:
        secret = local_secret(settings.state / TOKEN)
        return Mesh(members.node, members, url=settings.advertise or url, secret=secret, authority=settings.authority)
    return ReplicaSet(
        members.node,
        members,
        follow=settings.follow,
        url=settings.advertise or _url_for_others(url, settings.follow),
        state=settings.state,
        secret=partial(local_secret, settings.state / TOKEN),
        connect=partial(connect, settings),
        authority=settings.authority,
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


def _log_addresses(network: Network, http: socket.socket, metrics: socket.socket | None, settings: Settings) -> None:
    dns = ", ".join(join_host_port(host, port) for host, port in network.dns)
    for host, port in settings.dns:
        if host == AUTO and ("0.0.0.0", port) not in network.dns:
            log.warning(
                f"another program, such as systemd-resolved, has port {port} on one address: DNS listens on the other "
                "addresses of this machine; reload the node when it gets a new one"
            )
    if network.dns_proxy:
        addresses = ", ".join(join_host_port(host, port) for host, port in network.dns_proxy)
        log.info(f"PROXY protocol on {addresses}, from {', '.join(network.trusted_proxies)}")
    if settings.https and not settings.tls:
        log.info(f"HTTPS on {join_host_port(*settings.https)}, with a certificate of the installation's authority")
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
