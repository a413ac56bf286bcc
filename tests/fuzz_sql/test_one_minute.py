"""One minute of `./dev fuzz-sql` on the real server, always with the same SQL: new failures are for the tool to find."""

from . import __main__ as driver


def test_one_minute(capsys):
    """What goes wrong is kept in build/fuzz-sql, because it may not happen again soon."""
    status = driver.main(["--seed", "7", "--minutes", "1", "--reduce-seconds", "60"])
    told = [line for line in capsys.readouterr().out.splitlines() if not line.startswith("seed ")]
    assert status == 0, "\n".join(told)
    assert any(line.endswith(" commits compared") for line in told), told
