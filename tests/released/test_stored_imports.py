"""A cluster that release 0.3 has created imports values as a new cluster does."""

import pytest

LONG, POSTCODE = "12345678901234567891", "01067"


@pytest.mark.parametrize("fixture", ["de06dacc/embedded_stopped", "9742d606/history_from_0_3_stopped"])
def test_an_import_neither_rounds_nor_shortens(unpack, fixture):
    cluster = unpack(fixture)
    cluster.start()
    cluster.wait_settled()
    server = cluster.first()
    file = cluster.directory / "values.csv"

    file.write_text(f"number,postcode\n{LONG},{POSTCODE}\n")
    cluster.run("sql", f".import {file.name} created")
    assert server.rows("SELECT * FROM created") == [[LONG, POSTCODE]]

    server.write("CREATE TABLE typed (number INTEGER, postcode STRING)")
    for column, value in (("number", LONG), ("postcode", POSTCODE)):
        for media_type, data in (("text/csv", f"{column}\n{value}\n"),
                                 ("application/x-ndjson", f'{{"{column}": "{value}"}}\n')):
            response = server.request("POST", "/v1/ingest?table=typed", {"Content-Type": media_type}, data=data)
            assert server.rows("SELECT * FROM typed") == [], data
            assert response.status_code == 400 and "conversions=accept" in response.json()["detail"], response.text
