"""The real HAProxy and nginx, with the files of deploy/. Only their addresses are changed."""

import pathlib
import re

from tests.harness.paths import ROOT
from tests.harness.ports import free_port, is_listening
from tests.harness.process import Process

TOOLS = ROOT / "build/tools"
SHIPPED_LISTENER = "127.0.0.1:8000"
# What Debian's /etc/nginx/nginx.conf does, in a directory of the test.
NGINX_MAIN = """
daemon off;
master_process off;
pid nginx.pid;
error_log stderr;
events {}
http {
  access_log off;
  client_body_temp_path body;
  proxy_temp_path proxy;
  fastcgi_temp_path fastcgi;
  uwsgi_temp_path uwsgi;
  scgi_temp_path scgi;
  include quorate.conf;
}
"""


def shipped(name: str, port: int, nodes: list[str]) -> str:
    text = (ROOT / "deploy" / name).read_text().replace(SHIPPED_LISTENER, f"127.0.0.1:{port}")
    text = re.sub(r"10\.0\.0\.([123]):8080", lambda found: nodes[int(found[1]) - 1], text)
    assert set(re.findall(r"\d+\.\d+\.\d+\.\d+", text)) == {"127.0.0.1"}, text
    return text


def haproxy(folder: pathlib.Path, port: int, nodes: list[str]) -> list:
    (folder / "quorate.conf").write_text(shipped("haproxy.cfg", port, nodes))
    return [TOOLS / "haproxy/usr/sbin/haproxy", "-db", "-f", folder / "quorate.conf"]


def nginx(folder: pathlib.Path, port: int, nodes: list[str]) -> list:
    (folder / "quorate.conf").write_text(shipped("nginx.conf", port, nodes))
    (folder / "nginx.conf").write_text(NGINX_MAIN)
    return [TOOLS / "proxies/usr/sbin/nginx", "-p", folder, "-c", folder / "nginx.conf"]


PROGRAMS = {"haproxy": haproxy, "nginx": nginx}


class Proxy(Process):
    """Runs in front of three addresses, until its `with` block ends."""

    def __init__(self, name: str, folder: pathlib.Path, nodes: list[str]):
        self.name = name
        self.folder = folder / name
        self.folder.mkdir()
        super().__init__(self.folder / "log", self.folder)
        self.host, self.port = "127.0.0.1", free_port()
        self.url = f"http://{self.host}:{self.port}"
        self.command = PROGRAMS[name](self.folder, self.port, nodes)

    def __enter__(self) -> "Proxy":
        try:
            self.launch(self.command).wait_for(lambda: is_listening(self.port), what=self.name)
        except BaseException:
            self.kill()
            raise
        return self
