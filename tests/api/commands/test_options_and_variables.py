"""An option beats its variable, in every command of the tree that the binary itself prints.

Each option gets one value, and its variable another. The command must then do exactly what it does without variables,
and something else without the option.
"""

import contextlib
import os
import re
import select
import socket
import ssl
import subprocess

import pytest

from tests.harness import commands
from tests.harness.paths import BINARY
from tests.harness.ports import free_port
from tests.harness.process import Process
from tests.harness.server import ServerProcess
from tests.harness.waiting import PATIENCE_S

TREE = {name: words.split() for name, words in
        re.findall(r'"(.+)"\) words="(.*)"', commands.quorate("completion", "bash").stdout)}
LEAVES = [name for name, words in TREE.items() if all(word.startswith("--") for word in words)]
SETTINGS = [word for word in TREE["serve"] if word not in ("--help", "--config")]
OTHER_NAMES = {"--from": "QUORATE_BACKUP_TO", "--login": "QUORATE_TOKEN"}
# What a command needs to get as far as its first request.
ARGUMENTS = {
    "config get": "backup-to", "config set": "backup-to x", "config unset": "backup-to", "node remove": "n3",
    "node transfer": "n2", "user set": "ada --role read", "user remove": "ada", "token create": "ada",
    "token revoke": "1", "db create": "shop", "db limit": "shop 1GiB", "db export": "shop out.db", "db log": "shop",
    "db diff": "shop --from 1", "db release": "shop", "db delete": "shop --yes", "mount": "empty --cache cache",
    "run": "shop empty --cache cache", "volume ls": "shop", "volume export": "shop out", "volume move": "shop",
    "volume restore": "shop --at 1 --yes", "migrate": "migrations", "sql": "VALUES(1)", "history on": "t",
    "history off": "t", "history keep": "--time 1h", "undo": "1", "restore": "--db out.db",
    "volume leave": "shop migrations --keep-files",
}
# Other users are refused before any request.
LEFT_OUT = [] if os.geteuid() == 0 else ["volume leave"]


def options_of(command):
    """With those of its parent."""
    return [word for word in TREE[command] + TREE[command.split()[0]] if word.startswith("--")]


def variable_of(option):
    return OTHER_NAMES.get(option, "QUORATE_" + option[2:].upper().replace("-", "_"))


def variables_of(values):
    return {variable_of(option): value for option, value in values.items()}


def words_of(command, values):
    """Options precede a subcommand that lacks them."""
    options = [f"{option}={value}" for option, value in values.items()]
    first, *rest = command.split()
    is_own = command == "config check" or all(option in TREE[command] for option in values)
    return [first, *(rest + options if is_own else options + rest), *ARGUMENTS.get(command, "").split()]


@pytest.fixture(scope="module")
def authorities(tmp_path_factory):
    directories = [tmp_path_factory.mktemp("certificates") for _ in range(2)]
    for directory in directories:
        commands.quorate("certs", "--out", directory, "n1=127.0.0.1")
    return directories


def receive(process, listeners, authority):
    """Returns the listener, the first line and the login of the process's first request. It gets no response.

    Returns None if the process refuses a value, or does not trust the authority.
    """
    process.wait_for(lambda: select.select(listeners, [], [], 0)[0] or not process.is_running)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(authority / "n1.crt", authority / "n1.key")
    for listener in select.select(listeners, [], [], 0)[0]:
        plain = listener.accept()[0]
        plain.settimeout(PATIENCE_S)
        with contextlib.suppress(OSError), context.wrap_socket(plain, server_side=True) as secured:
            if head := secured.recv(65536).decode(errors="replace"):
                return listeners.index(listener), head.splitlines()[0], re.findall("(?i)authorization: .*", head)
    return None


