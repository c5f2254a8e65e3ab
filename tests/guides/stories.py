"""What a reader has and does beside the commands of each page. Commands that a story leaves are pasted after it."""

import json
import re
import shlex
import shutil
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import trustme

from tests.guides.hosts import installed_hosts
from tests.guides.line_files import write_line_files
from tests.guides.lost_nodes import lose_all_nodes_and_restore, recipe
from tests.guides.pages import PAGES, ROOT
from tests.guides.reader import STATE, Reader
from tests.support.postgres import postgres_program
from tests.support.processes import CLIENTS, example
from trunkline.client.decode import decode
from trunkline.console.doctor_card import unknown_ways_in
from trunkline.results.doctor import Checkup

Story = Callable[[Reader], None]
STORIES: dict[str, Story] = {}
"""By the name of the page. Other pages run with `example_node`."""

EXAMPLE = example(
    8080,
    **{"evaluation_count: 2 ": "evaluation_count: 10", "timeout: 1": "timeout: 60", "interval: 1 ": "interval: 60"},
)
"""With health checks that do not fail on a busy machine."""

CURL = f'curl --silent --fail --header "Authorization: Bearer $(cat {STATE}/token)"'
ELSEWHERE = "--state elsewhere"
"""For a second node, which a reader has on another machine."""

WITHOUT_RESOLVER = "will use a host that has no IP address"
"""The harm of a flattened host in a story that runs no resolver."""

ZONE_FILE = """$TTL 600
@    SOA  ns1 hostmaster 1 3600 600 86400 60
@    NS   ns1
ns1  A    192.0.2.53
"""


def story(function: Story) -> Story:
    STORIES[function.__name__.replace("_", "-")] = function
    return function


def start_node(reader: Reader, configuration: str = "", options: str = "") -> None:
    reader.run(f"trunkline serve {options}")
    if configuration:
        reader.write("gtm.yaml", configuration)
        reader.run("trunkline apply gtm.yaml")


def start_other_node(reader: Reader, configuration: str, options: str) -> None:
    reader.run(f"trunkline serve {ELSEWHERE} --http 127.0.0.1:8310 {options}")
    reader.write("elsewhere.yaml", configuration)
    reader.run(f"trunkline apply {ELSEWHERE} elsewhere.yaml")


def example_node(reader: Reader, configuration: str = EXAMPLE) -> None:
    """The tutorial's configuration, with one process for its three servers."""
    reader.run("python -m http.server 8080")
    start_node(reader, configuration)


def start_tutorial(reader: Reader) -> str:
    """As after `make run`; returns its output."""
    return reader.run("make run").output


def in_checkout(reader: Reader) -> None:
    """Nothing is installed."""
    del reader.environment["TRUNKLINE_STATE"]
    reader.environment["PATH"] = reader.environment["PATH"].partition(":")[2]


def stop_mobile_server(reader: Reader, tutorial: str) -> None:
    """A failure within one detection time of the start would be put down to the first revision."""
    reader.wait_for("trunkline show address server-mobile", " up ")
    reader.run("sleep 4")
    reader.run(re.findall(r"kill -STOP \d+", tutorial)[0])


def write_certificate(reader: Reader) -> None:
    """For the nodes' names, from an authority that stands for a public one."""
    authority = trustme.CA()
    names = {"ns1": "192.0.2.1", "gtm": "192.0.2.1", "ns2": "198.51.100.1"}
    certificate = authority.issue_cert(*(f"{name}.example.com" for name in names))
    authority.cert_pem.write_to_path(reader.folder / "ca.pem")
    certificate.private_key_pem.write_to_path(reader.folder / "key.pem")
    certificate.cert_chain_pems[0].write_to_path(reader.folder / "cert.pem")
    reader.run("".join(f"echo {address} {name}.example.com >> /etc/hosts\n" for name, address in names.items()))


def write_revisions(reader: Reader, count: int) -> None:
    """So that the revision exists that the page undoes. Each creates its own object, so that none conflicts."""
    put = f"""{CURL} -X PUT 127.0.0.1:8300/v1/monitors/m$number -o /dev/null -d '{{"protocol": "ping"}}'"""
    reader.run(f"for number in $(seq {count}); do {put}; done")


def wait_for_console(reader: Reader, url: str = "http://127.0.0.1:8301/") -> None:
    reader.wait_for(f"curl --silent --fail --insecure --location --output /dev/null {url}")


@story
def readme(reader: Reader) -> None:
    in_checkout(reader)
    reader.write("gtm.yaml", reader.page.files()[0])


@story
def getting_started(reader: Reader) -> None:
    in_checkout(reader)
    tutorial = reader.paste("make run").output
    reader.paste("trunkline probe")
    stop_mobile_server(reader, tutorial)
    reader.paste("trunkline status")
    reader.run(re.findall(r"kill -CONT \d+", tutorial)[0])
    reader.wait_for("trunkline status", "no problems")
    reader.paste_rest()
    assert "shop.gtm.example.org" in reader.run("trunkline show").output


