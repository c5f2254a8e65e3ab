"""Runs the generator once for each language, so that each has its own menu and search index."""

import json
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from manual.navigation import menu
from manual.pages import COPIED, LANGUAGES, ROOT, Language, SiteError, all_sources, page_text, site_path

THEME = Path(__file__).with_name("theme")
"""Templates and styles that replace or add to those of the generator."""


def build_site(site: Path, generator: Path) -> None:
    """Writes the site into a new folder. Any warning of the generator is an error, such as for a broken link."""
    sources = all_sources()
    for language in LANGUAGES:
        with tempfile.TemporaryDirectory() as temporary:
            project = Path(temporary)
            _write_project(project, sources, language)
            result = subprocess.run([generator, "build", "--strict"], cwd=project, capture_output=True, text=True)
            if result.returncode:
                raise SiteError(f"{result.stdout}{result.stderr}the site in {language.name} has errors")
            shutil.copytree(project / "site", site / language.folder)


def _write_project(project: Path, sources: set[Path], language: Language) -> None:
    for source in sources:
        path = project / "docs" / site_path(source)
        path.parent.mkdir(parents=True, exist_ok=True)
        if source.suffix in COPIED:
            shutil.copy(ROOT / source, path)
        else:
            path.write_text(page_text(source, language), encoding="utf-8")
    shutil.copytree(THEME, project / "theme")
    (project / "mkdocs.yml").write_text(json.dumps(_settings(language), ensure_ascii=False), encoding="utf-8")


def _settings(language: Language) -> dict[str, Any]:
    [other] = set(LANGUAGES) - {language}
    return {
        "site_name": "trunkline",
        "nav": menu(language),
        "theme": {
            "language": language.code,
            "custom_dir": "theme",
            "font": False,  # the default fonts are loaded from another host
            "icon": {"logo": "lucide/route"},
            "features": ["content.code.copy", "navigation.footer", "navigation.sections", "search.highlight"],
            "palette": [
                {"media": "(prefers-color-scheme: light)", "scheme": "default"},
                {"media": "(prefers-color-scheme: dark)", "scheme": "slate"},
            ],
        },
        "extra_css": ["manual.css"],
        "extra": {
            "alternate": True,  # the header includes theme/partials/alternate.html
            "other_language": {"code": other.code, "name": other.name, "folder": other.folder or ".."},
        },
        "markdown_extensions": [
            "tables",
            "pymdownx.highlight",
            "pymdownx.superfences",
            {"toc": {"permalink": True, "slugify": {"kwds": {"case": "lower"}}}},  # the same anchors as on GitHub
        ],
    }
