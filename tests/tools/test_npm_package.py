"""tools/npm_package.sh, with the real npm and a registry of the test's own."""

import hashlib
import http.server
import io
import json
import os
import pathlib
import subprocess
import tarfile
import threading

import pytest

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "tools/npm_package.sh"
MANIFEST = {"name": "sample", "version": "1.0.0"}


def pack():
    text, packed = json.dumps(MANIFEST).encode(), io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as archive:
        member = tarfile.TarInfo("package/package.json")
        member.size = len(text)
        archive.addfile(member, io.BytesIO(text))
    return packed.getvalue()


PACKAGE = pack()
SHA256 = hashlib.sha256(PACKAGE).hexdigest()


class Mirror(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        version = MANIFEST | {"dist": {"tarball": f"http://{self.headers['Host']}/sample.tgz"}}
        index = json.dumps({"name": "sample", "versions": {"1.0.0": version}}).encode()
        body = {"/sample": index, "/sample.tgz": PACKAGE}.get(self.path, b"")
        self.send_response(200 if body else 404)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@pytest.fixture
def archive(tmp_path):
    return tmp_path / "a folder/sample.tgz"


@pytest.fixture
def fetch(tmp_path, archive):
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Mirror) as server:
        threading.Thread(target=server.serve_forever).start()
        (tmp_path / ".npmrc").write_text(f"registry=http://127.0.0.1:{server.server_port}/\nnoproxy=127.0.0.1\n")

        def run(package, sha256, status):
            done = subprocess.run([SCRIPT, package, sha256, archive], capture_output=True, text=True, timeout=60,
                                  cwd=tmp_path, env={"PATH": os.environ["PATH"], "HOME": str(tmp_path)})
            assert done.returncode == status, done.stderr
            return done.stderr

        yield run
        server.shutdown()


def test_it_fetches_from_the_configured_registry_once(fetch, archive):
    assert "fetching sample@1.0.0" in fetch("sample@1.0.0", SHA256, status=0)
    assert archive.read_bytes() == PACKAGE and list(archive.parent.iterdir()) == [archive]
    assert fetch("sample@1.0.0", SHA256, status=0) == ""


def test_another_build_directory_gets_it_from_the_cache_unless_that_is_damaged(fetch, archive, tmp_path):
    fetch("sample@1.0.0", SHA256, status=0)
    archive.unlink()
    assert fetch("sample@1.0.0", SHA256, status=0) == "" and archive.read_bytes() == PACKAGE
    archive.unlink()
    (tmp_path / ".cache/quorate/npm" / SHA256).write_bytes(b"damaged")
    assert "fetching" in fetch("sample@1.0.0", SHA256, status=0) and archive.read_bytes() == PACKAGE


def test_a_damaged_archive_is_replaced(fetch, archive):
    archive.parent.mkdir()
    archive.write_bytes(PACKAGE[:10])
    fetch("sample@1.0.0", SHA256, status=0)
    assert archive.read_bytes() == PACKAGE


@pytest.mark.parametrize("package, sha256, message", [
    ("sample@1.0.0", "0" * 64, f"has the SHA-256 {SHA256}"),
    ("missing@1.0.0", SHA256, "cannot fetch missing@1.0.0"),
], ids=["checksum", "missing"])
def test_a_failure_says_why_and_leaves_nothing(fetch, archive, package, sha256, message):
    assert message in fetch(package, sha256, status=1)
    assert not list(archive.parent.iterdir())
