"""The kinds of faults that lose a project's data, on one machine: at the import, when they are added, and later."""

import os
from pathlib import Path

import pytest

from tests.machines.compose_project import PAGE, equip, upgrade_docker
from tests.machines.notes_project import Notes, load_image, quoted
from tests.machines.steps import block, install

DATA = "volumes: [./data:/data]"
CREATE = "docker compose create"
DATABASE = "sqlite3 {} 'CREATE TABLE t (n)'"
SINGLE_FILE, OUTSIDE = "as a single file", "which is not replicated"
BOUND = "volumes: {rows: {driver_opts: {type: none, o: bind, device: /opt/bound}}}"
# The fields of the service, the rest of the definition, how it is created, and what the refusal says.
REFUSED = {
    "missing database": ("volumes: [./new.db:/app/new.db]", "", "", SINGLE_FILE),
    "empty database": ("volumes: [./rows:/app/a.sqlite]", "", f"touch rows; {CREATE}", SINGLE_FILE),
    "long syntax": ("volumes: [{type: bind, source: ./db/rows, target: /app/db/rows}]", "",
                    f"mkdir db; {DATABASE.format('db/rows')}; {CREATE}", "write `./db:/app/db` instead"),
    "encrypted database": ("volumes: [./a.db:/app/a.db]", "", f"head -c 8192 /dev/urandom >a.db; {CREATE}",
                           SINGLE_FILE),
    "file link": ("volumes: [./link:/app/rows]", "", f"{DATABASE.format('rows')}; ln -s rows link; {CREATE}",
                  SINGLE_FILE),
    "outside file": ("volumes: [/opt/app.ini:/app.ini]", "", f"echo a >/opt/app.ini; {CREATE}", "add `:ro`"),
    "directory above": ("volumes: [../beside:/data]", "", CREATE, "can write to /srv/beside"),
    "bound link": (DATA, "", f"ln -s /opt/linked data; {CREATE}", "can write to /opt/linked"),
    "link in a bind": (DATA, "", f"mkdir data; touch /opt/a.db; ln -s /opt/a.db data; {CREATE}", "--local ./data/a.db"),
    "bound volume": ("volumes: [rows:/data]", BOUND, f"mkdir -p /opt/bound; {CREATE}", "--accept-outside kind_rows"),
    "external volume": ("volumes: [rows:/data]", "volumes: {rows: {external: true}}",
                        f"docker volume create rows; {CREATE}", "--accept-outside rows"),
    "no containers": (DATA, "", "", "The project has no containers"),
    "other file": (DATA, "", "mv compose.yaml live.yaml; docker compose -f live.yaml create", "COMPOSE_FILE=live.yaml"),
    "ignored override": (DATA, "", "echo 'services: {app: {privileged: true}}' >compose.override.yaml; "
                         "docker compose -f compose.yaml create", "`COMPOSE_FILE=compose.yaml`"),
    "required variable": ("environment: ['KEY=${KEY:?}']", "",
                          "echo KEY=real >live.env; docker compose --env-file live.env create", "lines of live.env"),
    "profile": ("profiles: [live]}, other: {image: notes, network_mode: none", "",
                "docker compose --profile live create", "`COMPOSE_PROFILES=live`"),
    "path and port": ("volumes: ['./${STAGE:-test}/data:/data'], ports: ['${PORT:-80}:80']", "",
                      f"STAGE=live PORT=81 {CREATE}", "`PORT=81` and `STAGE=live`"),
    "passed variable": ("environment: [KEY]", "", f"KEY=hidden {CREATE}", "`KEY=...`"),
    "secret": ("secrets: [key]", "secrets: {key: {file: '${KEY_FILE:-./example}'}}",
               f"touch example live; KEY_FILE=./live {CREATE}", "`KEY_FILE=live`"),
    "edited env_file": ("env_file: app.env", "", f"echo KEY=hidden >app.env; {CREATE}; echo KEY=b >app.env",
                        "variable KEY would change"),
}


