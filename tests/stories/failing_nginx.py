"""Three web servers in one nginx. A name answers 502 at a server while the file NAME-IP exists."""

from contextlib import contextmanager

from tests.support.ports import free_port
from tests.support.real_servers import program, running_server

WWW = "www.example.com"
SHOP = "shop.example.com"
SERVERS = {f"web-{number}": f"127.0.0.{number}" for number in (1, 2, 3)}

NGINX = """
daemon off;
master_process off;
pid {folder}/nginx.pid;
events {{}}
http {{
    log_format requests '$host $server_addr';
    access_log {folder}/requests requests;
    client_body_temp_path {folder}; proxy_temp_path {folder}; fastcgi_temp_path {folder};
    uwsgi_temp_path {folder}; scgi_temp_path {folder};
    server {{
        {listen}
        if (-f {folder}/$host-$server_addr) {{ return 502; }}
        return 200 "a page";
    }}
}}
"""


@contextmanager
def web_servers(folder):
    port = free_port()
    listen = " ".join(f"listen {ip}:{port};" for ip in reversed(SERVERS.values()))
    (folder / "nginx.conf").write_text(NGINX.format(folder=folder, listen=listen))
    with running_server([program("nginx"), "-e", "stderr", "-c", str(folder / "nginx.conf")], port, folder / "log"):
        yield port
