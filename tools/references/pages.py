"""Lays out the four pages. Only their introductions are written here."""

import re
import textwrap
from collections.abc import Iterable
from dataclasses import replace

from tools.references.command_line import Command, Option
from tools.references.markdown import block, code, link_to_heading, paragraph, prose, table
from tools.references.server import Metric, Problem

GENERATED = "This page is generated from the server by `./dev docs`. Do not edit it."
# The note by which a subcommand's help refers to its command's options.
INHERITS_OPTIONS = r"It also accepts --url, [^.]*\."

SETTINGS_INTRODUCTION = """\
Set a setting of the *cluster* once, with `quorate config set NAME VALUE`. Give a setting of a *node* to
`quorate serve`. [Configuration](../operating/configuration.md) shows both."""

SETTINGS_RULES = """\
A node's options override its environment, which overrides its file, which overrides the cluster's value.

| source | name | example | several values |
|---|---|---|---|
| option | as below | `--io-threads 4` | `--db a.db --db b.db` |
| environment | `QUORATE_`, then the name in upper case with underscores | `QUORATE_IO_THREADS=4` | \
`QUORATE_DB=a.db,b.db` |
| TOML file | the name without the leading dashes | `io-threads = 4` | `db = ["a.db", "b.db"]` |

`--config` or `QUORATE_CONFIG` names the file. In the environment and the file, a switch such as `--insecure` is
`true` or `false`. `BYTES` is a number of bytes, or has a unit such as `MiB`. `MS` is a number of milliseconds, or a
duration with units, such as `10s`, `1h30m` or `7d`.

For the cluster's values:

- Every node that responds tries a change first, and one refusal stops it. A node that is away applies it on its return.
- Each change must leave valid settings. So set `jwt-keys` after the other `jwt-` settings, and `backup-key-file` before
  `backup-to`. Give all values of a list, such as `jwt-role`, in one command.
- `backup-to` must be an absolute path or a bucket, to which every data node can write with its own credentials. Each
  tries that again every ten minutes. After a restore or a recovery, backups are paused until you set it again.
- The files of `backup-key-file` and `jwt-keys`, up to 256 KiB, are copied to `DATABASE-secrets` on every node. The log
  and the backup have only a digest, which is the copy's file name. Former files stay there. All other values are backed
  up, so put no secret in a URL.
- `config set backup-key-file` prints the fingerprint by which a backup names its key.
- `backup-keep-ms` and `key-retention-ms` require a unit for less than a day.
- A request that is running may keep its former limits, and a connection its login for a second.
- `quorate status` fails while a node cannot follow a setting. It names a node's own value if that differs from the
  cluster's, or, without one, from another data node's."""
OF_CLUSTER = " [cluster]"

COMMANDS_INTRODUCTION = """\
Every command accepts `--help`, and `quorate --version` prints the version. A subcommand also accepts the options of its
command. [The command line](../guides/command-line.md) explains how to connect to a server and use the shell."""

ERRORS_INTRODUCTION = """\
An error response is `application/problem+json`, and has one of these codes in `code`. A running server explains each
at `/problems/{code}`. [Transactions](../guides/transactions.md#outcomes-and-errors) explains `outcome` and when
to retry.

Nine values of `reason` have a status and a page of their own: `unknown_database` (404), `database_full` (413), and
`database_exists`, `database_owned`, `database_replaced`, `pages_stale`, `not_a_volume`,
`database_is_volume` and `volume_not_ready` (409)."""

METRICS_INTRODUCTION = """\
`GET /metrics` returns these in the Prometheus text format. A histogram has the usual `_bucket`, `_sum` and `_count`
series. [Monitoring](../operating/monitoring.md#metrics) says which metrics to watch, and which processes
report them."""


def page(title: str, *parts: str) -> str:
    return "\n\n".join([f"# {title}", GENERATED, *filter(None, parts)]) + "\n"


def option_table(options: list[Option]) -> str:
    """A single option gets a line instead of a table."""
    rows = [(code(f"{each.name} {each.value}".strip() if each.name.startswith("-") else each.name),
             prose(each.meaning) + (f" By default, {code(each.default)}." if each.default else "")) for each in options]
    if len(rows) == 1:
        return paragraph(": ".join(rows[0]))
    return table(("option", "meaning"), rows) if rows else ""


def names_of(options: Iterable[Option]) -> str:
    return ", ".join(code(option.name) for option in options)


def setting_table(options: list[Option]) -> str:
    rows = [(code(f"{each.name} {each.value}".strip()), code(each.default),
             prose(each.meaning.removesuffix(OF_CLUSTER)), "cluster" if each.meaning.endswith(OF_CLUSTER) else "node")
            for each in options]
    return table(("option", "default", "meaning", "scope"), rows)