@pytest.fixture(scope="module")
def machine(lab):
    [machine] = lab.boot(1)
    equip(machine)
    load_image(machine)
    install(machine)
    machine.run(block(PAGE, "cluster init"))
    return machine


@pytest.fixture
def stopped(machine):
    notes = Notes(machine, "kind")
    yield notes
    notes.remove()


@pytest.mark.parametrize("case", REFUSED)
def test_the_import_names_the_cure(stopped, case):
    fields, rest, script, words = REFUSED[case]
    stopped.define(fields, rest)
    stopped.shell(script)
    message = stopped.refusal()
    assert words in message and "hidden" not in message


def test_the_variables_of_the_importing_shell_prove_nothing(stopped):
    stopped.define("environment: ['KEY=x-${SECRET:-example}']")
    stopped.shell(f"SECRET='a$b \"c' {CREATE}")
    message = stopped.refusal(f"SECRET='a$b \"c' script -qec '{stopped.host}' /dev/null")
    stopped.machine.put(f"{stopped.directory}/.env", quoted(message, "SECRET=") + "\n")
    assert "A variable of this shell" in stopped.refusal(f"SECRET=other {stopped.host.removesuffix('--service')}")


@pytest.mark.parametrize(("answer", "words"), [
    ('{"Components": [{"Name": "Podman Engine"}]}', "Podman"),
    ('{"SecurityOptions": ["name=rootless"]}', "rootless Docker"),
    ('{"DockerRootDir": "/var/snap/docker/common/var-lib-docker"}', "Snap's Docker"),
])
def test_a_daemon_that_cannot_be_fenced_is_refused(stopped, answer, words):
    """The machines have only Docker Engine, so another server describes itself as those do."""
    stopped.define(DATA)
    stopped.machine.put("/root/daemon.py", f"""import http.server, socketserver
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(b'HTTP/1.0 200 OK\\r\\n\\r\\n{answer}')
socketserver.UnixStreamServer("/run/other.sock", Handler).serve_forever()""")
    stopped.machine.run("rm -f /run/other.sock; systemd-run --unit other python3 /root/daemon.py")
    stopped.machine.wait_for("test -S /run/other.sock")
    message = stopped.refusal(f"DOCKER_HOST=unix:///run/other.sock {stopped.host}")
    stopped.machine.run("systemctl stop other")
    assert f"this machine has {words}" in message


def test_with_sync_response_a_macvlan_network_is_refused(stopped):
    stopped.define("networks: [lan]", "networks: {lan: {driver: macvlan, driver_opts: {parent: eth0}}}")
    stopped.shell(CREATE)
    assert "on the macvlan network kind_lan" in stopped.refusal(f"{stopped.host} --sync response --port 0.0.0.0:81:80")


@pytest.mark.parametrize("is_oldest", [True, False], ids=["oldest", "newest"])
def test_harmless_mounts_and_arguments_are_accepted(machine, is_oldest):
    if not is_oldest:
        upgrade_docker(machine)
    equip(machine, is_oldest)
    notes = Notes(machine, "harmless-old" if is_oldest else "harmless-new")
    notes.define("""volumes: [./data:/data/, ./data/app.db:/data/app.db, ./app.ini:/app.ini, ./acme.json:/acme.json,
  ./zone.db:/zone.db, "./places.db:/places.db:ro", "/opt:/media:ro", /run/docker.sock:/run/docker.sock,
  /etc/localtime:/etc/localtime, /dev/null:/null, /var/log:/logs, named:/named], secrets: [key], configs: [settings],
  env_file: app.env, environment: [UNSET, PRICE=$$5, "KEY=${KEY}"], labels: [a=$$b], user: "0", hostname: notes,
  ports: ["127.0.0.1:90-91:90-91/udp", "7000"], command: sh -c "exec /bin/serve $$DB",
  depends_on: {rare: {condition: service_started, required: false}}}, rare: {image: notes, profiles: [rare]""",
                 "volumes: {named: }\nsecrets: {key: {file: app.ini}}\nconfigs: {settings: {file: app.ini}}")
    notes.shell(f"""mkdir data; touch acme.json; echo A=1 | tee app.ini zone.db app.env; echo KEY=k | tee .env >same.env
{DATABASE.format('places.db')}; {DATABASE.format('data/app.db')}; ln -s /app/current data/link
docker compose -f compose.yaml --env-file same.env up -d; docker compose stop""")
    machine.run(notes.host)
    notes.wait_sound()
    machine.run(f"systemctl disable --now quorate-run@{notes.name}")


