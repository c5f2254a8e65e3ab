"""Copies the Python that runs this script into a new system: `python copy_python.py ROOT-FOLDER`.

Debian 12 and 13 have no Python 3.15, so the container image and the systems of the tests get this one. As in the
manual, it is in /opt/python, and linked into /usr/local/bin. It has no installed packages and no debugging symbols.
"""

import os
import re
import shutil
import subprocess
import sys
import sysconfig
from pathlib import Path

PREFIX = Path(sys.base_prefix).resolve()
NAME = f"python{sysconfig.get_python_version()}"
UNUSED = shutil.ignore_patterns(
    "site-packages", "test", "_test*", "config-*", "idlelib", "turtle*", "tkinter", "_tkinter*", "*.opt-?.pyc"
)


def own_libraries(programs: list[Path]) -> set[Path]:
    """The shared libraries that came with this Python. The new system must have the others."""
    originals = [PREFIX / program for program in programs]
    paths = re.findall(r"=> (/.*) \(0x", subprocess.check_output(["ldd", *originals], text=True))
    return {Path("lib", path.name) for path in map(Path, paths) if path.parent.resolve() == PREFIX / "lib"}


def strip(files: list[Path]) -> None:
    """With Rust's tool, because that of GNU breaks some optimized builds of Python."""
    sysroot = subprocess.check_output(["rustc", "--print", "sysroot"], env=os.environ | {"MAKEFLAGS": ""}, text=True)
    toolchain = Path(sysroot.strip())
    objcopy = next(toolchain.glob("lib/rustlib/*/bin/rust-objcopy"))
    environment = os.environ | {"LD_LIBRARY_PATH": str(toolchain / "lib")}
    for file in files:
        subprocess.run([objcopy, "--strip-unneeded", file], env=environment, check=True)


def main(root: Path) -> None:
    copy = root / "opt/python"
    shutil.copytree(PREFIX / "lib" / NAME, copy / "lib" / NAME, ignore=UNUSED)
    program = Path("bin", NAME)
    modules = [module.relative_to(copy) for module in copy.rglob("*.so")]
    libraries = own_libraries([program, *modules])
    (copy / "bin").mkdir()
    for file in (program, *libraries):
        shutil.copy(PREFIX / file, copy / file)
    strip([copy / file for file in (program, *modules, *libraries)])
    subprocess.run(["chmod", "-R", "u=rwX,go=rX", copy], check=True)
    (copy / "bin/python3").symlink_to(NAME)
    links = root / "usr/local/bin"
    links.mkdir(parents=True, exist_ok=True)
    (links / NAME).symlink_to(Path("/opt/python") / program)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
