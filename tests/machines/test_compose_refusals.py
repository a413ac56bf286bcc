"""What `--compose`, `--floating-ip` and `--service` refuse on one machine. Each refusal changes nothing."""

import signal

import pytest

from tests.harness.waiting import PATIENCE_S
from tests.machines.compose_project import (
    DIRECTORY,
    HOST,
    IMAGE,
    PAGE,
    PLUGIN,
    compose,
    equip,
    publish,
    registry,
    show,
    start_plain,
)
from tests.machines.steps import block, install

RUN = HOST.removeprefix("sudo ")
VOLUME = "/disk/docker/volumes/wiki_data/_data"
STATE = f"""quorate db list --format csv | cut -d , -f 1; quorate user list; ls /etc/quorate; lsattr -d {DIRECTORY}
find /srv; docker ps -a --format '{{{{.ID}}}} {{{{.State}}}}'; docker volume inspect -f '{{{{.Options}}}}' wiki_data"""


def hiding(path, script=RUN):
    return f"unshare --mount sh -c 'mount --bind /root/replacement {path}; {script}'"


REFUSALS = {
    "no Docker": (hiding("/usr/bin/docker"), "the program docker is missing"),
    "no Compose": (hiding(PLUGIN), "`docker compose version` fails"),
    "old Compose": (f"PATH=/root/old:$PATH {RUN}", "this machine has 2.12.2"),
    "no daemon": (f"DOCKER_HOST=unix:///run/nothing {RUN}", "Docker does not run"),
    "remote daemon": (f"DOCKER_HOST=tcp://127.0.0.1:1 {RUN}", "requires the Docker of this machine"),
    "no cgroup v2": (f"unshare --mount sh -c 'mount -t tmpfs none /sys/fs/cgroup; {RUN}'", "requires cgroup v2"),
    "no root": (f"runuser -u nobody -- {RUN}", "requires root"),
    "taken address": (RUN.replace("0.50", "0.254"), "is taken"),
    "own address": (RUN.replace("0.50", "0.1"), "is this machine's own"),
    "broadcast address": (RUN.replace("0.50", "0.255"), "stands for the whole network"),
    "foreign address": (RUN.replace("0.50", "9.50"), "is in no local network"),
    "no --import": (RUN.replace("--import", ""), "is not empty"),
}


@pytest.fixture(scope="module")
def machine(lab, tmp_path_factory):
    with registry(lab, tmp_path_factory.mktemp("registry")):
        [machine] = lab.boot(1)
        equip(machine, is_oldest=False)
        publish(machine, "one")
        start_plain(machine)
        install(machine)
        machine.put("/root/old/docker", "#!/bin/sh\necho 2.12.2\n")
        machine.run(f"chmod +x old/docker; touch replacement; {block(PAGE, 'cluster init')}")
        yield machine


def check_refused(machine, script, words):
    before = machine.run(STATE)
    assert words in machine.run(script, status=1)
    assert machine.run(STATE) == before


@pytest.mark.parametrize("case", REFUSALS)
def test_it_names_the_cause(machine, case):
    check_refused(machine, *REFUSALS[case])


@pytest.mark.parametrize(("override", "words"), [
    ("services: {web: {volumes: [/cache]}}", "anonymous volume at /cache"),
    ("services: {web: {image: cached}}", "anonymous volume at /cache"),
    ("services: {web: {nonsense: 1}}", "nonsense"),
    ("name: other", "COMPOSE_PROJECT_NAME=wiki"),
])
def test_it_refuses_a_stopped_project(machine, override, words):
    compose(machine, "stop")
    machine.run("tar -C image -c . | docker import -c 'VOLUME /cache' - cached")
    machine.put(f"{DIRECTORY}/compose.override.yaml", override)
    check_refused(machine, RUN, words)
    machine.run(f"rm {DIRECTORY}/compose.override.yaml")


def test_it_refuses_a_volume_that_another_container_has(machine):
    machine.run(f"docker create --name other -v wiki_data:/data {IMAGE} sh")
    check_refused(machine, RUN, "The container other uses the project's files")
    machine.run("docker rm other")


