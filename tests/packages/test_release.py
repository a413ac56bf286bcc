"""What `./dev release` makes without a container: the archive, this Debian's package and the clients. Needs root."""

import csv
import os
import pathlib
import platform
import re
import shutil
import subprocess
import sys
import tarfile
import zipfile

import pytest
from shipped import DEBIAN, ENVIRONMENT, ROOT, VERSION, follow_tour, run, serving

ARCHIVE = f"quorate-{VERSION}-linux-{platform.machine()}.tar.gz"
WHEEL, SDIST, TARBALL = (f"quorate-{VERSION}{ending}" for ending in ("-py3-none-any.whl", ".tar.gz", ".tgz"))


@pytest.fixture
def in_empty_root(installed, tmp_path):
    """The command that runs the archive in tmp_path/root, which has nothing else: not even /proc or /dev."""
    shutil.copytree(installed.parents[1], tmp_path / "root/my programs", copy_function=os.link)
    return ["chroot", tmp_path / "root", "/my programs/bin/quorate"]


def test_every_file_has_a_checksum_and_its_components(dist, installed):
    files = {path.name for path in dist.iterdir()} - {"SHA256SUMS"}
    assert sorted(run("sha256sum", "--check", "SHA256SUMS", cwd=dist).splitlines()) == sorted(f"{n}: OK" for n in files)
    rows = list(csv.DictReader((dist / "COMPONENTS.tsv").read_text().splitlines(), delimiter="\t"))
    assert all(value and value != "undefined" for row in rows for value in row.values())
    assert {(row["file"], row["version"]) for row in rows if row["component"] == "quorate"} == {
        (name, VERSION) for name in files - {"COMPONENTS.tsv"}}
    pinned = run(ROOT / "tools/sqlite_source.sh", "--version").strip()
    assert [row["version"] for row in rows if row["component"] == "sqlite"] == [pinned, pinned]
    assert pinned in run(installed, "--version")
    licences = {row["component"]: row["licence"] for row in rows if row["file"] == ARCHIVE}
    assert (licences["glibc"], licences["preact"], licences["cli11"]) == ("LGPL-2.1-or-later", "MIT", "BSD-3-Clause")
    texts = installed.parents[1] / "share/doc/quorate/licences"
    assert "Lesser General Public" in (texts / "libc6").read_text() and (texts / "common-licenses/LGPL-2.1").exists()


def test_the_archive_has_the_files_that_its_compose_files_mount(installed):
    deploy = installed.parents[1] / "share/doc/quorate/deploy"
    mounted = {name for file in deploy.glob("compose*.yaml") for name in re.findall(r"\./([\w.-]+):", file.read_text())}
    assert mounted and mounted <= {file.name for file in deploy.iterdir()}


def test_the_archive_runs_the_tour_and_the_readme_in_an_empty_root(in_empty_root, tmp_path):
    follow_tour(in_empty_root, tmp_path)
    assert (tmp_path / "root/quorate-data/n1/data.db").exists()


def test_the_archive_runs_the_demo_in_an_empty_root(in_empty_root, tmp_path):
    (tmp_path / "root/tmp").mkdir()
    assert "Ada has 70" in run(*in_empty_root, "demo", env=ENVIRONMENT)


def test_the_archive_has_its_own_encodings_and_character_widths(in_empty_root, tmp_path):
    (tmp_path / "cities.csv").write_bytes("name,n\n東京,1\nKyoto,2\n".encode("shift_jis"))
    with serving(in_empty_root, tmp_path) as server:
        run("curl", "--fail-with-body", server.url + "/v1/ingest?table=city&create=true&progress=false", "-X", "POST",
            "-T", tmp_path / "cities.csv", "-H", "Content-Type: text/csv; charset=shift_jis", env=ENVIRONMENT)
        table = run(*in_empty_root, "sql", "--url", server.url, "--format", "table", "SELECT * FROM city",
                    env=ENVIRONMENT)
    wide, narrow = (next(line for line in table.splitlines() if name in line) for name in ("東京", "Kyoto"))
    assert wide.index("1") + 2 == narrow.index("2"), table


