"""Several hosts on a machine, each with its own network namespace, address, state folder and services."""

import re
from collections.abc import Iterator
from contextlib import contextmanager

from tests.guides.pages import ROOT
from tests.guides.reader import STATE, Reader
from tests.support.waiting import eventually

FIRST, SECOND = "203.0.113.201", "203.0.113.202"
"""The addresses of the web server."""

NAME = "www.gtm.example.com"

CONFIGURATION = f"""
zones:
  - name: gtm.example.com
    records:
      - {{type: NS, data: [ns1, ns2]}}
      - {{name: ns1, type: A, data: 192.0.2.1}}
      - {{name: ns2, type: A, data: 198.51.100.1}}
monitors:
  - {{name: web, protocol: http, places: [beijing], interval: 1, timeout: 1, evaluation_count: 1}}
addresses:
  - {{name: first, endpoint: {FIRST}, monitors: [web]}}
  - {{name: second, endpoint: {SECOND}}}
pools:
  - {{name: servers, judgement: any_ok, policy: sequence, addresses: [first, second]}}
access_domains:
  - {{name: {NAME}, type: A, enabled: true, pools: [servers]}}
contact_groups:
  - {{name: on call, channels: [{{url: "json://{SECOND}/alert"}}]}}
"""
"""Only the agent checks the first server, so each change of the answer shows that its reports arrive."""

SYSTEMCTL = """#!/bin/bash
unit=${@: -1}
files=/run/services/$NETWORK_NAMESPACE-$unit
stop() { flock --nonblock $files.lock true || kill "$(cat $files.pid)"; flock $files.lock true; }
start() {
    [ $unit = trunkline.service ] && command="serve --dns auto:53" || command=agent
    exec 9> $files.lock
    flock 9
    setsid trunkline $command --state "$TRUNKLINE_STATE" >> $files.log 2>&1 &
    echo $! > $files.pid
}
case $1 in
    show) printf 'LoadState=loaded\\nStateDirectory=%s\\n' "$TRUNKLINE_STATE" ;;
    stop | disable) stop ;;
    restart | reload) stop; start ;;
esac
"""
"""Stands for systemd. It restarts instead of reloading, because a forked process cannot pass its sockets on."""


class Hosts:
    """The reader's terminal is on one host at a time. The host `web` has the web server, and receives the alerts."""

    def __init__(self, reader: Reader) -> None:
        self.addresses: dict[str, str] = {}
        self._reader = reader
        self._states: dict[str, str] = {}
        reader.write("bin/systemctl", SYSTEMCTL)
        reader.run("chmod +x bin/systemctl; export PATH=$PWD/bin:$PATH; mkdir /run/services")
        reader.run("ip netns add switch; ip -n switch link add switch up type bridge")
        self.add("web", FIRST)
        reader.run(f"ip -n web address add {SECOND}/32 dev eth0")
        self._web = reader.run(f"ip netns exec web python {ROOT}/tests/guides/web_server.py")

    def add(self, name: str, address: str, state: str = "") -> None:
        """Connects an empty host, and puts the terminal on it."""
        self._reader.run(
            f"ip netns add {name}; ip -n {name} link set lo up\n"
            f"ip -n {name} link add eth0 up type veth peer name {name} netns switch\n"
            f"ip -n switch link set dev {name} up master switch"
        )
        self._states[name] = state or f"{self._reader.folder}/{name}"
        self.move(name, address)
        self.on(name)

    def move(self, name: str, address: str) -> None:
        """Gives a host another address. Its processes are not restarted."""
        self.addresses[name] = address
        ip = f"ip -n {name}"
        self._reader.run(
            f"{ip} address flush dev eth0; {ip} address add {address}/32 dev eth0\n"
            f"{ip} route replace default dev eth0\n"
            + "".join(f"ip -n {host} neighbour flush all\n" for host in self.addresses)
        )

    def lose(self, name: str) -> None:
        """Ends a host, with its disk."""
        del self.addresses[name]
        self.on(name).run(
            "systemctl stop trunkline.service; systemctl stop trunkline-agent.service\n"
            f"ip -n switch link delete dev {name}; ip netns delete {name}; rm -rf $TRUNKLINE_STATE"
        )

    def on(self, name: str) -> Reader:
        self._reader.environment |= {"NETWORK_NAMESPACE": name, "TRUNKLINE_STATE": self._states[name]}
        return self._reader

    def join(self, name: str, address: str, invitation: str) -> None:
        """Pastes what `trunkline invite` has printed on a new host."""
        self.add(name, address)
        self._reader.run(re.findall(r"sudo (.*)", invitation)[0])

    def install(self) -> None:
        """As in Going live: the nodes ns1 and ns2, and the agent beijing."""
        self.add("ns1", "192.0.2.1", STATE)
        self._reader.write("gtm.yaml", CONFIGURATION)
        self._reader.run(f"mkdir -p {STATE}/lines")  # without the layer of provinces, which is slow to copy
        self._reader.run("trunkline listen --location ns1")
        self.join("ns2", "198.51.100.1", self._reader.run("trunkline invite node ns2").output)
        self.join("beijing", "203.0.113.50", self.on("ns1").run("trunkline invite agent beijing").output)
        self.on("ns1").run("trunkline apply gtm.yaml --wait")
        self.wait_for_agent("ns1", "ns2")

    def wait_for_agent(self, *nodes: str) -> None:
        """Waits until the agent has saved the present URLs of these nodes, and no other."""
        urls = " ".join(sorted(f"https://{self.addresses[name]}:8443" for name in nodes))
        saved = "grep -o 'https://[^\"]*' $TRUNKLINE_STATE/member.json | xargs"
        self.on("beijing").wait_for(f'echo "[$({saved})]"', f"[{urls}]")

    def wait_for_answer(self, answer: str, *nodes: str) -> None:
        for name in nodes:
            self._reader.wait_for(f"ip netns exec web dig @{self.addresses[name]} {NAME} +short +time=1", answer)

    def fail_over_and_back(self, *nodes: str, with_alert: bool = False) -> None:
        earlier_alerts = len(self._web.output)
        self._reader.run("touch broken")
        self.wait_for_answer(SECOND, *nodes)
        if with_alert:
            eventually(lambda: self._web.output[earlier_alerts:], lambda alerts: "first" in alerts)
        self._reader.run("rm broken")
        self.wait_for_answer(FIRST, *nodes)

    def end(self) -> None:
        self._reader.stop_servers()
        for name in tuple(self.addresses):
            self.lose(name)
        self._reader.run("ip netns delete switch; unset NETWORK_NAMESPACE; tail -n 40 /run/services/*.log")
        self._reader.run(f"rm -r /run/services bin; export TRUNKLINE_STATE={STATE}")


@contextmanager
def installed_hosts(reader: Reader) -> Iterator[Hosts]:
    hosts = Hosts(reader)
    try:
        hosts.install()
        yield hosts
    finally:
        hosts.end()
