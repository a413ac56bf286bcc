"""Checks every fenced block of README.md and docs/, and the commands in their prose.

test_recipes.py also runs whole pages. For one page: pytest tests/api/documents/test_manual.py -k backups"""

import ast
import configparser
import json
import re
import sqlite3
import subprocess

import manual
import pytest
import yaml
from conftest import ROOT
from manual_commands import Settings, check_command, parse_quorate

# These blocks are given to the real program by another test.
RUN_ELSEWHERE = {("docs/operating/proxies.md", language): "tests/api/transport/test_proxies.py"
                 for language in ("haproxy", "nginx", "caddy")}
JSON_TOKEN = re.compile(
    r'\s*(?:(\.\.\.|[][{}:,])|("(?:[^"\\\n]|\\.)*")|true|false|null|-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?)')
# What may follow each kind of token: s is a string, v another value, and a dot is `...`.
JSON_FOLLOWERS = {"{": "s}", "[": "sv{[]", ":": "sv{[", ",": "sv{[", "s": ":,]}", "v": ",]}", "]": ",]}", "}": ",]}{v"}


def check_json(text):
    """One or more values. `...` stands for anything, so around it only neighbouring tokens can be compared."""
    kinds, at, text = "", 0, text.strip()
    while at < len(text):
        token = JSON_TOKEN.match(text, at)
        kind = token and (token[1] or ("s" if token[2] else "v"))[0]
        if not token or (kinds and "." not in (kinds[-1], kind) and kind not in JSON_FOLLOWERS[kinds[-1]]):
            raise ValueError(f"This is not JSON, from {text[at:at + 30].strip()!r} on. Only `...` may stand for a part")
        kinds, at = kinds + kind, token.end()
    while text and "." not in kinds:
        text = text[json.JSONDecoder().raw_decode(text)[1]:].strip()


def check_ini(text):
    configparser.ConfigParser(strict=False, interpolation=None).read_string("[top]\n" + text)


def check_javascript(text):
    result = subprocess.run(["node", "--check", "--input-type=module"], input=text, capture_output=True, text=True,
                            timeout=60, check=False)
    if result.returncode != 0:
        raise ValueError(result.stderr)


def check_php(text):
    """Entries of a configuration array, which are those of a Python dict but for the punctuation."""
    ast.parse("{" + text.replace("=>", ":").replace("[", "{").replace("]", "}") + "}")


PARSERS = {"json": check_json, "yaml": lambda text: list(yaml.safe_load_all(text)), "ini": check_ini,
           "python": ast.parse, "js": check_javascript, "php": check_php}
SHELL_OR_OUTPUT = ("sh", "bash", "shell", "console", "text", "")


class Page:
    def __init__(self, name, settings, server):
        self.name, self.settings, self.server, self.shell = name, settings, server, manual.Shell()

    def mistakes(self, markdown):
        found = [(block.line, mistake) for block in manual.blocks(markdown) for mistake in self.check_block(block)]
        for line, text in manual.spans(markdown):
            found += [(line, mistake) for mistake in
                      parse_quorate(manual.Shell().commands(text)[0].words[1:], is_whole=False)[2]]
        if len(re.findall(r"^ *(?:```|~~~)", markdown, re.MULTILINE)) != 2 * len(manual.blocks(markdown)):
            found.append((1, "A fence is not closed, or is not made of three backticks."))
        return [f"{self.name}:{line}: {mistake}" for line, mistake in found]

    def check_block(self, block):
        if block.language in SHELL_OR_OUTPUT:
            return self.check_shell(block)
        if block.language == "toml":
            return self.settings.check_toml(block.text)
        if block.language == "sql":
            return self.check_sql(block.text)
        if test := RUN_ELSEWHERE.get((self.name, block.language)):
            return [] if self.name in (ROOT / test).read_text() else [f"{test} no longer runs this block."]
        if block.language not in PARSERS:
            return [f"Nothing checks a block of `{block.language}`. Use one of {[*PARSERS, 'toml', 'sql', 'sh']}, or "
                    "`text` for output. Or add to PARSERS or RUN_ELSEWHERE in tests/api/documents/test_manual.py."]
        try:
            PARSERS[block.language](block.text)
        except (ValueError, SyntaxError, yaml.YAMLError, configparser.Error) as error:
            return [f"This block of `{block.language}` does not parse: {error}"]
        return []

    def check_shell(self, block):
        script = manual.script_of(block)
        if not script:
            if not block.language and re.match(r"[\w.-]+ = ", block.text):
                return ["This looks like settings. Label it `toml` if they are Quorate's, or else `ini`."]
            return []
        syntax = subprocess.run(["bash", "-n"], input=script, capture_output=True, text=True, check=False)
        if syntax.returncode != 0:
            return [f"Bash cannot parse this block. If it has output, put `$ ` before each command.\n{syntax.stderr}"]
        return [mistake for command in self.shell.commands(script) for mistake in check_command(command, self.settings)]

    def check_sql(self, text):
        """The server parses each statement. Its tables may be missing."""
        mistakes, statement = [], ""
        for line in text.splitlines(keepends=True):
            if sqlite3.complete_statement(statement := statement + line):
                result = self.server.post_raw("/v1/scripts?dry_run=true", statement.encode(), "application/sql").json()
                mistakes += [f"{result['detail']}\n{statement}"] if result.get("reason") == "syntax" else []
                statement = ""
        return mistakes + ([f"End this statement with a semicolon: {statement}"] if statement.strip() else [])


