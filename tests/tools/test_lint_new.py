"""./dev lint-new, in a small repository of its own: each checker rejects a bad new file, and ignores an old one."""

import json
import os
import pathlib
import shutil
import subprocess
import sys

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
# For each checker: a file that it rejects, and a word of its finding.
BAD = {
    "shellcheck": ("script", "#!/bin/sh\nrm $1\n", "SC2086"),
    "ruff": ("unused.py", "import os\n", "F401"),
    "mypy": ("untyped.py", "def twice(a):\n    return 2 * a\n", "no-untyped-def"),
    "biome": ("undeclared.js", "export const a = missing;\n", "noUndeclaredVariables"),
    "tsc": ("mistyped.ts", 'export const a: number = "one";\n', "TS2322"),
    "clang-tidy": ("name.cpp", "int BadName() { return 1; }\n", "BadName"),
}
OLD = {f"lib/old/{name}": text for name, text, _ in BAD.values()} | {
    "lib/old/header.hpp": "#pragma once\ninline int OldName() { return 1; }\n",
    "lib/old/loose.js": "export function twice(a) {\n  return 2 * a;\n}\n",
}


def git(directory, *arguments):
    author = ["-c", "user.name=Test", "-c", "user.email=test@example.com"]
    subprocess.run(["git", *author, *arguments], cwd=directory, check=True, capture_output=True)


def write(directory, files):
    for name, text in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)


def lint(directory, *files, status):
    environment = {**os.environ, "PYTHONPATH": str(ROOT), "XDG_CACHE_HOME": str(directory.parent / "cache")}
    done = subprocess.run([sys.executable, "-m", "tools.lint_new", "--since", "base", *files], cwd=directory, text=True,
                          env=environment, capture_output=True, timeout=300)
    assert done.returncode == status, done.stdout + done.stderr
    return done.stdout + done.stderr


@pytest.fixture
def repository(tmp_path):
    top = tmp_path / "repository"
    source = top / "lib/old/name.cpp"
    commands = [{"file": str(source), "command": f"clang++-19 -I{top} -std=c++23 -Werror -o name.o -c {source}"}]
    write(top, OLD | {"build/release/compile_commands.json": json.dumps(commands)})
    for name in (".clang-tidy", ".gitignore", "biome.json", "mypy.ini", "ruff.toml"):
        shutil.copy(ROOT / name, top)
    for command in (["init"], ["add", "."], ["commit", "-m", "Base"], ["tag", "base"]):
        git(top, *command)
    return top


@pytest.mark.parametrize("checker", BAD)
def test_a_bad_new_file_is_rejected_and_its_old_twin_is_not(repository, checker):
    name, text, finding = BAD[checker]
    write(repository, {f"tools/{name}": text})
    output = lint(repository, status=1)
    assert f"{checker}: FAILED (files: 1)" in output and finding in output and "lib/old" not in output


def test_good_new_files_may_use_bad_old_ones(repository):
    write(repository, {
        "lib/new.sh": '#!/bin/sh\nrm "$1"\n',
        "lib/new.py": "from lib.old import untyped\n\nNAME: str = untyped.__name__\n",
        "lib/new.js": 'import { h } from "./preact.js";\nimport { twice } from "./old/loose.js";\n\nh(twice(2));\n',
        "lib/new.cpp": '#include "lib/old/header.hpp"\nint new_name() { return OldName(); }\n',
    })
    output = lint(repository, status=0)
    assert all(f"{checker}: clean (files: 1)" in output for checker in BAD)


def test_tests_are_linted_but_need_no_types(repository):
    write(repository, {f"tests/{BAD[checker][0]}": BAD[checker][1] for checker in ("mypy", "tsc")})
    lint(repository, status=0)
    write(repository, {f"tests/{BAD[checker][0]}": BAD[checker][1] for checker in ("ruff", "biome", "clang-tidy")})
    assert lint(repository, status=1).count(": FAILED") == 3


def test_types_are_strict_in_scripts_and_follow_the_project(repository):
    write(repository, {
        "lib/loose.js": OLD["lib/old/loose.js"],
        "client/tsconfig.json": '{"compilerOptions": {"noUncheckedIndexedAccess": true, "types": []}}',
        "client/first.ts": "export const first = (list: number[]): number => list[0];\n",
    })
    output = lint(repository, status=1)
    assert "lib/loose.js(1,23): error TS7006" in output and "client/first.ts(1," in output


@pytest.mark.parametrize("source", ["", '#include "lib/new.hpp"\n'], ids=["alone", "included"])
def test_a_new_header_is_checked_again_when_it_changes(repository, source):
    header = '#pragma once\n#include "lib/old/header.hpp"\ninline int new_name() { return OldName(); }\n'
    write(repository, {"lib/new.cpp": source, "lib/new.hpp": header})
    lint(repository, status=0)
    write(repository, {"lib/new.hpp": header.replace("new_name", "NewName")})
    output = lint(repository, status=1)
    assert "function 'NewName'" in output and "function 'OldName'" not in output


