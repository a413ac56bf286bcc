"""Runs clang-tidy on some C and C++ files, and reports nothing about the other files that they include.

Sources that the build compiles as one are checked as one too, because most of the time goes to the headers that they
share. A header is checked as part of a source that includes it, or by itself if none of the sources does. A clean
result is remembered in ~/.cache/quorate/tidy, for all checkouts, until its files, their flags or the checks change.
"""

import hashlib
import json
import os
import re
import shlex
import subprocess
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

CLANG_TIDY = "clang-tidy-22"
# Beyond the checks of .clang-tidy, which older files pass too.
FURTHER_CHECKS = "--checks=readability-function-size"
# The analyzer spends most of its 225,000 steps for a function inside libraries. `./dev tidy` allows them all.
ANALYZER_BUDGET = ["-Xclang", "-analyzer-config", "-Xclang", "max-nodes=20000"]
COMPILE_COMMANDS = Path("build/release/compile_commands.json")
JOINED_SOURCES = Path("build/tidy")
CLEAN_RESULTS = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "quorate/tidy"
DIAGNOSTIC = re.compile(r"^(\S[^:\n]*):\d+:\d+: (?:fatal error|error|warning): .*$", re.MULTILINE)


@dataclass
class Unit:
    """A file to compile, with every file that the compiler reads for it."""

    file: Path
    flags: list[str]
    inputs: set[Path]


def in_any_checkout(text: str) -> bytes:
    return text.replace(str(Path.cwd()), ".").encode()


def sources_of(file: Path) -> list[Path]:
    """A unity build compiles files that only include the sources, by their paths in the checkout."""
    if file.parent.name != "Unity":
        return [file]
    return [Path(name) for name in re.findall(r'^#include "(.*)"', file.read_text(), re.MULTILINE)]


def read_flags() -> dict[Path, list[str]]:
    """Returns the compiler's flags for each source of the build, without input and output."""
    flags = {}
    for entry in json.loads(COMPILE_COMMANDS.read_text()):
        words = shlex.split(entry["command"])
        for source in sources_of(Path(entry["file"])):
            flags[source.resolve()] = words[1 : words.index("-o")]
    return flags


def join_sources(sources: list[Path], known: dict[Path, list[str]]) -> list[Path]:
    """Returns the files to check. Those that it writes, to include several sources, are added to `known`."""
    left = set(sources)
    joined = []
    for entry in json.loads(COMPILE_COMMANDS.read_text()):
        group = [source.resolve() for source in sources_of(Path(entry["file"])) if source.resolve() in left]
        if len(group) < 2:
            continue
        left.difference_update(group)
        text = "".join(f'#include "{source}"\n' for source in group)
        # Only under such a name does the static analyzer look into the sources that a file includes.
        digest = hashlib.sha256(in_any_checkout(text)).hexdigest()[:16]
        file = (JOINED_SOURCES / f"UnifiedSource-{digest}.cpp").resolve()
        file.write_text(text)
        known[file] = known[group[0]]
        joined.append(file)
    return joined + sorted(left)


def flags_of(file: Path, known: dict[Path, list[str]]) -> list[str]:
    """Headers, and sources that this build leaves out, get the flags of the nearest source."""
    if file in known:
        return known[file]
    if file.suffix == ".c":
        return []
    sources = (source for source in known if source.suffix == ".cpp")
    nearest = max(sources, key=lambda source: len(Path(os.path.commonpath([source, file])).parts))
    return known[nearest] + (["-x", "c++-header"] if file.suffix == ".hpp" else [])


def make_unit(file: Path, known: dict[Path, list[str]]) -> Unit:
    flags = flags_of(file, known)
    # If this fails, clang-tidy fails too, and says why.
    rule = subprocess.run(["clang-19", *flags, "-M", file], capture_output=True, text=True).stdout
    names = shlex.split(rule.replace("\\\n", " "))[1:]
    return Unit(file, flags, {file, *(Path(name).resolve() for name in names)})


def select_findings(output: str, files: set[Path]) -> list[str]:
    """Returns the diagnostics, with their notes, that lie in these files or are errors of the compiler."""
    found = list(DIAGNOSTIC.finditer(output))
    ends = [match.start() for match in found[1:]] + [len(output)]
    return [
        output[match.start() : end]
        for match, end in zip(found, ends, strict=False)
        if Path(match[1]).resolve() in files or "[clang-diagnostic-error]" in match[0]
    ]


def check_unit(unit: Unit, files: set[Path]) -> list[str]:
    reported = sorted(unit.inputs & files)
    headers = "|".join(re.escape(f"/{file.name}") + "$" for file in reported)
    command = [CLANG_TIDY, "--quiet", FURTHER_CHECKS, f"--header-filter={headers}", str(unit.file)]
    command += ["--", *unit.flags, *ANALYZER_BUDGET]
    digest = hashlib.sha256(in_any_checkout(repr((command, reported))))
    inputs = sorted(unit.inputs, key=lambda file: in_any_checkout(str(file)))
    for file in [Path(".clang-tidy"), Path(__file__), *inputs]:
        # The name of a joined source stands for its text, which has absolute paths.
        if file.parent != JOINED_SOURCES.resolve():
            digest.update(file.read_bytes())
    clean = CLEAN_RESULTS / digest.hexdigest()
    if clean.exists():
        return []
    done = subprocess.run(command, capture_output=True, text=True, errors="replace")
    if done.returncode not in (0, 1) or (done.returncode == 1 and not DIAGNOSTIC.search(done.stdout)):
        return [f"{CLANG_TIDY} failed on {unit.file}:\n{done.stdout}{done.stderr}"]
    findings = select_findings(done.stdout, files)
    if not findings:
        clean.touch()
    return findings


def tidy(names: list[str]) -> bool:
    """Prints each finding once. Returns True if there is none."""
    files = {Path(name).resolve() for name in names}
    known = read_flags()
    for directory in (JOINED_SOURCES, CLEAN_RESULTS):
        directory.mkdir(parents=True, exist_ok=True)
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        sources = join_sources([file for file in files if file.suffix != ".hpp"], known)
        units = list(pool.map(lambda file: make_unit(file, known), sources))
        left_out = sorted(files.difference(*(unit.inputs for unit in units)))
        units += pool.map(lambda file: make_unit(file, known), left_out)
        results = pool.map(lambda unit: check_unit(unit, files), units)
        findings = dict.fromkeys(finding for result in results for finding in result)
    print("".join(findings), end="")
    return not findings
