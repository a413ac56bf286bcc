"""Projects that would lose rows are refused. With the advice followed, they survive a power cut."""

import pytest

from tests.harness.waiting import eventually
from tests.machines.compose_project import equip
from tests.machines.notes_project import Notes, load_image, quoted
from tests.machines.steps import start_cluster

ROWS = 100
AS_ANN = "HOME=/home/ann docker compose"


@pytest.fixture(scope="module")
def machines(lab):
    machines = lab.boot(3)
    for machine in machines:
        equip(machine, is_oldest=machine == machines[0])
        load_image(machine)
    start_cluster(machines)
    return machines


def single_file(notes):
    notes.define("volumes: [./db.sqlite3:/app/db.sqlite3], environment: [DB=/app/db.sqlite3]")
    notes.shell("touch db.sqlite3; docker compose up -d")
    yield ""
    advice = notes.refusal()
    assert "to ./app-database/db.sqlite3" in advice and "open /database/db.sqlite3" in advice
    # The rows are still in the container's WAL, so no other cure may come first.
    notes.define("volumes: [/opt/other:/other]")
    assert notes.refusal() == advice
    notes.shell(f"mkdir app-database; {quoted(advice, 'docker cp')}; mv db.sqlite3 app-database")
    notes.define(f"volumes: [{quoted(advice, './app-database:')}], environment: [DB=/database/db.sqlite3]")
    notes.shell(quoted(advice, "docker compose"))


def other_files(notes):
    notes.define("volumes: [./data:/data], environment: ['KEY=${KEY:-example}']")
    notes.define("volumes: [./live:/data]", file="live.yaml")
    notes.shell("echo KEY=real >live.env; docker compose -f compose.yaml -f live.yaml --env-file live.env up -d")
    yield "real"
    advice = notes.refusal()
    assert "Replace the variables in .env with the lines of live.env." in advice
    notes.shell("cp live.env .env")
    assert quoted(notes.refusal(), "COMPOSE_FILE") == quoted(advice, "COMPOSE_FILE")
    notes.shell(f"echo {quoted(advice, 'COMPOSE_FILE')} >>.env")


def home(notes):
    notes.define("volumes: [~/data:/data]")
    notes.shell(f"{AS_ANN} up -d")
    yield ""
    advice = notes.refusal()
    assert "from /home/ann/data to /root/data" in advice
    notes.define(f"volumes: [{quoted(advice, '/home')}]")
    advice = notes.refusal()
    assert "can write to /home/ann/data, which is not replicated" in advice
    notes.define(f"volumes: [{quoted(advice, './data')}]")
    notes.shell(f"mv /home/ann/data .; {quoted(advice, 'docker compose')}")


def outside(notes):
    notes.define("volumes: [/opt/rows:/data, /opt/thumbnails:/thumbnails]")
    notes.shell("docker compose up -d")
    yield ""
    advice = notes.refusal()
    notes.define(f"volumes: [{quoted(advice, './rows')}, /opt/thumbnails:/thumbnails]")
    notes.shell(f"mv /opt/rows .; {quoted(advice, 'docker compose')}")
    notes.host += " " + quoted(notes.refusal(), "--accept-outside /opt/thumbnails")


@pytest.mark.parametrize("story", [single_file, other_files, home, outside])
def test_it_is_refused_and_then_survives_a_power_cut(machines, story):
    first, second, _ = machines
    notes = Notes(first, story.__name__.replace("_", "-"))
    steps = story(notes)
    key = next(steps)
    notes.add_rows(ROWS)
    first.run(f"docker stop {notes.container}")
    next(steps, None)
    first.run(notes.host)
    standby = notes.on(second)
    second.run(f"mkdir -p /opt/thumbnails; {standby.host}")
    notes.wait_sound()
    owner, standby = (notes, standby) if notes.is_owner() else (standby, notes)
    owner.add_rows(ROWS)
    owner.machine.cut_power()
    eventually(standby.is_owner, poll_s=0.5)
    standby.add_rows(1)
    assert standby.query("SELECT key, count(*) FROM note GROUP BY key") == f"{key}|{2 * ROWS + 1}"
    # The volume has kept what only the first host was told to accept.
    standby.wait_sound()
    owner.machine.power_on()
    for each in owner, standby:
        each.machine.run(f"systemctl disable --now quorate-run@{notes.name}")
    first.wait_for("quorate node wait --count 3")
