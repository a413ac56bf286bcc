"""Quorate in front of shards. `./dev chaos-postgres --shards citus` does the same on Citus."""

from . import postgres


def test_no_transfer_is_doubled_while_coordinator_and_shards_are_killed() -> None:
    assert postgres.main(["--shards", "postgres_fdw", "--kills", "2", "--clients", "8", "--seed", "1"]) == 0
