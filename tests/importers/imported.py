"""Imports an export in this process, and says what a node would answer with the result."""

from collections import defaultdict
from dataclasses import dataclass
from functools import cached_property
from ipaddress import ip_address, ip_network
from itertools import product
from math import prod

from dns.rdatatype import from_text as type_from_text

from trunkline.cli.commands.export import documents_to_yaml
from trunkline.documents.values.dns_name import parse_name
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.health.address_status import address_status
from trunkline.health.availability import Availability, pool_status
from trunkline.health.observation import Task
from trunkline.health.resolution import HostResult, Resolution, Resolutions
from trunkline.health.verdict import Verdict
from trunkline.importers.command import default_check, read_export
from trunkline.importers.export import ExportFile
from trunkline.importers.result import Result, result_of
from trunkline.lines.catalogue import chain
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
from trunkline.steering.choice import Draw
from trunkline.steering.choose import choose, configured_lines

UP = Verdict(TaskState.OK, text("connected"))
DOWN = Verdict(TaskState.ALERT, text("connection refused"))
RESOLVED = Resolution((("default", HostResult(("203.0.113.1",), 60)),))
NO_ANSWER = {frozenset(): 1.0}


def imported(source, files, zones=(), nameservers=("ns1.example.net",), monitor=""):
    """`files` has texts or bytes by file name."""
    contents = [ExportFile(name, data.encode() if isinstance(data, str) else data) for name, data in files.items()]
    result = Imported(result_of(read_export(source, contents, zones, default_check(monitor)), nameservers))
    assert "internal error" not in result.messages, result.messages
    return result


def same_answers(ours, theirs, tolerance=0.011):
    """Whether two results of `Imported.answers` have the same answers, with shares that differ by about a point."""
    return ours.keys() == theirs.keys() and all(abs(ours[answer] - theirs[answer]) <= tolerance for answer in ours)


@dataclass
class Imported:
    result: Result

    @property
    def config(self):
        return self.result.config

    @property
    def differences(self):
        return self.result.conversion.differences

    @property
    def notes(self):
        return self.result.conversion.notes

    @cached_property
    def messages(self):
        return "\n".join(self.result.messages())

    @property
    def yaml(self):
        return documents_to_yaml(self.result.config.documents.values())

    def answers(self, name, type="A", client=(), ip=None, is_up=lambda endpoint, port, monitor: True):
        """The possible answers, each a frozenset of record data, with their probabilities.

        `client` has the narrowest built-in lines of the client, and `ip` finds its custom lines. `is_up` says whether a
        check succeeds. Host names of access domains have no final dot, and flattened ones are written `ALIAS host`.
        CNAMEs and wildcards are not followed.
        """
        domains = self.config.access_domains
        domain = domains.get(f"{name}/{type}") or domains.get(f"{name}/CNAME")
        if domain is None or not domain.enabled:
            return {self.records(name, type): 1.0}
        configured = configured_lines(domain, self.config)
        lines = [line for line in (*self._custom_lines(ip), *chain(*client)) if line in configured]
        choice = choose(domain, lines, self.config, self._availability(domain, is_up))
        if choice is None:
            return {self.records(name, type): 1.0}
        if not choice.pools:
            return NO_ANSWER
        pools = [(pool.weight, _pool_answers(pool)) for pool in choice.pools]
        return _drawn(pools, is_one=choice.draw in (Draw.WEIGHT, Draw.STICKY) or choice.is_alias)

    def records(self, name, type):
        """The data of the zone's records. For A and AAAA, a CNAME is `host`, and an ALIAS record is `ALIAS host`."""
        zone = self.config.zone_of(name)
        sets = zone.contents.sets.get(parse_name(name), {}) if zone else {}
        if cname := sets.get(type_from_text("CNAME")):
            return frozenset([cname.rdatas[0].to_text().removesuffix(".")])
        if type != "ALIAS" and (record_set := sets.get(type_from_text(type))):
            return frozenset(rdata.to_text() for rdata in record_set.rdatas)
        alias = self.config.aliases.get(f"{name}/{'A' if type == 'ALIAS' else type}")
        return frozenset([f"ALIAS {alias.host.name}"] if alias else [])

    def _custom_lines(self, ip):
        if ip is None:
            return []
        address = ip_address(ip)
        return [code for network, code in self._networks if address in network]

    @cached_property
    def _networks(self):
        """The networks of all custom lines with their codes, the narrowest first."""
        networks = [(ip_network(text), line.name) for line in self.config.lines.values() for text in line.networks]
        return sorted(networks, key=lambda pair: (-pair[0].prefixlen, pair[1]))

    def _availability(self, domain, is_up):
        """A flattened host counts as one server, and resolves."""
        config = self.config
        pools = [config.pools[reference.pool] for reference in domain.pools]
        statuses = {}
        for name in {member.address for pool in pools for member in pool.addresses}:
            address = config.addresses[name]
            verdicts = {}
            for reference in address.monitors:
                monitor = config.monitors[reference.monitor]
                port = monitor.port_for(reference.port)
                is_passing = is_up(reference.endpoint or address.endpoint, port, monitor)
                verdicts[Task(name, monitor.name, port)] = UP if is_passing else DOWN
            statuses[name] = address_status(address.model_copy(update={"flatten": False}), config, verdicts)
        pool_statuses = {pool.name: pool_status(pool, config, statuses) for pool in pools}
        hosts = [host for address in config.flattened.values() for host in config.hosts_of(address)]
        return Availability(statuses, pool_statuses, Resolutions(dict.fromkeys(hosts, RESOLVED)))


def _pool_answers(pool):
    is_drawn = pool.draw in (Draw.WEIGHT, Draw.STICKY)
    members = [(address.weight if is_drawn else 1, {frozenset(address.shown): 1.0}) for address in pool.addresses]
    are_cnames = any(
        endpoint_type(address.endpoint) == "domain" and not address.is_flattened for address in pool.addresses
    )
    return _drawn(members, is_one=is_drawn or are_cnames)


def _drawn(members, is_one):
    """The answers if one of the members answers, by weight, or else if all do. Each is a weight and its answers."""
    answers = defaultdict(float)
    if is_one:
        total = sum(weight for weight, _ in members)
        for weight, member_answers in members:
            for answer, probability in member_answers.items():
                answers[answer] += probability * weight / total
    else:
        for combination in product(*(member_answers.items() for _, member_answers in members)):
            union = frozenset().union(*(answer for answer, _ in combination))
            answers[union] += prod(probability for _, probability in combination)
    return dict(answers)