@story
def troubleshooting(reader: Reader) -> None:
    reader.environment["TRUNKLINE_STATE"] = ".trunkline"
    stop_mobile_server(reader, start_tutorial(reader))
    reader.paste("trunkline drain")
    reader.run("trunkline undrain server-mobile")
    reader.run(f"ln -s $PWD/.trunkline {STATE}")
    write_revisions(reader, 40)
    reader.paste("trunkline healthcheck")
    only_mobile = {"all_down": "servfail", "pools": [{"pool": "Mobile", "lines": ["default"]}]}
    path = "/v1/access_domains/gtm.example.com/A?refuse_harm=false"
    reader.run(f"{CURL} -X PATCH 127.0.0.1:8300{path} -d '{json.dumps(only_mobile)}'")
    reader.accept_harm("2 names will stop resolving")  # for the SERVFAIL that the page explains


@story
def agents(reader: Reader) -> None:
    write_certificate(reader)
    address = "addresses: [{name: beijing, endpoint: 192.0.2.1, monitors: [web]}]\n"
    address += "monitors: [{name: web, protocol: http, interval: 5, timeout: 2}]\n"
    start_node(reader, reader.page.files()[0] + address, "--https 192.0.2.1:8443 --tls-cert cert.pem --tls-key key.pem")
    places = [{"name": f"{carrier}-{group}"} for group in "ab" for carrier in ("mobile", "telecom", "unicom")]
    monitors = [{"name": name, "protocol": "http"} for name in ("shop", "api")]
    reader.write("divided.json", json.dumps({"places": places, "monitors": monitors}))
    reader.run("trunkline apply divided.json")
    reader.paste("trunkline token create")
    reader.run("trunkline set monitor web places=null")  # the page has given it to a group
    reader.run("export TRUNKLINE_CA_CERT=ca.pem TRUNKLINE_STATE=elsewhere")
    reader.paste("trunkline agent")
    reader.wait_for(f"trunkline show address beijing --state {STATE} | grep 'beijing-telecom.*refused'")
    reader.run(f"export TRUNKLINE_STATE={STATE}")


@story
def host_names(reader: Reader) -> None:
    """No resolver runs, so the host is never resolved."""
    reader.paste("trunkline serve")
    with_alias, with_failover = reader.page.files()[:2]
    reader.write("gtm.yaml", with_alias + with_failover + "monitors: [{name: web, protocol: http}]\n")
    reader.run("trunkline apply gtm.yaml --yes")
    reader.run("trunkline explain example.com --from 120.196.165.24")
    reader.run("trunkline show address cdn")
    reader.accept_harm(WITHOUT_RESOLVER)


@story
def capacity(reader: Reader) -> None:
    reader.run("python -m http.server 8080")
    start_node(reader, options="--resolver 127.0.0.1:9")
    reader.run(f"python {ROOT}/tests/guides/carrier_queries.py")
    reader.write("gtm.yaml", reader.page.files()[0])


def run_pipeline(reader: Reader) -> None:
    """The export has a forced state, a secret, and objects that only admins may change."""
    reader.paste_before("mkdir dns")
    contacts = "contact_groups: [{name: ops, channels: [{title: hook, url: 'json://127.0.0.1:9/secret'}]}]"
    reader.write("admin.yaml", contacts + "\nsettings: [{name: global, by_line: true}]")
    reader.run("trunkline apply admin.yaml && trunkline override dc1 up --reason 'wrong check'")
    reader.paste_before("trunkline check dns/")
    commit = "git -c user.name=ci -c user.email=ci@example.com commit --allow-empty --message change"
    reader.run(f"git init --initial-branch main && git remote add origin . && {commit}")
    reader.run("export COMMIT=$(git rev-parse HEAD) && trunkline undrain dc1")
    reader.write("dns/example.org.zone", ZONE_FILE)
    reader.write("dns/.gitlab-ci.yml", "stages: [review, deploy]")
    assert ": 1 created;" in reader.paste("trunkline apply dns/").output
    assert ": 1 created;" in (reader.folder / "plan.txt").read_text()
    reader.run("rm dns/example.org.zone")
    [deploy] = [command.text for command in reader.page.commands if command.text.startswith("trunkline apply dns/")]
    [review] = [command.text for command in reader.page.commands if command.text.startswith("trunkline plan dns/")]
    assert "code 14" in reader.run(f"{review} || echo code $?").output
    refusal = reader.run(f"{deploy} || echo code $?").output
    assert "code 14" in refusal
    reader.write("retired.txt", refusal.partition("--accept-loss ")[2].split()[0].replace(",", "\n"))
    reader.run(f"{review} && {deploy}")
    reader.accept_harm("2 names will stop resolving")
    [guard] = [command.text for command in reader.page.commands if "git ls-remote" in command.text]
    reader.run(commit)
    assert "outdated" in reader.run(f"({guard}) || echo outdated").output


