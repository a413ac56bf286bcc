"""Turns the plain text of help and error messages into Markdown."""

import re
import textwrap
from collections.abc import Iterable, Sequence

COLUMNS = 120
# Options and environment variables.
NAME = r"(?<![\w-])--[a-z][a-z0-9-]*|\b[A-Z]+(?:_[A-Z]+)+\b"
# An underscore inside a word has no effect.
MARKUP = r"[\\*<\[$]|\b_|_\b"


def code(text: str) -> str:
    return f"`{text}`" if text else ""


def prose(text: str) -> str:
    """Keeps code spans, makes one of each name, and escapes what would be taken for markup."""

    def replace(found: re.Match[str]) -> str:
        return found["span"] or code(found["name"] or "") or "\\" + found[0]

    return re.sub(rf"(?P<span>`[^`]*`)|(?P<name>{NAME})|{MARKUP}", replace, text)


def paragraph(text: str) -> str:
    return textwrap.fill(" ".join(text.split()), COLUMNS, break_long_words=False, break_on_hyphens=False)


def block(text: str) -> str:
    return f"```\n{text}\n```"


def table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    def line(cells: Sequence[str]) -> str:
        return "| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |"

    return "\n".join([line(head), "|---" * len(head) + "|", *map(line, rows)])


def link_to_heading(text: str, heading: str) -> str:
    anchor = re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")
    return f"[{text}](#{anchor})"