def python_function(lines, head="def long() -> None:"):
    return f"{head}\n" + "    print()\n" * (lines - 1)


def cpp_function(lines, head="void step();\nvoid run()", line="step();"):
    return f"{head} {{\n" + f"  {line}\n" * (lines - 2) + "}\n"


TEST_CASES = '#include <doctest/doctest.h>\nTEST_CASE("short") {}\nTEST_CASE("long")'
FUNCTIONS = {
    "long.py": (python_function, "long has 71 lines"),
    "coroutine.py": (lambda lines: python_function(lines, "async def long() -> None:"), "long has 71 lines"),
    "long.cpp": (cpp_function, "readability-function-size"),
    "long_test.cpp": (
        lambda lines: cpp_function(lines, TEST_CASES, "CHECK(1 + 1 == 2);"),
        "TEST_CASE has 71 lines",
    ),
}


@pytest.mark.parametrize("name", FUNCTIONS)
def test_a_function_in_a_new_file_has_at_most_70_lines(repository, name):
    function, finding = FUNCTIONS[name]
    write(repository, {f"lib/{name}": function(70)})
    lint(repository, status=0)
    write(repository, {f"lib/{name}": function(71)})
    assert finding in lint(repository, status=1)


def test_functions_in_old_files_may_be_long(repository):
    write(repository, {
        "lib/old/unused.py": python_function(71),
        "lib/old/name.cpp": cpp_function(71),
        "lib/old/header.hpp": cpp_function(71, "void step();\ninline void run()"),
        "lib/new.cpp": '#include "lib/old/header.hpp"\n',
    })
    lint(repository, status=0)
    # As ./dev tidy runs it.
    subprocess.run(["clang-tidy-22", "-p", "build/release", "lib/old/name.cpp"], cwd=repository, check=True, timeout=60)


def test_sources_that_are_built_as_one_are_all_checked(repository):
    unity = repository / "build/release/Unity/all.cxx"
    names = ("lib/first.cpp", "lib/old/name.cpp", "lib/second.cpp")
    write(repository, {
        "build/release/Unity/all.cxx": "".join(f'#include "{repository / name}"\n' for name in names),
        "build/release/compile_commands.json": json.dumps(
            [{"file": str(unity), "command": f"clang++-19 -std=c++23 -o all.o -c {unity}"}]),
        "lib/first.cpp": "int FirstName() { return 1; }\n",
        "lib/second.cpp": "int second(int count) { return count == 0 ? 1 / count : 1; }\n",
    })
    output = lint(repository, status=1)
    assert "FirstName" in output and "Division by zero" in output and "lib/old" not in output
    write(repository, {"lib/first.cpp": "int first() { return 1; }\n", "lib/second.cpp": "int second();\n"})
    lint(repository, status=0)


def test_a_clean_result_holds_in_another_checkout_until_the_file_changes(repository, tmp_path):
    write(repository, {"lib/new.cpp": "int good_name() { return 1; }\n"})
    lint(repository, status=0)
    other = shutil.copytree(repository, tmp_path / "other")
    commands = other / "build/release/compile_commands.json"
    commands.write_text(commands.read_text().replace(str(repository), str(other)))
    lint(other, status=0)
    assert len(list((tmp_path / "cache/quorate/tidy").iterdir())) == 1
    write(other, {"lib/new.cpp": "int BadName() { return 1; }\n"})
    lint(other, status=1)


def test_code_that_does_not_compile_is_not_clean(repository):
    write(repository, {"lib/new.cpp": '#include "lib/missing.hpp"\n'})
    assert "file not found" in lint(repository, status=1)


def test_moved_files_stay_old(repository):
    git(repository, "mv", "lib/old/script", "renamed")
    assert lint(repository, status=0) == ""


def test_only_named_files_are_checked(repository):
    write(repository, {"good.sh": "#!/bin/sh\ntrue\n", "bad.sh": BAD["shellcheck"][1]})
    assert "lib/old/script is not a new file" in lint(repository, "./good.sh", "lib/old/script", status=0)
    assert "SC2086" in lint(repository, "bad.sh", status=1)
    assert "typo.sh is not a file" in lint(repository, "typo.sh", status=2)


def test_without_history_it_says_what_to_do(repository, tmp_path):
    git(repository, "commit", "--allow-empty", "-m", "Later")
    git(tmp_path, "clone", "--depth", "1", repository.as_uri(), "shallow")
    assert "git fetch --unshallow" in lint(tmp_path / "shallow", status=2)
    shutil.rmtree(repository / ".git")
    assert "no git history" in lint(repository, status=2)