@story
def configuration(reader: Reader) -> None:
    example_node(reader, EXAMPLE.replace("server-unicom", "dc1"))
    reader.write("zones/example.net.zone", ZONE_FILE)
    reader.paste("trunkline delete pool Mobile", exit_code=5)
    run_pipeline(reader)
    reader.paste("trunkline set settings global dns.nsid=null")
    reader.wait_for("trunkline export", "query_log: 1000")
    write_revisions(reader, 40)


@story
def alerts(reader: Reader) -> None:
    start_node(reader, reader.page.files()[0])


@story
def console(reader: Reader) -> None:
    reader.paste("trunkline serve")
    wait_for_console(reader)
    reader.stop_servers()
    start_node(reader)
    reader.paste("trunkline console")
    wait_for_console(reader)


@story
def kubernetes(reader: Reader) -> None:
    """nsupdate sends the updates that ExternalDNS 0.21.0 sends with the page's arguments."""
    zone, shop = reader.page.files()
    secrets = dict(re.findall(r"name: (\w+), algorithm: hmac-sha256, secret: (\S+)}", zone))

    def records(action: str, cluster: str, ip: str) -> list[str]:
        owner = f"heritage=external-dns,external-dns/owner={cluster},external-dns/resource=service/default/shop"
        host = f"{cluster}.example.com"
        return [f"{action} {host} 60 A {ip}", f'{action} _owner-a.{host} 60 TXT "{owner}"']

    def update(key: str, *changes: str) -> str:
        lines = shlex.join(["server 192.0.2.1", "zone example.com", *changes, "send"])
        return f"printf '%s\\n' {lines} | nsupdate -v -y hmac-sha256:{key}:{secrets[key]}"

    def wait_for_answer(ip: str) -> None:
        reader.wait_for("dig @192.0.2.1 shop.example.com +short", ip)

    east, moved, west = "198.51.100.10", "198.51.100.11", "203.0.113.10"
    servers = {ip: reader.run(f"python {ROOT}/tests/guides/web_server.py {ip}") for ip in (east, moved, west)}
    start_node(reader, options="--dns 192.0.2.1:53 --resolver 192.0.2.1:53")
    reader.write("zone.yaml", zone)
    reader.write("shop.yaml", shop.replace("interval: 5, timeout: 2", "interval: 1, timeout: 1"))
    reader.paste("trunkline apply zone.yaml")
    reader.run(update("east", *records("add", "east", east)))
    reader.run(update("west", *records("add", "west", west)))
    reader.paste_rest()

    for name in ("west", "shop", "a-east"):
        assert "REFUSED" in reader.run(f"! {update('east', f'add {name}.example.com 60 A {moved}')}").output
    transfer = reader.run(f"dig @192.0.2.1 -y hmac-sha256:east:{secrets['east']} example.com AXFR +noall +answer")
    names = [line.split()[0] for line in transfer.output.splitlines()]
    assert names == ["example.com.", "east.example.com.", "_owner-a.east.example.com.", "example.com."]

    reader.run(update("east", *records("delete", "east", east), *records("add", "east", moved)))
    wait_for_answer(moved)
    reader.run(update("east", *records("delete", "east", moved)))
    wait_for_answer(west)
    reader.run(update("east", *records("add", "east", east)))
    wait_for_answer(east)
    servers[east].interrupt()
    wait_for_answer(west)


@story
def dynamic_updates(reader: Reader) -> None:
    start_node(reader, reader.page.files()[0], "--dns 192.0.2.1:53")
    reader.paste_before("trunkline zone delete-dynamic")
    reader.write("certbot.ini", reader.page.files("ini")[0].replace(" = ", "="))
    reader.run(f"echo '{reader.page.files('text')[0]}' > /etc/certbot.key; set -a; . ./certbot.ini")
    clients = {
        "certbot": ("$dns_rfc2136_server", "-y $dns_rfc2136_algorithm:$dns_rfc2136_name:$dns_rfc2136_secret"),
        "lego": ("$RFC2136_NAMESERVER", "-y ${RFC2136_TSIG_ALGORITHM%.}:$RFC2136_TSIG_KEY:$RFC2136_TSIG_SECRET"),
        "acme.sh": ("$NSUPDATE_SERVER", "-k $NSUPDATE_KEY"),
    }
    for client, (server, key) in clients.items():
        update = f"update add _acme-challenge.example.com 60 TXT {client}"
        reader.run(f"""printf '%s\\n' "server {server}" '{update}' send | nsupdate {key}""")


