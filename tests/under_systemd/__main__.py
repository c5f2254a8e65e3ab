"""`python -m tests.under_systemd DEBIAN PACKAGE OLD-SOURCE`, in namespaces of its own; see packaging/Makefile.

Follows Going live with the package, and moves the primary. Then follows the old page with the old package, upgrades
and reboots, loses both nodes, and restores the old package's backup.
"""

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.guides.lost_nodes import recipe
from tests.guides.pages import PAGES, ROOT, Page
from tests.guides.web_server import issue_certificate
from tests.support.waiting import eventually
from tests.under_systemd.containers import RESOLVER, Container, Containers, connect, running_containers, shell

ADDRESSES = {
    "ns1": "192.0.2.1",
    "ns2": "198.51.100.1",
    "beijing": "203.0.113.51",
    "shanghai": "203.0.113.52",
    "guangzhou": "203.0.113.53",
}
SERVERS = {"Mobile": "203.0.113.1", "Telecom": "203.0.113.2", "Unicom": "203.0.113.3"}
SUBNETS = {"Mobile": "221.130.33.0/24", "Telecom": "202.96.128.0/24"}
ALERT_RECEIVER = "203.0.113.9"
ALERTS = Path("/run/alerts")
ROOTS = Path("/run/roots.pem")
PARENT_ZONE = f"$TTL 600\n@ SOA ns1 hostmaster 1 3600 600 86400 60\n@ NS ns1\nns1 A {RESOLVER}\n"
REPEATED = ("trunkline probe", "trunkline zone check", "trunkline doctor")
"""Commands whose result follows health checks or other machines."""

Site = dict[str, Container]


def go_live(page: Page, site: Site, provider: Container) -> None:
    ns1 = site["ns1"]
    (ns1.root / "root/site.yaml").write_text(re.sub(r"wecombot://[\w-]+", f"json://{ALERT_RECEIVER}/", page.files()[0]))
    parent_zone = PARENT_ZONE
    for command in page.commands:
        text = command.text.replace("--for 2m", "--for 10s")
        if text.startswith(REPEATED):
            ns1.wait_for(text)
        elif not text.startswith("sudo trunkline join"):
            output = ns1.run(text)
            join_invited(output, site)
            if records := re.findall(r"^  (\S+\. [A-Z]+ \S+\n)", output, re.MULTILINE):
                parent_zone += "".join(records)
                (provider.root / "root/example.com.zone").write_text(parent_zone)
                provider.run("trunkline apply example.com.zone")


def join_invited(output: str, site: Site) -> None:
    for name, command in re.findall(r"Run this on (\w+) .*\n(sudo .*)", output):
        site[name].run(command)


def dig_command(node: Container, carrier: str) -> str:
    return f"dig @{node.address} www.gtm.example.com +subnet={SUBNETS[carrier]} +short +tries=1"


def require_failover(site: Site, client: Container, carrier: str = "Mobile") -> None:
    """All five locations report, and both nodes fail over and back. An alert arrives."""
    site["ns2"].wait_for("trunkline show nodes | grep -c ' up  .* same '", "2")
    site["ns1"].wait_for("trunkline show locations | grep -c reporting", "5")
    earlier_alerts = len(ALERTS.read_text())
    server = SERVERS[carrier]
    queries = [dig_command(site[name], carrier) for name in ("ns1", "ns2")]
    shell(f"ip -n web address delete {server}/32 dev eth0")
    for query in queries:
        client.wait_for(f"{query} | grep -x '203.0.113.[123]' | grep -vx {server}")
    eventually(lambda: ALERTS.read_text()[earlier_alerts:], lambda alerts: f"www {carrier} 1" in alerts)
    shell(f"ip -n web address add {server}/32 dev eth0")
    for query in queries:
        client.wait_for(f"{query} | grep -x {server}")