def test_the_archive_resolves_names_and_trusts_the_cas_of_another_distribution(in_empty_root, tmp_path):
    etc = tmp_path / "root/etc"
    (etc / "pki/tls/certs").mkdir(parents=True)
    (etc / "hosts").write_text("127.0.0.1 db.test\n")
    # A module that the archive cannot load.
    (etc / "nsswitch.conf").write_text("hosts: resolve [UNAVAIL=return] files\n")
    run(*in_empty_root, "certs", "--out", "certs", "n1=db.test", env=ENVIRONMENT)
    token = "5e" * 32
    (etc / "token").touch(0o600)
    (etc / "token").write_text(token)
    with serving(in_empty_root, tmp_path, "--tls-cert", "certs/n1.crt", "--tls-key", "certs/n1.key",
                 "--admin-token-file", "etc/token") as server:
        query = [*in_empty_root, "sql", "--url", server.url.replace("127.0.0.1", "db.test"), "SELECT 6 * 7"]
        refused = subprocess.run(query, capture_output=True, text=True, env=ENVIRONMENT)
        assert refused.returncode != 0 and "cert" in refused.stderr.lower()
        shutil.copy(tmp_path / "root/certs/ca.crt", etc / "pki/tls/certs/ca-bundle.crt")
        assert "42" in run(*query, env={**ENVIRONMENT, "QUORATE_TOKEN": token})


def test_through_a_link_the_archive_is_an_ordinary_process_without_the_hosts_libraries(installed, tmp_path):
    link = tmp_path / "quorate"
    link.symlink_to(installed)
    with serving([link], tmp_path) as server:
        run(sys.executable, ROOT / "tests/packages/tour.py", server.url, cwd=tmp_path)
        process = pathlib.Path(f"/proc/{server.process.pid}")
        assert (process / "comm").read_text() == "quorate\n"
        assert (process / "cmdline").read_text().split("\0")[:2] == [str(link), "serve"]
        # This is how it starts its helpers.
        assert VERSION in run(process / "exe", "--version")
        libraries = {line.split()[-1] for line in (process / "maps").read_text().splitlines() if ".so" in line}
        assert libraries and all(name.startswith(str(installed.parents[1])) for name in libraries), libraries


def test_a_command_on_the_archives_mount_gets_the_users_environment(installed, tmp_path):
    (tmp_path / "mount").mkdir()
    script = "sqlite3 mount/app.db 'CREATE TABLE t (n); INSERT INTO t VALUES (4711)' && env >variables"
    with serving([installed], tmp_path) as server:
        environment = {**ENVIRONMENT, "QUORATE_URL": server.url, "HOME": str(tmp_path)}
        run(installed, "db", "create", "app.db", env=environment)
        run(installed, "mount", "mount", "--database", "app.db", "--", "sh", "-c", script, env=environment,
            cwd=tmp_path)
        assert "4711" in run(installed, "sql", "--database", "app.db", "SELECT n FROM t", env=environment)
    variables = dict(line.split("=", 1) for line in (tmp_path / "variables").read_text().splitlines())
    assert variables == {**environment, "PWD": str(tmp_path)}


def test_a_launcher_that_was_copied_alone_says_so(installed, tmp_path):
    done = subprocess.run([shutil.copy(installed, tmp_path), "--version"], capture_output=True, text=True)
    assert done.returncode == 127 and "link to bin/quorate instead of copying it" in done.stderr


def test_the_package_runs_the_tour_and_the_readme(dist, tmp_path):
    (package,) = dist.glob(f"quorate_{VERSION}-1.deb{DEBIAN}_*.deb")
    run("dpkg-deb", "--extract", package, tmp_path / "package")
    follow_tour([tmp_path / "package/usr/bin/quorate"], tmp_path)


def test_the_clients_packages_talk_to_the_archive(dist, installed, tmp_path):
    with zipfile.ZipFile(dist / WHEEL) as wheel, tarfile.open(dist / SDIST) as sdist:
        wheel.extractall(tmp_path / "python")
        sources = {name for name in wheel.namelist() if name.startswith("quorate/")} | {"LICENSE", "pyproject.toml"}
        assert {f"quorate-{VERSION}/{name}" for name in sources} <= set(sdist.getnames())
    run("npm", "install", "--offline", "--no-audit", "--prefix", tmp_path, dist / TARBALL)
    assert (tmp_path / "node_modules/quorate/dist/index.d.ts").exists()
    with serving([installed], tmp_path) as server:
        run(sys.executable, "-c", "import quorate;"
            f"quorate.Client(['{server.url}']).execute('CREATE TABLE t AS SELECT 42 n')", cwd=tmp_path / "python")
        assert "42" in run("node", "--input-type=module", "-e", "import { Client } from 'quorate';"
                           f"console.log(JSON.stringify(await new Client(['{server.url}']).query('SELECT n FROM t')))",
                           cwd=tmp_path)
