"""Finds types that are defined twice under one name. The linker would silently keep the inline members of only one.

It reads sources as clang-format leaves them: namespaces are not indented, and end with a comment.
"""

import re
import sys
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

from tools.includes import LAYERS
from tools.new_files import git

OPENING = re.compile(r"(?:inline )?namespace ?([\w:]*) \{$")
# Not a declaration, a variable or a specialization.
DEFINITION = re.compile(r"(?:struct|class|union|enum(?: class)?) (?:\[\[.*?\]\] )?([\w:]+)(?: final)?"
                        r"(?:$| : (?![^{]*;$)| \{)")


def types_of(text: str) -> Iterator[str]:
    """Yields the qualified names of the types that other sources could see."""
    namespaces: list[str] = []
    for line in text.splitlines():
        if opening := OPENING.match(line):
            namespaces.append(opening[1])
        elif line.startswith("}  // namespace") and namespaces:
            namespaces.pop()
        elif (definition := DEFINITION.match(line)) and all(namespaces):
            yield "::".join([*namespaces, definition[1]])


def find_duplicates(files: list[str]) -> list[str]:
    """Each directory of tests is a program of its own, which also has the product."""
    places: dict[str, list[str]] = defaultdict(list)
    for file in files:
        for name in types_of(Path(file).read_text(encoding="utf-8")):
            places[name].append(file)
    problems = []
    for name, found in sorted(places.items()):
        programs = {Path(file).parts[1] for file in found if Path(file).parts[0] not in LAYERS}
        if len(programs) < len(found) > 1:
            problems.append(f"{name} is defined in {' and '.join(found)}: rename one, or give it a namespace")
    return problems


def main() -> int:
    files = git("ls-files", "-z", "--cached", "--others", "--exclude-standard", "*.cpp", "*.hpp")
    problems = find_duplicates(sorted(file for file in files if Path(file).is_file()))
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