@pytest.mark.parametrize(("service", "edited", "words"), [
    ("{volumes: [/cache]}", "{volumes: [kept:/cache]}", "Copy its files to the named volume"),
    ("{volumes: [kept:/cache]}", "{volumes: []}", "Mount it in the definition again"),
])
def test_it_refuses_to_leave_a_containers_files_behind(machine, service, edited, words):
    def define(text):
        machine.put(f"{DIRECTORY}/compose.override.yaml",
                    f"services: {{more: {{image: {IMAGE}, command: sh, {text[1:]}}}\nvolumes: {{kept: }}\n")

    define(service)
    compose(machine, "create more")
    define(edited)
    check_refused(machine, RUN, words)
    machine.run(f"docker rm -v wiki-more-1; docker volume rm -f wiki_kept; rm {DIRECTORY}/compose.override.yaml")


def test_a_database_of_that_name_is_refused_before_anything_is_moved(machine):
    machine.run("quorate db create wiki; quorate sql --database wiki 'CREATE TABLE page (title)'")
    check_refused(machine, RUN, "has tables")
    machine.run("quorate db delete wiki --yes")


def run_with_copy_followed_by(machine, script, status):
    machine.put("/root/slow/cp", f'#!/bin/sh\n/bin/cp "$@"\n{script}\n')
    return machine.run(f"chmod +x slow/cp; PATH=/root/slow:$PATH {RUN}", status=status)


def test_an_import_deletes_nothing_if_a_container_has_run_meanwhile(machine):
    words = run_with_copy_followed_by(machine, "docker start wiki-tunnel-1; docker stop wiki-tunnel-1", 1)
    assert "have changed while its volumes were copied" in words
    machine.run(f"docker inspect wiki-web-1; [ -f {VOLUME}/seed ]; rmdir {DIRECTORY}/.volumes")


def test_an_import_that_was_interrupted_continues(lab, machine):
    run_with_copy_followed_by(machine, "kill -KILL $PPID", -signal.SIGKILL)
    machine.run(f"mkdir -p '{DIRECTORY}/.volumes/data (incomplete)'; cp -a {VOLUME} {DIRECTORY}/.volumes/data")
    machine.run(f"echo newer >{VOLUME}/newer")
    check_refused(machine, RUN, "differs from the Docker volume")
    machine.run(f"rm -r {DIRECTORY}/.volumes/data; {RUN}")
    assert "newer" in show(lab)
    assert "runs with these options already" in machine.run(RUN)
    assert "denied" in machine.run(f"runuser -u nobody -- cat {DIRECTORY}/.volumes/data/newer", status=1)


def test_a_service_of_an_inactive_profile_gets_a_replicated_volume(machine):
    machine.put(f"{DIRECTORY}/compose.override.yaml", "volumes: {dumps: }\n"
                f"services: {{tool: {{image: {IMAGE}, profiles: [rare], volumes: [dumps:/data]}}}}")
    machine.wait_for("docker volume inspect wiki_dumps")
    compose(machine, "run --rm tool touch /data/dump")
    machine.run(f"quorate volume ls wiki .volumes/dumps/dump; rm {DIRECTORY}/compose.override.yaml")


def test_a_paused_service_fails_the_status(machine):
    compose(machine, "pause tunnel")
    machine.wait_for("! quorate status >status && grep 'tunnel has been paused' status")
    compose(machine, "unpause tunnel")
    machine.wait_for("quorate status")


def test_a_docker_that_hangs_hides_no_stopped_service(machine):
    compose(machine, "stop web")
    machine.wait_for("! quorate status >status && grep 'web has been stopped' status")
    machine.run("pkill -STOP -x dockerd")
    machine.wait_for("! quorate status >status && grep Docker status")
    machine.run("pkill -CONT -x dockerd")
    compose(machine, "start web")
    machine.wait_for("quorate status")


def test_a_project_of_another_name_gets_no_ordinary_volume(machine):
    compose(machine, "-p other run --detach --name stray --no-deps web", status=None)
    machine.wait_for("journalctl -u quorate-run@wiki | grep 'other_data of the service web is not replicated'")
    machine.wait_for("docker rm stray")
    machine.wait_for("quorate status")