@pytest.fixture(scope="module")
def settings(tmp_path_factory):
    return Settings(tmp_path_factory.mktemp("stand_ins"))


@pytest.mark.parametrize("name", manual.PAGES)
def test_page(name, settings, server):
    if mistakes := Page(name, settings, server).mistakes((ROOT / name).read_text()):
        pytest.fail("\n\n".join(mistakes), pytrace=False)


@pytest.mark.parametrize(("language", "text", "message"), [
    ("sh", "quorate db crate shop", "has no command `crate`"),
    ("", "quorate status --wach", "has no option --wach"),
    ("text", "$ sudo -u quorate quorate backup log --from\noutput", "needs a value"),
    ("sh", "A=$(quorate token create ada bob | cat)", "does not accept the argument `bob`"),
    ("sh", "for host in a b; do ssh $host 'true && quorate stats'; done", "has no command `stats`"),
    ("sh", "cat <<END\nit's\nEND\nquorate serve --mode \\\n  both 2> log &", "--mode both` refuses"),
    ("sh", "quorate witness --peer-listen 10.0.0.3:7101 --join 10.0.0.1:7101", "--peer-cert"),
    ("sh", "QUORATE_IO_THREADS=many quorate serve", "QUORATE_IO_THREADS"),
    ("sh", "quorate status 'x", "Bash cannot parse"),
    ("sh", "./dev bild", "no command `bild`"),
    ("sh", "curl -s $Q/v1/transaction --json '{}'", "no `POST /v1/transaction`"),
    ("sh", "curl -sf localhost:8080/db/shop/v1/restore -T a.db", "no `PUT /db/shop/v1/restore`"),
    ("sh", "curl $Q/v1/query --json '{\"query\": \"SELECT 1\"}'", "The body does not fit"),
    ("toml", 'backup-too = "/mnt"', "backup-too"),
    ("", 'backup-to = "/mnt"', "Label it"),
    ("json", '{"a": ..., "b" 1}', "not JSON"),
    ("json", '{"a": [1}', "does not parse"),
    ("sql", "SELECT * FORM t;", "syntax error"),
    ("yaml", "a: [", "does not parse"),
    ("ini", "nothing", "does not parse"),
    ("js", "const = 1;", "does not parse"),
    ("php", "'a' => ['b' => 1,", "does not parse"),
    ("ruby", "puts 1", "Nothing checks"),
])
def test_a_mistake_is_found(language, text, message, settings, server):
    (mistake,) = Page("page.md", settings, server).mistakes(f"# Title\n\n```{language}\n{text}\n```\n")
    assert mistake.startswith("page.md:3: ") and message in mistake


def test_a_mistake_in_prose_is_found(settings, server):
    prose = "Use `quorate serve --backup-to`, or\n`quorate undo\n--all`."
    (mistake,) = Page("page.md", settings, server).mistakes(prose)
    assert mistake.startswith("page.md:2: `quorate undo` has no option --all")
