"""A single Compose project on three machines, from bare ones to leaving. The tests build on each other."""

import contextlib
import os
import re

import pytest

from tests.machines.compose_project import (
    ADDRESS,
    CONTAINER_PROCESSES,
    DEFINITION,
    DIRECTORY,
    HOST,
    IMAGE,
    PAGE,
    UNIT,
    Uploader,
    compose,
    equip,
    find_owner,
    publish,
    registry,
    show,
    start_plain,
    upgrade_docker,
    wait_settled,
)
from tests.machines.steps import block, install, wait_status

HAS_ADDRESS = f"ip -o address | grep -F {ADDRESS}/"
RUNS_NOTHING = f'[ -z "$({CONTAINER_PROCESSES}; {HAS_ADDRESS})" ]'
WEB_PROCESS = "pgrep -o -f ^/bin/httpd"
# How each fault of the owner begins and ends. None needs no end.
FAULTS = {
    "power cut": (lambda each: each.cut_power(), lambda each: each.power_on()),
    "reboot": (lambda each: each.reboot(), None),
    "cut link": (lambda each: each.cut_link(), lambda each: each.restore_link()),
    "killed host": (f"systemctl kill --signal KILL {UNIT}; sleep 1; ! {CONTAINER_PROCESSES}", None),
    "stopped Docker": ("systemctl stop docker.socket docker", "systemctl start docker"),
    "hung Docker": ("pkill -STOP -x dockerd", "pkill -CONT -x dockerd"),
    "restarted Docker": ("systemctl restart docker", None),
    "move": ("quorate volume move wiki", None),
}


@pytest.fixture(scope="module")
def machines(lab, tmp_path_factory):
    with registry(lab, tmp_path_factory.mktemp("registry")):
        first, *others = machines = lab.boot(3)
        equip(first)
        equip(others[0], is_oldest=False)
        upgrade_docker(others[1])
        equip(others[1], cgroup_driver="cgroupfs")
        publish(first, "one")
        start_plain(first)
        first.run("curl -fsS -d before http://localhost/cgi-bin/upload")
        publish(first, "two")
        lab.note("from here on, by the manual")
        for machine in machines:
            install(machine)
        joins = re.findall(r"^  (quorate cluster join .*)", first.run(block(PAGE, "cluster init")), re.MULTILINE)
        for machine, line in zip(others, joins, strict=True):
            machine.run(f"sudo {line}")
        compose(first, "stop")
        for machine in reversed(machines):
            machine.run(HOST)
        yield machines


@pytest.fixture(scope="module")
def uploader(lab, machines):
    with contextlib.closing(Uploader(lab, "before")) as uploader:
        yield uploader


@pytest.fixture
def owner(machines, uploader):
    wait_settled(machines[0])
    uploader.wait_for_progress()
    return find_owner(machines)


def act(machine, step):
    if step:
        machine.run(step) if isinstance(step, str) else step(machine)


def move_to(machine, machines, uploader):
    if find_owner(machines) != machine:
        machine.wait_for(f"quorate volume move wiki --to {machine.name}")
    machine.wait_for(WEB_PROCESS)
    uploader.wait_for_progress()
    return machine


def other_than(machine, machines):
    return [each for each in machines if each != machine]


def test_the_project_moves_in_with_its_data_and_its_image(lab, machines, uploader, owner):
    uploader.check("the import")
    assert show(lab)[0] == "one" and owner.run(f"cat {DIRECTORY}/compose.yaml") == DEFINITION
    assert machines[0].run(f"cat {DIRECTORY}.before-quorate/.volumes/data/before") == "before\n"
    assert set(owner.run("docker inspect -f '{{.HostConfig.RestartPolicy.Name}}' $(docker ps -aq)").split()) == {"no"}
    for standby in other_than(owner, machines):
        assert "not permitted" in standby.run(f"touch {DIRECTORY}/file", status=1)
        standby.run(RUNS_NOTHING)


@pytest.mark.parametrize("fault", FAULTS)
def test_the_owner_fails_and_returns(machines, uploader, owner, fault):
    begin, end = FAULTS[fault]
    act(owner, begin)
    if end:
        find_owner(other_than(owner, machines))
        uploader.wait_for_progress()
    if fault == "cut link":
        cgroup = f"/sys/fs/cgroup$(sed -n s/^0:://p /proc/$({WEB_PROCESS})/cgroup)"
        owner.run(f"! {HAS_ADDRESS} && grep -x 1 {cgroup}/cgroup.freeze")
    if fault == "hung Docker":
        owner.run(RUNS_NOTHING)
    act(owner, end)
    wait_settled(machines[0])
    uploader.check(f"a {fault} on {owner.name}")
    for standby in other_than(find_owner(machines), machines):
        standby.run(RUNS_NOTHING)


