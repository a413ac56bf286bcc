"""The README, the tour, the recipes and the guides are true: every command for curl runs, and prints what the page says."""

import os
import re
import subprocess

import pytest
from conftest import BINARY, ROOT

PAGE = ROOT / "docs/guides/curl.md"
GUIDES = ["transactions", "queries", "rows", "loading", "history"]
DEFAULT_URL = "http://127.0.0.1:8080"
SEPARATOR = "--- next recipe ---"


def recipes(page):
    """(commands, the answer on the page or None) in their order."""
    return re.findall(r"^```sh\n(.*?)^```\n(?:```(?:json|text)\n(.*?)^```\n)?", page.read_text(), re.DOTALL | re.MULTILINE)


def matches(said, answer):
    """The same but for white space, and for what `...` stands for: anything at all."""
    def squeeze(text):
        return re.sub(r"\s", "", text)
    pattern = ".*?".join(re.escape(part) for part in squeeze(said).split("..."))
    return re.fullmatch(pattern, squeeze(answer))


def check_recipes(page, server, tmp_path):
    commands = [commands for commands, _ in recipes(page)]
    assert len(commands) > 1 and commands[0].strip() == f"Q={DEFAULT_URL}"
    commands[0] = f"Q={server.url}\n"
    script = "set -euo pipefail\n" + f"\necho; echo '{SEPARATOR}'\n".join(commands)
    result = subprocess.run(["bash", "-c", script], capture_output=True, text=True, timeout=120, check=False,
                            cwd=tmp_path)
    assert result.returncode == 0, result.stdout + result.stderr
    answers = result.stdout.split(SEPARATOR)
    assert len(answers) == len(commands)
    for (command, said), answer in zip(recipes(page), answers):
        assert matches(said, answer), f"{command}\nthe page says:\n{said}\nthe server says:\n{answer}"


def test_every_recipe(make_server, tmp_path):
    assert len(recipes(PAGE)) > 5
    check_recipes(PAGE, make_server(), tmp_path)


@pytest.mark.parametrize("guide", GUIDES)
def test_the_examples_of_a_guide(guide, make_server, tmp_path):
    check_recipes(ROOT / f"docs/guides/{guide}.md", make_server(), tmp_path)


def test_the_guide_to_databases(make_server, tmp_path, monkeypatch):
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/quorate").symlink_to(BINARY)
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=os.pathsep)
    check_recipes(ROOT / "docs/guides/databases.md", make_server(), tmp_path)


def follow(page, server, tmp_path):
    """Runs the page's commands for curl, compares the responses that it shows, and returns what each command printed."""
    def run(command):
        return subprocess.run(["bash", "-ec", command.replace(DEFAULT_URL, server.url)], capture_output=True, text=True,
                              timeout=60, check=True, cwd=tmp_path).stdout
    command = answer = None
    answers = []
    for language, text in re.findall(r"^```(\w*)\n(.*?)^```\n", page.read_text(), re.DOTALL | re.MULTILINE):
        if language == "json":
            answer = answer or run(command)  # the page shows another one: the command was sent again
            said = re.sub(r'"[0-9a-f]{16,}"|"nodes":{.*?}', "...", text)  # ids, and who was how fast
            assert matches(said, answer), f"{command}\nthe page says:\n{text}\nthe server says:\n{answer}"
            answer = None
        elif "curl" in text:
            command, answer = text, run(text)
            answers.append(answer)
    return answers


def follow_readme(server, tmp_path):
    written, read = follow(ROOT / "README.md", server, tmp_path)
    assert '"rows_affected":1' in written and '"rows":[[1,"Hello"]]' in read


def test_the_readme_from_top_to_bottom(make_server, tmp_path):
    follow_readme(make_server(), tmp_path)


def test_the_tour_from_top_to_bottom(make_server, tmp_path):
    answers = follow(ROOT / "docs/start/tour.md", make_server(), tmp_path)
    assert any('ETag: "3-' in each and '"version":4' in each for each in answers), answers


def test_another_answer_is_noticed():
    assert matches('{"a": [1, 2], "b": "..."}', '{"a":[1,2],"b":"xyz"}\n')
    assert not matches('{"a": [1, 3], "b": "..."}', '{"a":[1,2],"b":"xyz"}')
    assert not matches('{"a": 1}', '{"a":1,"b":2}')
