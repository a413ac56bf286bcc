"""--on-takeover."""

import pytest
from hosted import DIARY, check_fails, outage, wait_command
from volumes import PATIENCE_S, SHORT_LEASE_MS, is_alive, quorate, wait_until


@pytest.fixture
def program(tmp_path):
    def make(script):
        path = tmp_path / "claim"
        path.write_text(f"#!/bin/sh\ncd {tmp_path}\n{script}\n")
        path.chmod(0o755)
        return path
    return make


def test_it_runs_on_each_new_owner_until_it_succeeds(cluster, name, host, standby, program, tmp_path):
    claim = program(r"""[ -e allowed ] || { printf 'the cloud\033\377 refuses' >&2; exit 1; }; echo "$1" >>claims""")
    first = host("--on-takeover", claim, command=DIARY)
    wait_command(first)
    second = standby("--on-takeover", claim)

    def listed():
        return quorate(cluster, "volume", "list").stdout
    assert wait_until(lambda: "fails: the cloud   refuses" in listed(), PATIENCE_S, 0.2)
    assert f"{name} is down (application_starting)" in listed()
    (tmp_path / "allowed").touch()
    assert wait_until(lambda: f"{name} is down" not in listed(), PATIENCE_S, 0.2)
    assert (tmp_path / "claims").read_text() == f"{name}\n"
    quorate(cluster, "volume", "move", name)
    second.wait_log("has succeeded")
    assert (tmp_path / "claims").read_text() == f"{name}\n" * 2


def test_it_runs_only_under_the_lease(cluster, host, program, tmp_path):
    (attempts := tmp_path / "attempts").touch()
    owner = host("--on-takeover", program("sleep 1000 & echo $! >>attempts; wait"), lease_ms=SHORT_LEASE_MS)
    owner.wait_for(attempts.read_text)
    with outage(cluster):
        owner.wait_log("Frozen until")
        pids = attempts.read_text().split()
        owner.wait_for(lambda: not any(is_alive(int(pid)) for pid in pids))
    owner.wait_for(lambda: len(attempts.read_text().split()) > len(pids))


def test_a_missing_one_is_refused(host):
    check_fails(host("--on-takeover", "aws ec2 associate-address", waits=False), "no executable file has that name")
