"""A whole server of Compose projects on three machines, by the manual. The tests build on each other."""

import contextlib
import os
import re
import time

import pytest

from tests.harness.waiting import PATIENCE_S, eventually
from tests.harness.write_loop import WriteLoop
from tests.machines.compose_project import PAGE, equip, registry, upgrade_docker
from tests.machines.stack_images import NTFY, REGISTRY, all_images, push, shop_image
from tests.machines.stacks import (
    FILES,
    RUNNING,
    STACKS,
    UNIT,
    Load,
    Phone,
    add_project,
    compose_in,
    find_owner,
    projects_of,
    read,
    start_plainly,
    through_proxy,
    wait_serving,
    wait_settled,
)
from tests.machines.steps import block, install

pytestmark = pytest.mark.skipif(not NTFY.exists(), reason="Only conda-forge has ntfy and Gitea.")
TAKEOVERS = int(os.environ.get("QUORATE_TEST_TAKEOVERS", "3"))
TYPO_S = int(os.environ.get("QUORATE_TEST_TYPO_S", "40"))
FAULTS = {
    "power cut": (lambda each: each.cut_power(), lambda each: each.power_on()),
    "cut link": (lambda each: each.cut_link(), lambda each: each.restore_link()),
    "reboot": (lambda each: each.run("systemctl reboot", status=None), lambda each: each.finish_reboot()),
}
# What a standby loses, how it gets it back, and what the status says meanwhile.
LOSSES = {
    "image": ("docker tag local kept; docker rmi local", "docker tag kept local", "lacks the image local"),
    # Docker's event brings the next rehearsal forward.
    "env_file": ("mv /etc/odd.env /root; docker network prune -f", "mv /root/odd.env /etc", "/etc/odd.env not found"),
    "device": ("rm /dev/zigbee", "mknod /dev/zigbee c 1 3", "lacks the device /dev/zigbee"),
    "path": ("rmdir /media/films", "mkdir /media/films", "lacks /media/films"),
    "port": ("systemd-run -u squatter python3 -m http.server 1883", "systemctl stop squatter", "the TCP port 1883"),
}


@pytest.fixture(scope="module")
def plain(lab, tmp_path_factory):
    """The machines, and the time that plain Compose needs to start all projects on the first."""
    with registry(lab, tmp_path_factory.mktemp("registry")):
        first, *others = machines = lab.boot(3)
        equip(first)
        equip(others[0], is_oldest=False)
        upgrade_docker(others[1])
        equip(others[1], is_oldest=False, has_containerd_store=True)
        for name, image in all_images().items():
            push(first, name, image)
        for path, text in FILES.items():
            first.put(f"{STACKS}/{path}", text)
        first.run(f"chown -R 999 {STACKS}/dev/git/data; docker network create proxy")
        compose_in(first, "archive", "run --rm archive sh -c 'echo dear >/data/letter'")
        compose_in(first, "archive", "down")
        start_plainly(lab, first)
        for project in RUNNING:
            compose_in(first, project, "down")
        yield machines, start_plainly(lab, first)


@pytest.fixture(scope="module")
def machines(lab, plain):
    first, *others = machines = plain[0]
    lab.note(f"plain Compose needs {plain[1]:.1f} s to start all projects. From here on, by the manual")
    for machine in machines:
        install(machine)
    joins = re.findall(r"^  (quorate cluster join .*)", first.run(block(PAGE, "cluster init")), re.MULTILINE)
    others[0].run(f"sudo {joins[0]}")
    line = block(PAGE, "run home --service").strip()
    assert line in first.run(block(PAGE, "--compose --import"), timeout_s=4 * PATIENCE_S)
    assert line in others[1].run(f"sudo {joins[1]}")
    for machine in others:
        machine.run(line)
    wait_settled(first)
    return machines