def test_takeovers_in_a_row_all_serve(machines, uploader):
    for number in range(int(os.environ.get("QUORATE_TEST_TAKEOVERS", "1"))):
        owner = find_owner(machines)
        owner.run(f"kill -KILL $(systemctl show -p MainPID --value {UNIT}); sleep 1; ! {CONTAINER_PROCESSES}")
        uploader.check(f"kill {number + 1}, on {owner.name}")


def test_all_machines_lose_power(machines, uploader, owner):
    for machine in machines:
        machine.cut_power()
    for machine in machines:
        machine.power_on()
    uploader.check("a power cut on all machines")


def test_a_container_that_docker_starts_on_a_standby_is_ended(machines, uploader, owner):
    """The host is paused, as if the power had failed before it saw the new containers."""
    owner = move_to(machines[0], machines, uploader)
    owner.run(f"kill -STOP $(systemctl show -p MainPID --value {UNIT})")
    owner.run("docker update --restart always wiki-web-1 wiki-tunnel-1")
    owner.cut_power()
    find_owner(other_than(owner, machines))
    owner.power_on()
    owner.wait_for(f"journalctl -b -u {UNIT} | grep 'Killed the container wiki-tunnel-1'")
    wait_settled(owner)
    owner.run(f"{RUNS_NOTHING} && [ -z \"$(ls -A {DIRECTORY})\" ]")
    uploader.check("a power cut with restart policies")
    # Docker 20.10 now miscounts the volume's users, and keeps the mount of the next ownership.
    for machine in owner, machines[1], owner:
        move_to(machine, machines, uploader)
    assert find_owner(machines) == owner
    owner.run("systemctl restart docker")


def test_the_same_containers_continue_after_the_cluster_was_away(machines, uploader, owner):
    process = owner.run(WEB_PROCESS)
    for machine in machines:
        machine.run("systemctl kill --signal STOP quorate")
    wait_status(owner, UNIT, "Frozen")
    for machine in machines:
        machine.run("systemctl kill --signal CONT quorate")
    uploader.check("a pause of all nodes")
    assert owner.run(WEB_PROCESS) == process


@pytest.mark.parametrize("harm", [f"kill -KILL $({WEB_PROCESS})", "docker exec wiki-web-1 touch /dev/shm/sick"],
                         ids=["crash", "sickness"])
def test_a_service_that_fails_is_restarted(machines, uploader, owner, harm):
    process = owner.run(WEB_PROCESS).strip()
    owner.run(harm)
    owner.wait_for(f"{WEB_PROCESS} | grep -vx {process}")
    uploader.check("a failure of the service")
    # After a second failure on one host, the status would fail for a minute.
    owner.run("quorate volume move wiki")


def test_the_users_own_commands_work(machines, uploader, owner):
    compose(owner, "stop web")
    owner.wait_for("! quorate status >status && grep 'The service web has been stopped' status")
    compose(owner, "restart")
    uploader.wait_for_progress()
    compose(owner, "down -v")
    compose(owner, "up -d", status=None)
    uploader.check("down -v")
    wait_settled(owner)
    assert find_owner(machines) == owner


def test_a_new_named_volume_is_replicated_before_it_is_used(machines, uploader, owner):
    owner.put(f"{DIRECTORY}/compose.yaml",
              DEFINITION.replace("always\n", "always\n    volumes: [more:/data]\n") + "  more:\n")
    owner.wait_for("docker volume inspect wiki_more")
    compose(owner, "up -d")
    owner.wait_for("quorate volume ls wiki .volumes/more | grep seed")


def test_an_ordinary_volume_is_replaced_and_what_it_had_is_kept(machines, uploader, owner):
    """The host is paused, so that Compose is faster."""
    owner.run(f"""cd {DIRECTORY}; docker compose --progress quiet rm --stop --force tunnel
host=$(systemctl show -p MainPID --value {UNIT}); kill -STOP $host
docker volume rm wiki_more; docker volume create --label com.docker.compose.project=wiki wiki_more; kill -CONT $host""")
    compose(owner, "up -d", status=None)
    owner.wait_for("quorate status | grep 'wiki_more was not replicated'")
    owner.run("cat /var/cache/quorate/run-wiki/set-aside-*/seed")
    uploader.check("an ordinary volume")


