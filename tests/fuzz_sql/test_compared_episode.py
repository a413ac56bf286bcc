"""The whole fuzzer against the real server, with one answer falsified on its way to the comparison."""

import pathlib

import pytest

from . import __main__ as driver
from . import compared_episode
from .outcomes import Json, Outcome, outcome_of


def with_one_more_row(body: Json) -> Outcome:
    outcome = outcome_of(body)
    for result in outcome.results[1:]:
        if result["rows_affected"] == 1:
            result["rows_affected"] = 2
    return outcome


def test_a_difference_is_written_down_and_done_again(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    options = ["--compare", "always", "--topology", "embedded", "--reduce-seconds", "0"]
    with monkeypatch.context() as patch:
        patch.setattr(compared_episode, "outcome_of", with_one_more_row)
        patch.setattr(driver, "EPISODE_S", {True: (1,)})
        assert driver.main([*options, "--seed", "1", "--sql", "plain", "--folder", str(tmp_path)]) == 1
    [answers] = tmp_path.glob("*-sqlite/answers.txt")
    assert "Quorate has 2, plain SQLite 1" in answers.read_text(encoding="utf-8")
    assert driver.main([*options, "--replay", str(answers.with_name("all-steps.jsonl"))]) == 0