@pytest.fixture(scope="module")
def running(machine):
    notes = Notes(machine, "running")
    notes.define(DATA)
    notes.shell(CREATE)
    machine.run(notes.host)
    notes.wait_sound()
    return notes


def wait_running(notes, is_running=True):
    notes.machine.wait_for(f"docker inspect -f '{{{{.State.Running}}}}' {notes.container} | grep -i {is_running}")


@pytest.mark.parametrize(("mount", "words"), [("./late.db:/app/late.db", SINGLE_FILE), ("/opt/late:/late", OUTSIDE)])
def test_a_mount_that_is_added_later_is_refused(running, mount, words):
    running.define(f"volumes: [./data:/data, {mount}]")
    running.wait_failing(f"is unhealthy.*{words}")
    running.shell("touch late.db; docker compose up -d", status=None)
    running.wait_failing(f"times in a row.*{words}")
    wait_running(running, False)
    running.define(DATA)
    running.wait_sound()


def test_a_takeover_refuses_nothing_but_the_status_fails_until_the_path_is_accepted(running):
    running.define("volumes: [./data:/data, /opt/late:/late]")
    running.machine.run("mkdir -p /opt/late; systemctl restart quorate-run@running")
    running.machine.wait_for(f"docker exec {running.container} sh -c 'test -d /late'")
    message = running.wait_failing(f"is unhealthy.*{OUTSIDE}")
    running.shell("docker compose up -d --force-recreate")
    running.add_rows(1)
    running.machine.run(f"{running.host} {quoted(message, '--accept-outside')}")
    running.wait_sound()
    running.machine.run(running.host)
    running.wait_sound()


def test_a_file_that_becomes_a_database_fails_the_status(running):
    running.define("volumes: [./data:/data, ./store:/app/store]")
    running.shell("touch store; docker compose up -d")
    running.wait_sound()
    running.machine.run(f"docker exec {running.container} {DATABASE.format('/app/store')}")
    running.wait_failing(f"is unhealthy.*{SINGLE_FILE}")
    wait_running(running)
    running.machine.run("systemctl disable --now quorate-run@running")


def test_the_upgrade_stops_nothing_that_the_last_release_has_accepted(machine):
    notes = Notes(machine, "former")
    notes.define("volumes: [./a.db:/app/a.db], environment: [DB=/app/a.db]")
    notes.shell(f"touch a.db; {CREATE}")
    machine.put("/root/former", Path(os.environ["QUORATE_LAST_RELEASE"]))
    machine.run(f"""mv /usr/bin/quorate current; install former /usr/bin/quorate; systemctl restart quorate
quorate status --wait 60; {notes.host}
quorate run wrapped /srv/wrapped --service -- docker run --rm --init --network none notes sleep 1000""")
    notes.wait_sound()
    machine.run("mv current /usr/bin/quorate; systemctl restart quorate-run@former quorate-run@wrapped")
    # The node is still of the last release.
    advice = notes.wait_failing(SINGLE_FILE)
    assert "docker cp former-app-1:/app/a.db-wal" in advice
    notes.add_rows(1)
    Notes(machine, "wrapped").wait_failing("use --compose")
    machine.run("pgrep -f '^docker run'")