def configuration(all_commands: dict[str, Command], groups: dict[str, list[str]], common: list[str]) -> str:
    options = {option.name: option for option in all_commands["serve"].options}
    first = [options.pop(name) for name in common]
    parts = [SETTINGS_INTRODUCTION, "## The twenty common settings", setting_table(first)]
    parts += ["## Where a value comes from", SETTINGS_RULES]
    for heading, names in groups.items():
        parts += [f"## {heading}", setting_table([option for name, option in options.items() if name in names])]
    witness = paragraph(f"`quorate witness` accepts only these: {names_of(all_commands['witness'].options)}.")
    return page("Configuration reference", *parts, "## Witnesses", witness)


def notes(text: str) -> list[str]:
    """Returns the paragraphs below a command's options. Its examples are indented under a heading."""
    parts = []
    for part in text.split("\n\n"):
        heading, _, examples = part.partition(":\n  ")
        if examples:
            parts += [paragraph(prose(heading + ":")), block(textwrap.dedent("  " + examples))]
        else:
            parts.append(paragraph(prose(part)))
    return parts


def link_to_settings(command: Command, settings: list[Option]) -> str:
    if command.name == "serve":
        return "It accepts [all settings](configuration.md)."
    if command.name == "witness":
        return "It accepts [some of the settings](configuration.md#witnesses)."
    return f"The [configuration reference](configuration.md) describes {names_of(settings)}." if settings else ""


def link_to_command(name: str) -> str:
    return link_to_heading(code(name), f"quorate {name}")


def family(command: Command) -> str:
    return "backup" if command.name == "restore" else command.name.split()[0]


def repeated_options(command: Command, earlier: list[Command]) -> dict[str, list[Option]]:
    """Returns the options to link to instead of describing them again, by the first related command that has them."""
    related = [other for other in earlier if family(other) == family(command)]
    repeated: dict[str, list[Option]] = {}
    for option in command.options:
        first = next((other for other in related if option in other.options), None)
        if first and option.name.startswith("-"):
            repeated.setdefault(first.name, []).append(option)
    # A link is no easier to read than a single description.
    return {name: group for name, group in repeated.items() if len(group) > 1}


def command_section(command: Command, earlier: list[Command], all_settings: list[Option]) -> list[str]:
    settings = [option for option in command.options if option in all_settings]
    own = [option for option in command.options if option not in settings]
    repeated = repeated_options(command, earlier)
    links = ", and ".join(f"{names_of(group)} as in {link_to_command(name)}" for name, group in repeated.items())
    has_arguments = any(not option.name.startswith("-") for option in own)
    return [
        f"{'###' if ' ' in command.name else '##'} quorate {command.name}",
        paragraph(f"{prose(command.purpose)} {link_to_settings(command, settings)}"),
        block(command.usage) if has_arguments else "",
        option_table([option for option in own if not any(option in group for group in repeated.values())]),
        paragraph(f"It also accepts {links}.") if links else "",
        *notes(command.notes),
    ]


def is_client(command: Command, client: Command) -> bool:
    return set(client.options) <= set(command.options) or bool(re.search(INHERITS_OPTIONS, command.notes))


def without_client_options(command: Command, client: Command) -> Command:
    if not is_client(command, client):
        return command
    return replace(command, options=[option for option in command.options if option not in client.options],
                   notes=re.sub(INHERITS_OPTIONS, "", command.notes.replace(client.notes, "")).strip())


def commands(all_commands: dict[str, Command]) -> str:
    # These two have only the options of every client in common.
    client = all_commands["user list"]
    client = replace(client, options=[each for each in client.options if each in all_commands["status"].options])
    groups = {name.split()[0] for name in all_commands if " " in name}
    others = [code(name) for name, command in all_commands.items()
              if name not in groups and not is_client(command, client)]
    overview = ", ".join(link_to_command(name) for name in all_commands if " " not in name)
    parts = [COMMANDS_INTRODUCTION, paragraph(f"The commands are {overview}."), "## Client options"]
    parts += [paragraph(f"Every command accepts these, except {', '.join(others)}.")]
    parts += [option_table(client.options), *notes(client.notes)]
    shown = [without_client_options(command, client) for command in all_commands.values()]
    for position, command in enumerate(shown):
        parts += command_section(command, shown[:position], all_commands["serve"].options)
    return page("Command reference", *parts)


def errors(problems: list[Problem]) -> str:
    rows = [(code(problem.code), str(problem.status), prose(problem.meaning))
            for problem in sorted(problems, key=lambda problem: (problem.status, problem.code))]
    return page("Error reference", ERRORS_INTRODUCTION, table(("code", "status", "meaning"), rows))


def metrics(families: list[Metric]) -> str:
    rows = [(code(metric.name), metric.type, ", ".join(map(code, metric.labels or [])), prose(metric.meaning))
            for metric in families]
    return page("Metrics reference", METRICS_INTRODUCTION, table(("metric", "type", "labels", "meaning"), rows))
