"""Values, as SQL literals and as JSON parameters. Most come from a small set, so that keys
collide."""

import base64

from .features import VIRTUAL
from .schema import quote_text

LARGEST, SMALLEST = 9223372036854775807, -9223372036854775808
INTEGERS = (-1, 0, 127, 128, 255, 256, 32768, 2**31, 2**32 - 1, 2**47, 2**53 + 1, -(2**62))
REALS = (
    "0.5",
    "-0.0",
    "1.0",
    "2.5",
    "1e2",
    "1e-320",
    "1.7976931348623157e308",
    "9007199254740993.0",
    "0.1",
    "-1e18",
)
TEXTS = (
    "",
    "a",
    "A",
    "b",
    "B",
    "a ",
    "ab",
    "7",
    "1e2",
    "007",
    " 5",
    "quorate",
    "Quorate node",
    "ß",
    "日本語 テキスト",
    "e\u0301",
    "it's",
    '"',
    "a b a b c",
    "node log node",
    "{}",
    '{"a":[1,2,{"b":null}],"c":"x"}',
    "[1,2,3]",
    "2024-02-29 12:00:00",
    "%",
    "\x7f",
    "\U0001f600",
)
BLOBS = (b"", b"\x00", b"a", b"A", b"\x00\xff", b"\xff\xfe", b"\x80abc", b"long" * 20)
KINDS = ("integer", "real", "text", "blob")
# Infinity, NaN (which SQLite stores as NULL), embedded NUL, bytes that are no UTF-8.
ODD_LITERALS = (
    "9e999",
    "-9e999",
    "9e999 - 9e999",
    "CAST(x'6100620063' AS TEXT)",
    "CAST(x'ff80c0' AS TEXT)",
    "CAST(x'eda080' AS TEXT)",
    "CAST('12abc' AS INTEGER)",
    "0x7f",
    "TRUE",
    "1e18 + 1",
    "-0.0 * 1",
)
# Without a value, the other two fail where plain SQLite has 0.
COUNTERS = ("total_changes()",)
CHANGING_LITERALS = (
    "random()",
    "abs(random() % 50)",
    "randomblob(3)",
    "hex(randomblob(2))",
    "CURRENT_TIMESTAMP",
    "CURRENT_TIME",
    "strftime('%s','now')",
    "julianday('now')",
    "changes()",
    "last_insert_rowid()",
    *COUNTERS,
)
LARGE_LITERALS = (
    "zeroblob(70000)",
    "randomblob(30000)",
    "printf('%.*c', 9000, 'z')",
    "hex(zeroblob(2100))",
)


def some_integer(draw):
    if draw.one_in(12):
        return draw.pick_from(INTEGERS)
    if "extreme_row_ids" in draw.features and draw.one_in(60):
        if draw.is_repeatable:
            return draw.pick(SMALLEST, LARGEST - 2**40)
        return draw.pick(LARGEST, SMALLEST, LARGEST - 1)
    return draw.number(0, 30)


def literal(draw, kind="any"):
    if kind == "any":
        kind = draw.pick("integer", "integer", *KINDS)
    if draw.one_in(14):
        return "NULL"
    if draw.one_in(25):
        return draw.pick_from(ODD_LITERALS)
    # The counters include what virtual tables write for themselves, whenever they do that.
    if draw.one_in(20) and not (draw.is_repeatable and draw.features & VIRTUAL):
        return draw.pick_from(COUNTERS if draw.is_repeatable else CHANGING_LITERALS)
    if draw.one_in(250):
        large = draw.pick_from(LARGE_LITERALS)
        return large.replace("randomblob", "zeroblob") if draw.is_repeatable else large
    if kind == "integer":
        return str(some_integer(draw))
    if kind == "real":
        return draw.pick_from(REALS)
    if kind == "text":
        return quote_text(draw.pick_from(TEXTS))
    return f"x'{draw.pick_from(BLOBS).hex()}'"


def parameter(draw, kind="any"):
    """A value as the API takes it."""
    if kind == "any":
        kind = draw.pick("integer", "integer", *KINDS)
    if draw.one_in(14):
        return None
    if draw.one_in(40):
        return draw.pick(
            {"real": "Infinity"},
            {"real": "-Infinity"},
            True,
            {"integer": "9007199254740993"},
            "a\0b",
            {"base64": base64.b64encode(b"\xff\x00z").decode(), "text": True},
            -0.0,
            5e-324,
        )
    if kind == "integer":
        return some_integer(draw)
    if kind == "real":
        return float(draw.pick_from(REALS))
    if kind == "text":
        return draw.pick_from(TEXTS)
    return {"base64": base64.b64encode(draw.pick_from(BLOBS)).decode()}


def pure_default(draw, kind):
    """A constant, as ALTER TABLE ADD COLUMN demands."""
    return {
        "integer": draw.pick("0", "5", "-1"),
        "text": draw.pick("''", "'q'"),
        "any": draw.pick("1.0", "x'00'", "'x'"),
    }[kind]
