"""Copies the source of a release: `python copy_source.py FOLDER URL`.

A package index shows README.md outside the repository, so the copy's links are absolute: they lead to the repository at
URL. Without a URL the copy has only their texts.
"""

import re
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parent.parent
IMAGE = re.compile(r"!\[([^\]]*)\]\((?!https?:)([^)]+)\)\n*")
LINK = re.compile(r"(?<!!)\[([^\]]*)\]\((?!https?:|#)([^)]+)\)")


def readme(text: str, url: str) -> str:
    """The text with links that work everywhere."""
    if not url:
        return LINK.sub(r"\1", IMAGE.sub("", text))
    text = IMAGE.sub(rf"![\1]({url}/raw/HEAD/\2)\n\n", text)
    return LINK.sub(rf"[\1]({url}/blob/HEAD/\2)", text)


def project_urls(url: str) -> str:
    """The addresses that a package index shows beside the description."""
    pages = {
        "Repository": url,
        "Documentation": f"{url}/blob/HEAD/docs/getting-started.md",
        "Changelog": f"{url}/blob/HEAD/CHANGELOG.md",
        "Issues": f"{url}/issues",
    }
    return "\n[project.urls]\n" + "".join(f'{name} = "{page}"\n' for name, page in pages.items())


def copy(target: Path, url: str) -> None:
    """Copies all files that git knows. Those that are the same keep their dates, so that Cargo builds only changes."""
    listed = subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, capture_output=True, check=True, text=True).stdout
    names = {name for name in listed.split("\0") if name and (ROOT / name).is_file()}
    for old in [path for path in target.rglob("*") if path.is_file() and str(path.relative_to(target)) not in names]:
        old.unlink()
    for name in names:
        (target / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(ROOT / name, target / name)
    (target / "README.md").write_text(readme((ROOT / "README.md").read_text(), url))
    if url:
        with (target / "pyproject.toml").open("a") as file:
            file.write(project_urls(url))


if __name__ == "__main__":
    copy(Path(sys.argv[1]), sys.argv[2].removesuffix("/").removesuffix(".git"))