def move_primary(site: Site) -> None:
    (command,) = [command.text for command in PAGES["several-nodes"].commands if "listen --advertise" in command.text]
    ns1 = site["ns1"]
    ns1.move("192.0.2.21")
    ns1.run(re.sub(r"//[\d.]+", f"//{ns1.address}", command))
    site["ns2"].wait_for("trunkline set domain www.gtm.example.com ttl=14 --wait")
    site["beijing"].wait_for("cat /var/lib/trunkline/member.json", ns1.address)


def upgrade(node: Container, package: Path, client: Container) -> None:
    """The service gets another process without a restart, and no query is lost."""
    main_process = "systemctl show --value --property=MainPID trunkline"
    former = node.run(main_process).strip()
    loop = f"while :; do {dig_command(node, 'Mobile')} || :; sleep 0.05; done"
    client.run(f"rm -f answers; systemd-run --unit=queries -p StandardOutput=file:/root/answers sh -c '{loop}'")
    install(node, package)
    node.wait_for(f"test $({main_process}) != {former} -a ! -e /proc/{former}")
    assert node.run("systemctl show --value --property=NRestarts trunkline") == "0\n"
    answers = client.run("systemctl stop queries; sort answers | uniq -c")
    assert re.fullmatch(r"( *\d+ 203\.0\.113\.\d\n)+", answers)


def install(container: Container, package: Path) -> None:
    container.copy(package, "trunkline.deb")
    container.run("dpkg --install trunkline.deb")


def restore(backup: Path, site: Site) -> None:
    site["ns1"].copy(backup, "trunkline.sqlite")
    *commands, _join, doctor = recipe()
    for command in commands:
        join_invited(site["ns1"].run(command.text), site)
    site["ns1"].wait_for(doctor.text)


@contextmanager
def running_site(containers: Containers, image: list[Path]) -> Iterator[Site]:
    """After a failure the containers stay, so that their journals are printed."""
    site = {name: containers.boot(name, address, image) for name, address in ADDRESSES.items()}
    yield site
    for container in site.values():
        assert container.run("systemctl list-units --failed --no-legend 'trunkline*'") == ""
        container.destroy()


def main(containers: Containers, package: Path, old_source: Path) -> None:
    (old_package,) = old_source.glob("dist/*.deb")
    image = containers.image(package, ROOTS)
    provider = containers.boot("provider", RESOLVER, image)
    provider.run("systemctl enable --now trunkline")

    print("== Going live, and a new address")
    with running_site(containers, image) as site:
        go_live(PAGES["going-live"], site, provider)
        site["ns1"].run("ls -l /var/backups/trunkline/trunkline-*.sqlite")
        move_primary(site)
        require_failover(site, provider)

    print("== Going live with the old package, an upgrade, and a reboot")
    with running_site(containers, containers.image(old_package, ROOTS)) as site:
        go_live(Page.of("old", (old_source / "docs/going-live.md").read_text()), site, provider)
        (backup,) = site["ns1"].root.glob("var/backups/**/trunkline-*.sqlite")
        for name in ("ns2", "ns1"):
            upgrade(site[name], package, provider)
        install(site["beijing"], package)
        for name in ("ns1", "ns2", "beijing"):
            site[name].reboot()
        require_failover(site, provider)

        print("== All nodes are lost")
        for name in ("ns1", "ns2"):
            site[name].destroy()
            site[name] = containers.boot(name, ADDRESSES[name], image)
        restore(backup, site)
        require_failover(site, provider, "Telecom")  # a second failure would sideline Mobile's server for minutes
    print("== Passed")


if __name__ == "__main__":
    debian, package, old_source = (Path(argument).absolute() for argument in sys.argv[1:])
    with running_containers(debian) as containers, ALERTS.open("w") as alerts:
        connect("web", ALERT_RECEIVER, *SERVERS.values())
        web_server = ["ip", "netns", "exec", "web", sys.executable, "-u", ROOT / "tests/guides/web_server.py"]
        environment = os.environ | issue_certificate(ROOTS.parent)
        subprocess.Popen(web_server, env=environment, stdout=alerts)  # it ends with the namespace of processes
        main(containers, package, old_source)