@story
def going_live(reader: Reader) -> None:
    """All members run on this machine. One other node is the provider, the resolver and the parent of the domain."""
    start_web_servers(reader)
    reader.run("trunkline serve --location ns1 --dns 192.0.2.1:53 --https 192.0.2.1:8443")
    reader.write("site.yaml", reader.page.files()[0])
    ports = (
        "--dns 198.51.100.1:53 --http 127.0.0.1:8311 --https 198.51.100.1:8443 --advertise https://198.51.100.1:8443"
    )
    locations = ["ns1"]
    for command, options in (("trunkline invite node", ports), ("trunkline invite agent", "")):
        for name, join in re.findall(r"Run this on (\w+) .*\nsudo (.*)", reader.paste(command).output):
            locations.append(name)
            joined = reader.run(f"{join} --state {name} {options}")
            reader.run(re.findall(r"trunkline (?:serve|agent) --state \S+", joined.output)[0])
    printed = reader.paste("trunkline scenario").output + reader.paste("trunkline scenario").output
    records = re.findall(r"^  (\S+\. [A-Z]+ \S+\n)", printed, re.MULTILINE)
    reader.write("example.com.zone", ZONE_FILE.replace("192.0.2.53", "198.51.100.53") + "".join(records))
    reader.run(f"trunkline serve {ELSEWHERE} --http 127.0.0.1:8310 --dns 198.51.100.53:53")
    reader.run(f"trunkline apply {ELSEWHERE} example.com.zone")
    reader.run("trunkline backup /var/backups/trunkline --keep 14")  # as the timer does
    reader.paste("trunkline drill").interrupt()
    reader.wait_for("trunkline show locations | grep -c reporting", str(len(locations)))
    networks = server_networks(reader)
    reader.wait_for("trunkline show addresses | grep -c ' up .*HTTP 200'", str(3 * len(networks)))
    record_type, network = networks[-1]
    for name in ("www", "shop", "api"):
        query = f"dig @198.51.100.1 {name}.gtm.example.com {record_type} +subnet={CLIENTS['unicom']}/24 +short"
        reader.wait_for(query, f"{network}3")
    require_no_checklist(reader)
    reader.run(f"python {ROOT}/tests/guides/without_subnets.py 198.51.100.54 198.51.100.53")
    reader.run("trunkline set zone gtm.example.com parent_server=198.51.100.54")
    reader.wait_for("trunkline doctor", "ignores client subnets")
    require_no_checklist(reader)


def require_no_checklist(reader: Reader) -> None:
    """Home has no card of gaps or steps for what the node reports now."""
    output = reader.run(f'{CURL} "http://127.0.0.1:8300/v1/doctor?full=false"').output
    checkup = decode(output.encode(), Checkup)
    assert (checkup.gaps, checkup.accepted, unknown_ways_in(checkup)) == ((), (), ())


def server_networks(reader: Reader) -> list[tuple[str, str]]:
    """The record types of the page's servers, each with the beginning of their addresses."""
    ipv6 = [("AAAA", "2001:db8::")] if reader.page.has_ipv6 else []
    return [("A", "203.0.113."), *ipv6]


def start_web_servers(reader: Reader) -> None:
    """At all IPv4 addresses of the guides, and at 2001:db8::1 to 2001:db8::5."""
    reader.run("for number in 1 2 3 4 5; do ip address replace 2001:db8::$number dev lo nodad; done")
    reader.run(f"python {ROOT}/tests/guides/web_server.py")


def create_live_names(reader: Reader, *, has_ipv6: bool = True) -> None:
    start_web_servers(reader)
    start_node(reader)
    page = PAGES["going-live"] if has_ipv6 else PAGES["going-live"].without_ipv6()
    for command in page.commands:
        if command.text.startswith("trunkline scenario"):
            reader.run(command.text)


@story
def nearest_site(reader: Reader) -> None:
    start_web_servers(reader)
    start_node(reader)


@story
def names(reader: Reader) -> None:
    create_live_names(reader)


@story
def everyday_tasks(reader: Reader) -> None:
    """After each task, users get these servers for both IP versions, and `doctor` has no new gap."""

    def read(command: str) -> Any:
        return json.loads(reader.run(f"trunkline {command} --json").output)

    def require_shares(shares: dict[int, float], client: str = CLIENTS["mobile"]) -> None:
        for record_type, network in server_networks(reader):
            records = read(f"explain shop.gtm.example.com --type {record_type} --from {client}")["records"]
            actual = {record["data"]: record["probability"] for record in records}
            assert actual == pytest.approx({f"{network}{number}": share for number, share in shares.items()})

    def gaps() -> set[str]:
        """The command would wait for the parent zone, which does not exist."""
        checkup = json.loads(reader.run(f'{CURL} "http://127.0.0.1:8300/v1/doctor?full=false"').output)
        return {gap["id"] for gap in checkup["gaps"]}

    create_live_names(reader, has_ipv6=reader.page.has_ipv6)
    known_gaps = gaps()
    reader.paste("trunkline drain")
    require_shares({2: 1})
    for shares in ({1: 0.9, 4: 0.1}, {1: 0.7, 4: 0.3}, {1: 0.7, 5: 0.3}, {1: 1}, {1: 1}):
        assert "warning" not in reader.paste("trunkline server").output
        require_shares(shares)
        assert gaps() <= known_gaps
    require_shares({4: 1}, client="8.8.8.8")
    reader.paste_rest()
    assert gaps() <= known_gaps
    assert {(row["name"].partition(".")[0], row["ttl"]) for row in read("show domains")} == {("www", 4), ("shop", 4)}
    assert "no changes" in reader.run("trunkline plan gtm.yaml").output
    reader.run("trunkline drain unicom-1 --reason test")
    require_shares({2: 1}, client=CLIENTS["unicom"])
    reader.paste_rest()
    reader.accept_harm("api.gtm.example.com will stop resolving")  # the page retires this name


