"""`make measure` runs benchmarks by their names."""

import re
from pathlib import Path

import pytest
from benchmarks import BENCHMARKS, ROOT, main


def test_without_a_name_all_benchmarks_are_listed(capsys: pytest.CaptureFixture[str]) -> None:
    main([])
    lines = capsys.readouterr().out.splitlines()
    assert [line.split()[0] for line in lines] == list(BENCHMARKS)


def test_an_unknown_name_is_refused_with_the_known_ones() -> None:
    with pytest.raises(SystemExit, match=r"(?s)no benchmark 'zones'.*\nzone "):
        main(["zones"])


def test_options_reach_the_benchmark_and_its_failure_is_the_exit_code(capfd: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit) as raised:
        main(["differential", "--questions", "many"])
    assert raised.value.code == 2
    assert "--questions: invalid int value" in capfd.readouterr().err


@pytest.mark.parametrize("name", BENCHMARKS)
def test_the_modules_of_a_benchmark_exist(name: str) -> None:
    benchmark = BENCHMARKS[name]
    commands = " ".join([*benchmark.preparation, benchmark.command])
    modules = re.findall(r"python -m ([\w.]+)", commands)
    assert modules
    for module in modules:
        path = ROOT / "bench" / module.replace(".", "/")
        assert path.with_suffix(".py").exists() or (path / "__main__.py").exists()


def test_every_benchmark_in_the_docs_exists() -> None:
    pages: list[Path] = [*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md")]
    names = {name for page in pages for name in re.findall(r"make measure BENCH=([a-z-]+)", page.read_text())}
    assert names
    assert names <= BENCHMARKS.keys()
