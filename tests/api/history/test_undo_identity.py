"""A row that has the key and the values of an earlier one need not be that row."""

from typing import Any

import pytest

from conftest import Server
from undoing import conflicts_in, drop_all, must_undo, record_all, refusal, write

SCHEMA = ["CREATE TABLE cust (id INTEGER PRIMARY KEY, name)",
          "CREATE TABLE ord (id INTEGER PRIMARY KEY, cust_id REFERENCES cust ON DELETE CASCADE, state)",
          "CREATE TABLE item (id INTEGER PRIMARY KEY, ord_id REFERENCES ord ON DELETE CASCADE, what)"]
ORDER = "INSERT INTO ord VALUES (1, 1, 'open')"
BOB = ["INSERT INTO cust VALUES (1, 'Bob')", ORDER]
EVE = ["INSERT INTO cust VALUES (1, 'Eve')", ORDER]
PILLS = "INSERT INTO item VALUES (1, 1, 'pills')"
NOBODY, NO_ITEM, ERASE = "DELETE FROM cust", "DELETE FROM item", "UPDATE cust SET name = '(erased)'"
BOUGHT = "SELECT name, what FROM cust JOIN ord ON cust_id = cust.id LEFT JOIN item ON ord_id = ord.id"
STRAY = ("item", 1, "parent_replaced")


@pytest.fixture
def db(server: Server) -> Server:
    drop_all(server)
    write(record_all(server), *SCHEMA, *BOB, PILLS)
    return server


# The mistake, what others do since, the conflicts, and who has bought what once those are skipped.
CASES: dict[str, tuple[Any, ...]] = {
    "cascade": ([NOBODY], EVE, [("cust", 1, "key_taken"), STRAY, ("ord", 1, "key_taken")], ["Eve", None]),
    "grandparent replaced": ([NO_ITEM], [NOBODY, *EVE], [STRAY], ["Eve", None]),
    "all entered again": ([NO_ITEM], [NOBODY, *BOB], [], ["Bob", "pills"]),
    "parent entered again": ([NO_ITEM], ["UPDATE cust SET name = 'Rob'", "DELETE FROM ord", ORDER], [],
                             ["Rob", "pills"]),
    "an equal grandchild": (["UPDATE item SET what = 'n/a'"], [NOBODY, *EVE, "INSERT INTO item VALUES (1, 1, 'n/a')"],
                            [("item", 1, "changed")], ["Eve", "n/a"]),
    "erased twice": ([ERASE], [NOBODY, *EVE, ERASE], [("cust", 1, "gone")], ["(erased)", None]),
    "replaced in the mistake": ([NOBODY, *EVE], [], [], ["Bob", "pills"]),
    "replaced by one who stays": ([NOBODY, *EVE], ["UPDATE cust SET name = 'Eva'"],
                                  [("cust", 1, "changed"), STRAY, ("ord", 1, "parent_replaced")], ["Eva", None]),
}


@pytest.mark.parametrize("case", CASES)
def test_nothing_passes_to_a_lookalike(db: Server, case: str) -> None:
    mistake, since, conflicts, bought = CASES[case]
    done = write(db, *mistake)
    for statement in since:
        write(db, statement)
    if conflicts:
        assert conflicts_in(refusal(db, done, trust_keys=True)) == conflicts
    assert conflicts_in(must_undo(db, done, skip_conflicts=True)) == conflicts
    assert db.rows(BOUGHT) == [bought]


def test_an_undo_puts_back_the_row_that_its_transaction_deleted(db: Server) -> None:
    write(db, "CREATE TABLE stock (id INTEGER PRIMARY KEY, qty)")
    first, no_first = write(db, "INSERT INTO stock VALUES (1, 5)"), write(db, "DELETE FROM stock")
    write(db, "INSERT INTO stock VALUES (1, 9)")
    write(db, "UPDATE stock SET qty = 5")
    assert conflicts_in(refusal(db, first)) == [("stock", 1, "gone")]
    back = must_undo(db, write(db, "DELETE FROM stock"))["transaction_id"]
    assert conflicts_in(refusal(db, first)) == [("stock", 1, "gone")]
    must_undo(db, back)
    must_undo(db, no_first)
    must_undo(db, first)
    assert db.rows("SELECT * FROM stock") == []


def two_orders_that_end_alike(server: Server) -> tuple[dict[str, Any], str]:
    """Deletes Bob's order, and then a second one with pills. Returns the first receipt, and the second transaction."""
    write(server, NO_ITEM)
    older = server.must_write("DELETE FROM ord")
    write(server, "INSERT INTO ord VALUES (1, 1, 'new')", PILLS)
    write(server, "UPDATE ord SET state = 'open'")
    return older, write(server, "DELETE FROM ord")


def test_a_row_from_the_undo_of_an_older_transaction_is_not_known_by_its_values(db: Server) -> None:
    older, later = two_orders_that_end_alike(db)
    back = must_undo(db, older["transaction_id"])["transaction_id"]
    report = must_undo(db, later, skip_conflicts=True)
    assert db.rows(BOUGHT) == [["Bob", None]]
    assert conflicts_in(report) == [("item", 1, "uncertain"), ("ord", 1, "key_taken")]
    trusted = must_undo(db, later, dry_run=True, trust_keys=True)
    assert conflicts_in(trusted) == [("ord", 1, "key_taken")] and trusted["unverified_tables"] == ["ord"]
    must_undo(db, back)
    must_undo(db, later)
    assert db.rows(BOUGHT) == [["Bob", "pills"]]


