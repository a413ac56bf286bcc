"""The package's units on one machine. Each test starts with the plain service, and its three nodes."""

import pytest

from tests.machines.steps import CONFIG, block, install, join_command, listens_at, log_in, wait_status

DEPLOYMENTS = "operating/deployments.md"
MAIN_PID = "systemctl show -p MainPID --value quorate"
APPLICATION = """[Service]
User=www-data
ExecStartPre=/usr/bin/sqlite3 /mnt/app/app.db "CREATE TABLE IF NOT EXISTS starts (n); INSERT INTO starts VALUES (1)"
ExecStart=/bin/sleep infinity
"""


@pytest.fixture(scope="module")
def machine(lab):
    [machine] = lab.boot(1)
    install(machine)
    assert machine.run("systemctl is-enabled quorate || systemctl is-active quorate", status=3).split() == [
        "disabled", "inactive"]
    machine.run(block(DEPLOYMENTS, "enable --now"))
    machine.run("quorate sql 'CREATE TABLE t (id INTEGER PRIMARY KEY); INSERT INTO t VALUES (4711)'")
    return machine


def state(machine, unit):
    return machine.run(f"systemctl is-active {unit}", status=None).strip()


def check_comes_back(machine, signal):
    former = machine.run(MAIN_PID).strip()
    machine.run(f"kill -{signal} {former}")
    machine.wait_for(f"{MAIN_PID} | grep -vx '0\\|{former}' && quorate sql 'SELECT id FROM t' | grep 4711")


def test_it_serves_only_this_machine(machine):
    wait_status(machine, "quorate", "Serving")
    assert listens_at(machine) == {"127.0.0.1:8080"}


def test_it_reloads_its_configuration(machine):
    machine.run(f"sed -i '/^# log-requests/c log-requests = true' {CONFIG}; systemctl reload quorate")
    machine.wait_for("journalctl -u quorate | grep 'log-requests was changed'")


def test_it_comes_back_when_it_is_killed(machine):
    check_comes_back(machine, "KILL")


def test_the_watchdog_ends_it_only_when_it_hangs(machine):
    machine.put("/etc/systemd/system/quorate.service.d/watchdog.conf", "[Service]\nWatchdogSec=5\n")
    machine.run("systemctl daemon-reload; systemctl restart quorate")
    before, after = machine.run(f"{MAIN_PID}; sleep 8; {MAIN_PID}").split()
    assert before == after
    check_comes_back(machine, "STOP")
    machine.run("systemctl revert quorate; systemctl restart quorate")


def test_it_writes_a_backup_that_restores_and_writes_elsewhere_only_if_allowed(machine):
    machine.put("/etc/systemd/system/quorate.service.d/override.conf", block(DEPLOYMENTS, "ReadWritePaths"))
    machine.run("install -d -o quorate /disk1; systemctl daemon-reload")
    machine.run(block(DEPLOYMENTS, "backup-to"))
    machine.wait_for("quorate status | grep 'Backup: up to date'")
    machine.run("quorate restore --from /mnt/backups --db restored.db")
    assert machine.run("sqlite3 restored.db 'SELECT id FROM t'") == "4711\n"
    machine.run(f"nsenter --target $({MAIN_PID}) --mount test -w /disk1 -a ! -w /mnt")


def test_an_application_starts_after_its_mount_and_restarts_with_it(machine):
    machine.put("/etc/systemd/system/app.service", APPLICATION + block("operating/mount-deploy.md", "BindsTo"))
    machine.put("/etc/quorate/mount-app.env", "MOUNT_OPTIONS=--database app.db --allow-user www-data\n")
    starts = "quorate sql --database app.db --format csv 'SELECT count(*) FROM starts'"
    machine.run("systemctl enable app; systemctl enable --now quorate-mount@app")
    machine.wait_for(f"{starts} | grep -w 1")
    machine.run("systemctl kill --signal KILL quorate-mount@app")
    machine.wait_for(f"{starts} | grep -w 2")
    machine.run("systemctl stop quorate-mount@app")
    assert state(machine, "app") == state(machine, "quorate-mount@app") == "inactive"
    machine.run("findmnt /mnt/app", status=1)