@pytest.fixture(scope="module")
def phone(lab, machines, tmp_path_factory):
    with Phone(lab, tmp_path_factory.mktemp("ntfy")) as phone:
        machines[0].run(re.sub("https://.*", phone.URL, block(PAGE, "notify-url").splitlines()[0]))
        yield phone


@pytest.fixture(scope="module")
def load(lab, machines):
    with contextlib.closing(Load(lab)) as load:
        yield load


@pytest.fixture
def owner(machines, load):
    wait_settled(machines[0])
    return find_owner(machines)


def others_than(machine, machines):
    return [each for each in machines if each != machine]


def move(lab, machines, to):
    to.run(f"quorate volume move home --to {to.name}", timeout_s=2 * PATIENCE_S)
    wait_serving(lab)
    wait_settled(to)
    assert find_owner(machines) == to
    return to


def test_all_projects_move_in_unchanged(lab, machines, load, owner):
    assert projects_of(owner) == dict.fromkeys(RUNNING, "running") | {"archive": "stopped"}
    for path, text in FILES.items():
        assert "app.ini" in path or owner.run(f"cat {STACKS}/{path}") == text
    assert "probe" in read(lab, "shop", "/cgi-bin/sales")
    assert compose_in(move(lab, machines, machines[2]), "archive", "run --rm archive cat /data/letter") == "dear\n"
    load.check()


