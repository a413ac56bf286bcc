"""Limits the lines of the product that ask whether a database is `main`. Each lets a fix miss one of two paths.

It counts comparisons with the id, the name or the policy, and each use of a variable or function named `is_main`. A
rule with a name of its own, such as `uses_grants()` or a field of `DatabasePolicy`, counts once, where it is defined.
"""

import re
import sys
from pathlib import Path

from tools.includes import LAYERS
from tools.new_files import git

MAX_LINES = 25
MAIN = r"(?:std::string\()?k(?:Main(?:Database|Name|Policy)|PlainPolicy)\b"
COMPARISON = rf"[=!]=\s+{MAIN}|{MAIN} [=!]=|(?:contains|count)\({MAIN}"
QUESTION = re.compile(rf"{COMPARISON}|\bis_main\b")
# There, `is_main` is about SQLite's name of a schema.
QUESTION_OF_ENGINES = re.compile(rf"{COMPARISON}|(?:\.|->)is_plain\b|\bbool is_plain[,;)]")


def lines_that_ask(text: str, layer: str = "core") -> list[int]:
    question = QUESTION_OF_ENGINES if layer == "engines" else QUESTION
    return sorted({text.count("\n", 0, found.start()) + 1 for found in question.finditer(text)})


def main() -> int:
    patterns = [f"{layer}/*.[ch]pp" for layer in LAYERS]
    files = map(Path, sorted(git("ls-files", "-z", "--cached", "--others", "--exclude-standard", *patterns)))
    places = [f"{file}:{line}" for file in files if file.is_file() and "door" not in file.parts
              for line in lines_that_ask(file.read_text(encoding="utf-8"), file.parts[0])]
    if len(places) <= MAX_LINES:
        return 0
    print(*places, f"{len(places)} lines ask whether a database is main, but only {MAX_LINES} may", sep="\n")
    return 1


if __name__ == "__main__":
    sys.exit(main())
