"""Real migration tools apply half of a directory, and `quorate migrate` applies exactly the rest."""

import contextlib
import os
import pathlib
import sqlite3
import subprocess

import pytest
from migrating import Migrator, step

TOOLS = pathlib.Path(__file__).resolve().parents[3] / "build/tools"
# They would look for updates, and report their use.
OFFLINE = ["unshare", "--map-root-user", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "offline"]


def run(project, *command):
    environment = os.environ | {"HOME": str(project), "CI": "true", "WRANGLER_SEND_METRICS": "false"}
    done = subprocess.run([*OFFLINE, *command], cwd=project, env=environment, capture_output=True, text=True,
                          timeout=240, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def write_files(project, name, text=step, numbers=(1, 2, 10, 11)):
    (project / "migrations").mkdir(exist_ok=True)
    for number in numbers:
        (project / "migrations" / name.format(number)).write_text(text(number))


def with_sql_migrate(project):
    write_files(project, "{}-step.sql", lambda n: f"-- +migrate Up\n{step(n)}-- +migrate Down\nDROP TABLE steps;\n")
    (project / "dbconfig.yml").write_text("development: {dialect: sqlite3, datasource: app.db, dir: migrations}")
    run(project, "sql-migrate", "up", "-limit=2")


def with_wrangler(project):
    write_files(project, "{:04}_step.sql", numbers=(1, 2))
    (project / "wrangler.toml").write_text(
        'name = "app"\n[[d1_databases]]\nbinding = "DB"\ndatabase_name = "app"\ndatabase_id = "local"\n')
    run(project, TOOLS / "wrangler/node_modules/.bin/wrangler", "d1", "migrations", "apply", "app", "--local")
    write_files(project, "{:04}_step.sql", numbers=(10, 11))
    (local,) = (project / ".wrangler").glob("**/d1/**/*.sqlite")
    with contextlib.closing(sqlite3.connect(local)) as database:
        database.execute("VACUUM INTO ?", [str(project / "app.db")])


def with_atlas(project):
    atlas = TOOLS / "atlas/root/bin/atlas"
    if not atlas.exists():
        pytest.skip("Atlas is installed with micromamba")
    write_files(project, "202601010000{:02}_step.sql")
    run(project, atlas, "migrate", "hash")
    run(project, atlas, "migrate", "apply", "2", "--url", "sqlite://app.db")


@pytest.mark.parametrize("apply_half", [with_sql_migrate, with_wrangler, with_atlas])
def test_a_tool_applies_half_and_quorate_the_rest(make_server, tmp_path, apply_half):
    apply_half(tmp_path)
    migrator = Migrator(make_server("--db", tmp_path / "app.db"), tmp_path / "migrations")
    assert migrator.steps() == ["1", "2"]
    assert migrator.run({}).count("adopted ") == 2
    assert migrator.steps() == ["1", "2", "10", "11"]
    migrator.run({})
    assert migrator.steps() == ["1", "2", "10", "11"]
