"""How `quorate run` starts, what it refuses, and where it runs."""

import contextlib
import os
import pathlib
import signal
import socket

import pytest
import requests
from hosted import DIARY, check_fails, outage, wait_command
from volumes import PATIENCE_S, SHORT_LEASE_MS, Cluster, children_of, is_alive, quorate, rows, wait_any_owner, write


def test_two_hosts_start_in_an_outage_and_create_one_volume(cluster, host):
    with outage(cluster):
        *hosts, impatient = [host(command=DIARY, waits=False) for _ in range(3)]
        for each in (*hosts, impatient):
            each.wait_log("Waiting for the cluster.")
        assert impatient.stop() == 0
    owner = wait_any_owner(*hosts)
    [other] = [each.wait_standby() for each in hosts if each is not owner]
    wait_command(owner)
    assert owner.stop() == 3 and not owner.is_mounted()
    wait_command(other)
    assert other.shell("cat diary") == "start\nend\nstart\n"


def test_files_require_import_which_may_stay_on_all_hosts(host, standby, tmp_path):
    (data := tmp_path / "data").mkdir()
    (data / "page").write_text("text")
    check_fails(host(path=data, waits=False), "--import")
    second = standby("--import")
    first = host("--import", path=data, waits=False)
    assert wait_any_owner(first, second).shell("cat page") == "text"
    first.wait_for(lambda: first.is_owner() or first.is_standby())
    assert (second.stop(), first.stop()) == (0, 0)
    assert first.start().shell("cat page") == "text"


def test_files_that_appear_under_a_standby_are_not_hidden(host, standby):
    owner, waiting = host(), standby()
    (waiting / "stray").write_text("text")
    check_fails(waiting, "Move them away")
    assert owner.is_owner()


def test_a_standby_needs_its_program_unless_the_volume_may_have_it(host, standby, tmp_path):
    host()
    check_fails(host(command=["no-such-program"], waits=False), "Cannot run no-such-program")
    (tmp_path / "link").symlink_to("linked/bin")
    standby(command=["{dir}/program"])
    standby(command=[tmp_path / "link/program"], path=tmp_path / "linked")
    standby(command=["program"], path=tmp_path / "searched", PATH=f"{os.environ['PATH']}:{tmp_path}/searched/bin")


def test_a_local_pattern_with_the_directory_is_refused(host, tmp_path):
    check_fails(host("--local", tmp_path / "data/logs", path=tmp_path / "data", waits=False), "from the volume's top")


@pytest.mark.parametrize(("flags", "message"), [
    ("--sync response", "requires --port"),
    ("--restart", "require a command, or --compose"),
    ("--port 8080:8081", "is not HOST:PUBLIC:PRIVATE"),
    ("--port 8080", "is not HOST:PUBLIC:PRIVATE"),
    ("--port 127.0.0.1:8080:70000", "is not HOST:PUBLIC:PRIVATE"),
    ("--port ::1:8080:8081", "is not HOST:PUBLIC:PRIVATE"),
    ("--port 127.0.0.1:8080:8080", "both PUBLIC and PRIVATE"),
])
def test_wrong_options_are_refused(host, flags, message):
    check_fails(host(*flags.split(), waits=False), message)


def test_a_database_that_is_no_volume_stays_as_it_is(cluster, name, host):
    quorate(cluster, "db", "create", name)
    assert write(cluster, name, "CREATE TABLE t (a)", "INSERT INTO t VALUES (1)").ok
    check_fails(host(waits=False), "not a volume")
    assert rows(cluster, name, "SELECT a FROM t") == [[1]]


def test_a_deleted_volume_ends_its_hosts_and_is_not_created_again(cluster, name, host, standby):
    owner, waiting = host(command=DIARY), standby()
    command = wait_command(owner)
    quorate(cluster, "db", "delete", name, "--yes")
    check_fails(owner, "deleted")
    check_fails(waiting, "deleted")
    owner.wait_for(lambda: not is_alive(command))
    check_fails(owner.start(waits=False), "this login has no access")
    advice = f"quorate db create {name} --from {name} --at"
    assert advice in owner.log()
    assert advice in quorate(cluster, "volume", "restore", name, "--at", "1", check=False).stderr
    assert "quorate db delete" in quorate(cluster, "volume", "--help").stdout


def test_a_frozen_owner_can_be_copied_while_a_write_waits(cluster, host, tmp_path):
    owner = host(command=DIARY, lease_ms=SHORT_LEASE_MS)
    wait_command(owner)
    with outage(cluster):
        owner.wait_log("Frozen until")
        owner.shell("sh -c 'echo held >> diary' > /dev/null 2>&1 & until grep -q held diary; do sleep 0.1; done")
        owner.run("cp", "-a", ".", tmp_path / "saved")
        cached = owner.cache / "files" / owner.shell("stat -c %i diary").strip()
        assert (tmp_path / "saved/diary").read_text() == cached.read_text() == "start\nheld\n"