@story
def installing(reader: Reader) -> None:
    reader.run("! getent passwd trunkline || userdel --force trunkline")
    reader.paste_before("trunkline --install-completion")
    reader.run("trunkline serve --dns 192.0.2.53:53")
    reader.run("trunkline status")
    # The program finds the shell among its parent processes, so it cannot be forked.
    reader.run(f"export PATH={Path(sys.executable).parent}:$PATH")
    reader.paste_rest()
    reader.run("grep -r _TRUNKLINE_COMPLETE ~/.bash_completions")


@story
def lines(reader: Reader) -> None:
    write_line_files(reader.folder)
    start_node(reader)


@story
def move_from_bind(reader: Reader) -> None:
    """BIND runs with the page's views. A client in each view gets the same answer from it and from the node."""
    if not shutil.which("named") or not shutil.which("named-compilezone"):
        pytest.skip("needs BIND: `make tools` installs it")
    views, acl = reader.page.files("text")
    answers = {"office": "10.0.0.80", "telecom": "203.0.113.2", "others": "203.0.113.1"}
    for view, address in answers.items():
        reader.write(f"example.com.{view}.zone", f"{ZONE_FILE}www A {address}\n")
    reader.write("telecom.acl", acl)
    reader.write("views.yaml", reader.page.files()[0])
    options = "listen-on { 198.51.100.53; }; listen-on-v6 { none; }; recursion no; notify no; dnssec-validation no;"
    reader.write("named.conf", f"options {{ {options} }};\ncontrols {{ }};\n{views}")
    reader.run("ip address add 198.51.100.53/32 dev lo")
    reader.run("named -g -n 1 -c named.conf")
    start_node(reader, options="--dns 192.0.2.1:53")
    reader.paste_rest()
    # A route makes a sender local without an interface address, which BIND would count as `localhost`.
    senders = {"10.0.0.1": "office", "1.2.5.9": "telecom", "202.96.128.86": "telecom", "210.21.196.6": "others"}
    for sender, view in senders.items():
        reader.run(f"ip route replace local {sender} dev lo")
        for server in ("198.51.100.53", "192.0.2.1"):
            reader.wait_for(f"dig @{server} -b {sender} www.example.com +short", f"{answers[view]}\n")


@story
def move_from_f5(reader: Reader) -> None:
    reader.write("bigip_gtm.conf", (ROOT / "tests/importers/exports/bigip_gtm.conf").read_text())
    reader.paste("trunkline import")
    start_node(reader, options="--resolver 127.0.0.1:9")
    reader.run("trunkline apply gtm.yaml --accept-loss www.example.com")
    reader.accept_harm("users of IPv6")  # only one of its servers has it


@story
def move_from_octodns(reader: Reader) -> None:
    source = {"class": "octodns.provider.yaml.YamlProvider", "directory": "zones", "default_ttl": 600}
    zones = {"example.com.": {"sources": ["files"], "targets": ["route53"]}}
    reader.write("config.yaml", json.dumps({"providers": {"files": source}, "zones": zones}))
    reader.write("zones/example.com.yaml", (ROOT / "tests/importers/exports/example.com.yaml").read_text())
    reader.paste("trunkline import")
    start_node(reader, options="--resolver 127.0.0.1:9")
    reader.run("trunkline apply gtm.yaml --yes")
    reader.accept_harm(WITHOUT_RESOLVER)


@story
def move_from_alibaba(reader: Reader) -> None:
    samples = {"records.json": "alidns-records-*", "weights.json": "alidns-weights.json", "gtm.json": "alidns-gtm.json"}
    reader.write("records.csv", "记录类型,主机记录,线路,记录值\nA,www,默认,192.0.2.1\nA,www,电信,192.0.2.2\n")
    start_node(reader, options="--resolver 127.0.0.1:9")
    convert_samples(reader, samples, ("alidns records.json", "alidns gtm.json"))
    samples = {"records.json": "dnspod-records.json", "lines.json": "dnspod-lines.json"}
    convert_samples(reader, samples, ("dnspod records.json", "alidns records.csv", "dnspod records.csv"))
    reader.accept_harm("trunkline apply")  # each sample replaces the zone of the previous one


@story
def move_from_route53(reader: Reader) -> None:
    for name in ("records.json", "checks.json"):
        reader.write(name, (ROOT / f"tests/importers/exports/route53-{name}").read_text())
    reader.paste("trunkline import")
    start_node(reader, options="--resolver 127.0.0.1:9")
    reader.run("trunkline apply gtm.yaml --yes")
    reader.accept_harm(WITHOUT_RESOLVER)


