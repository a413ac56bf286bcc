"""Which stages of .ci/full read a file: in this repository, and for each way in which a source can name it."""

import re

import pytest

from tests.harness.commands import run
from tests.harness.paths import ROOT
from tools.file_graph import FileGraph
from tools.stage_inputs import DECLARED, SCRIPTS, inputs_of_stages, read_by_all

LIST_STAGES = 'source .ci/full_stages.sh; for name in "${!COMMANDS[@]}"; do echo "$name ${COMMANDS[$name]}"; done'
COMMANDS = {name: words
            for name, *words in map(str.split, run("bash", "-c", LIST_STAGES, cwd=ROOT).stdout.splitlines())}
SANITIZED = {"asan-fuse", "tsan-fuse"}


@pytest.fixture(scope="module")
def graph():
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(ROOT)
        return FileGraph("HEAD", SCRIPTS)


@pytest.fixture(scope="module")
def readers(graph):
    inputs = inputs_of_stages(graph)
    return lambda path: {stage for stage in COMMANDS if stage not in inputs or path in inputs[stage]}


@pytest.mark.parametrize(("path", "stages"), [
    ("CONTRIBUTING.md", set()),
    ("docs/guides/undo.md", {"api", "packages", "image"}),
    ("docs/start/compose.md", {"api", "bench", "packages", "image", "machines"}),
    ("docs/reference/mounts.md", {"api", "packages", "image", "mount", *SANITIZED}),
    ("CHANGELOG.md", {"packages", "machines", "image", "build-image", "gcc"}),
    ("tests/cluster/test_witness.py", {"cluster", "lint-new"}),
    ("tests/released/test_stored_data.py", {"released", "lint-new"}),
    ("tests/api/imports/test_csv.py", {"api", "lint-new"})])
def test_only_these_stages_read_a_file(readers, path, stages):
    assert readers(path) == stages | {"tools"}


@pytest.mark.parametrize(("path", "stages"), [
    ("tests/api/webhook_receiver.py", {"api", "cluster", "released"}),
    ("tests/cluster/processes.py", {"usual", "api", "openapi", "sdk", "mount", "volume", "packages", "upgrades"}),
    ("tests/mount/builds/go.mod", {"mount", "volume"}),
    ("tests/harness/machines/system.sh", {"machines"}),
    ("tests/bench/delay.cpp", {"bench", "mount"}),
    ("tests/sim/sim_disk.cpp", {"usual", "sim_long", "mount_sim", "volume_sim", "seeds", "fuzz", "asan", "gcc"}),
    ("docs/operating/monitoring/alerts.yml", {"api", "volume"}),
    ("clients/python/README.md", {"sdk", "packages"}),
    ("tests/unit/CMakeLists.txt", set(COMMANDS)), ("openapi.yaml", set(COMMANDS)), ("LICENSE", set(COMMANDS))])
def test_a_shared_file_is_read_by_all_that_use_it(graph, readers, path, stages):
    assert path in graph.entries and readers(path) >= stages


def test_no_script_makes_all_stages_read_a_page_or_a_test(graph):
    assert read_by_all(graph) & graph.selective == set(), "See for_some_stages in tools/stage_inputs.toml."


def test_the_declarations_fit_the_stages_and_the_files(graph):
    assert COMMANDS.keys() - DECLARED["starts_with"].keys() - DECLARED["all_but"].keys() == {"tools"}
    assert DECLARED["for_some_stages"].keys() <= graph.entries.keys()
    for stage, patterns in DECLARED["starts_with"].items():
        assert all(graph.matching([pattern]) for pattern in patterns), stage
        # Such as `./dev tsan mount volume`.
        named = {word.removesuffix("_sim") for word in COMMANDS[stage][COMMANDS[stage].index("./dev") + 2 :]}
        groups = {f"tests/{word}" for word in named} & graph.directories
        assert groups <= {re.sub(r"(tests/\w+).*", r"\1", pattern) for pattern in patterns}, stage


OTHERS = {"docs/a/page.md": "", "docs/b/other.md": "", "tests/mount/helper.py": "import inner",
          "tests/mount/inner.py": "", "tests/mount/data/rows.bin": "",
          "tests/chaos/__init__.py": "", "tests/chaos/__main__.py": "",
          "tests/sim/CMakeLists.txt": "add_executable(quorate-sim main.cpp)", "tests/sim/main.cpp": "",
          "tests/sim/disk.hpp": ""}


@pytest.mark.parametrize(("name", "source", "read"), [
    ("test_a.py", '"""See docs/a/page.md."""\n# docs/b/other.md\nsys.path.append(ROOT / "tests/mount")', ""),
    ("test_a.py", 'run("mount", tmp_path / "mount", f"{count}s", "the docs")', ""),
    ("test_a.py", 'ROOT / "docs" / "a" / "page.md"', "page.md"),
    ("test_a.py", 'def read(page): return (ROOT / "docs" / page).read_text()\nread("b/other.md")', "other.md"),
    ("test_a.py", '(ROOT / f"docs/a/{name}.md").read_text()', "page.md"),
    ("test_a.py", '(DOCS / (name + ".md")).read_text()', "page.md other.md"),
    ("test_a.py", '(ROOT / "docs/b").rglob("*")', "other.md"),
    ("test_a.py", 'copytree(ROOT / "docs" / part)', "page.md other.md"),
    ("test_a.py", 'TESTS / "mount" / "data"', "rows.bin"),
    ("test_a.py", "def late():\n    from helper import x", "helper.py inner.py"),
    ("test_a.py", 'run("python3", "-c", "import os; from tests.mount import inner")', "inner.py"),
    ("test_a.py", 'run("python3", "-m", "tests.chaos")', "__init__.py __main__.py"),
    ("test_a.py", 'BINARY.parent / "tests/sim/quorate-sim"', "main.cpp disk.hpp"),
    ("a.cpp", '// "docs/a/page.md"\n#include "tests/sim/disk.hpp"', "disk.hpp"),
    ("CMakeLists.txt", "add_executable(a ../sim/main.cpp)", "main.cpp"),
    ("a.sh", 'cat "docs/$part/page.md"  # docs/b/other.md', "page.md")])
def test_each_way_to_name_a_file_is_followed(tmp_path, monkeypatch, name, source, read):
    graph = graph_of(tmp_path, monkeypatch, {f"tests/api/{name}": source})
    found = inputs_of_stages(graph)["api"] & graph.selective & OTHERS.keys()
    assert {path.rpartition("/")[2] for path in found} == set(read.split())


@pytest.mark.parametrize("script", ["tools/new.sh", "tools/test.sh", "server/CMakeLists.txt"])
def test_every_stage_reads_a_page_that_a_script_begins_to_name(tmp_path, monkeypatch, script):
    inputs = inputs_of_stages(graph_of(tmp_path, monkeypatch, {script: "embed docs/a/page.md"}))
    assert all("docs/a/page.md" in paths for paths in inputs.values())


def graph_of(directory, monkeypatch, files):
    monkeypatch.chdir(directory)
    for name, text in (OTHERS | files).items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)
    run("git", "init")
    run("git", "add", ".")
    return FileGraph(run("git", "write-tree").stdout.strip(), SCRIPTS)
