"""All machines are lost, and the cluster comes back from its backup with one command on each."""

import contextlib
import pathlib
import secrets
from typing import Any

from processes import BINARY, PATIENCE_S, LeashedNetwork, wait_until

from chaos.machines import Site  # isort: skip  (processes makes it importable)


def open_site(directory: pathlib.Path) -> contextlib.closing[Site]:
    directory.mkdir()
    return contextlib.closing(Site(directory, LeashedNetwork([]), BINARY))


def wait_backed_up(site: Site) -> int:
    index = site.request("GET", "/v1/cluster").json()["commit_index"]
    assert wait_until(lambda: site.request("GET", "/v1/cluster").json().get("backup", {}).get("index", 0) >= index,
                      PATIENCE_S, 0.1), site.logs()
    return index


def test_the_cluster_comes_back_with_its_databases_users_and_settings(tmp_path: pathlib.Path) -> None:
    place, key = tmp_path / "backups", tmp_path / "key"
    key.write_text(secrets.token_hex(32) + "\n")
    with open_site(tmp_path / "lost") as lost:
        lost["second"].serve(lost.init()[0])
        lost.must("quorate node wait --count 2")
        for setting in ("backup-every-ms 100", f"backup-key-file {key}", f"backup-to {place}"):
            lost.must(f"quorate config set {setting}")
        wait_backed_up(lost)
        lost.must("quorate db create shop")
        lost.must("quorate sql --database shop 'CREATE TABLE t AS SELECT 4711 AS x'")
        lost.must("quorate config set statement-time-ms 54321")
        point = wait_backed_up(lost)
        lost.must("quorate sql --database shop 'DROP TABLE t'")
        wait_backed_up(lost)
    command = f"quorate cluster init --from {place} --backup-key-file {key}"
    with open_site(tmp_path / "new") as site:
        first = site["first"]
        for wrong, cause in ((f"quorate cluster init --from {place}", "encrypted"),
                             (f"{command} --at 999999", "ends earlier"),
                             (f"quorate cluster init --from {tmp_path}/none", "no backup")):
            refused = first.run(wrong)
            assert refused.returncode != 0 and cause in refused.stderr, refused.stderr
        for name, line in zip(("second", "third"), site.init(f"{command} --at {point}"), strict=True):
            site[name].serve(line)
        key.unlink()
        site.must("quorate node wait --count 3")
        assert sorted(site.nodes()) == ["n1", "n2", "n3"]
        assert "54321" in site.must("quorate config get statement-time-ms")
        assert "paused" in first.run("quorate status").stdout and sum(each.is_dir() for each in place.iterdir()) == 1
        site.must(f"quorate config set backup-to {place}")
        wait_backed_up(site)
        assert site.must(f"quorate backup list --from {place}").count("encrypted with the key") == 2
        first.kill()
        site.ask("second")
        site.variables["QUORATE_TOKEN"] = lost.variables["QUORATE_TOKEN"]
        assert "4711" in site.must("quorate sql --database shop 'SELECT x FROM t'")
        assert "already makes this machine a node" in first.run(command).stderr
        first.start()
        site.must("quorate node wait --count 3")


def test_backups_that_a_flag_kept_are_paused_too(make_cluster: Any, tmp_path: pathlib.Path) -> None:
    place = tmp_path / "backups"
    node = make_cluster(1, flags=["--backup-to", place, "--backup-every-ms", "50"]).leader()
    index = node.must_write("CREATE TABLE t AS SELECT 4711 AS x")["index"]
    assert wait_until(lambda: node.status().get("backup", {}).get("index", 0) >= index, PATIENCE_S)
    assert node.terminate() == 0
    with open_site(tmp_path / "new") as site:
        site.init(f"quorate cluster init --from {place}")
        assert "4711" in site.must("quorate sql 'SELECT x FROM t'")
        assert wait_until(lambda: "paused" in site["first"].run("quorate status").stdout, PATIENCE_S, 0.2)
        assert site.request("GET", "/v1/tables", is_admin=False).status_code == 401


def test_a_key_that_a_flag_named_encrypts_the_next_backup(make_cluster: Any, tmp_path: pathlib.Path) -> None:
    place, key = tmp_path / "backups", tmp_path / "key"
    key.write_text(secrets.token_hex(32) + "\n")
    node = make_cluster(1, flags=["--backup-key-file", key]).leader()
    for name, value in (("backup-every-ms", "100"), ("backup-to", str(place))):
        assert node.request("PUT", f"/v1/settings/{name}", {"value": value}).ok
    index = node.must_write("CREATE TABLE t (x)")["index"]
    assert wait_until(lambda: (node.status().get("backup", {}).get("index") or 0) >= index, PATIENCE_S)
    assert node.terminate() == 0
    with open_site(tmp_path / "new") as site:
        site.init(f"quorate cluster init --from {place} --backup-key-file {key}")
        site.must(f"quorate config set backup-to {place}")
        wait_backed_up(site)
        assert site.must(f"quorate backup list --from {place}").count("encrypted with the key") == 2
