"""Stores the token of the first node in the chart's Secret, where the other nodes find it, and with TLS also the
certificate of its authority. Templates cannot do so: they would have other random values each time that they are
rendered."""

import json
import os
import ssl
import sys
import time
from http.client import HTTPException
from pathlib import Path
from urllib.request import Request, urlopen

# Seconds after each failed attempt. The API server may be restarting, or may not know the account's role yet.
RETRY_DELAYS = (1, 2, 4, 8, 15, 30, 0)

host = os.environ.get("KUBERNETES_SERVICE_HOST")
port = os.environ.get("KUBERNETES_SERVICE_PORT", "443")
if not host:
    sys.exit("this is not a cluster: the token is not shared")
account = Path(os.environ["API_ACCOUNT"])
change = {"stringData": {"token": Path("token").read_text().strip()}}
if authority := os.environ.get("OWN_AUTHORITY"):
    change["stringData"]["authority"] = authority
headers = {
    "Authorization": f"Bearer {(account / 'token').read_text()}",
    "Content-Type": "application/merge-patch+json",
}
url = f"https://{f'[{host}]' if ':' in host else host}:{port}{os.environ['TOKEN_SECRET']}"
request = Request(url, json.dumps(change).encode(), headers, method="PATCH")
context = ssl.create_default_context(cafile=str(account / "ca.crt"))
context.verify_flags &= ~ssl.VERIFY_X509_STRICT  # the authorities of some clusters have no key usage

for delay in RETRY_DELAYS:
    try:
        urlopen(request, timeout=10, context=context).close()
        sys.exit()
    except (OSError, HTTPException) as error:
        print(f"cannot store the token at {url}: {error}", file=sys.stderr, flush=True)
        time.sleep(delay)
sys.exit("the token is not shared, so new replicas cannot start: restart this pod, or set tokenSecret")
