"""Chroma, which moves its vectors from SQLite to the files of an index after every 1,000."""

from .application import Application, content_of

CHROMA = ("""env ANONYMIZED_TELEMETRY=False "$PYTHON" -c """
          "'import sys, chromadb_rust_bindings; chromadb_rust_bindings.cli(sys.argv)'")
COLLECTIONS = "/api/v2/tenants/default_tenant/databases/default_database/collections"
VECTORS, DIMENSIONS = 120, 16


def vectors_of(key: str) -> dict[str, list[int]]:
    content = content_of(key)
    return {f"{key}-{each}": list(content[each * DIMENSIONS:][:DIMENSIONS]) for each in range(VECTORS)}


class Chroma(Application):
    serve_script = f'exec {CHROMA} run --path "$DATA" --host 127.0.0.1 --port "$PORT"'
    # It has no command for backups.
    backup_script = 'tar -cf "$HOME/backup.tar" .'
    restore_script = 'find . -mindepth 1 -delete; tar -xf "$HOME/backup.tar"'
    database = "chroma.sqlite3"
    health_path = "/api/v2/heartbeat"

    def set_up(self) -> None:
        self.collection = COLLECTIONS + "/" + self.post(COLLECTIONS, json={"name": "notes"}).json()["id"]

    def store(self, key: str) -> None:
        vectors = vectors_of(key)
        self.post(f"{self.collection}/add", 201,
                  json={"ids": list(vectors), "documents": list(vectors), "embeddings": list(vectors.values())})

    def has(self, key: str) -> bool:
        query = {"ids": list(vectors_of(key)), "include": ["documents", "embeddings"]}
        found = self.post(f"{self.collection}/get", json=query).json()
        return dict(zip(found["documents"], found["embeddings"], strict=True)) == vectors_of(key)
