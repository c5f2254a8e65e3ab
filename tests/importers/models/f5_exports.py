"""Random configurations of BIG-IP DNS, and their text in the forms that tmsh writes."""

from dataclasses import dataclass

from tests.importers.models.f5 import (
    BIND,
    BigIp,
    Client,
    Datacenter,
    Match,
    Member,
    Monitor,
    Pool,
    Record,
    Rule,
    Server,
    VirtualServer,
    WideIp,
)

CLIENTS = [
    Client("217.5.100.1", ("os_euro_de",), "EU", "DE"),
    Client("90.1.1.1", ("os_euro_fr",), "EU", "FR"),
    Client("24.1.1.1", ("os_namerica_us",), "NA", "US"),
    Client("126.1.1.1", ("os_asia_jp",), "AS", "JP"),
    Client(
        "202.96.128.86", ("cn_telecom_guangdong", "cn_region_guangdong"), "AS", "CN", "CN/Guangdong", "ChinaTelecom"
    ),
    Client("219.141.136.10", ("cn_telecom_beijing", "cn_region_beijing"), "AS", "CN", "CN/Beijing", "ChinaTelecom"),
    Client("210.21.4.130", ("cn_unicom_guangdong", "cn_region_guangdong"), "AS", "CN", "CN/Guangdong", "ChinaUnicom"),
    Client(
        "211.136.17.107",
        ("cn_mobile_neimenggu", "cn_region_neimenggu"),
        "AS",
        "CN",
        "CN/Nei Mongol",
        "ChinaMobilNetwork",
    ),
    Client("166.111.8.28", ("edu", "internal"), "AS", "CN", "", "ChinaEducationNetwork"),
    Client("10.1.2.3"),
    Client("10.1.9.9"),
    Client("10.200.0.1"),
    Client("192.168.1.1"),
]

PLACES = [
    *(("continent", code) for code in ("EU", "AS", "NA")),
    *(("country", code) for code in ("DE", "US", "JP", "CN")),
    *(("state", name) for name in ("CN/Guangdong", "CN/Beijing", "CN/Nei Mongol")),
    *(("isp", name) for name in ("ChinaTelecom", "ChinaUnicom", "ChinaMobilNetwork", "ChinaEducationNetwork")),
    *(
        ("subnet", network)
        for network in ("10.0.0.0/8", "10.1.0.0/16", "10.1.2.0/24", "192.168.0.0/16", "217.5.0.0/16")
    ),
]

MODES = ["round-robin", "ratio", "global-availability", "topology"]
PORT_NAMES = {80: "http", 443: "https", 8080: "webcache"}


def random_bigip(random):
    bigip = BigIp(
        longest_match=random.random() < 0.7,
        allow_zero_scores=random.random() < 0.85,
        respect_fallback_dependency=random.random() < 0.1,
    )
    bigip.monitors = [
        Monitor("web", "http"),
        Monitor("secure", "https"),
        Monitor("port", "tcp"),
        Monitor("echo", "gateway-icmp"),
        Monitor("admin", "tcp", port=9000),
        Monitor("database", "tcp", "198.51.100.99", 5432),
    ]
    bigip.datacenters = [Datacenter(name, random.random() < 0.04) for name in ("east", "west", "far north")]
    _add_servers(bigip, random)
    for number in range(random.randint(3, 6)):
        bigip.pools.append(_pool(bigip, random, f"pool{number}", random.choice(["a"] * 8 + ["aaaa", "cname"])))
    _add_topology(bigip, random)
    for number in range(3):
        bigip.wide_ips.append(_wide_ip(bigip, random, f"w{number}.example.com"))
    return bigip


def _rule(bigip, random, chance):
    if random.random() >= chance:
        return None
    monitors = random.sample(bigip.monitors, random.choice([1, 1, 1, 1, 2, 3]))
    return Rule(monitors, random.randint(1, len(monitors)) if random.random() < 0.2 else 0)