def convert_samples(reader: Reader, samples: dict[str, str], imports: tuple[str, ...]) -> None:
    """Pastes the import that begins with each of `imports`, and applies it. `samples` has patterns of exports."""
    for name, pattern in samples.items():
        reader.write(name, "".join(path.read_text() for path in (ROOT / "tests/importers/exports").glob(pattern)))
    for arguments in imports:
        reader.paste(f"trunkline import {arguments}")
        reader.run("trunkline apply gtm.yaml --yes")


@story
def move_a_zone(reader: Reader) -> None:
    """One other node is the former provider, the resolver, and the server of the parent zone.

    It has another address on one line, and a name that the import has left out."""
    records = [
        ("www", "A", "203.0.113.5", "default", "ENABLE"),
        ("www", "A", "203.0.113.9", "mobile", "ENABLE"),
        ("@", "MX", "mx1.example.net", "default", "ENABLE"),
        ("shop", "REDIRECT_URL", "https://shop.example.net/", "default", "ENABLE"),
        ("old", "A", "192.0.2.99", "default", "DISABLE"),
    ]
    fields = [dict(zip(("RR", "Type", "Value", "Line", "Status"), record, strict=True)) for record in records]
    export = [
        {"RecordId": str(id), "DomainName": "example.com", "TTL": 600, "Priority": 5, **field}
        for id, field in enumerate(fields)
    ]
    reader.write("records.json", json.dumps({"TotalCount": len(export), "DomainRecords": {"Record": export}}))
    start_node(reader, options="--dns 192.0.2.1:53 --dns 198.51.100.1:53")
    reader.paste("trunkline apply")
    changed = (reader.folder / "gtm.yaml").read_text().replace("203.0.113.9", "203.0.113.7")
    start_other_node(reader, changed, "--dns 198.51.100.53:53")
    soa = "SOA ns1.alidns.com. provider 1 3600 600 86400 60"
    records_there = f"@ {soa}\n@ NS ns1.example.net.\n@ NS ns2.example.net.\n@ MX 5 mx1.example.net.\n"
    reader.write("example.com.zone", f"$TTL 600\n{records_there}shop A 192.0.2.80\n")
    reader.write("com.zone", f"{ZONE_FILE.replace('192.0.2.53', '198.51.100.53')}ns1.alidns A 198.51.100.53\n")
    reader.write("example.net.zone", f"{ZONE_FILE.replace('192.0.2.53', '192.0.2.1')}ns2 A 198.51.100.1\n")
    reader.run(f"trunkline apply {ELSEWHERE} com.zone example.com.zone example.net.zone")
    reader.paste("trunkline compare", exit_code=11)


@story
def testing_failures(reader: Reader) -> None:
    example_node(reader)
    reader.paste("trunkline drill").interrupt()
    reader.wait_for("dig @127.0.0.1 -p 5300 gtm.example.com +short", "127.1.1.1")


@story
def health(reader: Reader) -> None:
    """The page starts its own node."""


@story
def failover(reader: Reader) -> None:
    """At the end the tutorial's servers stop, so that the brake has something to release."""
    servers = reader.run("python -m http.server 8080")
    reader.run("trunkline serve --dns 127.0.0.1:5300")
    reader.write("gtm.yaml", EXAMPLE)
    reader.run("trunkline apply gtm.yaml")
    reader.paste("trunkline set settings")
    reader.write("gtm.yaml", example(8080))
    reader.run("trunkline apply gtm.yaml --yes")
    reader.accept_harm("this undoes what")  # the page has tuned the objects by hand
    reader.wait_for("trunkline show addresses | grep -c 'HTTP 200'", "3")
    servers.interrupt()
    reader.wait_for("trunkline brake", "server-")


