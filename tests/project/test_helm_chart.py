"""The Helm chart without a cluster: what it creates is valid, and its commands run as in a pod that has only IPv6."""

import asyncio
import json
import os
import re
import shutil
import ssl
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from datetime import datetime
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any, ClassVar

import kubernetes_validate
import pytest
import trustme
import yaml
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from tests.faults.testbed.machine import UNSHARE, has, missing_namespaces
from tests.support.waiting import TIMEOUT, eventually
from trunkline.store.sqlite.store import SqliteStore

PACKAGING = Path(__file__).parents[2] / "packaging"
CHART = PACKAGING / "helm" / "trunkline"
NODE = ("fd00::10", 9153)
"""The address of the pod, and the port of its probes."""

WITHOUT_OTHER_NODES = {"FIRST_NODE": "gtm-trunkline-0"}
"""For a pod without a network of its own: a name without a domain, so that it looks for no other node."""

DOMAIN = "gtm-trunkline-nodes.default.svc"

ALL_VALUES = {
    "default": {},
    "variables": {
        "env": [{"name": "DINGTALK_URL", "valueFrom": {"secretKeyRef": {"name": "alerts", "key": "dingtalk"}}}],
        "envFrom": [{"secretRef": {"name": "alerts"}}],
    },
    "a token of one's own": {"tokenSecret": "gtm-token", "stopDelay": 0},
    "public addresses, no ping": {"service": {"publicAddresses": ["192.0.2.53", "2001:db8::53"]}, "allowPing": False},
    "plain HTTP": {"tls": {"ownAuthority": False}},
    "without console": {"console": {"enabled": False}},
    "etcd": {"store": "etcd://etcd:2379/trunkline", "replicas": 3},
    "released values": {
        "tls": {"secret": "certificate"},
        "options": ["--threads=2"],
        "service": {"type": "NodePort", "annotations": {"example.com/pool": "dns"}},
        "console": {"enabled": False},
        "persistence": {"size": "2Gi", "storageClass": "fast"},
        "podAnnotations": {"example.com/team": "dns"},
        "tolerations": [{"operator": "Exists"}],
    },
}

pytestmark = [pytest.mark.slow, pytest.mark.skipif(has("helm")() != "", reason=has("helm")())]


def rendered(values: Mapping[str, Any], release: str = "gtm", namespace: str = "default") -> str:
    """As Argo CD does it: without a cluster."""
    command = ["helm", "template", release, str(CHART), "--namespace", namespace]
    command += ["--kube-version", "1.26", "--values", "-"]
    done = subprocess.run(command, input=json.dumps(values), capture_output=True, text=True, timeout=60)
    assert done.returncode == 0, done.stderr
    return done.stdout


def test_helm_finds_no_fault_in_the_chart() -> None:
    done = subprocess.run(["helm", "lint", "--strict", str(CHART)], capture_output=True, text=True, timeout=60)
    assert done.returncode == 0, done.stdout


@pytest.mark.parametrize("name", ALL_VALUES)
def test_what_the_chart_creates_is_valid_and_the_same_each_time(name: str) -> None:
    first = rendered(ALL_VALUES[name])
    for document in yaml.safe_load_all(first):
        kubernetes_validate.validate(document, "1.26", strict=True)
    assert rendered(ALL_VALUES[name]) == first


@pytest.mark.parametrize("name", ["2024", "off", "null", "1e3"])
@pytest.mark.parametrize("has_token_secret", [False, True])
def test_names_stay_text_whatever_they_look_like(name: str, has_token_secret: bool) -> None:
    values = {"tls": {"secret": name}, "persistence": {"storageClass": name}}
    text = rendered(values | {"tokenSecret": name if has_token_secret else ""}, release=name, namespace=name)
    assert not re.search(rf": {name}\s*[,}}\n]", text)
    for document in yaml.safe_load_all(text):
        kubernetes_validate.validate(document, "1.26", strict=True)


def pod(name: str) -> dict[str, Any]:
    """The specification of the chart's pods."""
    documents = yaml.safe_load_all(rendered(ALL_VALUES[name]))
    found = next(document for document in documents if document["kind"] == "StatefulSet")["spec"]["template"]["spec"]
    return dict(found)


def test_pods_may_ping_by_default_and_are_told_their_addresses() -> None:
    assert pod("default")["securityContext"]["sysctls"] == [{"name": "net.ipv4.ping_group_range", "value": "5353 5353"}]
    changed = pod("public addresses, no ping")
    assert "sysctls" not in changed["securityContext"]
    assert "--public-address=2001:db8::53" in changed["containers"][0]["args"]


