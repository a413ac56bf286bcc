"""Reads the commands and their options from `quorate man`, which wraps no text, and their grouping from `--help`."""

import os
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

TIMEOUT_S = 120


class GenerationError(Exception):
    """The binary failed, or printed something that cannot be parsed."""


@dataclass(frozen=True)
class Option:
    # With its dashes. A positional argument has none.
    name: str
    # Such as HOST:PORT. Empty for a switch.
    value: str
    meaning: str
    default: str


@dataclass(frozen=True)
class Command:
    # Such as "user set".
    name: str
    purpose: str
    usage: str
    options: list[Option]
    # What the help prints below the options.
    notes: str


def environment() -> dict[str, str]:
    """Only what the binary needs to start: variables such as TMPDIR and QUORATE_URL change what it prints or does."""
    return {name: value for name, value in os.environ.items() if name == "LD_LIBRARY_PATH"}


def run(binary: Path, *arguments: str) -> str:
    """Returns the standard output of a command that must succeed."""
    command = [str(binary), *arguments]
    try:
        result = subprocess.run(command, capture_output=True, encoding="utf-8", env=environment(), timeout=TIMEOUT_S)
    except subprocess.TimeoutExpired as error:
        raise GenerationError(error) from error
    if result.returncode != 0:
        raise GenerationError(f"`{' '.join(command)}` exited with {result.returncode}:\n{result.stderr}")
    return result.stdout


def match(pattern: str, text: str) -> re.Match[str]:
    """Returns the first match, which must exist."""
    found = re.search(pattern, text, re.MULTILINE)
    if found is None:
        raise GenerationError(f"Expected {pattern} in:\n{text}")
    return found


def without_roff(text: str) -> str:
    escapes = {"&": "", "e": "\\"}
    return re.sub(r"\\(.)", lambda escape: escapes.get(escape[1], escape[1]), text)


def placeholder(type_name: str) -> str:
    """Removes what CLI11 appends for a validator: FORMAT:{csv,json} becomes csv|json, and N:INT in [1 - 9] N."""
    if choices := re.search(r":\{(.*)\}$", type_name):
        return choices[1].replace(",", "|")
    return re.sub(r":\w+ in \[.*", "", type_name)


def parse_option(entry: str) -> Option:
    parts = match(r"\A\\fB(.*?)\\fR(?: \\fI(.*?)\\fR)?\n((?s:.*))", entry)
    meaning, _, default = parts[3].partition(" Default: \\&")
    return Option(
        name=without_roff(parts[1]),
        value=placeholder(without_roff(parts[2] or "")),
        meaning=" ".join(without_roff(meaning).split()),
        default=without_roff(default).strip(),
    )


def parse_command(binary: Path, name: str, section: str) -> Command:
    body, _, notes = section.partition(".PP\n.nf\n")
    purpose, *entries = body.split(".TP\n")
    usage = match(rf"quorate {name} \[OPTIONS\].*", run(binary, *name.split(), "--help"))
    return Command(
        name=name,
        purpose=without_roff(purpose).strip(),
        usage=usage[0].strip(),
        options=[option for option in map(parse_option, entries) if option.name != "--help"],
        notes=without_roff(notes.partition("\n.fi\n")[0]).strip(),
    )


def read_commands(binary: Path) -> dict[str, Command]:
    """Returns all commands and subcommands by name, in the order of the help."""
    sections = re.findall(r'^\.SH "quorate ([^"]+)"\n(.*?)(?=^\.SH |\Z)', run(binary, "man"), re.MULTILINE | re.DOTALL)
    return {name: parse_command(binary, name, section) for name, section in sections}


def read_setting_groups(binary: Path) -> dict[str, list[str]]:
    """Returns the names of the options under each heading of `quorate serve --help`."""
    sections = re.findall(r"^(\S.*):\n((?: .*\n)+)", run(binary, "serve", "--help"), re.MULTILINE)
    groups = {heading: re.findall(r"^  (--[\w-]+)", lines, re.MULTILINE) for heading, lines in sections}
    return {heading: names for heading, names in groups.items() if names}
