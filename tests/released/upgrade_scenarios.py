"""The fixtures of clusters that an earlier release has created, and in which nobody has run `cluster upgrade`.

Release 1.0 keeps their formats, 3 and 4, until the first volume. Each scenario continues a stored fixture.
"""

import shop
from deployment import BACKUPS, HISTORY_FLAGS
from joined import STORED_DIRECTORY, move_settings
from recording import Recording
from volume_scenarios import stop_with_volume

YEAR_MS = 365 * 24 * 3600 * 1000
LATER_NOTES = "UPDATE note SET text = upper(text) WHERE id % 5 = 0; INSERT INTO note (text) VALUES ('later')"


def resume(recording: Recording, *flags: str) -> None:
    """With `keeper`, the unpacked files would count as a copy, and get another backup instead of continuing this."""
    cluster = recording.cluster
    for keeper in cluster.directory.glob("backups/*/keeper"):
        keeper.unlink()
    cluster.start(*flags)
    assert cluster.wait_settled()["upgraded"] is False


def add_round(recording: Recording) -> None:
    recording.write_round()
    recording.cluster.wait_backed_up(recording.manifest["index"])
    recording.note_moment()


def continue_history(recording: Recording) -> None:
    """The backup gets a moment after the earlier release's snapshot, and one after a snapshot of this release."""
    cluster = recording.cluster
    resume(recording, *HISTORY_FLAGS, "--backup-snapshot-every-ms", str(YEAR_MS))
    add_round(recording)
    cluster.stop()
    former = set(cluster.directory.glob("backups/*/snapshot-*"))
    # Only the present snapshot is older than this.
    cluster.start(*HISTORY_FLAGS, "--backup-snapshot-every-ms", "600000")
    cluster.wait_until(lambda: set(cluster.directory.glob("backups/*/snapshot-*")) - former)
    add_round(recording)


def history_from_0_3_stopped(recording: Recording) -> None:
    continue_history(recording)
    recording.cluster.stop()


def history_from_0_3_killed(recording: Recording) -> None:
    continue_history(recording)
    recording.crash_unevenly(*HISTORY_FLAGS)


def history_from_0_4_stopped(recording: Recording) -> None:
    history_from_0_3_stopped(recording)


def history_from_0_4_killed(recording: Recording) -> None:
    history_from_0_3_killed(recording)


def joined_from_0_4_killed(recording: Recording) -> None:
    """Format 4, with a database and a mount's cache of this release."""
    cluster = recording.cluster
    resume(recording, *BACKUPS)
    recording.write_through_killed_mount(LATER_NOTES)
    cluster.run("db", "create", "later", "--from", "staging")
    for name in ("shop", "later"):
        for statements in shop.writes(4):
            cluster.first().on(name).write(*statements)
    add_round(recording)
    recording.note_databases()
    cluster.kill()
    move_settings(cluster.directory, str(cluster.directory), STORED_DIRECTORY)


def volume_from_0_4_stopped(recording: Recording) -> None:
    """The volume has upgraded the cluster, so its backup has formats 3, 4 and 5."""
    resume(recording)
    stop_with_volume(recording)


# Each with the fixture that it continues.
UPGRADES = [("de06dacc/history_stopped", history_from_0_3_stopped),
            ("de06dacc/history_killed", history_from_0_3_killed),
            ("fde1d31b/history_stopped", history_from_0_4_stopped),
            ("fde1d31b/history_killed", history_from_0_4_killed),
            ("fde1d31b/joined_killed", joined_from_0_4_killed),
            ("fde1d31b/history_stopped", volume_from_0_4_stopped)]
