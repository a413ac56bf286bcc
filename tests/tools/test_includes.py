"""Which includes ./dev lint accepts, in a small repository of its own."""

import os
import pathlib
import subprocess
import sys

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
GOOD = {
    "base/util/error.hpp": ["<string>", "<boost/json.hpp>"],
    "base/data/value.hpp": ['"base/util/error.hpp"'],
    "base/data/value.cpp": ['"base/data/value.hpp"'],
    "core/node/node.hpp": ['"base/data/value.hpp"', '"base/util/error.hpp"'],
    "engines/registry.hpp": ['"engines/memory/engine.hpp"', '"base/data/value.hpp"'],
    "config/settings.hpp": ['"base/util/error.hpp"'],
    "server/main.cpp": ['"config/settings.hpp"', '"engines/registry.hpp"', "<boost/asio.hpp>"],
    "server/cli/cli.cpp": ['"clients/cli/sql.hpp"', '"common/csv/reader.hpp"'],
    "server/history/versions.cpp": ['"server/rows/row.hpp"', '"server/api/router.hpp"'],
    "server/api/services.hpp": ['"server/health/health.hpp"', '"core/history/query.hpp"'],
    "tests/unit/api_test.cpp": ['"server/api.hpp"', '"tests/support.hpp"', "<boost/beast.hpp>"],
}


def check(directory, files, status):
    subprocess.run(["git", "init", "-q"], cwd=directory, check=True)
    for name, headers in (GOOD | files).items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text("".join(f"#include {header}\n" for header in headers))
    done = subprocess.run([sys.executable, "-m", "tools.includes"], cwd=directory, text=True,
                          env={**os.environ, "PYTHONPATH": str(ROOT)}, capture_output=True, timeout=60)
    assert (done.returncode, done.stderr) == (status, ""), done.stdout
    return done.stdout


def test_includes_that_point_down_are_accepted(tmp_path):
    assert check(tmp_path, {}, status=0) == ""


def test_a_cycle_is_named_with_a_file_for_each_edge(tmp_path):
    files = {"server/a/a.cpp": ['"server/b/b.hpp"'], "server/b/b.cpp": ['"server/c/c.hpp"'],
             "server/c/c.cpp": ['"server/a/a.hpp"']}
    title, *edges = check(tmp_path, files, status=1).splitlines()
    assert "cycle" in title and "server/a/ -> server/b/" in title
    assert sorted(edges) == [f"  server/{a}/{a}.cpp includes server/{b}/{b}.hpp" for a, b in ("ab", "bc", "ca")]


def test_a_directory_and_its_subdirectory_can_form_a_cycle(tmp_path):
    assert "cycle" in check(tmp_path, {"engines/memory/engine.cpp": ['"engines/registry.hpp"']}, status=1)


@pytest.mark.parametrize("file, header, finding", [
    ("core/new.cpp", '"engines/registry.hpp"', "core/ must not include engines/"),
    ("core/new.cpp", "<config/settings.hpp>", "core/ must not include config/"),
    ("base/util/new.cpp", '"core/node/node.hpp"', "base/ must not include core/"),
    ("core/new.cpp", '"base/http/fetch.hpp"', "core/ must not include base/http/"),
    ("core/new.cpp", '"../server/api.hpp"', "by its path from the top"),
    ("engines/new/new.hpp", '"config/settings.hpp"', "engines/ must not include config/"),
    ("engines/new/new.hpp", '"server/api.hpp"', "engines/ must not include server/"),
    ("config/new.cpp", '"engines/registry.hpp"', "config/ must not include engines/"),
    ("server/api/new.cpp", '"clients/cpp/client.hpp"', "server/ must not include clients/"),
    ("clients/cpp/new.cpp", '"server/api.hpp"', "clients/ must not include server/"),
    ("clients/mount/new.cpp", '"core/node/node.hpp"', "clients/ must not include core/"),
    ("protocol/pages/new.cpp", '"core/node/node.hpp"', "protocol/ must not include core/"),
    ("common/csv/new.cpp", '"clients/cpp/client.hpp"', "common/ must not include clients/"),
    ("server/api/admin/new.cpp", '"server/history/feeds/hub.hpp"', "server/api/ must not include server/history/"),
    ("server/rows/new.cpp", '"server/history/scan.hpp"', "server/rows/ must not include server/history/"),
    ("server/health/new.hpp", '"server/api/router.hpp"', "server/health/ must not include server/api/"),
    ("server/mounts/new.cpp", '"server/history/scan.hpp"', "server/mounts/ must not include server/history/"),
    ("server/mounts/new.cpp", '"core/history/query.hpp"', "server/mounts/ must not include core/history/"),
    ("engines/sqlite/pages/files/new.cpp", '"engines/sqlite/pages/copy/new.hpp"', "must not include engines/sqlite/"),
    ("engines/sqlite/format/new.cpp", '"engines/sqlite/base/new.hpp"', "may include only"),
    ("server/new.cpp", '"tests/support.hpp"', "server/ must not include tests/"),
    ("core/new.cpp", "<boost/asio/post.hpp>", "only server/ may include Asio or Beast"),
    ("engines/new.cpp", '"boost/beast.hpp"', "only server/ may include Asio or Beast"),
])
def test_an_include_against_the_layers_is_rejected(tmp_path, file, header, finding):
    output = check(tmp_path, {file: [header]}, status=1)
    assert output.startswith(f"{file} includes {header[1:-1]}: ") and finding in output
