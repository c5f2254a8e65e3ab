"""Installs and upgrades the Helm chart in a real control plane with the restricted pod policy: `make test-kubernetes`.

The argument is the commit whose chart is upgraded. There is no kubelet, so pods are admitted but do not start. Run it
only in new network and PID namespaces, whose end also stops the control plane.
"""

import base64
import json
import os
import secrets
import shlex
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import trustme

from tests.support.waiting import eventually

ROOT = Path(__file__).parents[1]
CHART = "packaging/helm/trunkline"
PING = [{"name": "net.ipv4.ping_group_range", "value": "5353 5353"}]


def run(command: str, text: str = "") -> subprocess.CompletedProcess[str]:
    return subprocess.run(shlex.split(command), input=text, capture_output=True, text=True, timeout=120)


def output(command: str) -> str:
    done = run(command)
    assert done.returncode == 0, f"{command}: {done.stderr}"
    assert "PodSecurity" not in done.stderr, done.stderr
    return done.stdout


def start(command: str) -> None:
    with Path("control-plane.log").open("a") as log:
        subprocess.Popen(shlex.split(command), stdout=log, stderr=log)


def start_control_plane() -> None:
    output("ip link set lo up")
    authority = trustme.CA()
    authority.cert_pem.write_to_path("ca.crt")
    authority.private_key_pem.write_to_path("accounts.key")
    authority.issue_cert("127.0.0.1").private_key_and_cert_chain_pem.write_to_path("server.pem")
    token = secrets.token_hex()
    Path("tokens.csv").write_text(f"{token},admin,admin,system:masters\n")
    output("kubectl config set-cluster test --server https://127.0.0.1:6443 --certificate-authority ca.crt")
    output(f"kubectl config set-credentials admin --token {token}")
    output("kubectl config set-context test --cluster test --user admin --namespace dns")
    output("kubectl config use-context test")
    start("etcd --data-dir etcd")
    start(
        "kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 192.0.2.1"
        " --endpoint-reconciler-type none --service-cluster-ip-range 10.0.0.0/24 --authorization-mode RBAC"
        " --tls-cert-file server.pem --tls-private-key-file server.pem --token-auth-file tokens.csv"
        " --service-account-key-file accounts.key --service-account-signing-key-file accounts.key"
        " --service-account-issuer https://127.0.0.1:6443"
    )
    eventually(lambda: run("kubectl get --raw /readyz").returncode == 0)
    start(
        "kube-controller-manager --kubeconfig config --leader-elect=false --secure-port 0"
        " --controllers statefulset,serviceaccount"
    )
    output("kubectl create namespace dns")
    for mode in ("enforce", "warn"):
        output(f"kubectl label namespace dns pod-security.kubernetes.io/{mode}=restricted")


def admitted_pods(release: str) -> list[dict[str, Any]]:
    """The specifications of both pods of a release, as soon as the controller has created them."""
    command = f"kubectl get pods --output json --selector app.kubernetes.io/instance={release}"
    eventually(lambda: len(json.loads(output(command))["items"]) == 2)
    return [pod["spec"] for pod in json.loads(output(command))["items"]]


def share_token(pod: dict[str, Any]) -> None:
    """Runs the script with which the first pod stores its token, with the rights of the pod's account."""
    Path("account").mkdir()
    Path("account/token").write_text(output(f"kubectl create token {pod['serviceAccountName']}").strip())
    Path("account/ca.crt").write_text(Path("ca.crt").read_text())
    Path("token").write_text("admin-token")
    variables = {variable["name"]: variable.get("value", "") for variable in pod["initContainers"][-1]["env"]}
    variables |= {"KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": "6443", "API_ACCOUNT": "account"}
    subprocess.run([sys.executable, "-c", variables["SHARE_TOKEN"]], env=variables, check=True)


def check_installation() -> None:
    output(f"helm install new '{ROOT / CHART}'")
    pods = admitted_pods("new")
    assert [pod["securityContext"]["sysctls"] for pod in pods] == [PING, PING]
    print("installed: both pods are admitted, and may ping")
    for fault in ({"runAsNonRoot": False}, {"sysctls": [{"name": "net.core.somaxconn", "value": "1024"}]}):
        specification = pods[0] | {"securityContext": pods[0]["securityContext"] | fault}
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "bad"}, "spec": specification}
        refusal = run("kubectl create --filename -", json.dumps(pod))
        assert 'is forbidden: violates PodSecurity "restricted' in refusal.stderr, refusal
        print(f"refused: the same pod with {fault}")


def check_upgrade(commit: str) -> None:
    output(f"git -C '{ROOT}' archive --prefix trunkline/ --output '{Path.cwd()}/old.tgz' {commit}:{CHART}")
    output("helm install gtm old.tgz")
    share_token(admitted_pods("gtm")[0])
    output(f"helm upgrade gtm '{ROOT / CHART}' --reuse-values --set service.publicAddresses={{192.0.2.53}}")
    output("kubectl wait statefulset/gtm-trunkline --for jsonpath={.status.observedGeneration}=2")
    output("kubectl delete pod gtm-trunkline-1")  # the controller would wait for ready pods
    _, replaced = admitted_pods("gtm")
    assert replaced["securityContext"]["sysctls"] == PING
    assert "--public-address=192.0.2.53" in replaced["containers"][0]["args"]
    token = output("kubectl get secret gtm-trunkline --output jsonpath={.data.token}")
    assert base64.b64decode(token) == b"admin-token"
    print(f"upgraded from {commit}: the new pod is admitted, and the token is kept")


def main() -> None:
    if os.getpid() != 1 or output("ip route"):
        raise SystemExit("this needs its own namespaces: run make test-kubernetes")
    with TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        os.chdir(folder)
        path = os.environ["PATH"]
        os.environ.clear()  # no variable may lead to another cluster
        os.environ.update(PATH=path, HOME=folder, KUBECONFIG=f"{folder}/config")
        try:
            start_control_plane()
            check_installation()
            check_upgrade(sys.argv[1])
        except Exception:
            print(run("tail -n 20 control-plane.log").stdout, file=sys.stderr)
            raise


if __name__ == "__main__":
    main()
