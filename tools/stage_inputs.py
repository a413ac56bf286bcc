"""Prints a digest of the files that each stage of .ci/full reads in a git tree. With a stage, it lists those files.

Every stage reads the names of all files, and every file besides Markdown, docs/ and the directories in tests/. Of
those, it reads what stage_inputs.toml starts it with, and whatever these files import or name.
"""

import argparse
import fnmatch
import hashlib
import re
import tomllib
from pathlib import Path

from tools.file_graph import FileGraph

DECLARED = tomllib.loads(Path(__file__).with_suffix(".toml").read_text())
# Any stage may run these.
SCRIPTS = re.compile(r"(?!tools/stage_inputs\.toml)(dev|Dockerfile|\.dockerignore|(\.ci|tools)/.*|tests/[^/]*"
                     r"|.*\.(sh|cmake)|(?!tests/).*CMakeLists\.txt)")


def read_by_all(graph: FileGraph) -> set[str]:
    named = set()
    for script in filter(SCRIPTS.fullmatch, graph.entries.keys() - graph.selective):
        patterns = DECLARED["for_some_stages"].get(script, ())
        named |= {path for path in graph.named_by(script) if not any(fnmatch.fnmatch(path, each) for each in patterns)}
    return (graph.entries.keys() - graph.selective) | graph.reached_from(named)


def inputs_of_stages(graph: FileGraph) -> dict[str, set[str]]:
    """A stage that is missing reads everything."""
    common = read_by_all(graph)
    return {
        **{stage: common | graph.reached_from(graph.matching(each)) for stage, each in DECLARED["starts_with"].items()},
        **{stage: common | (graph.selective - graph.matching(each)) for stage, each in DECLARED["all_but"].items()},
    }


def digest(graph: FileGraph, inputs: set[str]) -> str:
    listing = [(path, entry if path in inputs else None) for path, entry in graph.entries.items()]
    return hashlib.sha256(repr(listing).encode()).hexdigest()[:40]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tree", help="such as HEAD")
    parser.add_argument("stage", nargs="?")
    arguments = parser.parse_args()
    graph = FileGraph(arguments.tree, SCRIPTS)
    inputs = inputs_of_stages(graph)
    if arguments.stage:
        print(*sorted(inputs.get(arguments.stage, graph.selective) & graph.selective), sep="\n")
    else:
        print(*(f"{stage} {digest(graph, paths)}" for stage, paths in inputs.items()), sep="\n")


if __name__ == "__main__":
    main()
