"""Floats as parameters, and parameters of statements that are neither queries nor changes of rows."""

import pathlib
from collections.abc import Iterator

import pytest
from conftest import PostgresServer


@pytest.fixture(scope="module")
def database(tmp_path_factory: pytest.TempPathFactory) -> Iterator[PostgresServer]:
    folder: pathlib.Path = tmp_path_factory.mktemp("parameters")
    server = PostgresServer(folder).start()
    yield server
    assert server.stop() == 0


@pytest.mark.parametrize("number", [0, 99999, 100000, -3000000, 10**15, 9 * 10**18])
def test_a_whole_float_is_an_integer_and_has_its_text(database: PostgresServer, number: int) -> None:
    assert database.rows("SELECT ?::bigint, ?::text", [float(number)] * 2) == [[number, str(number)]]


@pytest.mark.parametrize(
    "number, text", [(0.0001, "0.0001"), (-1.2345678901234567e-6, "-0.0000012345678901234567"), (1e300, "1e+300")]
)
def test_only_extreme_floats_have_an_exponent(database: PostgresServer, number: float, text: str) -> None:
    assert database.rows("SELECT ?::float8, ?::text", [number] * 2) == [[number, text]]


def test_floats_are_copied_in_the_same_form(database: PostgresServer) -> None:
    database.must_write("CREATE TABLE copied (whole integer, words text)")
    database.must_write({"sql": "INSERT INTO copied VALUES (?, ?)", "params_batch": [[1e5, 1e5]] * 200})
    assert database.rows("SELECT DISTINCT * FROM copied") == [[100000, "100000"]]


def test_a_procedure_takes_parameters(database: PostgresServer) -> None:
    database.must_write(
        "CREATE TABLE called (value integer)",
        "CREATE PROCEDURE keep(INOUT integer) LANGUAGE sql AS 'INSERT INTO called VALUES ($1) RETURNING value + 1'",
    )
    assert database.must_write(("CALL keep(?)", [1]))["results"][0]["rows"] == [[2]]
    database.must_write(
        ("call keep(:value)", {"value": 2}),
        ("CALL keep($1)", [3]),
        {"sql": "CALL keep(?)", "params_batch": [[4], [5]]},
        # Without parameters, it is the operator.
        """CALL keep(('{"a": 1}'::jsonb ? 'a')::integer + 5)""",
    )
    assert database.rows("SELECT value FROM called ORDER BY 1") == [[1], [2], [3], [4], [5], [6]]


def test_a_table_is_created_from_a_query_with_parameters(database: PostgresServer) -> None:
    database.must_write(("CREATE UNLOGGED TABLE made AS SELECT ?::integer AS value", [7]))
    assert database.rows("SELECT value FROM made") == [[7]]
