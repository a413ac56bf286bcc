"""Limits the lines of the product that ask whether a database is `main`. Each lets a fix miss one of two paths.

It counts comparisons with the id or the name, and each use of a variable or function named `is_main`. A rule with a
name of its own, such as `uses_grants()`, counts once, where it is defined.
"""

import re
import sys
from pathlib import Path

from tools.new_files import git

MAX_LINES = 25
MAIN = r"(?:std::string\()?kMain(?:Database|Name)\b"
QUESTION = re.compile(rf"[=!]=\s+{MAIN}|{MAIN} [=!]=|(?:contains|count)\({MAIN}|\bis_main\b")


def lines_that_ask(text: str) -> list[int]:
    return sorted({text.count("\n", 0, found.start()) + 1 for found in QUESTION.finditer(text)})


def main() -> int:
    # In engines/, `main` is SQLite's name of a schema.
    patterns = [f"{layer}/*.[ch]pp" for layer in ("core", "config", "common", "clients", "server")]
    files = map(Path, sorted(git("ls-files", "-z", "--cached", "--others", "--exclude-standard", *patterns)))
    places = [f"{file}:{line}" for file in files if file.is_file() and "legacy" not in file.parts
              for line in lines_that_ask(file.read_text(encoding="utf-8"))]
    if len(places) <= MAX_LINES:
        return 0
    print(*places, f"{len(places)} lines ask whether a database is main, but only {MAX_LINES} may", sep="\n")
    return 1


if __name__ == "__main__":
    sys.exit(main())
