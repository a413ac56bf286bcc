"""Parts of SQLite that can be left out of the grammar. Everything else is always in it."""

import argparse

ALL = {
    "catalog": "PRAGMAs as tables, and sqlite_schema, as sources of rows",
    "extreme_row_ids": "row ids at both ends of 64 bits, after which SQLite draws random ones",
    "full_text": "FTS3, FTS4 and FTS5, with their maintenance commands",
    "rtree": "R-Tree",
    "session": "TEMP objects, savepoints, VACUUM, and PRAGMAs that set something",
    "statistics": "ANALYZE, and changes to its tables",
}
# What replication of SQL survives. A log that carries changed rows has to survive ALL.
PLAIN = frozenset()
VIRTUAL = frozenset({"full_text", "rtree"})


def parse(text):
    """`all`, `plain`, or names with commas between them."""
    if text == "all":
        return frozenset(ALL)
    if text == "plain":
        return PLAIN
    names = frozenset(filter(None, text.split(",")))
    unknown = names - set(ALL)
    if unknown:
        raise argparse.ArgumentTypeError(
            f"no feature {', '.join(sorted(unknown))}; there are: all, plain, {', '.join(ALL)}"
        )
    return names