def environment(container: Mapping[str, Any], state: Path) -> dict[str, str]:
    """The variables of the image and the pod's container, with this test's folders. Secrets have no values yet."""
    image = re.search(r"TRUNKLINE_DNS=(\S+)", (PACKAGING / "container" / "Containerfile").read_text())
    assert image
    variables = {variable["name"]: variable["value"] for variable in container["env"] if "value" in variable}
    path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
    found = {"PATH": path, "HOME": str(state), "TRUNKLINE_STATE": str(state), "TRUNKLINE_DNS": image[1]}
    return found | variables | {"POD_NAME": "gtm-trunkline-0"}


def command(container: Mapping[str, Any], variables: Mapping[str, str]) -> list[str]:
    """With variables replaced as Kubernetes does it."""
    words = [*container["command"], *container.get("args", ())]
    return [re.sub(r"\$\((\w+)\)", lambda match: variables.get(match[1], match[0]), word) for word in words]


class Cluster(BaseHTTPRequestHandler):
    """The API of Kubernetes, as far as the chart uses it. It returns the `failures` first."""

    changes: ClassVar[list[tuple[str, str | None, Any]]]
    failures: ClassVar[list[int]]

    def do_PATCH(self) -> None:
        change = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        status = self.failures.pop() if self.failures else 200
        if status == 200:
            self.changes.append((self.path, self.headers["Authorization"], change))
        self.send_response(status)
        self.end_headers()


def authority_without_key_usage() -> trustme.CA:
    """Like those of some MicroK8s and EKS clusters."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name.from_rfc4514_string("CN=kubernetes")
    certificate = (
        x509.CertificateBuilder(name, name, key.public_key(), 1, datetime(2020, 1, 1), datetime(2100, 1, 1))
        .add_extension(x509.BasicConstraints(ca=True, path_length=None), critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
        .sign(key, hashes.SHA256())
    )
    key_pem = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    return trustme.CA.from_pem(certificate.public_bytes(Encoding.PEM), key_pem)


@pytest.mark.parametrize(
    ("values", "make_authority", "failures"),
    [("default", trustme.CA, []), ("plain HTTP", authority_without_key_usage, []), ("plain HTTP", trustme.CA, [503])],
    ids=["at once", "an authority without key usage", "an API server that fails briefly"],
)
def test_the_first_node_writes_its_token_into_the_secret(
    tmp_path: Path, values: str, make_authority: Callable[[], trustme.CA], failures: list[int]
) -> None:
    Cluster.changes = []
    Cluster.failures = [*failures]
    authority = make_authority()
    account = tmp_path / "account"
    account.mkdir()
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    authority.issue_cert("127.0.0.1").configure_cert(context)
    authority.cert_pem.write_to_path(str(account / "ca.crt"))
    _, first = pod(values)["initContainers"]
    variables = environment(first, tmp_path) | {"API_ACCOUNT": str(account), "KUBERNETES_SERVICE_HOST": "127.0.0.1"}
    variables |= WITHOUT_OTHER_NODES
    with HTTPServer(("127.0.0.1", 0), Cluster) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        variables["KUBERNETES_SERVICE_PORT"] = str(server.server_port)
        (account / "token").write_text("of-the-account")
        subprocess.run(command(first, variables), env=variables, cwd=tmp_path, check=True, timeout=TIMEOUT)
        server.shutdown()
    path = "/api/v1/namespaces/default/secrets/gtm-trunkline"
    token = (tmp_path / "token").read_text().strip()
    assert len(token) == 32
    secret = {"token": token}
    if values == "default":
        secret["authority"] = (tmp_path / "authority.pem").read_text().strip()
    assert Cluster.changes == [(path, "Bearer of-the-account", {"stringData": secret})]


@pytest.mark.parametrize(
    ("name", "has_store", "secret", "scheme"),
    [
        ("gtm-trunkline-0", True, {}, "http"),
        ("gtm-trunkline-0", False, {"TRUNKLINE_TOKEN": "x"}, "http"),
        ("gtm-trunkline-2", False, {"TRUNKLINE_TOKEN": "x"}, "http"),
        ("gtm-trunkline-2", False, {"TRUNKLINE_TOKEN": "x", "SHARED_AUTHORITY": "y"}, "https"),
    ],
    ids=["an upgraded node", "a lost volume", "a further replica", "a further replica with TLS"],
)
def test_an_installation_keeps_its_scheme(
    tmp_path: Path, name: str, has_store: bool, secret: dict[str, str], scheme: str
) -> None:
    if has_store:
        asyncio.run(SqliteStore.open(tmp_path / "store.sqlite").close())
    _, first = pod("default")["initContainers"]
    variables = environment(first, tmp_path) | secret | WITHOUT_OTHER_NODES | {"POD_NAME": name}
    subprocess.run([sys.executable, "-c", variables["CHOOSE_SCHEME"]], env=variables, cwd=tmp_path, check=True)
    assert (tmp_path / "scheme").read_text().strip() == scheme


class Pod:
    """A pod with a network of its own, which has no IPv4 address beyond loopback. `process` holds that network."""

    def __init__(self, number: int, state: Path, process: int) -> None:
        self.number = number
        self.state = state
        self.process = process
        self._enter = ["nsenter", f"--target={process}", "--net", "--mount", "--pid", f"--wd={state}"]

    def run(self, *words: str) -> str:
        """What a program writes in the pod."""
        return subprocess.run([*self._enter, *words], capture_output=True, text=True).stdout

    def start(self, spec: Mapping[str, Any], secret: Mapping[str, str]) -> subprocess.Popen[bytes]:
        """Runs the init containers with these variables from the Secret, and starts the node."""
        for container in spec.get("initContainers", ()):
            assert self.start_container(container, secret).wait(TIMEOUT) == 0
        return self.start_container(spec["containers"][0], {})

    def start_container(self, container: Mapping[str, Any], secret: Mapping[str, str]) -> subprocess.Popen[bytes]:
        variables = environment(container, self.state) | {"POD_NAME": f"gtm-trunkline-{self.number}", **secret}
        return subprocess.Popen([*self._enter, *command(container, variables)], env=variables)


@contextmanager
def empty_pod(number: int, folder: Path) -> Iterator[Pod]:
    """Its hosts file has the names that the cluster's DNS has."""
    state = folder / str(number)
    state.mkdir()
    hosts = folder / f"hosts-{number}"
    hosts.write_text("".join(f"fd00::1{other} gtm-trunkline-{other}.{DOMAIN} {DOMAIN}\n" for other in range(2)))
    setup = 'ip link set lo up; mount --bind "$0" /etc/hosts; echo ready; exec sleep infinity'
    with subprocess.Popen([*UNSHARE, "bash", "-ec", setup, hosts], stdout=subprocess.PIPE) as process:
        try:
            assert process.stdout
            assert process.stdout.readline()
            child = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text()
            yield Pod(number, state, int(child))
        finally:
            process.kill()