@story
def databases(reader: Reader) -> None:
    """PostgreSQL servers without replication: a file makes one a standby."""
    primary, standby = "192.0.2.10", "198.51.100.10"
    as_owner = "cd /; setpriv --reuid nobody"
    control = f"{as_owner} {postgres_program('pg_ctl')} --log /run/data/log --pgdata /run/data"

    def start(address: str, *, is_standby: bool = False) -> None:
        reader.run(f"test -e /run/data/{address} || cp --archive /run/data/empty /run/data/{address}")
        if is_standby:
            reader.run(f"touch /run/data/{address}/standby.signal")
        reader.run(f"({control}/{address} start --options '-h {address} -k /run/data/{address} -F')")

    def stop(address: str) -> None:
        reader.run(f"({control}/{address} stop --mode fast)")

    def promote(address: str) -> None:
        reader.run(f"({control}/{address} promote)")

    reader.run("rm -rf /run/data; install --directory --owner nobody /run/data")
    initdb = f"{postgres_program('initdb')} --no-sync --no-locale --username trunkline"
    reader.run(f"({as_owner} {initdb} /run/data/empty)")
    reader.run("echo 'host all all all trust' >> /run/data/empty/pg_hba.conf")
    start(primary)
    start(standby, is_standby=True)
    start_node(reader, "zones: [{name: example.com, records: [{type: NS, data: ns.example.org.}]}]")
    dig = "dig @127.0.0.1 -p 5300 +short"
    reader.run("export TRUNKLINE_CHECK_PASSWORD=my-password")
    reader.paste("trunkline scenario")
    reader.wait_for("trunkline show servers", "standby")
    reader.wait_for(f"{dig} db.example.com", primary)
    stop(primary)
    promote(standby)
    reader.wait_for(f"{dig} db.example.com", standby)
    start(primary, is_standby=True)
    stop(standby)
    start(standby, is_standby=True)
    promote(primary)
    reader.wait_for("trunkline show addresses | grep primary", "accepts writes")
    assert standby in reader.run(f"{dig} db.example.com").output
    reader.paste("trunkline fail-back")
    reader.wait_for(f"{dig} db.example.com", primary)
    stop(primary)
    stop(standby)

    start("192.0.2.11", is_standby=True)
    start("198.51.100.11")
    reader.write("patroni.yaml", reader.page.files()[0])
    reader.run("trunkline apply patroni.yaml")
    reader.wait_for(f"{dig} pg.example.com", "198.51.100.11")
    stop("192.0.2.11")
    stop("198.51.100.11")


@story
def logs_and_metrics(reader: Reader) -> None:
    """The page asks about the past. The dnstap file is read once the node has written the message."""
    reader.run("export SECONDS_AGO=600")
    example_node(reader)
    reader.run("unset SECONDS_AGO")
    reader.stop_servers()
    example_node(reader)
    reader.paste_before("trunkline serve")
    if not shutil.which("dnstap-read"):
        pytest.skip("needs dnstap-read: `make tools` installs it")
    reader.stop_servers()
    reader.run("python -m http.server 8080")
    reader.paste("trunkline serve")
    reader.paste("dig")
    reader.wait_for("dnstap-read queries.dnstap", "www.example.com/IN/A")


@story
def incidents(reader: Reader) -> None:
    """A server fails and returns. Its report has the same lines as that of the page."""

    def labels(report: str) -> list[str]:
        return [re.split(r": | \d", line)[0] for line in report.splitlines()]

    reader.environment["TRUNKLINE_STATE"] = ".trunkline"
    tutorial = start_tutorial(reader)
    stop_mobile_server(reader, tutorial)
    reader.wait_for("trunkline log incidents", "not yet")
    reader.run(re.findall(r"kill -CONT \d+", tutorial)[0])
    (command,) = re.findall(r"for a report: (.*)", reader.run("trunkline log incidents").output)
    reader.wait_for(command, "Ended: ")
    assert sorted(labels(reader.run(command).output)) == sorted(labels(reader.page.files("text")[1]))


@story
def backup_and_upgrades(reader: Reader) -> None:
    """The backup is made on the replica."""
    with installed_hosts(reader) as hosts:
        hosts.on("ns2").paste("trunkline backup")
        restored = lose_all_nodes_and_restore(hosts, "/var/backups/trunkline.sqlite", "198.51.100.1")
        assert "the backup is from ns2, one of the nodes ns1 (primary), ns2\n" in restored
        reader.skip(recipe())


def join_node(reader: Reader, invitation: str, state: str, address: str, http_port: int) -> None:
    """Pastes the command that `invite` has printed, and starts the node, which a reader has on another machine."""
    ports = f"--dns {address}:53 --http 127.0.0.1:{http_port} --https {address}:8443 --advertise https://{address}:8443"
    reader.run(f"{re.findall(r'sudo (.*)', invitation)[0]} --state {state} {ports}")
    reader.run(f"trunkline serve --state {state}")


def delegate_to_nodes(reader: Reader, ns1_address: str) -> None:
    """At the node that is the resolver and the parent of gtm.example.com."""
    records = f"gtm NS ns1.gtm\ngtm NS ns2.gtm\nns1.gtm A {ns1_address}\nns2.gtm A 198.51.100.1\n"
    reader.write("example.com.zone", ZONE_FILE.replace("192.0.2.53", "198.51.100.53") + records)
    reader.run(f"trunkline apply {ELSEWHERE} example.com.zone")


def replace_dead_primary(reader: Reader) -> None:
    primary = reader.run("trunkline serve --location ns1 --dns 192.0.2.1:53 --https 192.0.2.1:8443")
    zone = ZONE_FILE.replace("192.0.2.53", "192.0.2.1") + "@ NS ns2\nns2 A 198.51.100.1\n"
    reader.write("gtm.example.com.zone", zone)
    reader.run("trunkline apply gtm.example.com.zone")
    join_node(reader, reader.paste("trunkline invite node ns2").output, "ns2", "198.51.100.1", 8311)
    reader.run("export TRUNKLINE_STATE=ns2")
    reader.wait_for("trunkline show nodes | grep -c ' up .* same '", "2")
    primary.interrupt()
    reader.run(f"trunkline serve {ELSEWHERE} --http 127.0.0.1:8310 --dns 198.51.100.53:53")
    delegate_to_nodes(reader, "192.0.2.1")
    join_node(reader, reader.paste("trunkline invite node ns1").output, "new-ns1", "203.0.113.1", 8312)
    gaps = reader.paste("trunkline doctor", exit_code=11).output
    reader.run(re.findall(r"trunkline set zone .*", gaps)[0] + " --wait")
    delegate_to_nodes(reader, "203.0.113.1")
    reader.paste("trunkline nodes promote ns1")
    reader.stop_servers()


