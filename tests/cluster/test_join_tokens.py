"""A join token lets one machine in, once. Whatever is refused leaves the cluster and the machine as they were."""

import concurrent.futures
import socket
import time

import pytest
import requests
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec
from processes import BINARY, LeashedNetwork

from chaos.machines import Site  # isort: skip  (processes makes it importable)


def new_site(folder):
    return Site(folder, LeashedNetwork([]), BINARY)


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """One node. No test lets another process join."""
    site = new_site(tmp_path_factory.mktemp("site"))
    try:
        site.init()
        yield site
        assert list(site.nodes()) == ["n1"]
    finally:
        site.close()


def token_of(line):
    return line.split()[-1]


def public_key():
    key = ec.generate_private_key(ec.SECP256R1()).public_key()
    return key.public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo).decode()


def redeem(site, line, **fields):
    body = {"token": token_of(line), "attempt": "a secret of this machine", "public_key": public_key(), **fields}
    return site.request("POST", "/v1/cluster/join", body, is_admin=False)


def check_refused(site, line, message):
    machine = site["newcomer"]
    result = machine.run(line)
    assert result.returncode != 0 and message in result.stderr, result
    assert not [path for path in machine.folder.rglob("*") if path.is_file()]


def altered(line, at):
    token = token_of(line)
    return line.replace(token, token[:at] + ("0" if token[at] != "0" else "1") + token[at + 1:])


@pytest.mark.parametrize(("at", "message"), [(0, "not a join token"), (15, "altered or revoked"), (25, "was altered"),
                                             (40, "does not have the fingerprint"), (100, "altered or revoked")])
def test_an_altered_token_is_refused_and_the_original_still_works(site, at, message):
    line = site.must("quorate cluster token")
    check_refused(site, altered(line, at), message)
    check_refused(site, line[:-1], "incomplete")
    assert redeem(site, line).status_code == 201


def test_an_expired_or_revoked_token_is_refused(site):
    line = site.must("quorate cluster token --expires-in 1")
    time.sleep(1.1)
    check_refused(site, line, "has expired")
    assert token_of(line).split("_")[1] not in site.must("quorate token list")
    line = site.must("quorate cluster token")
    site.must(f"quorate token revoke {token_of(line).split('_')[1]}")
    check_refused(site, line, "altered or revoked")


@pytest.mark.parametrize("change", ["remove eve", "set eve --role write"])
def test_a_token_ends_with_the_role_of_its_admin(site, change):
    site.must("quorate user set eve --role admin")
    own, login = site.must("quorate cluster token"), site.must("quorate token create eve").strip()
    early, late = (site["first"].run("quorate cluster token", QUORATE_TOKEN=login).stdout.strip() for _ in range(2))
    site.must("quorate user set eve --role admin")
    assert redeem(site, early).status_code == 201
    site.must(f"quorate user {change}")
    check_refused(site, late, "altered or revoked")
    assert redeem(site, own).status_code == 201
    site.request("DELETE", "/v1/users/eve")


def test_a_token_is_listed_until_it_is_used(site):
    line = site.must("quorate cluster token")
    _, token_id, _, secret = token_of(line).split("_", 3)
    assert f"{token_id} (join token) adds a node (until 20" in site.must("quorate token list")
    assert secret not in site.request("GET", "/v1/tokens").text
    node = redeem(site, line).json()["node"]
    site.must(f"quorate cluster token --replace {node}")
    listed = site.must("quorate token list")
    assert token_id not in listed and f"(join token) replaces {node} " in listed


def test_of_many_machines_with_one_token_one_gets_in(site):
    line = site.must("quorate cluster token")
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        responses = list(pool.map(lambda _: redeem(site, line), range(8)))
    assert sorted(response.status_code for response in responses) == [201] + [403] * 7
    [node] = [response.json()["node"] for response in responses if response.ok]
    check_refused(site, line, f"already been used, by node {node}")


def test_only_the_same_machine_can_retry(site):
    line, key = site.must("quorate cluster token"), public_key()
    node = redeem(site, line, public_key=key).json()["node"]
    assert redeem(site, line, public_key=key).json()["node"] == node
    assert redeem(site, line, public_key=key, attempt="the public key is no secret").status_code == 403
    assert redeem(site, line).status_code == 403
    site.must(f"quorate node remove {node}")
    assert redeem(site, line, public_key=key).status_code == 403


def test_a_server_with_another_ca_never_sees_the_token(site, tmp_path):
    other = new_site(tmp_path)
    try:
        other.init()
        line = site.must("quorate cluster token")
        check_refused(site, line.replace(site["first"].url, other["first"].url), "belongs to another cluster")
        assert not [event for event in other.audit() if event["what"] == "POST /v1/cluster/join"]
        assert redeem(other, line).status_code == 403
    finally:
        other.close()
    check_refused(site, line.replace(site["first"].url, other["first"].url), "Cannot reach")
    check_refused(site, line.replace("https:", "http:"), "begins with https://")


