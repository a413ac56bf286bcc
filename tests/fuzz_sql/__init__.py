"""`./dev fuzz-sql`: random SQL over HTTP against three nodes, which must stay equal."""

from .linked_sqlite import load_linked_sqlite

load_linked_sqlite()
