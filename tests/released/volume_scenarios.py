"""The fixtures with a volume that has unfolded edits, a host's cache, settings of the cluster, and their backup."""

from recording import Recording
from volume_host import VOLUME, Host, count_edits

# The setting must be an absolute path. This one leads each server into the directory in which it is unpacked.
BACKUP_TO = "/proc/self/cwd/backups"


def set_settings(recording: Recording, settings: dict[str, str]) -> None:
    for name, value in settings.items():
        recording.cluster.run("config", "set", name, *value.split())
        stored = recording.cluster.first().call("GET", f"/v1/settings/{name}")["value"]
        recording.manifest.setdefault("settings", {})[name] = stored


def begin_volume(recording: Recording) -> Host:
    """The backup's first snapshot has edits and settings. Its key is a secret of the cluster."""
    cluster, manifest = recording.cluster, recording.manifest
    cluster.run("db", "create", VOLUME)
    cluster.run("user", "set", "host", "--database", VOLUME, "--role", "admin")
    manifest["host_token"] = cluster.run("token", "create", "host", "--database", VOLUME)
    host = Host(cluster, "cache", manifest["host_token"])
    host.run("fill", "edit")
    assert all(count_edits(cluster))
    if not (cluster.directory / "backup.key").exists():
        recording.create_backup_key()
    set_settings(recording, {"max-statements": "50", "backup-every-ms": "50", "backup-key-file": "backup.key",
                             "backup-to": BACKUP_TO})
    recording.write_round()
    cluster.wait_backed_up(manifest["index"])
    manifest["earlier"] = {"index": manifest["index"], "rows": manifest["rows"], "files": host.files}
    return host


def end_volume(recording: Recording, host: Host) -> None:
    """The backup has these settings, and the host's last edits, only in its log."""
    cluster, manifest = recording.cluster, recording.manifest
    set_settings(recording, {"max-result-rows": "700", "cors-origins": "https://a.example https://b.example"})
    recording.write_round()
    manifest["files"] = host.files
    manifest["edits"] = min(count_edits(cluster))
    assert manifest["edits"] > 0
    cluster.wait_backed_up(cluster.first().call("GET", "/v1/cluster")["commit_index"])


def volume_stopped(recording: Recording) -> None:
    recording.begin(with_users=True)
    stop_with_volume(recording)


def stop_with_volume(recording: Recording) -> None:
    host = begin_volume(recording)
    host.run("edit")
    end_volume(recording, host)
    recording.cluster.stop()


def volume_killed(recording: Recording) -> None:
    """The killed host still owns the volume. n3 lacks its last edits, and the last settings."""
    cluster = recording.cluster
    recording.begin(with_users=True)
    host = begin_volume(recording)
    cluster.wait_until(lambda: cluster.wait_settled()["leader"] == "n1")
    cluster["n3"].kill()
    with host.running("edit", "stay"):
        end_volume(recording, host)
        cluster.kill()