def test_an_invalid_definition_can_be_mended(machines, uploader, owner):
    owner.run(f"echo 'nonsense: 1' >>{DIRECTORY}/compose.yaml")
    owner.wait_for("quorate status | grep 'A takeover would fail.*nonsense'")
    owner.run("quorate volume move wiki")
    successor = find_owner(machines)
    successor.wait_for("! quorate status >status && grep '4 times in a row.*nonsense' status")
    successor.run(f"sed -i /nonsense/d {DIRECTORY}/compose.yaml")
    uploader.check("an invalid definition")
    assert find_owner(machines) == successor


def test_a_standby_that_lacks_an_outside_path_says_so_and_lets_another_go_first(machines, uploader, owner):
    lacking, ready = other_than(owner, machines)
    for machine in owner, ready:
        machine.run("mkdir /media/films")
    owner.run(f"sed -i 's,more:/data,&\\, /media/films:/films:ro,' {DIRECTORY}/compose.yaml")
    compose(owner, "up -d")
    owner.wait_for(f"quorate status | grep '{lacking.name} is not ready. This machine lacks /media/films'")
    assert "is not ready" in owner.run(f"quorate volume move wiki --to {lacking.name}", status=1)
    assert f"to {ready.name}" in owner.run("quorate volume move wiki")
    lacking.run("mkdir /media/films")
    uploader.check("an outside path")


def test_each_takeover_builds_an_image_from_its_current_sources(machines, uploader, owner):
    owner.put(f"{DIRECTORY}/compose.override.yaml",
              "services: {built: {build: sources, network_mode: none, command: /bin/sh /tunnel}}\n")
    owner.put(f"{DIRECTORY}/sources/Dockerfile", f"FROM {IMAGE}\nCOPY code /code\n")
    first, second = owner, other_than(owner, machines)[0]
    # The second move returns to a host that has the first image.
    for code, builder, successor in ("one", first, second), ("two", second, first):
        builder.put(f"{DIRECTORY}/sources/code", code)
        compose(builder, "up -d --build built")
        builder.wait_for(f"grep wiki-built {DIRECTORY}/.quorate-project.json")
        builder.wait_for(f"quorate volume move wiki --to {successor.name}")
        successor.wait_for(f"docker exec wiki-built-1 cat /code | grep {code}")
    wait_settled(owner)
    compose(owner, "rm --stop --force built")
    owner.run(f"rm {DIRECTORY}/compose.override.yaml")
    uploader.check("two builds")


def test_a_restore_takes_back_an_upgrade(lab, machines, uploader, owner):
    uploader.close()
    for machine in machines:
        machine.run("install -d -o quorate /shared/backups; ln -s /shared/backups /mnt/backups")
        machine.run("systemctl restart quorate; quorate node wait")
    owner.run(block(PAGE, "backup-to"))
    owner.wait_for("quorate status | grep 'Backup: up to date'")
    owner.wait_for("quorate volume list | grep ' running'")
    owner, before = find_owner(machines), show(lab)
    time = owner.run("sleep 1; date -u +%FT%T.%3NZ; sleep 1").strip()
    compose(owner, "pull")
    compose(owner, "up -d")
    owner.wait_for(f"curl -fsS -d after http://{ADDRESS}/cgi-bin/upload")
    publish(owner, "three")
    # Another project there has the tag, so the takeover must leave that alone.
    successor = other_than(owner, machines)[0]
    successor.run(f"docker pull -q {IMAGE}; docker create --name other {IMAGE} cat /version")
    owner.wait_for(f"quorate volume move wiki --to {successor.name}")
    assert show(lab)[0] == "two" and "after" in show(lab)
    assert successor.run(f"docker run --rm {IMAGE} cat /version") == "three\n"
    assert successor.run("docker exec wiki-web-1 sh -c 'echo $PRICE'") == "$5\n"
    successor.run("docker rm other")
    # The machines share no directory, so only the leader has the backup.
    machines[0].run(f"quorate volume restore wiki --at {time} --yes")
    assert show(lab) == before


def test_after_leaving_the_project_runs_without_quorate(lab, machines, uploader):
    uploader.close()
    before, (*others, last) = show(lab), machines
    leave = f"quorate volume leave wiki {DIRECTORY}"
    assert "still has a host" in last.run(f"{leave} --keep-files", status=1)
    for machine in others:
        machine.run(f'{leave}; {RUNS_NOTHING}; rmdir {DIRECTORY}; [ -z "$(docker ps -aq; docker volume ls -q)" ]')
    last.run(f"{leave} --keep-files; ! quorate token list | grep volume-host")
    last.run(leave)
    last.run("apt-get -qq purge -y quorate")
    compose(last, "up -d")
    last.reboot()
    assert show(lab, last.address) == before