def failed_connections(counters: str) -> int:
    """Reads the text of /proc/net/snmp."""
    names, values = (line.split() for line in counters.splitlines() if line.startswith("Tcp:"))
    return int(values[names.index("AttemptFails")])


@contextmanager
def connected_pods(folder: Path) -> Iterator[tuple[Pod, Pod]]:
    with empty_pod(0, folder) as first, empty_pod(1, folder) as second:
        peer = ["peer", "eth0", "netns", str(second.process)]
        subprocess.run(["ip", "link", "add", "eth0", "netns", str(first.process), "type", "veth", *peer], check=True)
        for each in (first, second):
            each.run("ip", "address", "add", f"fd00::1{each.number}/64", "dev", "eth0", "nodad")
            each.run("ip", "link", "set", "eth0", "up")
        yield first, second


@pytest.mark.needs_root
@pytest.mark.skipif(missing_namespaces() != "", reason="needs network namespaces")
@pytest.mark.skipif(has("ip", "nsenter", "curl", "dig")() != "", reason="needs ip, nsenter, curl and dig")
@pytest.mark.long_form
def test_new_nodes_use_tls_are_ready_with_ipv6_alone_and_answer_until_they_are_stopped(tmp_path: Path) -> None:
    spec = pod("default")
    (node,) = spec["containers"]
    with connected_pods(tmp_path) as (first, second):
        waiting = second.start_container(spec["initContainers"][0], {})
        eventually(lambda: second.run("cat", "/proc/net/snmp"), lambda counters: failed_connections(counters) > 1)
        assert waiting.poll() is None
        first.start(spec, {})
        assert waiting.wait(TIMEOUT) == 0
        token = (first.state / "token").read_text().strip()
        authority = (first.state / "authority.pem").read_text().strip()

        def status(probe: str) -> str:
            path = node[probe]["httpGet"]["path"]
            url = f"http://[{NODE[0]}]:{NODE[1]}{path}"
            return first.run("curl", "--silent", "--output", "/dev/null", "--write-out", "%{http_code}", url)

        for probe in ("startupProbe", "livenessProbe", "readinessProbe"):
            eventually(lambda probe=probe: status(probe), lambda code: code == "200")

        second.start(pod("without console"), {"TRUNKLINE_TOKEN": token, "SHARED_AUTHORITY": authority})
        urls = [f"https://gtm-trunkline-{number}.{DOMAIN}:8300" for number in range(2)]
        curl = ["curl", "--silent", "--noproxy", "*", "--cacert", "authority.pem", "--oauth2-bearer", token]
        eventually(lambda: first.run(*curl, f"{urls[1]}/v1/nodes"), lambda nodes: all(url in nodes for url in urls))

        def answer() -> str:
            return first.run("dig", "-6", f"@{NODE[0]}", "-p", "5300", "id.server", "CH", "TXT", "+time=5")

        assert "status: " in answer()
        before_stop = node["lifecycle"]["preStop"]["exec"]["command"]
        assert shutil.which(before_stop[0])
        with subprocess.Popen(before_stop) as delay:
            assert "status: " in answer()
            assert delay.poll() is None
            delay.kill()