def test_a_mount_that_cannot_start_is_tried_again(machine):
    machine.put("/etc/quorate/mount-lost.env", "QUORATE_URL=http://127.0.0.1:1\n")
    machine.run("systemctl start --no-block quorate-mount@lost")
    machine.wait_for("systemctl show -p NRestarts --value quorate-mount@lost | grep -vx 0")
    machine.run("systemctl stop quorate-mount@lost")


def test_a_standby_is_active_only_if_it_has_a_command(machine):
    options = "MOUNT_OPTIONS=--exclusive --database app.db"
    for name in ("owner", "standby"):
        machine.put(f"/etc/quorate/mount-{name}.env",
                    f"{options} --allow-user www-data -- runuser -u www-data -- sleep infinity\n")
        machine.run(f"systemctl start quorate-mount@{name}")
    wait_status(machine, "quorate-mount@standby", "Standing by")
    machine.run("systemctl stop quorate-mount@owner")
    assert state(machine, "quorate-mount@owner") == "inactive"
    wait_status(machine, "quorate-mount@standby", "Mounted")

    machine.put("/etc/quorate/mount-plain.env", f"{options}\n")
    machine.run("systemctl start --no-block quorate-mount@plain")
    wait_status(machine, "quorate-mount@plain", "Standing by")
    assert state(machine, "quorate-mount@plain") == "activating"
    machine.run("systemctl stop quorate-mount@standby")
    machine.wait_for("systemctl is-active quorate-mount@plain")
    machine.run("systemctl stop quorate-mount@plain")


def test_an_application_on_a_volume_keeps_its_files_when_its_host_is_killed(machine):
    machine.put("/etc/quorate/run-wiki.env",
                'RUN_COMMAND=sh -c "echo started >>/var/lib/wiki/starts; exec sleep infinity"\n')
    machine.run("systemctl start quorate-run@wiki")
    machine.wait_for("quorate volume ls wiki | grep ' 8 .* starts'")
    machine.run("systemctl kill --signal KILL quorate-run@wiki")
    machine.wait_for("grep -c started /var/lib/wiki/starts | grep -x 2")
    machine.run("systemctl stop quorate-run@wiki")
    assert state(machine, "quorate-run@wiki") == "inactive"


def test_a_mistake_in_the_configuration_stops_it_for_good(machine):
    machine.run(f"echo 'nothing = 1' >>{CONFIG}; systemctl restart quorate", status=1)
    machine.wait_for("systemctl is-failed quorate && journalctl -u quorate | grep 'nothing is no setting'")
    machine.run(f"sed -i '/^nothing/d' {CONFIG}; systemctl start quorate")


def test_a_witness_needs_a_configuration_and_starts_without_its_cluster(machine):
    machine.run("systemctl stop quorate")
    machine.run("systemctl start quorate-witness", status=1)
    machine.put("/etc/quorate/witness.toml", 'peer-listen = "127.0.0.1:7100"\njoin = ["127.0.0.1:7101"]\n')
    machine.run("systemctl start quorate-witness; quorate health")
    wait_status(machine, "quorate-witness", "Cannot read")
    machine.run("systemctl stop quorate-witness; systemctl start quorate")


def test_a_node_and_a_witness_share_a_machine(lab):
    [machine] = lab.boot(1)
    install(machine)
    printed = machine.run("quorate cluster init --service --address 127.0.0.1")
    log_in(machine, printed)
    machine.run(f"{join_command(machine)} --witness --listen 127.0.0.1:8081 --peer-listen 127.0.0.1:7102")
    machine.run("quorate node wait --count 2; systemctl restart quorate; quorate node wait; quorate sql 'SELECT 1'")
    assert machine.run("systemctl is-enabled quorate-witness; stat -c %U /var/lib/quorate*/node.key").split() == [
        "enabled", "quorate", "quorate"]


def test_purging_leaves_only_the_data(machine):
    machine.put("/etc/quorate/mount-last.env", "")
    machine.run("systemctl start quorate-mount@last; apt-get -qq purge -y quorate")
    assert state(machine, "quorate") == state(machine, "quorate-mount@last") == "inactive"
    machine.run(f"test -f /var/lib/quorate/n1/data.db -a ! -e {CONFIG} -a ! -e /var/cache/quorate")
    machine.run("test ! -L /etc/systemd/system/multi-user.target.wants/quorate.service")