def test_a_mistake_on_the_machine_does_not_use_the_token_up(site):
    line, machine = site.must("quorate cluster token"), site["newcomer"]
    with socket.create_server((machine.address, machine.peer_port)):
        check_refused(site, line, "Choose another address with --peer-listen")
    check_refused(site, line + " --node-id n1", "already has a node n1")
    check_refused(site, line + " --address 'two words'", "must be a host name or an IP address")
    result = site["first"].run(line)
    assert result.returncode == 2 and "already makes this machine a node" in result.stderr, result
    for fields in ({"hosts": ["a,DNS:b"]}, {"public_key": "x"}, {"attempt": "short"}, {"node": "a b"}):
        assert redeem(site, line, **fields).status_code == 400, fields
    token = token_of(line)
    assert redeem(site, line, token=f"{token[:70]}\r\n{token[70:]} ").status_code == 201


def test_other_options_are_not_ignored_when_the_command_is_repeated(site):
    result = site["first"].run("quorate cluster init --address db1.example")
    assert result.returncode == 2 and 'peer-advertise = "127.0.0.1:' in result.stderr, result


def test_a_running_or_unknown_node_cannot_be_replaced(site):
    for node, message in (("n1", "Stop it first"), ("nobody", "not a member")):
        result = site["first"].run(f"quorate cluster token --replace {node}")
        assert result.returncode == 1 and message in result.stderr, result


def test_a_join_token_is_no_login_and_is_audited_without_secrets(site):
    line = site.must("quorate cluster token")
    _, token_id, _, secret = token_of(line).split("_", 3)
    for text in (token_of(line), f"quorate_{token_id}_{secret}"):
        response = requests.get(site["first"].url + "/v1/cluster", headers={"Authorization": f"Bearer {text}"},
                                verify=site.variables["QUORATE_CA"], timeout=60)
        assert response.status_code == 401
    assert site.request("POST", "/v1/cluster/join-tokens", {}, is_admin=False).status_code == 401
    node = redeem(site, line).json()["node"]
    assert [token["user"] for token in site.request("GET", "/v1/tokens").json()["tokens"]] == ["admin"]
    assert site.request("DELETE", f"/v1/tokens/node:{node}").status_code == 404
    events = [(event["what"], event["user"]) for event in site.audit() if token_id in event.get("answer", {}).values()]
    assert events == [("POST /v1/cluster/join-tokens", "admin"), ("POST /v1/cluster/join", "")]
    assert secret not in site["first"].log() and "PRIVATE KEY" not in site["first"].log()


def test_init_leaves_the_files_of_another_node_alone(site):
    machine = site["used"]
    (machine.data / "n1").mkdir(parents=True)
    (machine.data / "n1/data.db").write_text("somebody's")
    result = machine.run("quorate cluster init")
    assert result.returncode == 2 and "has the files of another node" in result.stderr, result
    assert [path.name for path in machine.data.rglob("*")] == ["n1", "data.db"]


@pytest.mark.parametrize("directory", ["quorate-data", "./quorate-data/"])
def test_a_second_join_with_a_relative_directory_names_the_node_that_is_there(site, directory):
    result = site["first"].run(site.must("quorate cluster token") + f" --data-dir {directory}")
    assert result.returncode == 2 and "already makes this machine a node" in result.stderr, result
    assert "quorate serve --config" in result.stderr


def test_the_hosts_of_a_replaced_machine_lose_their_tokens(tmp_path):
    site = new_site(tmp_path)
    try:
        site.start_three()
        site.request("PUT", "/v1/users/volume-host", {"role": "read"})
        tokens = [site.request("POST", "/v1/tokens", {"user": "volume-host"}, machine).json()["token"]
                  for machine in ("second", "third")]
        site["third"].kill()
        site.wait_down("n3")
        line = site.must("quorate cluster token --replace n3")
        assert redeem(site, line).status_code == 201
        reads = [site["first"].run("quorate sql 'SELECT 1'", QUORATE_TOKEN=token) for token in tokens]
        assert [read.returncode for read in reads] == [0, 1]
    finally:
        site.close()


def test_init_takes_a_mode_and_join_reads_its_token_from_the_input(tmp_path):
    site = new_site(tmp_path)
    try:
        line, _ = site.init("quorate cluster init --mode dual_write")
        assert site.request("GET", "/v1/cluster").json()["mode"] == "dual_write"
        words = site["second"].words(line.replace(token_of(line), "-"))
        site["second"].start(["sh", "-c", 'exec "$@" < "$0"', write_token(tmp_path, line), *words])
        site.must("quorate node wait --count 2")
    finally:
        site.close()


def write_token(folder, line):
    (folder / "token").write_text(token_of(line) + "\n")
    return folder / "token"