@pytest.mark.parametrize("command", [name for name in LEAVES if "--url" in options_of(name) and name not in LEFT_OUT])
def test_a_client_command(tmp_path, authorities, command):
    (tmp_path / "password").write_text("a password\n")
    (tmp_path / "migrations").mkdir()
    (tmp_path / "migrations/1_a.sql").write_text("CREATE TABLE t (a);")
    ports = [free_port(), free_port()]
    pairs = {"--url": [f"https://127.0.0.1:{port}" for port in ports],
             "--ca": [each / "ca.crt" for each in authorities],
             "--database": ("chosen", "no name"), "--login": ("ada", "a-token")}
    # A mount's --database has no variable.
    given = [each for each in pairs if each in options_of(command) and (command, each) != ("mount", "--database")]
    chosen, ignored = ({option: pairs[option][side] for option in given} for side in range(2))

    def first_request(options, variables):
        environment = commands.environment(XDG_CACHE_HOME=tmp_path, **variables_of(variables))
        with contextlib.ExitStack() as stack:
            listeners = [stack.enter_context(socket.create_server(("127.0.0.1", port))) for port in ports]
            password = stack.enter_context((tmp_path / "password").open())
            process = stack.enter_context(Process(tmp_path / "log", tmp_path, environment))
            process.launch([BINARY, *words_of(command, options)], stdin=password, start_new_session=True)
            return receive(process, listeners, authorities[0])

    alone = first_request(chosen, {})
    assert alone[0] == 0
    assert first_request(chosen, ignored) == alone
    for option in given:
        others = {each: value for each, value in chosen.items() if each != option}
        assert first_request(others, {option: ignored[option]}) != alone, f"the variable of {option} has no effect"


def refusal(tmp_path, command, options, variables):
    done = commands.quorate(*words_of(command, options), status=None, cwd=tmp_path, stderr=subprocess.STDOUT,
                            env=commands.environment(**variables_of(variables)))
    assert done.returncode != 0, done.stdout
    return done.stdout


@pytest.mark.parametrize("command", [name for name in LEAVES if "--backup-key-file" in TREE[name]
                                     and "--url" not in TREE[name] and "--from" in TREE[name]])
def test_a_command_that_reads_a_backup(tmp_path, command):
    place = {"--from": tmp_path / "chosen"}
    if "--listen" in TREE[command]:
        place |= {"--listen": f"127.0.0.1:{free_port()}", "--peer-listen": f"127.0.0.1:{free_port()}"}
    ignored = {"--from": tmp_path / "ignored", "--backup-key-file": "ignored.key"}
    assert "chosen.key" in refusal(tmp_path, command, place | {"--backup-key-file": "chosen.key"}, ignored)
    assert "ignored.key" in refusal(tmp_path, command, place, ignored)
    assert f"{tmp_path}/chosen" in refusal(tmp_path, command, place, {"--from": ignored["--from"]})


@pytest.mark.parametrize("command", [name for name in LEAVES if "--config" in TREE[name]
                                     and "--service" not in TREE[name]])
def test_a_command_that_takes_settings(tmp_path, command):
    """Almost no setting accepts these values, so the refusal shows which were taken."""
    taken = SETTINGS if command in ("config check", "recover") else [each for each in TREE[command] if each in SETTINGS]
    chosen, ignored = (dict.fromkeys(taken, f"{word}?") for word in ("chosen", "ignored"))
    alone = refusal(tmp_path, command, chosen, {})
    assert "chosen?" in alone
    assert refusal(tmp_path, command, chosen, ignored) == alone
    assert "ignored?" in refusal(tmp_path, command, {}, ignored)
    assert "chosen.toml" in refusal(tmp_path, command, {"--config": "chosen.toml"}, {"--config": "ignored.toml"})


def test_the_commands_that_set_up_a_node(tmp_path):
    def values(name):
        return {"--data-dir": tmp_path / name, "--config": tmp_path / name / "node.toml", "--node-id": name,
                "--listen": f"127.0.0.1:{free_port()}", "--peer-listen": f"127.0.0.1:{free_port()}"}

    def start(node, command, chosen, *arguments):
        of_cluster = {"--backup-key-file", "--cluster-id", "--mode"}
        assert set(chosen) == set(TREE[command]) & {*SETTINGS, "--config"} - of_cluster
        node.url = f"https://{chosen['--listen']}"
        node.launch([BINARY, *words_of(command, chosen), *arguments]).wait_ready()

    assert [name for name in LEAVES if "--service" in TREE[name]] == ["cluster init", "cluster join", "run"]
    environment = commands.environment(**variables_of(values("ignored")))
    with (ServerProcess(tmp_path / "first.log", tmp_path, environment) as first,
          ServerProcess(tmp_path / "second.log", tmp_path, environment) as second):
        start(first, "cluster init", values("first"))
        token = first.wait_log("--token").split()[-1]
        start(second, "cluster join", values("second"), first.url, "--token", token)
        assert all((tmp_path / name / name / "data.db").exists() for name in ("first", "second"))
        assert not list(tmp_path.glob("**/ignored*"))


def test_no_help_names_a_variable_that_is_left_out_here():
    covered = set(map(variable_of, [*SETTINGS, *OTHER_NAMES, "--config", "--url", "--ca", "--database"]))
    named = set(re.findall(r"QUORATE_\w+", commands.quorate("man").stdout))
    assert named <= covered
