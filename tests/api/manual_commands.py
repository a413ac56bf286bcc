"""Compares the manual's commands with the binary's --help, its `config check`, and openapi.yaml.

Each check returns a list of mistakes. None runs the command itself, or contacts an address that the manual names."""

import functools
import json
import re
import subprocess
import urllib.parse

import contract
import tomllib
from conftest import BINARY, ROOT
from manual import UNKNOWN

BODY_OPTIONS = {"-d", "--data", "--data-binary", "--data-raw", "--data-urlencode", "--json"}
CURL_OPTIONS_WITH_VALUE = BODY_OPTIONS | {
    "-X", "--request", "-T", "--upload-file", "-H", "--header", "-o", "--output", "-w", "-D", "-u", "--user", "-m",
    "--max-time", "--cacert", "--cert", "--key", "--retry", "--resolve"}


@functools.cache
def usage(path):
    """From --help: the subcommands, whether each option has a value, and how many arguments may follow."""
    text = subprocess.run([BINARY, *path, "--help"], capture_output=True, text=True, check=True).stdout
    listed = re.search(r"^Subcommands:\n((?:  .*\n)*)", text, re.MULTILINE)
    options = {name: bool(value) for names, value in re.findall(r"^  (-[\w,-]+)( \S)?", text, re.MULTILINE)
               for name in names.split(",")}
    if inherited := re.search(r"^It also \w+ (.*), as `", text, re.MULTILINE):
        options |= {name: usage(path[:-1])[1][name] for name in re.findall(r"--[\w-]+", inherited[1])}
    if path in (("config", "check"), ("health",), ("recover",)):
        options |= usage(("serve",))[1]
    arguments = re.search(r"^Usage: .*\[OPTIONS\](.*)", text, re.MULTILINE)[1].split()
    arguments = [name for name in arguments if "SUBCOMMAND" not in name]
    most = float("inf") if any("..." in name for name in arguments) else len(arguments)
    return re.findall(r"^  ([\w-]+)", listed[1], re.MULTILINE) if listed else [], options, most


def parse_quorate(words, is_whole):
    """(the command's path, its options as pairs, mistakes). Prose may leave out values, and has placeholders."""
    path, given, arguments, words = (), [], 0, list(words)
    while words and words[0] not in ("--", "...", "[OPTIONS]"):
        word = words.pop(0)
        subcommands, options, most = usage(path)
        command = " ".join(("quorate", *path))
        name, equals, value = word.partition("=")
        if word.startswith("-") and word != "-":
            if name not in options:
                return path, given, [f"`{command}` has no option {name}. See `{command} --help`."]
            if options[name] and not equals:
                if words and not words[0].startswith("--"):
                    value = words.pop(0)
                elif is_whole:
                    return path, given, [f"`{command} {name}` needs a value."]
            given.append((name, value if options[name] else None))
        elif word in subcommands:
            path += (word,)
        elif subcommands and not most and (is_whole or word.islower()):
            return path, given, [f"`{command}` has no command `{word}`. It has: {', '.join(subcommands)}."]
        elif (arguments := arguments + 1) > most and is_whole:
            return path, given, [f"`{command}` does not accept the argument `{word}`."]
    return path, given, []


