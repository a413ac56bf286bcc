"""`quorate run --service` with a command, root's login, and an IPv6 floating address, on two nodes and a witness."""

import re

import pytest

from tests.harness.paths import ROOT
from tests.machines.steps import install, wait_status

ADDRESS, UNIT = "fd00::50", "quorate-run@uploads"
HAS_ADDRESS = f"ip -o address | grep -F {ADDRESS}/"
# systemd would expand or split these.
ODD_WORD = "a b $HOME %i \"c\" \\d ;"
SERVER = """echo "$1" >word; exec python3 -m http.server --bind fd00::50 8001"""


@pytest.fixture(scope="module")
def machines(lab):
    machines = lab.boot(3)
    for number, machine in enumerate(machines, 1):
        install(machine)
        machine.run(f"ip address add fd00::{number}/64 dev eth0 nodad")
    first, second, witness = machines
    first.run("quorate cluster init --service")
    second.run(first.run("quorate cluster token 2>/dev/null"))
    witness.run(first.run("quorate cluster token 2>/dev/null").strip() + " --witness")
    first.run("quorate node wait --count 3")
    return machines


def test_root_needs_no_login_and_others_do(machines):
    first, _, witness = machines
    assert "using the cluster of this machine's node" in first.run("sudo quorate sql 'CREATE TABLE t (n)'")
    witness.run("quorate status; quorate sql 'SELECT * FROM t'")
    first.run("runuser -u nobody -- quorate sql 'SELECT 1'", status=1)
    first.run("runuser -u nobody -- cat /run/quorate/root-login.key", status=1)
    url, ca = "https://127.0.0.1:8080", "/etc/quorate/ca.crt"
    assert "Log in" in first.run(f"quorate sql --url {url} --ca {ca} 'SELECT 1'", status=1)
    assert "Log in" in first.run(f"QUORATE_URL={url} QUORATE_CA={ca} quorate sql 'SELECT 1'", status=1)


def test_only_its_own_node_accepts_roots_token_and_the_audit_log_names_the_machine(machines):
    first, second, _ = machines
    first.run("""echo 'audit-log = "/var/log/quorate/audit.log"' >>/etc/quorate/quorate.toml
tail -n 1 /run/quorate/root-login.key >token; systemctl restart quorate""")
    ask = "QUORATE_TOKEN=$(cat token) quorate user list --ca /etc/quorate/ca.crt --url https://{}:8080"
    first.wait_for(ask.format(first.address))
    first.run(ask.format(second.address), status=1)
    first.run("quorate db create other; grep -F 'root (m1)' /var/log/quorate/audit.log")


def test_a_service_is_never_set_up_from_a_server_at_the_default_url(machines):
    """In a network of its own, a stand-in has the default port, and the node seems to have another."""
    machines[0].put("/root/stand-in/v1/databases", '{"databases": []}')
    machines[0].put("/root/try", """set -e
ip link set lo up
cp -p /run/quorate/root-login.key other-login; sed -i s/:8080/:8443/ other-login
mount --bind other-login /run/quorate/root-login.key
python3 -m http.server --directory stand-in --bind 127.0.0.1 8080 >/dev/null 2>requests &
trap "kill $!" EXIT
until quorate db list --url http://127.0.0.1:8080; do sleep 0.1; done
before=$(grep -c GET requests)
SUDO_USER=ada timeout 3 quorate run stray /srv/stray --service 2>&1 || true
[ "$(grep -c GET requests)" = "$before" ]
""")
    assert "127.0.0.1:8443" in machines[0].run("timeout 60 unshare --net --mount sh try")


def test_a_command_runs_as_a_service_at_a_floating_address(machines):
    first, second, client = machines
    for machine in first, second:
        machine.put("/opt/server", SERVER)
        machine.run("mkdir /srv/uploads; cd /srv/uploads\n"
                    f"quorate run uploads . --service --floating-ip {ADDRESS} -- sh /opt/server '{ODD_WORD}'")
    fetch = f"curl -fsS -m 1 'http://[{ADDRESS}]:8001/word'"
    assert client.wait_for(fetch) == ODD_WORD + "\n"
    assert "not permitted" in second.run("touch /srv/uploads/file", status=1)
    first.run(f"{HAS_ADDRESS}; quorate volume move uploads; ! {HAS_ADDRESS}")
    client.wait_for(fetch, timeout_s=10)
    wait_status(first, UNIT, "Standing by")
    # Only the kernel can remove the address of a host that does not run.
    second.run(f"{HAS_ADDRESS}; systemctl kill --signal STOP {UNIT}")
    first.wait_for(HAS_ADDRESS)
    second.run(f"sleep 1; ! {HAS_ADDRESS}")
    second.run(f"systemctl kill --signal CONT {UNIT}")
    client.wait_for(fetch, timeout_s=10)
    assert "is taken" in second.run(f"quorate run third /srv/third --floating-ip {ADDRESS}", status=1)


def test_the_token_of_a_service_is_private_and_opens_only_its_volume(machines):
    first = machines[0]
    assert first.run("stat -c %a /etc/quorate/run-uploads.env") == "600\n"
    login = "set -a; . /etc/quorate/run-uploads.env;"
    first.run(f"{login} quorate volume ls uploads")
    for words in "sql 'SELECT * FROM t'", "sql --database other 'SELECT 1'", "user list":
        first.run(f"{login} quorate {words}", status=1)


def test_a_backup_outside_the_sandbox_names_its_remedy(machines):
    printed = machines[0].run("install -d -o quorate /srv/backups; quorate config set backup-to /srv/backups", status=1)
    assert "ReadWritePaths" in printed


def test_a_unit_that_was_set_up_in_another_way_stays(machines):
    machines[0].put("/etc/quorate/run-own.env", "RUN_COMMAND=true\n")
    assert "is set up already" in machines[0].run("quorate run own /srv/own --service", status=1)


def test_a_cluster_without_logins_gets_no_user(lab):
    [machine] = lab.boot(1)
    install(machine)
    machine.put("/opt/uploads.py", ROOT / "deploy/uploads.py")
    printed = machine.run("systemctl start quorate\n"
                          "quorate run uploads /srv/up --service -- python3 /opt/uploads.py /srv/up 0.0.0.0:8001")
    assert re.search("runs, and starts with this machine. (Mounted|Standing)", printed)
    machine.wait_for("curl -fsS -d hello http://localhost:8001")
    assert "no users yet" in machine.run("runuser -u nobody -- quorate volume ls uploads", status=1)
    machine.run("quorate volume leave uploads /srv/up --keep-files")
    assert machine.run(f"cat /srv/up/files/*; ! systemctl is-enabled --quiet {UNIT}") == "hello"