@story
def several_nodes(reader: Reader) -> None:
    if not shutil.which("etcd"):
        pytest.skip("needs etcd: `make tools` installs it")
    replace_dead_primary(reader)

    reader.run(f"export TRUNKLINE_STATE={STATE}; rm -r {STATE}")
    start_node(reader, EXAMPLE)
    reader.stop_servers()
    urls = "--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://10.0.0.1:2379"
    reader.run(f"etcd --unsafe-no-fsync --data-dir etcd {urls}")
    node = reader.paste("trunkline serve --location ns1")
    reader.wait_for("trunkline healthcheck", "example.com")
    node.interrupt()
    reader.paste("trunkline nodes move-store")
    reader.run("trunkline serve --location ns1 --store etcd://10.0.0.1:2379/trunkline-2")
    reader.wait_for("trunkline healthcheck", "example.com")


@story
def nodes(reader: Reader) -> None:
    write_certificate(reader)
    reader.run("export TRUNKLINE_CA_CERT=ca.pem")
    certificate = "--tls-cert cert.pem --tls-key key.pem --advertise https://ns1.example.com:8443"
    start_node(reader, options=f"--location ns1 --https 192.0.2.1:8443 {certificate}")
    reader.paste("trunkline token create")
    reader.run("export TRUNKLINE_STATE=elsewhere")
    reader.paste("trunkline serve", adding="--http 127.0.0.1:8310")
    reader.wait_for("trunkline show nodes", "primary")


@story
def security(reader: Reader) -> None:
    write_certificate(reader)
    start_node(reader)
    reader.run(f"env TRUNKLINE_STATE={STATE} trunkline show; cp {STATE}/token token")
    reader.paste("trunkline token revoke")
    reader.stop_servers()
    reader.paste("trunkline serve --https")
    reader.wait_for("trunkline nodes authority")
    reader.paste("TRUNKLINE_CA_CERT=")
    reader.stop_servers()
    reader.paste("trunkline serve --https")
    wait_for_console(reader, "https://192.0.2.1:8301/")
    reader.stop_servers()
    reader.paste("trunkline status --url unix:")
    reader.write("gtm.yaml", EXAMPLE)
    reader.run("trunkline apply gtm.yaml")
    reader.paste("trunkline nodes authority replace")
    reader.stop_servers()
    reader.paste("trunkline serve --deny-destination")
    reader.run("trunkline status")


@story
def floods_and_proxies(reader: Reader) -> None:
    """Queries to the page's address come from an address of China Telecom."""
    start_node(reader)
    reader.paste_before("trunkline serve")
    reader.stop_servers()
    if not shutil.which("dnsdist"):
        pytest.skip("needs dnsdist: `make tools` installs it")
    write_certificate(reader)
    reader.write("dnsdist.conf", reader.page.files("lua")[0])
    reader.run(f"ip address add {CLIENTS['telecom']}/32 dev lo")
    reader.run(f"ip route add local 192.0.2.153 dev lo src {CLIENTS['telecom']}")
    reader.run("python -m http.server 8080")
    reader.paste("trunkline serve")
    reader.write("gtm.yaml", EXAMPLE)
    reader.run("trunkline apply gtm.yaml")


@story
def sign_in_and_teams(reader: Reader) -> None:
    reader.write("client-secret", "a secret\n")
    example_node(reader)
    for name, text in zip(("teams.yaml", "shop.yaml", "shop-mail.yaml"), reader.page.files(), strict=True):
        reader.write(name, text)
    reader.paste("trunkline delete pool", exit_code=12)


@story
def zones(reader: Reader) -> None:
    """The node that has secondary servers is the primary server of the section before it."""
    settings, secondary, primary = reader.page.files()
    reader.write("db.example.com", ZONE_FILE)
    reader.write("zones/example.net.zone", ZONE_FILE)
    reader.write("zones/settings.yaml", settings)
    start_node(reader)
    reader.paste("trunkline apply zones/")
    reader.stop_servers()
    reader.run(f"rm -r {STATE}")
    start_other_node(reader, primary, "--dns 192.0.2.1:53 --dns 192.0.2.10:53")
    start_node(reader, secondary, "--dns 192.0.2.53:53")
    reader.wait_for("trunkline show zone example.com", "ns2.example.com")
    assert "ns2.example.com" in reader.paste("dig").output
