"""docs/start/three-machines.md is true, from the archive, on machines that are network namespaces."""

import os
import pathlib
import re
import sys

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests"))

from chaos.machines import Site  # noqa: E402  (found only now)
from chaos.networks import NamespaceNetwork  # noqa: E402

PAGE = (ROOT / "docs/start/three-machines.md").read_text()

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="network namespaces need root")


@pytest.fixture
def site(tmp_path, installed):
    site = Site(tmp_path, NamespaceNetwork(["first", "second", "third", "new"]), installed)
    yield site
    site.close()


def check_shown(shown, printed):
    """Each line of the page, but for addresses, directories and what `...` stands for."""
    for line in filter(None, shown.splitlines()):
        parts = re.split(r"\.\.\.|10\.0\.0\.1|/home/ada", line)
        assert re.search("^" + r"\S+".join(map(re.escape, parts)) + "$", printed, re.MULTILINE), (line, printed)


def test_one_command_for_each_machine_and_two_to_replace_one(site):
    init, _, join, check, replace = re.findall(r"^```sh\n(.*?)\n```", PAGE, re.DOTALL | re.MULTILINE)
    joins = site.init(init)
    check_shown(re.search(r"^```text\n(.*?)^```", PAGE, re.DOTALL | re.MULTILINE)[1], site["first"].log())
    check_shown(join, "\n".join(joins))
    for name, line in zip(("second", "third"), joins, strict=True):
        site[name].serve(line)
    for line in check.splitlines():
        site.must(line)

    # The first machine has created the CA.
    site["first"].kill()
    site.ask("first", "second", "third")
    site.must("quorate sql \"INSERT INTO greeting VALUES ('Still here')\"")
    site.wait_down("n1")
    site["new"].serve(site.must(replace.replace("n3", "n1"))).wait_log("belongs to cluster")
    site.must("quorate node wait --count 3")
    assert site.nodes()["n1"]["url"] == site["new"].url

    site["second"].kill()
    site["first"].start()
    site["first"].wait_log("another machine has taken its place")
    site.ask("new")
    site.must("quorate sql \"INSERT INTO greeting VALUES ('And again')\"")
    assert site.must("quorate sql --format csv 'SELECT count(*) AS n FROM greeting'").split() == ["n", "3"]
