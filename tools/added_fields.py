"""Writes the fields of responses that each released openapi.yaml lacks, for server/app/added_fields.cpp.

Run `python3 -m tools.added_fields` after a response has gained a field.
"""

import json
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml  # type: ignore[import-untyped]

from tools.released import RELEASES

TABLE = Path("server/app/added_fields.json")
PROBLEM = "problem"
ANY_NAME = "*"
# From this release on, generated clients accept unknown fields.
FIRST_TOLERANT = "1.0"

Node = dict[str, Any]


class Document:
    """An openapi.yaml."""

    def __init__(self, text: str) -> None:
        self.root: Node = yaml.load(text, yaml.CSafeLoader)

    def resolve(self, node: Node) -> Node:
        while "$ref" in node:
            path, node = node["$ref"].split("/")[1:], self.root
            for name in path:
                node = node[name]
        return node

    def responses(self) -> dict[str, list[Node]]:
        """Returns the schemas of each route's JSON responses, and that of all problems."""
        found = {PROBLEM: [self.root["components"]["schemas"]["Problem"]]}
        for path, item in self.root["paths"].items():
            for method, operation in item.items():
                if method not in ("get", "put", "post", "patch", "delete"):
                    continue
                contents = [self.resolve(each).get("content", {}) for each in operation["responses"].values()]
                schemas = [each["application/json"]["schema"] for each in contents if "application/json" in each]
                found[f"{method.upper()} {path}"] = schemas
        return found

    def objects(self, schemas: list[Node]) -> Iterator[Node]:
        """Yields these schemas with their alternatives. An array stands for its items."""
        for schema in map(self.resolve, schemas):
            yield schema
            parts = [part for kind in ("allOf", "anyOf", "oneOf") for part in schema.get(kind, [])]
            yield from self.objects(parts + ([schema["items"]] if "items" in schema else []))

    def fields(self, schemas: list[Node]) -> dict[str, list[Node]]:
        found: dict[str, list[Node]] = {}
        for schema in self.objects(schemas):
            for name, field in schema.get("properties", {}).items():
                found.setdefault(name, []).append(field)
            if isinstance(schema.get("additionalProperties"), dict):
                found.setdefault(ANY_NAME, []).append(schema["additionalProperties"])
        return found


def added(former: Document, old: list[Node], today: Document, new: list[Node]) -> Node:
    """Returns a tree of names, whose leaves are the added fields. An object without known fields accepts any."""
    known = former.fields(old)
    tree: Node = {}
    for name, schemas in sorted(today.fields(new).items()):
        if name in known:
            if inner := added(former, known[name], today, schemas):
                tree[name] = inner
        elif known and ANY_NAME not in (name, *known):
            tree[name] = None
    return tree


def released_document(release: str) -> Document:
    return Document(subprocess.check_output(["git", "show", f"{release}:openapi.yaml"], text=True))


def table_text() -> str:
    today = Document(Path("openapi.yaml").read_text())
    responses = today.responses()
    parts = []
    for release, version in RELEASES.items():
        if version >= FIRST_TOLERANT:
            continue
        former = released_document(release)
        trees = {route: added(former, old, today, responses[route]) for route, old in former.responses().items()}
        lines = [f'    "{route}": {json.dumps(tree)}' for route, tree in trees.items() if tree]
        if lines:
            parts.append(f'  "{version}": {{\n' + ",\n".join(lines) + "\n  }")
    return "{\n" + ",\n".join(parts) + "\n}\n"


if __name__ == "__main__":
    TABLE.write_text(table_text())
