"""Writes the pages in docs/reference, or checks that they are current."""

import argparse
import difflib
import sys
from pathlib import Path

from tools.references import pages
from tools.references.command_line import GenerationError, read_commands, read_setting_groups
from tools.references.server import read_server

DIRECTORY = Path(__file__).resolve().parents[2] / "docs/reference"


def generate(binary: Path) -> dict[str, str]:
    """Returns the text of each page, by file name."""
    commands = read_commands(binary)
    problems, metrics, common = read_server(binary)
    return {
        "configuration.md": pages.configuration(commands, read_setting_groups(binary), common),
        "commands.md": pages.commands(commands),
        "errors.md": pages.errors(problems),
        "metrics.md": pages.metrics(metrics),
    }


def check(path: Path, text: str) -> bool:
    """Returns whether the file has this text. If not, prints the difference."""
    stored = path.read_text(encoding="utf-8") if path.exists() else ""
    if stored == text:
        return True
    print(f"{path} is stale. Run ./dev docs, and commit the result.")
    sys.stdout.writelines(
        difflib.unified_diff(stored.splitlines(True), text.splitlines(True), "stored", "generated", n=0)
    )
    return False


def main() -> int:
    parser = argparse.ArgumentParser(prog="python3 -m tools.references", description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing, and exit with 1 if a page is stale")
    parser.add_argument("--directory", type=Path, default=DIRECTORY, help="use this instead of docs/reference")
    parser.add_argument("binary", type=Path, metavar="BINARY", help="the server, such as build/release/quorate")
    arguments = parser.parse_args()
    try:
        generated = generate(arguments.binary.absolute())
    except (GenerationError, OSError) as error:
        print(f"Cannot generate the references: {error}", file=sys.stderr)
        return 2
    if arguments.check:
        stale = [name for name, text in generated.items() if not check(arguments.directory / name, text)]
        return 1 if stale else 0
    arguments.directory.mkdir(parents=True, exist_ok=True)
    for name, text in generated.items():
        (arguments.directory / name).write_text(text, encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main())
