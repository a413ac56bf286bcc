"""Where `quorate cluster init` makes a node listen, if a configuration file is there already."""

import tomllib

import pytest

from tests.harness.commands import LEASH
from tests.harness.paths import BINARY, ROOT
from tests.harness.process import Process

EXAMPLE = (ROOT / "config/quorate.example.toml").read_text()
# In a network of its own, with one address.
INIT = [*LEASH, "unshare", "--map-root-user", "--net", "sh", "-ec", """
    ip link add eth0 type veth peer name eth1
    for link in lo eth0 eth1; do ip link set $link up; done
    ip address add 10.0.0.3/24 dev eth0
    exec "$0" cluster init --config quorate.toml "$@"
""", BINARY]


@pytest.mark.parametrize(("text", "options", "listen", "url"), [
    (EXAMPLE, "", "0.0.0.0:8080", "10.0.0.3:8080"),
    (EXAMPLE, "--address 10.0.0.3", "0.0.0.0:8080", "10.0.0.3:8080"),
    (EXAMPLE, "--listen 10.0.0.3:9000", "10.0.0.3:9000", "10.0.0.3:9000"),
    ('listen = "10.0.0.3:9000"\nlog-requests = true', "", "10.0.0.3:9000", "10.0.0.3:9000"),
    ('listen = "127.0.0.1:8080"', "", "127.0.0.1:8080", "127.0.0.1:8080"),
    ('listen = "127.0.0.1:8080"', "--address 10.0.0.3 --listen 127.0.0.1:8080", "127.0.0.1:8080", "127.0.0.1:8080"),
], ids=["example", "with_address", "with_option", "edited", "chosen", "confirmed"])
def test_only_the_user_overrides_the_usual_address(tmp_path, text, options, listen, url):
    config = tmp_path / "quorate.toml"
    config.write_text(text)
    with Process(tmp_path / "log", tmp_path).launch([*INIT, *options.split()]) as node:
        assert f" https://{url} " in node.wait_log("quorate cluster join")
    assert tomllib.loads(config.read_text()).items() >= (tomllib.loads(text) | {"listen": listen}).items()


def test_a_chosen_loopback_address_that_nobody_could_join_gets_a_warning(tmp_path):
    (tmp_path / "quorate.toml").write_text('listen = "127.0.0.1:8080"\n')
    with Process(tmp_path / "log", tmp_path).launch([*INIT, "--address", "10.0.0.3"]) as node:
        node.wait_log("quorate cluster join")
        assert "quorate.toml:1:1: listen is a loopback address, so no machine can join at 10.0.0.3" in node.log()


def test_the_example_chooses_nothing():
    assert tomllib.loads(EXAMPLE) == {}