def test_the_undo_of_an_older_update_keeps_the_row(db: Server) -> None:
    no_bob = write(db, NOBODY)
    write(db, "INSERT INTO cust VALUES (1, 'Eve')")
    write(db, "UPDATE cust SET name = 'Bob'")
    older = write(db, "UPDATE cust SET name = 'Eva'")
    no_eve = write(db, NOBODY)
    must_undo(db, no_bob)
    later = write(db, NOBODY)
    must_undo(db, no_eve)
    must_undo(db, older)
    must_undo(db, later, skip_conflicts=True)
    assert db.rows("SELECT * FROM ord") == []


# An older transaction, and the conflicts of a later one once the older one is undone.
OLDER = {
    "update": (["UPDATE tag SET name = 'c' WHERE id = 1"], []),
    "delete of another row": (["DELETE FROM tag WHERE id = 2"], []),
    "replace with the same values": (["REPLACE INTO tag VALUES (1, 'a')"], []),
    "replace": (["REPLACE INTO tag VALUES (1, 'c')"], [("label", 1, "parent_replaced")]),
    "replace of two": (["REPLACE INTO tag VALUES (1, 'c'), (2, 'd')"], [("label", 1, "uncertain")]),
    "swap": ([f"UPDATE tag SET name = '{name}' WHERE id = {key}" for key, name in ((2, "c"), (1, "b"), (2, "a"))],
             [("label", 1, "uncertain")]),
}


@pytest.mark.parametrize("case", OLDER)
def test_what_the_undo_of_an_older_transaction_leaves_certain(db: Server, case: str) -> None:
    statements, conflicts = OLDER[case]
    write(db, "CREATE TABLE tag (id INT PRIMARY KEY, name UNIQUE)", "INSERT INTO tag VALUES (1, 'a'), (2, 'b')",
          "CREATE TABLE label (id INTEGER PRIMARY KEY, tag_id REFERENCES tag)")
    older = write(db, *statements)
    write(db, "INSERT INTO label VALUES (1, 1)")
    later = write(db, "DELETE FROM label")
    back = must_undo(db, older)["transaction_id"]
    assert conflicts_in(must_undo(db, later, dry_run=True)) == conflicts
    must_undo(db, back)
    assert must_undo(db, later)["changes_total"] == 1


def test_a_row_entered_again_under_an_uncertain_parent_is_uncertain(db: Server) -> None:
    older = write(db, NOBODY)
    write(db, *BOB, PILLS)
    later = write(db, NO_ITEM)
    write(db, NOBODY)
    must_undo(db, older)
    write(db, "DELETE FROM ord")
    write(db, ORDER)
    assert conflicts_in(refusal(db, later)) == [("item", 1, "uncertain")]


@pytest.mark.parametrize(("root", "conflicts"), [("old", []), ("new", [("node", 31, "parent_replaced")])])
@pytest.mark.parametrize("order", ["ASC", "DESC"])
def test_a_distant_ancestor_decides(db: Server, order: str, root: str, conflicts: list[Any]) -> None:
    chain = ("WITH n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < ?) "
             f"INSERT INTO node SELECT i, max(i - 1, 1), iif(i = 1, ?, '') FROM n ORDER BY i {order}")
    write(db, "CREATE TABLE node (id INTEGER PRIMARY KEY, up REFERENCES node, name)", (chain, [31, "old"]))
    leaf = write(db, "DELETE FROM node WHERE id = 31")
    write(db, "DELETE FROM node")
    write(db, (chain, [30, root]))
    assert conflicts_in(must_undo(db, leaf, dry_run=True)) == conflicts


def test_a_grandparent_without_a_history(db: Server) -> None:
    db.put("/v1/history", {"tables": ["ord", "item"]})
    order, item = write(db, "UPDATE ord SET state = 'paid'"), write(db, NO_ITEM)
    write(db, NOBODY)
    write(db, EVE[0], "INSERT INTO ord VALUES (1, 1, 'paid')")
    assert conflicts_in(refusal(db, order)) == [("ord", 1, "uncertain")]
    assert conflicts_in(refusal(db, item)) == [("item", 1, "uncertain")]
    assert must_undo(db, order, trust_keys=True)["unverified_tables"] == ["ord"]


def test_a_renamed_parent_is_named_as_a_cause(db: Server) -> None:
    item = write(db, NO_ITEM)
    write(db, "ALTER TABLE ord RENAME TO away")
    write(db, "ALTER TABLE away RENAME TO ord")
    assert "that it refers to was renamed" in refusal(db, item)["detail"]


def test_a_second_undo_does_not_duplicate_rows_that_have_moved(db: Server) -> None:
    mistake = write(db, NO_ITEM)
    must_undo(db, mistake)
    write(db, "UPDATE item SET id = 2")
    assert conflicts_in(refusal(db, mistake)) == [("item", 1, "changed")]
    write(db, NO_ITEM)
    must_undo(db, mistake)
    assert db.rows("SELECT id, what FROM item") == [[1, "pills"]]
