"""The whole fuzzer against a stand-in server: a sound one passes, and of one that loses rows it
finds out why."""

import pathlib

from . import __main__ as driver
from . import episode, reduction

FAKE = pathlib.Path(__file__).with_name("fake_server.py")


def fuzz(folder, minutes, clients=3):
    return driver.main(
        [
            "--binary",
            str(FAKE),
            "--topology",
            "embedded",
            "--compare",
            "never",
            "--minutes",
            str(minutes),
            "--seed",
            "1",
            "--clients",
            str(clients),
            "--folder",
            str(folder),
            "--reduce-seconds",
            "400",
        ]
    )


def stop_reducing_at_a_quarter(monkeypatch):
    """How far a reduction gets in a given time depends on the machine's load."""
    run = reduction.Reduction.run

    def run_until_short(self, all_steps):
        replay = self.replay

        def watched(steps):
            finding = replay(steps)
            if finding and finding.kind == self.kind and 4 * len(repr(steps)) < len(repr(all_steps)):
                self.deadline = 0
            return finding

        self.replay = watched
        return run(self, all_steps)

    monkeypatch.setattr(reduction.Reduction, "run", run_until_short)


def test_a_sound_server_passes(tmp_path, capsys):
    assert fuzz(tmp_path, 0.1) == 0
    assert " ok" in capsys.readouterr().out


def test_a_difference_is_found_and_reduced(tmp_path, monkeypatch):
    monkeypatch.setenv("FAKE_SQL_FAULT", "1")
    monkeypatch.setattr(episode, "VERIFY_EVERY_S", 0.2)
    stop_reducing_at_a_quarter(monkeypatch)
    # The steps of several clients may run in another order when they are repeated.
    assert fuzz(tmp_path, 2, clients=1) == 1
    [script] = tmp_path.glob("*/script.sql")
    text = script.read_text()
    assert "CREATE TABLE" in text or "CREATE VIRTUAL TABLE" in text, text
    steps, all_steps = script.with_name("steps.jsonl"), script.with_name("all-steps.jsonl")
    assert steps.stat().st_size < all_steps.stat().st_size / 2
    assert (
        driver.main(["--binary", str(FAKE), "--replay", str(steps), "--reduce-seconds", "1"]) == 1
    )
    monkeypatch.delenv("FAKE_SQL_FAULT")
    assert (
        driver.main(["--binary", str(FAKE), "--replay", str(steps), "--reduce-seconds", "1"]) == 0
    )
