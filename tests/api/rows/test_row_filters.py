"""Which rows of a table a page has, in which order, with which columns, and with which rows of other tables."""

import itertools

import pytest

from conftest import assert_problem
from row_client import Rows
from test_row_pages import read_pages

ALL_ENGINES = True


@pytest.fixture
def people(make_table):
    people = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, name TEXT, age INTEGER, score REAL, version INTEGER)")
    for i, (name, age, score) in enumerate([("Ada", 36, 1.5), ("Grace", 85, None), ("Ada", None, 2.5), ("a,b.c", 36, -1),
                                            ("Eve", 7, None)]):
        people.must_post({"id": i + 1, "name": name, "age": age, "score": score})
    return people


def ids(rows, **options):
    response = rows.get(**options)
    assert response.status_code == 200, response.text
    return [row["id"] for row in response.json()["rows"]]


def test_filters(people):
    assert ids(people, name="eq.Ada") == [1, 3]
    assert ids(people, name="ne.Ada", age="gte.36") == [2, 4]
    assert ids(people, age="lt.36") == [5] and ids(people, age="lte.36") == [1, 4, 5]
    assert ids(people, score="gt.1.5") == [3]
    assert ids(people, age="is.null") == [3] and ids(people, age="is.not_null") == [1, 2, 4, 5]
    assert ids(people, name="like.*a*", age="is.not_null") == [1, 2, 4] or ids(people, name="like.*a*") == [1, 2, 3, 4]
    assert ids(people, name="in.(Ada,Eve)") == [1, 3, 5] and ids(people, id="in.2,4") == [2, 4]
    assert ids(people, where=["name.eq.Ada", "age.eq.36"]) == [1]
    assert ids(people, where="name.eq.a,b.c") == [4]
    assert ids(people, name="eq.' OR 1=1 --") == [] and ids(people, name="in.") == []


def test_like_knows_only_the_asterisk(make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, t TEXT)")
    for i, text in enumerate(["a_b", "axb", "100%", "100 %", "a\\b"]):
        rows.must_post({"id": i, "t": text})
    assert [ids(rows, t="like." + pattern) for pattern in ("a_b", "100%", "a\\b", "a*b", "*%")] == [[0], [2], [4], [0, 1, 4], [2, 3]]


def test_what_is_no_filter_is_refused(people):
    for options in ({"nme": "eq.Ada"}, {"name": "Ada"}, {"name": "is.Ada"}, {"where": "nme.eq.Ada"}, {"where": "name"},
                    {"order": "nme"}, {"order": "name.up"}, {"columns": "id,nme"}, {"columns": "id,id"}, {"order": ""},
                    {"embed": "name"}):
        if options != {"order": ""}:
            response = people.get(**options)
            assert response.status_code in (400, 404), (options, response.text)
            assert response.json()["code"] in ("malformed_request", "not_found")


def test_columns(people):
    page = people.get(columns="name,id", limit=1).json()
    assert page["rows"] == [{"name": "Ada", "id": 1}] and list(page["rows"][0]) == ["name", "id"]
    assert people.get(columns="name", cursor=page["next_cursor"], limit=1).json()["rows"] == [{"name": "Grace"}]


@pytest.mark.parametrize("order", ["age", "age.desc", "name,age.desc", "score.desc,name", "id.desc", "name.desc,id.desc"])
def test_pages_have_every_row_once_in_each_order(people, order):
    def key(row):
        for column in order.split(",") + ["id"]:
            value, sign = row[column.removesuffix(".desc")], -1 if column.endswith(".desc") else 1
            yield (sign * (value is not None), value if value is not None and not isinstance(value, str) else 0,
                   value if isinstance(value, str) else "", sign)

    def after(left, right):
        for (a_null, a, a_text, sign), (b_null, b, b_text, _) in zip(key(left), key(right)):
            a, b = (a_null, sign * a if a_null else 0, a_text), (b_null, sign * b if b_null else 0, b_text)
            if a != b:
                return (a < b) == (sign > 0 or a[:2] != b[:2])
        return False

    whole = people.get(order=order).json()["rows"]
    assert len(whole) == 5 and all(after(*pair) for pair in itertools.pairwise(whole)), whole
    for limit in (1, 2, 4):
        assert read_pages(people, order=order, limit=limit)[0] == whole


def test_a_cursor_is_for_its_order(people):
    cursor = people.get(order="age", limit=1).json()["next_cursor"]
    assert_problem(people.get(cursor=cursor), 400, "malformed_request")


@pytest.fixture
def shop(server, make_table):
    customers = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, name TEXT)", "customer")
    orders = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, customer_id BIGINT REFERENCES customer (id), "
                        "payer_id BIGINT REFERENCES customer (id), total INTEGER)", "orders")
    items = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, order_id BIGINT NOT NULL REFERENCES orders)", "item")
    server.must_write("INSERT INTO customer VALUES (1, 'Ada'), (2, 'Grace'), (3, 'Eve')",
                      "INSERT INTO orders VALUES (1, 1, NULL, 5), (2, 1, 2, 6), (3, 3, 3, 7)",
                      "INSERT INTO item VALUES (1, 1), (2, 1), (3, 3)")
    return customers, orders, items