def _add_servers(bigip, random):
    for number in range(1, 6):
        name = random.choice([f"lb{number}", f"load balancer {number}", f"lb:{number}"])
        address = random.choice(["", f"198.51.100.{number}"])
        server = Server(name, random.choice(bigip.datacenters), address, _rule(bigip, random, 0.3))
        server.disabled = random.random() < 0.05
        bigip.servers.append(server)
        for index, address in enumerate([f"192.0.2.{number}", f"203.0.113.{number}", f"2001:db8::{number}"]):
            name = random.choice([f"vs{index}", f"/Common/vs{index}", f"/Shop/app/vs:{index}", f"my vs {index}"])
            virtual_server = VirtualServer(name, server, address, random.choice([80, 443, 8080, 7777]))
            virtual_server.rule = _rule(bigip, random, 0.2)
            virtual_server.disabled = random.random() < 0.05
            if bigip.virtual_servers and random.random() < 0.07:
                virtual_server.depends_on = [random.choice(bigip.virtual_servers)]
            bigip.virtual_servers.append(virtual_server)


def _pool(bigip, random, name, type):
    size = random.choice([0, 1, 1, 1, 1, 1, 2, 2, 2, 3, 4])
    targets = [f"cdn{number}.example.net" for number in range(4)]
    if type != "cname":
        targets = [target for target in bigip.virtual_servers if (":" in target.address) == (type == "aaaa")]
    pool = Pool(name, type, [], disabled=random.random() < 0.04)
    for target in random.sample(targets, size):
        rule = _rule(bigip, random, 0.1) if type != "cname" else None
        pool.members.append(Member(target, random.choice([0, 1, 1, 2, 3, 5]), rule, random.random() < 0.07))
    pool.modes = (
        random.choice([*MODES * 4, "fallback-ip"]),
        random.choice(["round-robin"] * 6 + [*MODES, "none", "none", "fallback-ip"]),
        random.choice(["none"] * 16 + [*MODES, BIND, BIND, BIND, "fallback-ip", "fallback-ip", "drop-packet"]),
    )
    if type != "cname":
        pool.rule = _rule(bigip, random, 0.6)
        pool.max_answers = random.choice([1] * 10 + [2, 8])
        if random.random() < 0.8:
            pool.fallback_ip = "192.0.2.200" if type == "a" else "2001:db8::200"
    return pool


def _add_topology(bigip, random):
    def place(regions):
        kind, value = random.choice(PLACES + [("region", name) for name in regions] * 3)
        return Match(kind, value, negated=random.random() < 0.15)

    client_regions = []
    for name in ("near", "far away"):
        bigip.regions[name] = [place(client_regions) for _ in range(random.randint(1, 4))]
        client_regions.append(name)
    pools = [("pool", pool.name) for pool in bigip.pools]
    datacenters = [("datacenter", datacenter.name) for datacenter in bigip.datacenters]
    destinations = random.choice([pools, pools, datacenters, [*pools, *datacenters, ("subnet", "192.0.2.0/24")]])
    bigip.regions["sites"] = [Match(*destination) for destination in random.sample(destinations, 2)]
    for _ in range(random.randint(2, 14)):
        ldns = Match("subnet", "0.0.0.0/0") if random.random() < 0.15 else place(client_regions)
        server = Match(*random.choice([*destinations, ("region", "sites")]), negated=random.random() < 0.05)
        if not any((record.ldns, record.server) == (ldns, server) for record in bigip.records):
            bigip.records.append(Record(ldns, server, random.choice([1, 1, 10, 20, 50, 100, 200])))


def _wide_ip(bigip, random, name):
    type = random.choice(bigip.pools).type
    usable = [pool for pool in bigip.pools if pool.type in (type, "cname")]
    pools = random.sample(usable, min(random.choice([1, 2, 2, 2, 3]), len(usable)))
    wide_ip = WideIp(name, type, [(pool, random.choice([0, 1, 1, 1, 2, 3, 4])) for pool in pools])
    wide_ip.mode = random.choice([*MODES, "topology"])
    wide_ip.last_resort = random.choice(usable) if random.random() < 0.25 else None
    wide_ip.aliases = [f"{prefix}.{name}" for prefix in ("alias", "*")[: random.choice([0] * 8 + [1, 2])]]
    wide_ip.failure_rcode = random.choice([""] * 8 + ["noerror", "servfail"])
    return wide_ip


