"""The pages in docs/reference are what `./dev docs` generates from this binary, and they leave nothing out."""

import os
import re
import subprocess
import sys

import pytest
from conftest import BINARY, ROOT

from tests.harness import commands

PAGES = ROOT / "docs/reference"
NAMES = ["commands.md", "configuration.md", "errors.md", "metrics.md"]
TIMEOUT_S = 300


def generate(*arguments, **variables):
    return subprocess.run([sys.executable, "-m", "tools.references", *arguments], cwd=ROOT, text=True,
                          capture_output=True, env={**os.environ, **variables}, timeout=TIMEOUT_S)


def quorate(*arguments, **variables):
    return commands.quorate(*arguments, status=None, env=commands.environment(**variables))


def on_page(name, pattern):
    return re.findall(pattern, (PAGES / name).read_text(encoding="utf-8"), re.MULTILINE)


def in_sources(files, pattern):
    return [found for file in files for found in re.findall(pattern, file.read_text(encoding="utf-8"))]


def contents(directory):
    return {page.name: page.read_bytes() for page in directory.iterdir()}


# --- Staleness ---

def test_the_pages_are_current():
    result = generate("--check", BINARY)
    if result.returncode != 0:
        pytest.fail(result.stdout + result.stderr, pytrace=False)


def test_the_check_reports_each_stale_page_and_changes_nothing(tmp_path):
    assert generate("--directory", tmp_path, BINARY).returncode == 0
    settings = tmp_path / "configuration.md"
    settings.write_text(settings.read_text().replace("`127.0.0.1:8080`", "`127.0.0.1:9`"))
    errors = tmp_path / "errors.md"
    errors.write_text(re.sub(r"\| `no_leader` .*\n", "", errors.read_text()))
    (tmp_path / "metrics.md").unlink()
    before = contents(tmp_path)

    result = generate("--check", "--directory", tmp_path, BINARY)
    assert result.returncode == 1, result.stderr
    assert re.findall(r"(\w+\.md) is stale\. Run \./dev docs", result.stdout) == NAMES[1:]
    assert "`127.0.0.1:9`" in result.stdout and "+| `no_leader` " in result.stdout
    assert contents(tmp_path) == before


def test_the_pages_do_not_depend_on_the_environment(tmp_path):
    assert generate("--directory", tmp_path / "plain", BINARY).returncode == 0
    (tmp_path / "renamed").symlink_to(BINARY)
    result = generate("--directory", tmp_path / "other", tmp_path / "renamed",
                      TMPDIR=str(tmp_path), COLUMNS="40", LC_ALL="C", QUORATE_ENGINE="postgres")
    assert result.returncode == 0, result.stderr
    assert sorted(contents(tmp_path / "plain")) == NAMES
    assert contents(tmp_path / "other") == contents(tmp_path / "plain")


def test_a_missing_binary_leaves_the_pages_alone(tmp_path):
    result = generate("--directory", tmp_path, tmp_path / "missing")
    assert result.returncode == 2 and "Cannot generate the references" in result.stderr
    assert not contents(tmp_path)


# --- Completeness ---

def test_every_setting_is_listed_once():
    # A setting is made by a function that takes its name first, or is written out as a struct.
    made = in_sources(ROOT.glob("config/*_settings.cpp"), r'(?:\w\(\s*|\.name = )"([a-z][a-z0-9-]*)",')
    assert sorted(on_page("configuration.md", r"^\| `--([\w-]+)")) == sorted([*made, "config"])


def test_variables_and_keys_are_named_as_the_page_says(tmp_path):
    defaults = dict(on_page("configuration.md", r"^\| `--([\w-]+)[^`]*` \| `([^`]+)` \|"))
    assert len(defaults) > 50
    variables = {"QUORATE_" + name.upper().replace("-", "_"): value for name, value in defaults.items()}
    file = tmp_path / "quorate.toml"
    file.write_text("".join(f'{name} = "{value}"\n' for name, value in defaults.items()))
    for given in variables, {"QUORATE_CONFIG": str(file)}:
        shown = quorate("config", "check", **given).stdout
        assert set(re.findall(r"^([\w-]+) = ", shown, re.MULTILINE)) == set(defaults), shown


def test_every_command_is_listed_with_its_options():
    completions = dict(re.findall(r'"([\w -]+)"\) words="(.*)"', quorate("completion", "bash").stdout))
    sections = dict(on_page("commands.md", r"^#+ quorate (.*)\n((?:(?!#).*\n)*)"))
    assert sections.keys() == completions.keys() and len(sections) > 20
    client_options = on_page("commands.md", r"^## Client options\n((?:(?!#).*\n)*)")[0]
    not_clients = re.findall(r"`([^`]+)`", " ".join(client_options.partition(".")[0].split()))
    assert "serve" in not_clients and "sql" not in not_clients
    links = {
        "[all settings]": (PAGES / "configuration.md").read_text(),
        "(configuration.md#witnesses)": on_page("configuration.md", r"^## Witnesses\n((?s:.*))")[0],
    }
    for name, section in sections.items():
        text = section + "".join(target for link, target in links.items() if link in " ".join(section.split()))
        text += sections[name.split()[0]] if " " in name else ""
        text += "" if name in not_clients else client_options
        options = set(re.findall(r"--[\w-]+", completions[name])) - {"--help"}
        assert options <= set(re.findall(r"`(--[\w-]+)", text)), name
        assert name not in not_clients or "--login" not in options, name


def test_an_option_that_is_not_described_again_links_to_its_description():
    sections = dict(on_page("commands.md", r"^#+ quorate (.*)\n((?:(?!#).*\n)*)"))
    links = re.findall(r"((?:`--[\w-]+`,? )+)as in \[`([^`]+)`\]", " ".join(" ".join(sections.values()).split()))
    assert len(links) > 3
    for options, command in links:
        described = re.findall(r"^(?:\| )?`(--[\w-]+)[^`]*`(?: \||:)", sections[command], re.MULTILINE)
        assert set(re.findall(r"--[\w-]+", options)) <= set(described), command


def test_every_problem_is_listed_once():
    kinds = in_sources([ROOT / "server/http/problem_kinds.cpp"], r'\{\s*"(\w+)",\s*(\d+),\s*"')
    assert len(kinds) > 40
    assert sorted(on_page("errors.md", r"^\| `(\w+)` \| (\d+) \|")) == sorted(kinds)


def test_every_metric_is_listed_once():
    """If a new one is missing, make the server in tools/references/server.py report it."""
    files = [file for file in ROOT.glob("server/**/*.cpp") if "append_metric_head" in file.read_text(encoding="utf-8")]
    names = set(in_sources(files, r'"((?:quorate|process)_\w+)"'))
    assert len(names) > 30
    assert sorted(on_page("metrics.md", r"^\| `(\w+)` \| (?:counter|gauge|histogram) \|")) == sorted(names)


def test_help_needs_no_temporary_directory(tmp_path):
    missing = str(tmp_path / "missing")
    result = quorate("backup", "verify", "--help", TMPDIR=missing)
    assert result.returncode == 0 and missing in result.stdout, result.stderr


@pytest.mark.parametrize("variable", ["TMP", "TEMP", "TEMPDIR"])
def test_other_variables_name_the_temporary_directory_too(tmp_path, variable):
    unset = dict.fromkeys(["TMPDIR", "TMP", "TEMP", "TEMPDIR"], "")
    assert str(tmp_path) in quorate("backup", "verify", "--help", **{**unset, variable: str(tmp_path)}).stdout
