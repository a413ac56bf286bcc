"""What test_applications.py needs to know of an application."""

import abc
import hashlib
import pathlib
import sys
from collections.abc import Callable

import requests
from volumes import PATIENCE_S

TOOLS = pathlib.Path(__file__).resolve().parents[3] / "build/tools"
EMAIL, PASSWORD = "alice@example.com", "a-test-password"


def content_of(key: str) -> bytes:
    return hashlib.shake_128(key.encode()).digest(20_000)


class Application(abc.ABC):
    """Its shell scripts run in $DATA, the volume. $HOME lies outside, and $TOOL is where its programs are installed."""

    install_script = ""
    serve_script: str
    backup_script: str
    # Runs while the server is down.
    restore_script: str
    # Runs after a takeover, and fails if anything is damaged.
    check_script = ""
    database: str
    health_path: str

    def __init__(self, folder: pathlib.Path, port: int) -> None:
        self.url = f"http://127.0.0.1:{port}"
        self.headers: dict[str, str] = {}
        self.home, self.tool = folder / "home", TOOLS / type(self).__name__.lower()
        assert self.tool.exists(), "`./dev test volume` installs the applications"
        self.home.mkdir()
        self.variables = {"DATA": self.home / "data", "HOME": self.home, "PORT": port, "TOOL": self.tool,
                          "PYTHON": sys.executable, "PYTHONPATH": self.tool}

    def shell(self) -> list[str]:
        return ["sh", "-ec"]

    def command(self, directory: object, *scripts: str) -> list[str]:
        """Real hosts have the same path, which applications store. Here, a link stands for it."""
        return ["env", *(f"{name}={value}" for name, value in self.variables.items()),
                "sh", "-ec", 'ln -sfn "$0" "$DATA"; cd "$DATA"; exec "$@"', str(directory),
                *self.shell(), "\n".join(scripts)]

    def request(self, method: str, path: str, **options: object) -> requests.Response:
        with requests.Session() as session:
            session.trust_env = False
            return session.request(method, self.url + path, headers=self.headers, timeout=PATIENCE_S,
                                   allow_redirects=False, **options)

    def post(self, path: str, status: int = 200, **options: object) -> requests.Response:
        response = self.request("POST", path, **options)
        if response.status_code != status:
            raise requests.HTTPError(f"{path}: {response.status_code} {response.text[:2000]}")
        return response

    def get(self, path: str) -> bytes | None:
        response = self.request("GET", path)
        assert response.status_code in (200, 404), f"{path}: {response.status_code} {response.text[:2000]}"
        return response.content if response.ok else None

    def is_serving(self) -> bool:
        try:
            return self.request("GET", self.health_path).ok
        except requests.RequestException:
            return False

    def set_up(self) -> None:  # noqa: B027  (optional)
        """Completes the installation, once the server runs."""

    def back_up(self, run: Callable[[str], None]) -> None:
        run(self.backup_script)

    def restore(self, restart_after: Callable[[str], None]) -> None:
        restart_after(self.restore_script)

    @abc.abstractmethod
    def store(self, key: str) -> None:
        """Stores rows and files, as a user would. Raises RequestException unless all is acknowledged."""

    @abc.abstractmethod
    def has(self, key: str) -> bool:
        """Whether the server returns all that store() has sent."""