@dataclass
class Writer:
    """Writes a configuration. A setting is a text, or a pair of a text and the settings in its block."""

    has_folders: bool
    is_one_line: bool
    has_all_properties: bool
    has_terminal_text: bool

    def text(self, bigip):
        objects = [self._block(f"gtm {header}", settings) for header, settings in self._objects(bigip)]
        rule = 'gtm rule note {\nwhen DNS_REQUEST {\n  # don\'t "quote\n  log local0. "a \\\n \\{ b"\n}\n}'
        lines = [objects[0], rule, *objects[1:]]
        if not self.has_terminal_text:
            return "\n".join(["#TMSH-VERSION: 15.1.0", "", *lines, ""])
        prompt = "[admin@dns1:Active:Standalone] ~ # "
        return "\n".join([f"{prompt}tmsh list gtm", *lines, prompt]).replace("\n", "\r\n")

    def _block(self, header, settings, indent=""):
        inner = indent + "    "
        parts = [part if isinstance(part, str) else self._block(*part, inner) for part in settings if part]
        if self.is_one_line or not parts:
            return " ".join([header, "{", *parts, "}"])
        return "\n".join([f"{header} {{", *(inner + part for part in parts), f"{indent}}}"])

    def _name(self, name):
        return _quoted(f"/Common/{name}" if self.has_folders else name)

    def _setting(self, key, value, default):
        return f"{key} {value}" if value != default or self.has_all_properties else ""

    def _state(self, item):
        return "disabled" if item.disabled else "enabled" if self.has_all_properties else ""

    def _collection(self, key, members):
        return (key, members) if members else self._setting(key, "none", "none")

    def _rule(self, rule, default="none"):
        if rule is None:
            return self._setting("monitor", default, default)
        names = [self._name(monitor.name) for monitor in rule.monitors]
        if rule.at_least:
            return f"monitor min {rule.at_least} of {{ {' '.join(names)} }}"
        return f"monitor {' and '.join(names)}"

    def _objects(self, bigip):
        for datacenter in bigip.datacenters:
            yield f"datacenter {self._name(datacenter.name)}", [self._state(datacenter), 'description "a { site"']
        for monitor in bigip.monitors:
            parent = f"defaults-from {self._name(monitor.type.replace('-', '_'))}"
            destination = f"destination {monitor.address or '*'}:{monitor.port or '*'}"
            yield f"monitor {monitor.type} {self._name(f'base-{monitor.name}')}", [parent, destination, "interval 3"]
            yield (
                f"monitor {monitor.type} {self._name(monitor.name)}",
                [f"defaults-from {self._name(f'base-{monitor.name}')}"],
            )
        for server in bigip.servers:
            yield f"server {self._name(server.name)}", self._server(bigip, server)
        for name, members in bigip.regions.items():
            yield f"region {self._name(name)}", [("region-members", [(self._match(match), []) for match in members])]
        for order, record in reversed(list(enumerate(bigip.records, start=1))):
            header = f"topology ldns: {self._match(record.ldns)} server: {self._match(record.server)}"
            yield header, [f"order {order}", self._setting("score", record.score, 1)]
        for pool in bigip.pools:
            yield f"pool {pool.type} {self._name(pool.name)}", self._pool(pool)
        for wide_ip in bigip.wide_ips:
            yield f"wideip {wide_ip.type} {self._name(wide_ip.name)}", self._wide_ip(wide_ip)
        yield "global-settings general", [self._switch("topology-allow-zero-scores", bigip.allow_zero_scores, "yes")]
        longest_match = self._switch("topology-longest-match", bigip.longest_match, "yes")
        dependency = self._switch("respect-fallback-dependency", bigip.respect_fallback_dependency, "no")
        yield "global-settings load-balancing", [longest_match, dependency]

    def _switch(self, key, is_on, default):
        return self._setting(key, "yes" if is_on else "no", default)

    def _server(self, bigip, server):
        virtual_servers = [target for target in bigip.virtual_servers if target.server is server]
        devices = [("0", [("addresses", [(server.address, [])])])] if server.address else []
        return [
            f"datacenter {self._name(server.datacenter.name)}",
            self._collection("devices", devices),
            self._state(server),
            self._setting("limit-cpu-usage", 0, 0),
            self._setting("limit-cpu-usage-status", "disabled", "disabled"),
            self._rule(server.rule),
            "product generic-host",
            ("virtual-servers", [(_quoted(target.name), self._virtual_server(target)) for target in virtual_servers]),
        ]

    def _virtual_server(self, target):
        port = target.port if self.has_folders else PORT_NAMES.get(target.port, target.port)
        route_domain = "%2" if target.port == 7777 else ""
        return [
            self._collection("depends-on", [(self._member_name(other), []) for other in target.depends_on]),
            f"destination {target.address}{route_domain}{'.' if ':' in target.address else ':'}{port}",
            self._state(target),
            self._rule(target.rule),
            self._setting("translation-address", "none", "none"),
        ]

    def _member_name(self, target):
        if isinstance(target, str):
            return target
        return _quoted(f"{'/Common/' * self.has_folders}{target.server.name}:{target.name}")

    def _match(self, match):
        is_object = match.kind in ("pool", "datacenter", "region", "isp")
        return f"{'not ' * match.negated}{match.kind} {_quoted('/Common/' * is_object + match.value)}"

    def _pool(self, pool):
        members = []
        for order, member in enumerate(pool.members):
            own = "static-target yes" if pool.type == "cname" else self._rule(member.rule, "default")
            settings = [self._state(member), f"member-order {order}", own, self._setting("ratio", member.ratio, 1)]
            members.append((self._member_name(member.target), settings))
        for_addresses = [
            self._setting("fallback-ip", pool.fallback_ip or "any", "any"),
            self._setting("max-answers-returned", pool.max_answers, 1),
            self._rule(pool.rule),
        ]
        return [
            self._setting("alternate-mode", pool.modes[1], "round-robin"),
            self._state(pool),
            self._setting("fallback-mode", pool.modes[2], BIND),
            self._setting("load-balancing-mode", pool.modes[0], "round-robin"),
            self._collection("members", sorted(members)),
            *(for_addresses if pool.type != "cname" else ()),
            self._setting("qos-rtt", 50, 50),
            self._setting("verify-member-availability", "enabled", "enabled"),
        ]

    def _wide_ip(self, wide_ip):
        pools = {"pools": [], "pools-cname": []}
        for order, (pool, ratio) in enumerate(wide_ip.pools):
            reference = (self._name(pool.name), [f"order {order}", self._setting("ratio", ratio, 1)])
            pools["pools" if pool.type == wide_ip.type else "pools-cname"].append(reference)
        last_resort = wide_ip.last_resort
        last_resort_name = f"{last_resort.type} {self._name(last_resort.name)}" if last_resort else "none"
        return [
            self._collection("aliases", [alias.replace("*", "\\*") for alias in wide_ip.aliases]),
            self._setting("failure-rcode", wide_ip.failure_rcode or "noerror", "noerror"),
            self._setting("failure-rcode-response", "enabled" if wide_ip.failure_rcode else "disabled", "disabled"),
            self._setting("last-resort-pool", last_resort_name, "none"),
            self._setting("persist-cidr-ipv4", 32, 32),
            self._setting("pool-lb-mode", wide_ip.mode, "round-robin"),
            *(self._collection(key, sorted(references)) for key, references in pools.items()),
            self._collection("rules", []),
        ]


def _quoted(name):
    return f'"{name}"' if " " in name else name
