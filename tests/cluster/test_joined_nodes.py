"""The life of nodes that have joined by token: they restart, renew their certificates, and are removed for good."""

import datetime
import shutil
import ssl

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from processes import BINARY, PATIENCE_S, LeashedNetwork, wait_until

from chaos.machines import Site  # isort: skip  (processes makes it importable)


@pytest.fixture
def site(tmp_path):
    site = Site(tmp_path, LeashedNetwork([]), BINARY)
    yield site
    site.close()


def certificate_of(machine):
    return x509.load_pem_x509_certificate((machine.data / "node.crt").read_bytes())


def served_certificate(machine):
    return x509.load_pem_x509_certificate(ssl.get_server_certificate((machine.address, machine.http_port)).encode())


def age_certificate(machine, begin_s, end_s):
    """Gives it another validity, in seconds from now."""
    former, now = certificate_of(machine), datetime.datetime.now(datetime.UTC)
    begin, end = (now + datetime.timedelta(seconds=seconds) for seconds in (begin_s, end_s))
    builder = x509.CertificateBuilder(former.issuer, former.subject, former.public_key(), x509.random_serial_number(),
                                      extensions=list(former.extensions))
    key = serialization.load_pem_private_key((machine.data / "ca.key").read_bytes(), None)
    aged = builder.not_valid_before(begin).not_valid_after(end).sign(key, hashes.SHA256())
    (machine.data / "node.crt").write_bytes(aged.public_bytes(serialization.Encoding.PEM))
    return aged


def test_certificates_renew_themselves_and_the_same_commands_restart_the_nodes(site):
    site.start_three().must("quorate sql 'CREATE TABLE t (x); INSERT INTO t VALUES (7)'")
    first, second, third = site["first"], site["second"], site["third"]
    assert (third.data / "ca.key").stat().st_mode & 0o077 == 0 == (third.data / "node.key").stat().st_mode & 0o077
    untouched = certificate_of(first)
    for machine in (first, second, third):
        machine.kill()
    # One has expired while its node was down. The other is due in a few seconds, and is valid for long enough.
    aged = {second: age_certificate(second, -7200, -3600), third: age_certificate(third, -588, 300)}
    for machine in (first, second, third):
        machine.start()
    site.must("quorate node wait --count 3")
    for machine, former in aged.items():
        assert wait_until(lambda machine=machine, former=former: served_certificate(machine) != former, PATIENCE_S, 0.2)
        renewed = certificate_of(machine)
        assert renewed.not_valid_after - former.not_valid_after > datetime.timedelta(days=89)
        assert renewed.extensions.get_extension_for_class(x509.SubjectAlternativeName) in list(former.extensions)
    assert certificate_of(first) == untouched and first.log().count("QUORATE_TOKEN") == 1
    # The others connect anew, and see the new certificates.
    first.kill()
    first.serve(f"quorate serve --config {first.data}/quorate.toml")
    site.must("quorate node wait")
    site.ask("third")
    assert site.must("quorate sql --format csv 'SELECT x FROM t'").split() == ["x", "7"]


def test_a_removed_machine_stays_out_although_it_has_the_key_of_the_ca(site):
    third = site.start_three()["third"]
    assert "Removed node n3" in site.must("quorate node remove n3")
    third.wait_log("has been removed")
    third.kill()
    third.log_path.unlink()
    third.start()
    third.wait_log("listening on")
    third.wait_log("refuses this node: The certificate of node n3 is refused: the node was removed")
    refused = site.request("POST", "/v1/query", {"sql": "SELECT 1", "consistency": "local"}, machine="third")
    assert refused.status_code == 503 and "was removed" in refused.text, refused.text
    third.kill()
    shutil.rmtree(third.data / "n3")
    third.log_path.unlink()
    third.start()
    third.wait_log("the node was removed from the cluster")
    third.kill()
    assert third.run(f"quorate certs --out {third.data} n9").returncode == 0
    third.serve(f"quorate serve --config {third.data}/quorate.toml --node-id n9 --peer-cert {third.data}/n9.crt "
                f"--peer-key {third.data}/n9.key")
    third.wait_log("not among the admitted ones")
    third.kill()
    assert list(site.nodes()) == ["n1", "n2"]
    shutil.rmtree(third.data)
    third.serve(site.must("quorate cluster token") + " --witness")
    site.must("quorate node wait n4")
    assert site.nodes()["n4"]["role"] == "witness"
    joins = [event["answer"]["node"] for event in site.audit() if event["what"] == "node_joined"]
    assert joins == ["n2", "n3", "n4"]
    third.kill()
    result = third.run(f"quorate serve --config {third.data}/quorate.toml")
    assert result.returncode == 2 and "is a witness" in result.stderr, result
    third.serve(f"quorate witness --config {third.data}/quorate.toml").wait_log("listening on")
    site.must("quorate node wait n4")