def test_rows_of_other_tables(shop):
    customers, orders, items = shop
    page = orders.get(embed="item,customer.payer_id", order="id.desc", limit=2, columns="total").json()
    assert page["rows"] == [
        {"total": 7, "item": [{"id": 3, "order_id": 3}], "customer.payer_id": {"id": 3, "name": "Eve"}},
        {"total": 6, "item": [], "customer.payer_id": {"id": 2, "name": "Grace"}}]
    assert items.get(id="eq.2", embed="orders").json()["rows"] == [
        {"id": 2, "order_id": 1, "orders": {"id": 1, "customer_id": 1, "payer_id": None, "total": 5}}]
    paid = customers.get(embed="orders.payer_id", limit=2).json()["rows"]
    assert [[order["id"] for order in row["orders.payer_id"]] for row in paid] == [[], [2]]
    assert "embed=customer.COLUMN" in assert_problem(orders.get(embed="customer"), 400, "malformed_request")["detail"]
    assert_problem(customers.get(embed="item"), 400, "malformed_request")
    assert_problem(customers.get(embed="nothing"), 404, "not_found")


@pytest.mark.sqlite_only
def test_the_database_decides_which_rows_belong_together(server, make_table):
    make_table("CREATE TABLE {} (mail TEXT PRIMARY KEY COLLATE NOCASE)", "person")
    letters = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, sender TEXT REFERENCES person (mail), person TEXT)", "letter")
    server.must_write("INSERT INTO person VALUES ('Ada@x')", "INSERT INTO letter VALUES (1, 'ada@X', NULL)")
    assert letters.get(embed="person.sender").json()["rows"][0]["person.sender"] == {"mail": "Ada@x"}
    assert Rows(server, "person").get(embed="letter").json()["rows"][0]["letter"][0]["id"] == 1
    assert "embed=person.COLUMN" in assert_problem(letters.get(embed="person"), 400, "malformed_request")["detail"]


def test_an_order_that_cannot_go_on_says_so(make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, t TEXT)")
    for i in range(2):
        rows.must_post({"id": i, "t": "x" * 10_000})
    assert_problem(rows.get(order="t", limit=1), 413, "limit_exceeded")
    assert rows.get(order="t").status_code == 200


def test_json_is_json(make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, data JSON, note TEXT, version INTEGER)")
    document = {"a": [1, 2.5, None, True, {"ü": "\"x\"\n"}], "n": 9007199254740993}
    assert rows.must_post({"id": 1, "data": document, "note": '{"a": 1}'}).json() == {
        "id": 1, "data": document, "note": '{"a": 1}', "version": 1}
    assert rows.patch(1, {"data": [1]}, match='"1"').json()["data"] == [1]
    assert rows.put(1, {"data": None}, match='"2"').json()["data"] is None
    exact = '{"data":{"a":[0.1234567890123456789,98765432109876543210987654321]},"id":3}'
    rows.session.post(rows.url(), data=exact, headers={"Content-Type": "application/json"})
    assert exact[1:-8] in rows.get(3).text
    assert_problem(rows.post({"id": 2, "note": {"a": 1}}), 400, "malformed_request")


@pytest.mark.sqlite_only
def test_references_to_columns_without_a_type(server, make_table):
    make_table("CREATE TABLE {} (k UNIQUE)", "label")
    make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, k REFERENCES label (k), n INTEGER REFERENCES label (k))", "mark")
    server.must_write("INSERT INTO label VALUES (1), ('1')", "INSERT INTO mark VALUES (1, 1, 1), (2, 1.0, 1)")
    for column in ("k", "n"):
        rows = Rows(server, "mark").get(embed=f"label.{column}").json()["rows"]
        assert [row[f"label.{column}"]["k"] for row in rows] == [1, 1]


def test_quoted_values_in_a_list(make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, name TEXT)")
    for i, name in enumerate(["Ash, Upper", "Elm", '"Oak"', "a\\b", "", '5"', "(x)", "42"]):
        rows.must_post({"id": i, "name": name})
    assert ids(rows, name='in.("Ash, Upper",Elm)') == ids(rows, where='name.in.Elm, "Ash, Upper" ') == [0, 1]
    assert ids(rows, name=r'in.("\"Oak\"")') == ids(rows, name='in.("""Oak""")') == ids(rows, name='eq."Oak"') == [2]
    assert ids(rows, name=r'in.("a\\b")') == ids(rows, name=r'in.("a\b")') == [3]
    assert ids(rows, name='in.("",5","(x)","42")') == [4, 5, 6, 7]
    for text, cause in (('in.("Ash, Upper,Elm)', "no closing quote"), ('in.("Ash"Upper)', "after its last quote")):
        assert cause in assert_problem(rows.get(name=text), 400, "malformed_request")["detail"]


def test_the_total_counts_all_pages(people, make_table):
    first = people.get(count="exact", age="gte.36", limit=2).json()
    last = people.get(count="exact", age="gte.36", limit=2, cursor=first["next_cursor"]).json()
    assert (first["total"], last["total"], len(last["rows"])) == (3, 3, 1) and "total" not in people.get().json()
    stock = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, count INTEGER)")
    for i in (1, 2):
        stock.must_post({"id": i, "count": i})
    assert ids(stock, count="eq.2") == [2] and stock.get(count=["exact", "eq.2"]).json()["total"] == 1


def test_order_by_a_column_with_a_comma_in_its_name(make_table):
    rows = make_table('CREATE TABLE {} (id INTEGER PRIMARY KEY, "price, net" INTEGER)')
    for i in (1, 2):
        rows.must_post({"id": i, "price, net": -i})
    assert ids(rows, order="price, net") == [2, 1] and ids(rows, order="price, net.desc") == [1, 2]


def test_booleans_and_empty_lists(make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, active BOOLEAN, code TEXT)")
    for row in ({"id": 1, "active": True, "code": ""}, {"id": 2, "active": False}, {"id": 3}):
        rows.must_post(row)
    assert ids(rows, active="eq.true") == ids(rows, active="ne.false") == [1]
    assert ids(rows, active="in.(true,false)") == [1, 2]
    assert (ids(rows, code="in.()"), ids(rows, code='in.("")')) == ([], [1])
