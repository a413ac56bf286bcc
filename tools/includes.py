"""Checks which way the #include lines point: down the layers, and never in a cycle between directories."""

import graphlib
import re
import sys
from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from tools.new_files import git

# Each top directory of the product, with those that it may include. Tests may include anything.
LAYERS = {
    "base": {"base"},
    "protocol": {"base", "protocol"},
    "core": {"base", "protocol", "core"},
    "engines": {"base", "protocol", "core", "engines"},
    "config": {"base", "protocol", "core", "config"},
    "common": {"base", "protocol", "engines", "common"},
    "clients": {"base", "protocol", "engines", "config", "common", "clients"},
    "server": {"base", "protocol", "core", "engines", "config", "common", "server"},
}
# The one program has the commands of the server and of the clients.
COMPOSITION_ROOT = ("server/main.cpp", "server/cli/")
# In these two, each includes only those after it.
VOLUME_ROOMS = tuple(f"clients/volume/{room}/" for room in (
    "cli", "service", "compose", "host", "gate", "relay", "address", "copy", "kernel", "sync", "tree", "link"))
PAGE_ROOMS = tuple(f"engines/sqlite/pages/{room}/" for room in (
    "draft", "copy", "state", "history", "checks", "files", "layout"))
# Rooms, each with those that it must not include. Here, a directory stands for its subdirectories too.
CLOSED_ROOMS = {
    # These talk to the outside, which the simulator cannot replace.
    **dict.fromkeys(("core/", "engines/"), ("base/http/", "base/process/", "base/secrets/")),
    "server/api/": ("server/history/",),
    "server/rows/": ("server/history/",),
    "server/health/": ("server/api/", "server/history/"),
    "server/mounts/": ("server/history/", "core/history/"),
    "clients/child/": ("clients/fuse/", "clients/mount/", "clients/volume/"),
    "clients/fuse/": ("clients/mount/", "clients/volume/"),
    "clients/mount/": ("clients/volume/",),
    **{room: rooms[:position] for rooms in (VOLUME_ROOMS, PAGE_ROOMS) for position, room in enumerate(rooms)},
}
# Rooms, each with all that it may include.
BASE_ROOMS = {"engines/sqlite/format/": ("engines/sqlite/format/", "base/util/")}
INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*[<"]([^">\n]+)[">]', re.MULTILINE)


class Include(NamedTuple):
    file: PurePosixPath
    header: PurePosixPath

    def __str__(self) -> str:
        return f"{self.file} includes {self.header}"


def read_includes() -> Iterator[Include]:
    """Reads the working tree, untracked files too. Headers are named by their path from its top."""
    patterns = [f"{layer}/*.{suffix}" for layer in LAYERS for suffix in ("c", "cpp", "hpp", "cpp.in")]
    for name in sorted(git("ls-files", "-z", "--cached", "--others", "--exclude-standard", *patterns)):
        if Path(name).is_file():
            for header in INCLUDE.findall(Path(name).read_text(encoding="utf-8")):
                yield Include(PurePosixPath(name), PurePosixPath(header))


def check_layers(includes: list[Include]) -> Iterator[str]:
    for include in includes:
        layer, target = include.file.parts[0], include.header.parts[0]
        if ".." in include.header.parts:
            yield f"{include}: name a header by its path from the top of the repository"
        elif target == "clients" and str(include.file).startswith(COMPOSITION_ROOT):
            continue
        elif target in {*LAYERS, "tests"} and target not in LAYERS[layer]:
            yield f"{include}: {layer}/ must not include {target}/"
        elif layer != "server" and str(include.header).startswith(("boost/asio", "boost/beast")):
            yield f"{include}: only server/ may include Asio or Beast"


def check_rooms(includes: list[Include]) -> Iterator[str]:
    for room, others in CLOSED_ROOMS.items():
        for include in includes:
            for other in others:
                if str(include.file).startswith(room) and str(include.header).startswith(other):
                    yield f"{include}: {room} must not include {other}"
    for room, allowed in BASE_ROOMS.items():
        for include in includes:
            is_ours = include.header.parts[0] in LAYERS
            if is_ours and str(include.file).startswith(room) and not str(include.header).startswith(allowed):
                yield f"{include}: {room} may include only {' and '.join(allowed)}"


def check_cycles(includes: list[Include]) -> Iterator[str]:
    """Describes one cycle, if there is any. A directory is distinct from its subdirectories."""
    edges: dict[PurePosixPath, dict[PurePosixPath, Include]] = {}
    for include in includes:
        if include.header.parts[0] in LAYERS and include.header.parent != include.file.parent:
            edges.setdefault(include.file.parent, {}).setdefault(include.header.parent, include)
    try:
        graphlib.TopologicalSorter(edges).prepare()
    except graphlib.CycleError as error:
        # The sorter lists each directory before the one that includes it.
        cycle = error.args[1][::-1]
        yield "a cycle between directories: " + " -> ".join(f"{directory}/" for directory in cycle)
        yield from (f"  {edges[source][target]}" for source, target in pairwise(cycle))


def main() -> int:
    includes = list(read_includes())
    findings = [*check_layers(includes), *check_rooms(includes), *check_cycles(includes)]
    for finding in findings:
        print(finding)
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