def test_after_a_recovery_a_former_node_needs_a_new_token(site):
    site.start_three().must("quorate sql 'CREATE TABLE t (x); INSERT INTO t VALUES (7)'")
    first, third = site["first"], site["third"]
    for name in ("third", "second", "first"):
        site[name].kill()
    site.must(f"quorate recover --config {first.data}/quorate.toml --keep n1 --yes")
    first.start()
    site.must("quorate node wait --count 1")
    shutil.rmtree(third.data / "n3")
    third.log_path.unlink()
    third.start()
    refusal = "the node was removed from the cluster"
    assert wait_until(lambda: refusal in third.log() or "n3" in site.nodes(), PATIENCE_S, 0.2)
    assert list(site.nodes()) == ["n1"]
    third.kill()
    shutil.rmtree(third.data)
    third.serve(site.must("quorate cluster token") + " --node-id n3")
    site.must("quorate node wait --count 2")
    site.ask("third")
    assert site.must("quorate sql --format csv 'SELECT x FROM t'").split() == ["x", "7"]


def test_a_node_that_was_away_follows_a_leader_that_it_has_never_heard_of(site):
    third = site.start_three()["third"]
    third.kill()
    site["fourth"].serve(site.must("quorate cluster token"))
    site.must("quorate node wait n4")
    site.ask("second")
    site["fifth"].serve(site.must("quorate cluster token"))
    site.must("quorate node wait n5")
    site.must("quorate node remove n1")
    site.must("quorate node wait n4")
    assert "n4 is the leader" in site.must("quorate node transfer n4")
    site.must("quorate sql 'CREATE TABLE t (x)'")
    third.start()
    site.must("quorate node wait n3 --safe-to-stop")
    assert site.nodes()["n4"]["role"] == "leader"
    assert "n4" not in site.must("quorate node transfer")


def test_a_removal_that_is_refused_changes_nothing(site):
    second, third = site.start_three()["second"], site["third"]
    second.kill()
    site.wait_down("n2")
    assert "too few of the remaining nodes" in site["first"].run("quorate node remove n3").stderr
    second.start()
    site.must("quorate node wait")
    former = site.nodes()["n3"]["instance"]
    third.kill()
    shutil.rmtree(third.data / "n3")
    third.start()
    assert wait_until(lambda: site.nodes()["n3"]["instance"] != former, PATIENCE_S, 0.2), third.log()


def test_a_dead_node_is_removed_in_dual_write_and_commands_say_what_is_wrong(site):
    site.start_three()
    assert site.request("PUT", "/v1/cluster/mode", {"mode": "dual_write"}).status_code == 200
    site["third"].kill()
    site.wait_down("n3")
    for line, message in (("transfer n3", "n3"), ("transfer n7", "not a member"), ("remove n7", "not a member"),
                          ("wait --timeout 1", "Timed out")):
        result = site["first"].run(f"quorate node {line}")
        assert result.returncode == 1 and message in result.stderr, result
    assert "fewer than three" in site["first"].run("quorate node remove n3").stderr
    site.must("quorate sql 'CREATE TABLE t (x)'")
    assert "2 of 3 nodes" in site["first"].run("quorate node wait --count 3 --timeout 1").stderr


def test_a_certificate_that_is_not_valid_yet_is_renewed(site):
    site.init()
    first, year_s = site["first"], 365 * 86_400
    first.kill()
    age_certificate(first, year_s, year_s + 90 * 86_400)
    first.start()
    site.must("quorate node wait")
    # The same if the clock is corrected while the node runs.
    early = age_certificate(first, year_s, year_s + 90 * 86_400)
    assert wait_until(lambda: served_certificate(first) == certificate_of(first) != early, PATIENCE_S, 0.2)
    site.must("quorate node wait")
