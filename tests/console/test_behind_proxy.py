"""The console and the API behind a real nginx, with the example's file."""

from pathlib import Path

import httpx
import trustme
from playwright.sync_api import Browser, expect

from tests.console.console_server import Console
from tests.support.certificates import renew
from tests.support.ports import free_port
from tests.support.processes import running_node
from tests.support.real_servers import program, running_server
from tests.support.waiting import eventually

EXAMPLE = Path(__file__).parents[2] / "packaging" / "nginx-console.conf"

PROXY = "127.0.0.5"
CLIENT = "127.0.0.6"

MAIN = """
daemon off;
master_process off;
pid {folder}/nginx.pid;
events {{}}
http {{
    access_log off;
    client_body_temp_path {folder}; proxy_temp_path {folder}; fastcgi_temp_path {folder};
    uwsgi_temp_path {folder}; scgi_temp_path {folder};
    proxy_bind {proxy};
    server {{
        listen 127.0.0.1:{faulty_port};
        location / {{ proxy_pass http://127.0.0.1:{console_port}; proxy_set_header Host $host; }}
    }}
    server {{
        listen 127.0.0.1:{path_port};
        proxy_set_header Host $http_host;
        location / {{ return 404; }}
        location /removed/ {{ proxy_pass http://127.0.0.1:{console_port}/; }}
        location /kept/ {{ proxy_pass http://127.0.0.1:{console_port}; }}
        location /announced/ {{
            proxy_pass http://127.0.0.1:{console_port}/;
            proxy_set_header Host $http_host;
            proxy_set_header X-Forwarded-Prefix /announced;
        }}
    }}
    {example}
}}
"""


def test_users_keep_their_addresses_and_an_unfit_proxy_is_explained(browser: Browser, tmp_path: Path) -> None:
    console_port, proxy_port, api_port, faulty_port, path_port = (free_port() for _ in range(5))
    renew(trustme.CA(), tmp_path)
    with running_node(tmp_path / "ns1", "--console", f"127.0.0.1:{console_port}", "--trusted-proxy", PROXY) as node:
        example = EXAMPLE.read_text()
        for old, new in {
            "listen 443 ssl": f"listen 127.0.0.1:{proxy_port} ssl",
            "listen 8443 ssl": f"listen 127.0.0.1:{api_port} ssl",
            "127.0.0.1:8300;": f"127.0.0.1:{node.http};",
            "127.0.0.1:8301;": f"127.0.0.1:{console_port};",
            "/etc/ssl/gtm.example.com/": f"{tmp_path}/",
        }.items():
            assert old in example
            example = example.replace(old, new)
        ports = {"faulty_port": faulty_port, "path_port": path_port, "console_port": console_port}
        (tmp_path / "nginx.conf").write_text(MAIN.format(folder=tmp_path, proxy=PROXY, example=example, **ports))
        eventually(lambda: node.is_fresh() and node.log_lines("console on "))
        token = (node.state / "token").read_text().strip()

        def logged_clients() -> list[str]:
            return [line["client"] for line in node.audit if line.get("request") == "POST /v1/logins"]

        nginx = [program("nginx"), "-e", "stderr", "-c", str(tmp_path / "nginx.conf")]
        transport = httpx.HTTPTransport(verify=False, local_address=CLIENT)
        forged = {"Authorization": f"Bearer {token}", "X-Forwarded-For": "192.0.2.7"}
        with (
            running_server(nginx, api_port, tmp_path / "log"),
            httpx.Client(transport=transport, headers=forged, trust_env=False, timeout=None) as client,
            browser.new_context(locale="en-US", ignore_https_errors=True) as context,
        ):
            client.post(f"https://127.0.0.1:{api_port}/v1/logins").raise_for_status()
            client.post(f"http://127.0.0.1:{node.http}/v1/logins").raise_for_status()
            client.post(f"https://127.0.0.1:{proxy_port}/session", data={"token": token})
            eventually(logged_clients, lambda clients: clients == [CLIENT] * 3)
            assert client.get(f"https://127.0.0.1:{api_port}/metrics").status_code == 404

            page = context.new_page()
            Console(f"https://127.0.0.1:{proxy_port}").go(page, "/login")
            for port, path, explanation in (
                (faulty_port, "/", "Host: 127.0.0.1, which differs"),
                (faulty_port, "/login", "Host: 127.0.0.1, which differs"),
                (path_port, "/removed/", "does not work below a path"),
                (path_port, "/kept/", "behind a proxy"),
                (path_port, "/announced/", "does not work below a path"),
            ):
                page.goto(f"http://127.0.0.1:{port}{path}")
                expect(page.get_by_text(explanation)).to_be_in_viewport()
            eventually(lambda: node.log_lines("proxy_set_header Host $http_host"))