def test_takeovers_in_a_row_lose_no_commit_and_each_is_told_once(lab, plain, machines, load, phone):
    for number in range(TAKEOVERS):
        wait_settled(machines[0])
        # Each machine meets each fault.
        owner, wanted = find_owner(machines), machines[(number + number // 3) % 3]
        owner = owner if owner == wanted else move(lab, machines, wanted)
        fault, (begin, end) = list(FAULTS.items())[number % 3]
        eventually(lambda owner=owner: "notify-url has not" not in owner.peek("quorate status"))
        before, began, began_at = len(phone.messages()), time.monotonic(), time.time()
        begin(owner)
        successor = find_owner(others_than(owner, machines))
        wait_serving(lab)
        took_s = time.monotonic() - began
        [told] = [each for each in phone.messages()[before:] if each["title"] == "Quorate: takeover"]
        assert told["message"].startswith(f"Volume home is now on {successor.name}. Its host on {owner.name} has")
        lab.note(f"| {fault} on {owner.name} | all serve on {successor.name} after {took_s:.1f} s, "
                 f"plain {plain[1]:.1f} s | told after {told['time'] + 1 - began_at:.0f} s "
                 f"| all {load.check()} commits kept |")
        end(owner)
    assert "s3cret-topic" not in "".join(each.peek("journalctl -u quorate; quorate config list") for each in machines)


def test_what_the_user_does_on_the_owner_is_so_on_the_next(lab, machines, load, owner):
    add_project(owner, "added", "command: [sh, -c, 'date >>/data/starts; sleep 1000000'], volumes: [data:/data]",
                "volumes: {data: }")
    compose_in(owner, "added", "up -d")
    add_project(owner, "managed", "volumes: [data:/data]", "volumes: {data: }")
    owner.run(f"docker exec -w {STACKS}/managed manager docker compose up -d")
    owner.run("docker exec managed-app-1 touch /data/first")
    for name in "changed", "stopped", "removed":
        add_project(owner, name, "restart: always")
        compose_in(owner, name, "up -d")
    add_project(owner, "changed", "environment: [NEW=yes]")
    compose_in(owner, "changed", "up -d")
    compose_in(owner, "stopped", "stop")
    compose_in(owner, "removed", "down")
    owner.run(f"rm -r {STACKS}/removed")
    assert "not replicated" not in owner.run(f"journalctl -b -u {UNIT} | grep -v 'each host has its own'")
    successor = move(lab, machines, others_than(owner, machines)[0])
    states = projects_of(successor)
    assert [states.get(name) for name in ("added", "managed", "changed", "stopped", "removed")] == [
        "running", "running", "running", "stopped", None]
    assert successor.run("docker exec added-app-1 cat /data/starts").count("\n") == 2
    successor.run("docker exec managed-app-1 cat /data/first; docker exec changed-app-1 sh -c '[ $NEW = yes ]'")
    compose_in(successor, "stopped", "start")
    eventually(lambda: projects_of(successor)["stopped"] == "running")


def test_a_named_volume_keeps_its_files_whichever_project_names_it(lab, machines, load, owner):
    def define(project, volume):
        add_project(owner, project, "volumes: [data:/data]", f"volumes: {{data: {volume}}}")
        compose_in(owner, project, "up -d")

    for project in "given", "lent", "cloned", "renamed":
        define(project, "")
        compose_in(owner, project, f"exec app touch /data/of-{project}")
        compose_in(owner, project, "down")
    owner.run(f"cd {STACKS}; rm -r given lent cloned")
    define("heir", "{name: given_data}")
    define("borrower", "{name: lent_data, external: true}")
    define("cloned", "")
    define("renamed", "{name: fresh}")
    # This one has been a volume of its own.
    owner.put(f"{STACKS}/merged/.volumes/data/of-merged", "")
    define("merged", "")
    compose_in(owner, "cloned", "-p staging up -d", status=None)
    owner.wait_for("! quorate status >status && grep 'staging-app-1 has been killed' status")
    compose_in(owner, "cloned", "-p staging down -v")
    owner.run(f"cd {STACKS}; mkdir attic; mv cloned attic")
    owner.wait_for("! quorate status >status && grep 'Project cloned: Its directory is gone' status")
    compose_in(owner, "attic/cloned", "up -d --force-recreate")
    wait_settled(owner)
    successor = move(lab, machines, others_than(owner, machines)[0])
    wanted = {"heir": "of-given", "borrower": "of-lent", "attic/cloned": "of-cloned", "renamed": "",
              "merged": "of-merged"}
    for project, name in wanted.items():
        assert compose_in(successor, project, "exec app sh -c 'cd /data; echo *'").strip() == (name or "*")
        compose_in(successor, project, "down")
        successor.run(f"rm -r {STACKS}/{project}")


def test_no_host_guesses_what_the_user_has_started_in_another_way(lab, machines, load, owner):
    add_project(owner, "overridden", "volumes: [data:/data]", "volumes: {data: }")
    owner.put(f"{STACKS}/overridden/prod.yaml", "services: {app: {volumes: [prod:/data]}}\nvolumes: {prod: }\n")
    compose_in(owner, "overridden", "-f compose.yaml -f prod.yaml up -d", status=None)
    owner.wait_for("! quorate status >status && grep '3 times in a row.*overridden_prod.*COMPOSE_FILE' status")
    owner.put(f"{STACKS}/overridden/.env", "COMPOSE_FILE=compose.yaml:prod.yaml\n")
    wait_settled(owner)
    assert "overridden_prod" in owner.run("docker inspect -f '{{.Mounts}}' overridden-app-1")
    add_project(owner, "varied", "volumes: ['${DATA:-./test}:/data']")
    owner.put(f"{STACKS}/varied/prod.env", "DATA=./real\n")
    compose_in(owner, "varied", "--env-file prod.env up -d")
    owner.wait_for("! quorate status >status && grep 'Project varied: .*prod.env' status")
    owner.run(f"cd {STACKS}; mv overridden elsewhere")
    add_project(owner, "manager/data")
    owner.run("docker exec -w /managed manager docker compose -p portained up -d")
    owner.wait_for("quorate status | grep 'portained in /managed of the container manager is not replicated'")
    owner.run("docker compose -p portained down")
    owner.run("quorate volume move home")
    successor = find_owner(machines)
    wait_serving(lab)
    for pattern in "Project varied: .*prod.env", "Project overridden: Its directory has been moved":
        successor.wait_for(f"! quorate status >status && grep '{pattern}' status")
    assert "varied" not in successor.run("docker ps -a")
    successor.run(f"cd {STACKS}; mv varied/prod.env varied/.env; mv elsewhere overridden")
    wait_settled(successor)
    assert "varied/real" in successor.run("docker inspect -f '{{.Mounts}}' varied-app-1")
    for project in "varied", "overridden":
        compose_in(successor, project, "down")
        successor.run(f"rm -r {STACKS}/{project}")


def test_a_typo_and_a_crash_loop_hold_up_nothing_else_and_cause_no_flood(lab, machines, load, phone, owner):
    before, began = len(phone.messages()), time.monotonic()
    add_project(owner, "changed", "command: [sleeep]")
    compose_in(owner, "changed", "up -d", status=None)
    add_project(owner, "added", "command: [sh, -c, 'sleep 1; exit 3'], restart: always")
    compose_in(owner, "added", "up -d")
    owner.run(f"echo 'nonsense: 1' >>{STACKS}/managed/compose.yaml")
    load.sales.take_longest_wait_s()
    while time.monotonic() - began < TYPO_S:
        assert find_owner(machines) == owner
        wait_serving(lab)
        time.sleep(2)
    lab.note(f"during the faults, the shop's client has waited {load.sales.take_longest_wait_s():.1f} s at most")
    told = [each["message"] for each in phone.messages()[before:] if "fail" in each["title"]]
    assert sorted(text.split()[1] for text in told) == ["added", "changed"], told
    assert re.search("Project managed: A takeover would fail.*nonsense", owner.run("quorate status", status=1))
    add_project(owner, "changed")
    eventually(lambda: projects_of(owner)["changed"] == "running", timeout_s=2 * PATIENCE_S)
    for name in "added", "changed", "managed", "stopped":
        add_project(owner, name)
        compose_in(owner, name, "down")
        owner.run(f"rm -r {STACKS}/{name}")


def test_a_standby_that_lacks_something_says_so_and_a_ready_one_takes_over(lab, machines, load, owner):
    for machine in machines:
        machine.run("""mkdir /media/films; echo A=1 >/etc/odd.env; mknod /dev/zigbee c 1 3
tar -C /usr -c bin/busybox | docker import -c 'CMD ["/bin/busybox", "sleep", "1000000"]' - local""")
    owner.put(f"{STACKS}/odd/compose.yaml", """services:
  app: {image: local, stop_signal: SIGKILL, env_file: /etc/odd.env, devices: [/dev/zigbee],
        volumes: [/media/films:/films:ro]}
""")
    compose_in(owner, "odd", "up -d")
    eventually(lambda: projects_of(owner).get("odd") == "running")
    standby = others_than(owner, machines)[0]
    for name, (lose, regain, text) in LOSSES.items():
        wait_settled(owner)
        began = time.monotonic()
        standby.run(lose)
        owner.wait_for(f"quorate status | grep '{standby.name} is not ready.*{text}'", 300)
        lab.note(f"| a standby without the {name} | not ready after {time.monotonic() - began:.1f} s |")
        standby.run(regain)
    wait_settled(owner)
    standby.run("docker network prune -f")
    standby.wait_for("docker network inspect proxy")
    compose_in(move(lab, machines, standby), "odd", "down")
    load.check()


def test_a_host_with_other_options_is_not_ready_and_the_loss_of_the_last_standby_is_told(machines, phone, owner):
    differing, last = others_than(owner, machines)
    assert "not ready" in differing.run(f"quorate run home {STACKS} --compose --sync fsync --service")
    owner.wait_for(f"quorate status | grep '{differing.name} is not ready.*has --sync fsync, and lacks --floating-ip'")
    before = len(phone.messages())
    last.run(f"systemctl stop {UNIT}")
    [told] = eventually(lambda: [each for each in phone.messages()[before:] if "standby" in each["title"]], poll_s=0.5)
    assert "no ready standby" in told["message"]
    assert "no standby that is ready" in owner.run("quorate volume move home", status=1)
    for machine in differing, last:
        machine.run(block(PAGE, "run home --service"))
    assert "Use sudo" in owner.run("setpriv --reuid nobody quorate status", status=1)


def test_one_project_goes_back_with_its_image_while_the_others_serve(lab, machines, load, owner):
    restore = block(PAGE, "volume restore").strip() + " --yes"
    assert "config set backup-to" in owner.run(restore, status=1)
    for machine in machines:
        machine.run("install -d -o quorate /shared/backups; ln -s /shared/backups /mnt/backups")
        machine.run("systemctl restart quorate; quorate node wait")
    owner.run(block(PAGE, "backup-to"))
    owner.wait_for("quorate status | grep 'Backup: up to date'")
    wait_settled(owner)
    owner = find_owner(machines)
    load.sales.close()
    before, at = read(lab, "shop", "/cgi-bin/sales"), owner.run("sleep 1; date -u +%FT%T.%3NZ; sleep 1").strip()
    push(others_than(owner, machines)[0], "shop", shop_image("two"))
    compose_in(owner, "shop", "pull")
    compose_in(owner, "shop", "up -d")
    owner.wait_for("docker exec shop-shop-1 psql -c 'DELETE FROM sale'")
    assert read(lab, "shop", "/cgi-bin/sales").split() == ["two"]
    restore = restore.replace("2026-05-01T12:00:00Z", at)
    assert f"on the volume's owner, {owner.name}" in others_than(owner, machines)[0].run(restore, status=1)
    responses = []
    reader = WriteLoop(lambda _: responses.append(through_proxy("www", "/")) or "read", lab.as_client, 0.05)
    with contextlib.closing(reader):
        owner.run(f"cd {STACKS}/shop; {restore}; cat .env", timeout_s=4 * PATIENCE_S)
        assert read(lab, "shop", "/cgi-bin/sales") == before
    assert set(responses) == {"hello"}
    lab.note(f"during the restore, the site has served all {len(responses)} requests")
    owner.run(f"ls {STACKS}/.quorate-before-restore/*/.docker-volumes/shop_db/db/PG_VERSION")
    wait_settled(owner)
    move(lab, machines, others_than(owner, machines)[0])
    assert read(lab, "shop", "/cgi-bin/sales").startswith(before)


def test_twenty_idle_projects_are_cheap(lab, machines, load, owner):
    """It only measures. The time is that of the host with its programs."""
    load.close()
    for number in range(20 - len(RUNNING)):
        add_project(owner, f"idle{number}", "volumes: [data:/data]", "volumes: {data: }")
        compose_in(owner, f"idle{number}", "up -d")
    eventually(lambda: list(projects_of(owner).values()).count("running") == 20)
    wait_settled(owner)
    seconds = int(os.environ.get("QUORATE_TEST_IDLE_S", "20"))

    def used_s(machine):
        return [int(machine.peek(f"systemctl show -p CPUUsageNSec --value {unit}")) / 1e9
                for unit in (UNIT, "quorate", "docker")]

    before = [used_s(each) for each in machines]
    time.sleep(seconds)
    for machine, start in zip(machines, before, strict=True):
        host, node, docker = (100 * (end - begin) / seconds for begin, end in zip(start, used_s(machine), strict=True))
        role = "owner" if machine == owner else "standby"
        lab.note(f"| idle {role} | host {host:.1f}%, node {node:.1f}%, Docker {docker:.1f}% |")


def test_after_leaving_the_projects_run_without_quorate(lab, machines, load):
    load.close()
    *others, last = machines
    leave = block(PAGE, "volume leave").strip()
    for machine in others:
        machine.run(f'{leave}; [ -z "$(docker ps -aq; docker volume ls -q)" ]', timeout_s=2 * PATIENCE_S)
    last.run(f"{leave} --keep-files", timeout_s=4 * PATIENCE_S)
    start_plainly(lab, last)
    assert compose_in(last, "archive", "run --rm archive cat /data/letter") == "dear\n"
    assert REGISTRY in last.run("docker ps")