def test_logins_are_checked_and_last_through_a_move(name, host, tmp_path):
    (tmp_path / "token").write_text(token := "a-long-token-of-the-first-admin-0123456789")
    (tmp_path / "password").write_text(password := "a password of some length")
    with contextlib.closing(Cluster(tmp_path, 1, ["--admin-token-file", tmp_path / "token"])) as secured:
        url = secured.start().initial[0].url

        def ask(method, path, body=None):
            response = requests.request(method, url + path, json=body, timeout=PATIENCE_S,
                                        headers={"Authorization": f"Bearer {token}"})
            assert response.ok, response.text
            return response

        check_fails(host(urls=url, waits=False, QUORATE_TOKEN="wrong"), "token")
        ask("PUT", "/v1/users/ada", {"role": "admin", "password": password})
        issued = ask("POST", "/v1/tokens", {"user": "ada"}).json()
        typed = host("--login", "ada", urls=url, prefix=["sh", "-c", 'exec "$@" < "$0"', tmp_path / "password"])
        other = host(urls=url, waits=False, QUORATE_TOKEN=issued["token"]).wait_standby()
        quorate(secured, "volume", "move", name, QUORATE_TOKEN=token)
        typed.wait_standby()
        other.wait_owner()
        ask("DELETE", f"/v1/tokens/{issued['id']}")
        check_fails(other, "token")
        assert typed.stop() == 0 and not typed.is_mounted()


def test_the_command_works_in_the_volume_and_gives_its_exit_code(host, tmp_path):
    data = tmp_path / "data"
    done = host(path=data, prefix=["env", "-C", data], command=["sh", "-c", "echo $TZ > zone; exit 7"], waits=False,
                TZ="Asia/Tokyo")
    assert done.wait_ended() == 7 and not done.is_mounted() and not list(data.iterdir())
    check_fails(host(command=["{dir}/missing"], waits=False), "missing: No such file")
    assert host().shell("cat zone") == "Asia/Tokyo\n"


@pytest.mark.skipif(os.getuid() != 0, reason="it takes root to make namespaces")
def test_it_is_the_first_process_of_a_container(cluster, name, host, standby):
    # The shell leaves it a child that it has not started.
    container = ["unshare", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c", 'true & exec "$@"', "sh"]
    first = host(command=DIARY, prefix=container, waits=False)
    wait_command(first)
    [init] = children_of(first.process.pid)
    second = standby()
    quorate(cluster, "volume", "move", name)
    first.wait_standby().wait_for(lambda: not children_of(init))
    assert pathlib.Path(f"/proc/{init}/comm").read_text() == "quorate\n"
    assert second.wait_owner().stop() == 0
    wait_command(first, 2)
    os.kill(init, signal.SIGTERM)
    assert first.wait_ended() == 3


def test_systemd_hears_of_each_state(cluster, name, host, standby):
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.bind("")
        manager.settimeout(PATIENCE_S)

        def wait_report(text):
            assert any(text in manager.recv(4096).decode() for _ in range(int(PATIENCE_S)))

        first = host(command=DIARY, waits=False, NOTIFY_SOCKET="@" + manager.getsockname()[1:].decode())
        wait_report("READY=1\nWATCHDOG=1\nSTATUS=Mounted on")
        standby()
        quorate(cluster, "volume", "move", name)
        wait_report("WATCHDOG=1\nSTATUS=Standing by.")
        first.process.terminate()
        wait_report("STOPPING=1")


def test_a_new_volume_is_as_private_as_its_first_directory(host, tmp_path):
    (private := tmp_path / "private").mkdir(mode=0o700)
    for path in (private, None):
        owner = host(path=path)
        assert owner.shell("stat -c %a .") == "700\n"
        assert owner.stop() == 0


def test_a_host_without_files_waits_for_an_import_into_an_empty_database(cluster, name, host, standby, tmp_path):
    quorate(cluster, "db", "create", name)
    waiting = standby("--import")
    waiting.wait_log("another host must create the volume")
    (tmp_path / "files").mkdir()
    (tmp_path / "files/file").write_text("text")
    assert wait_any_owner(waiting, host("--import", path=tmp_path / "files", waits=False)).shell("cat file") == "text"


@pytest.mark.parametrize("command", [["docker", "run", "app"], ["sh", "-c", "cd . && exec podman-compose up"]])
def test_a_command_that_starts_containers_is_refused(cluster, name, host, tmp_path, command):
    for program in "docker", "podman-compose":
        (tmp_path / program).symlink_to("/bin/false")
    refused = host(command=command, prefix=["env", f"PATH={tmp_path}:/usr/bin"], waits=False)
    assert refused.wait_ended() == 1 and "use --compose instead" in refused.log()
    assert f'"{name}"' not in quorate(cluster, "db", "list", "--format", "json").stdout
