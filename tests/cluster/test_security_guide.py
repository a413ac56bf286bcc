"""docs/operating/certificates.md is true: its commands lead from a clone to a cluster with TLS and two users."""

import os
import random
import re
import signal
import socket
import subprocess

from processes import BINARY, ROOT


def is_free(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) != 0


def free_tens():
    """A number that makes free ports with each of the digits 1 to 3 behind it."""
    while True:
        number = random.randrange(2000, 3200)
        if all(is_free(10 * number + digit) for digit in (1, 2, 3)):
            return number


def test_the_commands_of_the_guide(tmp_path):
    blocks = re.findall(r"^```sh\n(.*?)^```\n", (ROOT / "docs/operating/certificates.md").read_text(), re.DOTALL | re.MULTILINE)
    assert len(blocks) == 2
    script = "".join(blocks)
    assert script.startswith("./dev build && PATH=$PWD/build/release:$PATH\n")
    script = script.replace("./dev build && PATH=$PWD/build/release:$PATH", f"PATH={BINARY.parent}:$PATH")
    for tens in ("808", "710"):
        script = script.replace(f"127.0.0.1:{tens}", f"127.0.0.1:{free_tens()}")
    with (tmp_path / "output").open("w+") as output:
        process = subprocess.Popen(["bash", "-euo", "pipefail", "-c", script], stdout=output, stderr=output, cwd=tmp_path,
                                   start_new_session=True, env={**os.environ, "QUORATE_BINARY": ""})
        try:
            process.wait(timeout=120)
        finally:
            os.killpg(process.pid, signal.SIGTERM)
        output.seek(0)
        said = output.read()
    assert process.returncode == 0, said
    assert '"rows":[[2]]' in said
