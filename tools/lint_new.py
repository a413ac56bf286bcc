"""Runs the linters and type checkers on the files that were added after release 0.2. Older files are left alone."""

import argparse
import ast
import json
import os
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

from tools.new_files import NoHistoryError, find_new_files
from tools.tidy_files import tidy

BASE_COMMIT = "661975b2d8c65e4535629f1c2b788f58d2a17503"
# .clang-tidy has the same limit for the functions of C and C++.
MAX_FUNCTION_LINES = 70
TOOLS = Path(__file__).resolve().parent
INSTALLED = TOOLS.parent / "build/tools"
PYTHON_TOOLS = INSTALLED / "python_linters/bin"
NODE_MODULES = INSTALLED / "script_linters/node_modules"
SCRIPT_SUFFIXES = (".js", ".mjs", ".cjs", ".jsx", ".ts", ".mts", ".cts", ".tsx")
# For files that belong to no project with a tsconfig.json.
DEFAULT_TSC_OPTIONS = {
    "target": "es2022",
    "module": "preserve",
    "moduleDetection": "force",
    "skipLibCheck": True,
    "typeRoots": [str(NODE_MODULES / "@types")],
}


def run(*command: str | Path) -> bool:
    return subprocess.run(command).returncode == 0


def is_test(name: str) -> bool:
    return re.search(r"(^|/)tests?/|\.test\.\w+$", name) is not None


def is_shell_script(name: str) -> bool:
    with open(name, "rb") as file:
        return name.endswith(".sh") or re.match(rb"#!.*\b(ba|da)?sh\b", file.readline(200)) is not None


def shellcheck(names: list[str]) -> bool:
    return run("shellcheck", "--external-sources", *names)


def ruff(names: list[str]) -> bool:
    return run(PYTHON_TOOLS / "ruff", "check", "--quiet", "--config", "ruff.toml", *names)


def python_functions(name: str) -> Iterator[tuple[str, int, int]]:
    """Yields the name, the first line and the last line of each function."""
    try:
        tree = ast.parse(Path(name).read_bytes())
    except SyntaxError:
        # ruff reports it.
        return
    for node in ast.walk(tree):
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
            yield node.name, node.lineno, node.end_lineno or node.lineno


def doctest_cases(name: str) -> Iterator[tuple[str, int, int]]:
    """The same for test cases, which clang-tidy skips because a system header's macro declares them."""
    text = Path(name).read_text(encoding="utf-8")
    # clang-format indents the closing brace like the macro.
    for case in re.finditer(r"^( *)(TEST_CASE\w*)\(.*\n(?:(?!\1TEST_CASE).*\n)*?\1\}$", text, re.MULTILINE):
        first = text.count("\n", 0, case.start()) + 1
        yield case[2], first, first + case[0].count("\n")


def function_length(names: list[str]) -> bool:
    is_clean = True
    for name in names:
        for function, first, last in python_functions(name) if name.endswith(".py") else doctest_cases(name):
            if (lines := last - first + 1) > MAX_FUNCTION_LINES:
                print(f"{name}:{first}: {function} has {lines} lines, more than {MAX_FUNCTION_LINES}")
                is_clean = False
    return is_clean


def mypy(names: list[str]) -> bool:
    return run(PYTHON_TOOLS / "mypy", "--config-file", "mypy.ini", "--no-error-summary", *names)


def biome(names: list[str]) -> bool:
    return run(NODE_MODULES / ".bin/biome", "lint", "--error-on-warnings", "--max-diagnostics=none", *names)


def find_project(name: str) -> Path | None:
    candidates = (directory / "tsconfig.json" for directory in Path(name).parents)
    return next((candidate for candidate in candidates if candidate.exists()), None)


def tsc_project(project: Path | None, names: list[str]) -> bool:
    """tsc also checks what the files import, so its findings in other files are dropped."""
    options = {"strict": True, "noEmit": True, "allowJs": True, "checkJs": True, "rootDir": "/"}
    settings = {
        **({"extends": str(project.resolve())} if project else {}),
        "compilerOptions": options if project else DEFAULT_TSC_OPTIONS | options,
        "files": [str(TOOLS / "console_libraries.d.ts"), *map(os.path.abspath, names)],
        "include": [],
    }
    path = Path("build/tsconfig.json")
    path.parent.mkdir(exist_ok=True)
    path.write_text(json.dumps(settings))
    done = subprocess.run([NODE_MODULES / ".bin/tsc", "--project", path], stdout=subprocess.PIPE, text=True)
    # The further lines of a finding are indented.
    findings = re.findall(r"^\S.*\n(?: .*\n)*", done.stdout, re.MULTILINE)
    is_clean = done.returncode == 0 or bool(findings)
    for finding in findings:
        # After a syntax error (TS1xxx) anywhere, tsc checks no types.
        place = re.match(r"(.+?)\(\d+,\d+\): error TS(?!1\d{3}:)", finding)
        if place is None or place[1] in names or not place[1].endswith(SCRIPT_SUFFIXES):
            print(finding, end="")
            is_clean = False
    return is_clean


def tsc(names: list[str]) -> bool:
    projects: dict[Path | None, list[str]] = {}
    for name in names:
        projects.setdefault(find_project(name), []).append(name)
    results = [tsc_project(project, files) for project, files in projects.items()]
    return all(results)


# Each checker with the files that it takes, the quick ones first.
CHECKERS: dict[str, tuple[Callable[[list[str]], bool], Callable[[str], bool]]] = {
    "shellcheck": (shellcheck, is_shell_script),
    "ruff": (ruff, lambda name: name.endswith(".py")),
    "function length": (function_length, lambda name: name.endswith((".py", ".cpp", ".hpp"))),
    "mypy": (mypy, lambda name: name.endswith(".py") and not is_test(name)),
    "biome": (biome, lambda name: name.endswith(SCRIPT_SUFFIXES)),
    "tsc": (tsc, lambda name: name.endswith(SCRIPT_SUFFIXES) and not is_test(name)),
    "clang-tidy": (tidy, lambda name: name.endswith((".cpp", ".hpp", ".c"))),
}


def choose_files(named: list[str], commit: str) -> list[str]:
    new = find_new_files(commit)
    if not named:
        return new
    for name in named:
        if name not in new:
            print(f"{name} is not a new file: left alone")
    return [name for name in named if name in new]


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev lint-new", description=__doc__)
    parser.add_argument("files", nargs="*", metavar="FILE", type=os.path.relpath, help="default: all new files")
    parser.add_argument("--since", metavar="COMMIT", default=BASE_COMMIT, help="files that it has are not new")
    arguments = parser.parse_args()
    for name in arguments.files:
        if not Path(name).is_file():
            parser.error(f"{name} is not a file. Paths start at the top of the repository.")
    try:
        files = choose_files(arguments.files, arguments.since)
    except NoHistoryError as error:
        print(f"lint-new: Cannot tell which files are new. {error}", file=sys.stderr)
        return 2
    status = 0
    for title, (check, takes) in CHECKERS.items():
        if names := list(filter(takes, files)):
            sys.stdout.flush()
            is_clean = check(names)
            print(f"{title}: {'clean' if is_clean else 'FAILED'} (files: {len(names)})")
            status = status if is_clean else 1
    return status


if __name__ == "__main__":
    sys.exit(main())
