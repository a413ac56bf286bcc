"""The shortest way through a project with a real Docker, for every change: import, power cut, and takeover."""

import re

from tests.machines.compose_project import PAGE, equip
from tests.machines.notes_project import Notes, load_image
from tests.machines.steps import block, install


def test_a_project_below_the_directory_survives_a_power_cut(lab):
    first, second, witness = lab.boot(3)
    for machine in first, second:
        equip(machine)
        load_image(machine)
    for machine in first, second, witness:
        install(machine)
    joins = re.findall(r"^  (quorate cluster join .*)", first.run(block(PAGE, "cluster init")), re.MULTILINE)
    second.run(joins[0])
    witness.run(f"{joins[1]} --witness")
    notes = Notes(first, "notes")
    notes.define("restart: always, volumes: [data:/data]", "volumes: {data: }")
    notes.shell("docker compose up -d")
    notes.add_rows(3)
    first.run("quorate run home /srv --compose --import --service")
    second.run(block(PAGE, "run home --service"))
    notes.add_rows(4)
    witness.wait_for(f"quorate volume list >list; cat list; grep '{second.name} (lag' list && ! grep 'not ready' list")
    first.cut_power()
    assert notes.on(second).query("SELECT count(*) FROM note") == "7"
    second.wait_for(f"quorate status | grep 'Volume home is now on {second.name}'")