class Settings:
    """Runs `quorate config check`, with stand-ins in `folder` for the files that the settings name."""

    def __init__(self, folder):
        self.folder = folder
        (folder / "secret").write_text("5e" * 32)
        (folder / "secret").chmod(0o600)
        (folder / "empty.toml").touch()
        subprocess.run("openssl genpkey -algorithm ed25519 | openssl pkey -pubout -out jwt.pem", shell=True, check=True,
                       cwd=folder)

    def stand_ins(self, settings):
        node = settings.get("node-id", "n1")
        if not (self.folder / f"certs/{node}.crt").exists():
            subprocess.run([BINARY, "certs", "--out", "certs", node], cwd=self.folder, capture_output=True, check=False)
        # `jwt-keys` may be a URL, which `config check` would fetch.
        files = {"config": "empty.toml", "jwt-keys": "jwt.pem", "audit-log": "audit.log",
                 **dict.fromkeys(["admin-token-file", "backup-key-file"], "secret"),
                 **dict.fromkeys(["tls-cert", "peer-cert"], f"certs/{node}.crt"),
                 **dict.fromkeys(["tls-key", "peer-key"], f"certs/{node}.key"),
                 "ca-key": "certs/ca.key",
                 **dict.fromkeys(["tls-client-ca", "peer-ca", "webhook-ca"], "certs/ca.crt")}
        return {name: file for name, file in files.items() if name in settings}

    def check(self, options, environment=None, is_witness=False):
        """`options` are pairs. A switch has the value None."""
        environment = {name: value for name, value in (environment or {}).items() if name.startswith("QUORATE_")}
        from_environment = {name[len("QUORATE_"):].lower().replace("_", "-"): value
                            for name, value in environment.items()}
        stand_ins = self.stand_ins(from_environment | {name[2:]: value for name, value in options})
        options = [pair for pair in options if pair[0][2:] not in stand_ins]
        options += [(f"--{name}", file) for name, file in stand_ins.items()]
        return self.run(["--witness"] * is_witness + [word for pair in options for word in pair if word is not None],
                        environment)

    def check_toml(self, text):
        try:
            stand_ins = self.stand_ins(tomllib.loads(text))
        except tomllib.TOMLDecodeError as error:
            return [f"This is not TOML: {error}."]
        (self.folder / "block.toml").write_text(text)
        return self.run(["--config", "block.toml", *(f"--{name}={file}" for name, file in stand_ins.items())], {})

    def run(self, arguments, environment):
        bucket = {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "key", "AWS_ENDPOINT_URL": "http://127.0.0.1:1"}
        result = subprocess.run([BINARY, "config", "check", *arguments], cwd=self.folder, capture_output=True,
                                text=True, env={"HOME": str(self.folder), **bucket, **environment}, timeout=60)
        if result.returncode == 0:
            return []
        return [f"`quorate config check {' '.join(arguments)}` refuses these settings. Complete the example, or, if it "
                f"only lacks a file, add a stand-in in tests/api/manual_commands.py.\n{result.stderr.strip()}"]


def check_quorate(command, settings):
    path, options, mistakes = parse_quorate(command.words[1:], is_whole=True)
    is_complete = not {"...", "[OPTIONS]", "--help"} & set(command.words)
    if not mistakes and is_complete and path in (("serve",), ("witness",)):
        return settings.check(options, command.environment, is_witness=path == ("witness",))
    return mistakes


def parse_curl(words):
    """(the URLs, the options as a dict)."""
    urls, options, words = [], {}, list(words)
    while words:
        word = words.pop(0)
        if not word.startswith("-"):
            urls.append(word)
            continue
        for name in [word] if word.startswith("--") else [f"-{letter}" for letter in word[1:]]:
            options[name] = words.pop(0) if name in CURL_OPTIONS_WITH_VALUE and words else None
    return urls, options


def check_curl(command):
    urls, options = parse_curl(command.words[1:])
    if len(urls) != 1:
        return [f"Expected one URL after `curl`, but found {urls}. If one is the value of an option, add that option "
                "to CURL_OPTIONS_WITH_VALUE in tests/api/manual_commands.py."]
    method = "POST" if BODY_OPTIONS & set(options) and "-G" not in options else "GET"
    method = "PUT" if {"-T", "--upload-file"} & set(options) else method
    method = options.get("-X") or options.get("--request") or method
    path = urllib.parse.urlsplit(urls[0] if "://" in urls[0] else f"//{urls[0]}").path or "/"
    responses = contract.find_operation(method, path)
    if responses is None:
        return [f"openapi.yaml has no `{method} {path}`. Correct the path, or the method with -X."]
    operation = next(operation for _, _, operation in contract.operations() if operation["responses"] is responses)
    schema = contract.resolve(operation.get("requestBody", {})).get("content", {}).get("application/json", {})
    body = options.get("--json") or options.get("-d") or ""
    if not schema or not body.startswith("{") or UNKNOWN in body or "..." in body:
        return []
    try:
        contract.check(json.loads(body), schema["schema"], "It has")
    except (AssertionError, ValueError) as error:
        return [f"The body does not fit `{method} {path}` in openapi.yaml. {error}"]
    return []


def check_dev(command):
    scripts = "".join(script.read_text() for script in (ROOT / "tools").glob("*.sh"))
    name = (command.words + ["help"])[1]
    if name == "help" or f"command_{name.replace('-', '_')}()" in scripts:
        return []
    return [f"./dev has no command `{name}`. See `./dev help`."]


def check_command(command, settings):
    program = command.words[0]
    if program.rpartition("/")[2] == "quorate":
        return check_quorate(command, settings)
    return {"curl": check_curl, "./dev": check_dev}.get(program, lambda _: [])(command)
