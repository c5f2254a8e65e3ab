"""Only `advance` compiles answers, so that no preview can have rules of its own."""

import ast
from pathlib import Path

import pytest

import trunkline

SOURCE = Path(trunkline.__file__).parent


def compiles(call: ast.Call) -> bool:
    called = ast.unparse(call.func)
    return called.endswith((".recompile", "compiler.compile")) or called in ("Compiler", "EngineState")


@pytest.mark.slow
@pytest.mark.long_form  # `make check` runs it too
def test_only_advance_calls_the_compiler() -> None:
    callers = set()
    for path in SOURCE.rglob("*.py"):
        source = path.read_text(encoding="utf-8")
        if "ompile" in source or "EngineState(" in source:
            calls = (node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Call))
            if any(map(compiles, calls)):
                callers.add(path.relative_to(SOURCE).as_posix())
    assert callers == {"snapshot/advance.py", "snapshot/compile.py", "snapshot/state.py"}