def test_the_users_own_up_never_gets_an_anonymous_volume(machine):
    machine.put(f"{DIRECTORY}/compose.override.yaml", "services: {tunnel: {image: cached}}")
    for _ in range(3):
        compose(machine, "up -d --no-deps --force-recreate tunnel", status=None)
        machine.wait_for("! quorate status >status && grep 'anonymous volume at /cache' status")
        machine.wait_for("! pgrep -f '^/bin/sh /tunnel'")
    machine.run(f"rm {DIRECTORY}/compose.override.yaml; systemctl restart quorate-run@wiki")
    machine.wait_for("quorate status")


def test_a_failed_migration_is_retried_ever_later_and_then_followed_by_the_rest(machine):
    machine.put(f"{DIRECTORY}/compose.override.yaml",
                "services: {migrate: {command: test -e /state/mended}, web: {environment: [NEW=1]}}")
    compose(machine, "up -d", status=1)
    machine.wait_for("! quorate status >status && grep '3 times in a row.*migrate' status")
    machine.run(f"touch {DIRECTORY}/state/mended")
    machine.wait_for("curl -fsS http://10.0.0.50/cgi-bin/show")


def test_an_owner_that_cannot_tell_whose_container_it_sees_ends_the_project(machine):
    machine.run(f"""systemd-run --unit hanging -E HOME=/root quorate run hanging /srv/hanging
until mountpoint -q /srv/hanging; do sleep 0.1; done; systemctl kill --signal STOP hanging
docker create --name unknown -v /srv/hanging/some/path:/path {IMAGE} sh""")
    machine.wait_for("journalctl -u quorate-run@wiki | grep 'new containers cannot be fenced'")
    machine.wait_for("! pgrep -f ^/bin/httpd")
    machine.run("systemctl kill --signal CONT hanging; docker rm unknown; systemctl stop hanging")
    machine.wait_for("curl -fsS http://10.0.0.50/cgi-bin/show")


def test_a_failed_health_check_restarts_the_project_and_anonymous_volumes_may_be_accepted(machine):
    machine.put(f"{DIRECTORY}/compose.override.yaml", "services: {tunnel: {volumes: [/cache]}}")
    machine.run(f"{RUN} --discard-anonymous-volumes --health http://127.0.0.1/cgi-bin/show")
    machine.wait_for("quorate status && docker inspect -f '{{.Mounts}}' wiki-tunnel-1 | grep /cache")
    process = machine.run("pgrep -o -f ^/bin/httpd").strip()
    machine.run(f"kill -STOP {process}")
    machine.wait_for("! quorate status >status && grep 'health checks' status")
    machine.wait_for(f"pgrep -o -f ^/bin/httpd | grep -vx {process}", 3 * PATIENCE_S)
    machine.run(f"rm {DIRECTORY}/compose.override.yaml")


def test_with_sync_response_a_published_port_is_refused(lab, machine):
    machine.run(f"{RUN} --sync response --port 0.0.0.0:81:80")
    machine.wait_for("! quorate status >status && grep 'past the relay' status")
    machine.run(f"[ -z \"$(docker ps -q)\" ]; echo PORT=127.0.0.1:80 >{DIRECTORY}/.env")
    machine.wait_for("curl -fsS -d relayed http://10.0.0.50:81/cgi-bin/upload")
    assert machine.run("quorate token list | grep -c volume-host") == "1\n"


def test_an_ordinary_volume_from_before_is_never_replaced(machine):
    machine.run(f"""systemctl stop quorate-run@wiki; docker rm $(docker ps -aq); docker volume rm wiki_data
docker run --rm -v wiki_data:/data {IMAGE} touch /data/precious; systemctl start quorate-run@wiki""")
    machine.wait_for("! quorate status >status && grep 'has a Docker volume wiki_data that is not replicated' status")
    machine.run(f"rm {VOLUME}/precious; docker volume rm wiki_data")
    machine.wait_for("curl -fsS http://10.0.0.50:81/cgi-bin/show | grep relayed")
