"""Looks up known vulnerabilities of the packages in packaging/requirements.txt and engine/Cargo.lock.

`make audit` runs it. The database is OSV, or another one with the same API. The exit code is 1 if there are
vulnerabilities, and 2 if the database cannot be reached.
"""

import re
import sys
import tomllib
from collections.abc import Iterator, Sequence
from pathlib import Path

import httpx

ROOT = Path(__file__).parent.parent
OSV = "https://api.osv.dev"
MAX_QUERIES = 1000
"""Packages in one request."""


def packages() -> Iterator[str]:
    """The package URLs of all packages that a release contains or needs, such as pkg:pypi/h11@0.16.0."""
    requirements = (ROOT / "packaging" / "requirements.txt").read_text()
    for name, version in re.findall(r"^([\w.-]+)==(\S+)", requirements, re.MULTILINE):
        yield f"pkg:pypi/{name}@{version}"
    for package in tomllib.loads((ROOT / "engine" / "Cargo.lock").read_text())["package"]:
        if "source" in package:  # the engine itself has none
            yield f"pkg:cargo/{package['name']}@{package['version']}"


def vulnerabilities(url: str, names: Sequence[str]) -> dict[str, list[str]]:
    """The identifiers of known vulnerabilities, by package URL."""
    by_package: dict[str, list[str]] = {}
    queries = [(name, {"package": {"purl": name}}) for name in names]
    while queries:
        batch = queries[:MAX_QUERIES]
        queries = queries[MAX_QUERIES:]
        body = {"queries": [query for _, query in batch]}
        response = httpx.post(f"{url}/v1/querybatch", json=body, timeout=60).raise_for_status()
        for (name, query), result in zip(batch, response.json()["results"], strict=True):
            if identifiers := [vulnerability["id"] for vulnerability in result.get("vulns", ())]:
                by_package.setdefault(name, []).extend(identifiers)
            if token := result.get("next_page_token"):
                queries.append((name, {**query, "page_token": token}))
    return by_package


def main(url: str = OSV) -> int:
    """Prints the result; returns the exit code."""
    names = list(packages())
    try:
        by_package = vulnerabilities(url, names)
    except (httpx.HTTPError, httpx.InvalidURL, ValueError, KeyError) as error:
        print(f"NOT CHECKED: the database of vulnerabilities at {url} cannot be used: {error}", file=sys.stderr)
        return 2
    for name, identifiers in by_package.items():
        print(f"{name}: {', '.join(identifiers)}")
    print(f"{len(names)} packages checked, {len(by_package)} with known vulnerabilities")
    return 1 if by_package else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
