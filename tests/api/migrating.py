"""What the tests of `quorate migrate` share."""

from pathlib import Path
from typing import Any

from tests.harness.commands import quorate

Files = dict[str, str | bytes]


def step(number: object) -> str:
    """Returns a migration that leaves its number in the table `steps`."""
    return f"CREATE TABLE IF NOT EXISTS steps (n TEXT);\nINSERT INTO steps VALUES ('{number}');\n"


class Migrator:
    """A directory of migrations, and an empty database for it."""

    def __init__(self, node: Any, directory: Path) -> None:
        self.node = node
        self.directory = directory

    def run(self, files: Files, *flags: str, status: int = 0) -> str:
        """Adds the files to the directory, migrates, and returns all output."""
        for name, content in files.items():
            path = self.directory / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content.encode() if isinstance(content, str) else content)
        done = quorate("migrate", *flags, self.directory, "--url", self.node.url, status=status)
        return done.stdout + done.stderr

    def tables(self) -> set[str]:
        return {table["name"] for table in self.node.get("/v1/tables").json()["tables"]}

    def steps(self) -> list[str]:
        if "steps" not in self.tables():
            return []
        return [number for (number,) in self.node.rows("SELECT n FROM steps ORDER BY rowid")]

    def execute(self, sql: str) -> None:
        answer = self.node.post_raw("/v1/scripts", sql.encode(), "application/sql")
        assert answer.status_code == 200, answer.text
