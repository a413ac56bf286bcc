"""Functions that plain SQLite cannot interrupt stop at the statement's time limit."""

from tests.harness.events import processor_seconds

LIMIT_S = 0.5
WORDS = "a " * 100_000
PHRASES = " ".join(["a"] * 400)
LIST = "[" + "0," * 2_000_000 + "0]"
LAST = "'$[2000000]'"

CASES = {
    "matchinfo of many phrases": f"SELECT matchinfo(four, 's') FROM four WHERE four MATCH '{PHRASES}'",
    "matchinfo of a long format": f"SELECT length(matchinfo(four, '{'y' * 500_000}')) FROM four WHERE four MATCH 'a'",
    "snippet": f"SELECT snippet(four, '', '', '', -1, 64) FROM four WHERE four MATCH '{PHRASES}'",
    "offsets": f"SELECT length(offsets(four)) FROM four WHERE four MATCH '{PHRASES}'",
    "bm25": f"SELECT bm25(five) FROM five WHERE five MATCH '{PHRASES}'",
    "NEAR": f"SELECT count(*) FROM five WHERE five MATCH 'NEAR({PHRASES})'",
    "json_extract": f"SELECT json_extract(a, {', '.join([LAST] * 900)}) FROM list",
    "json_replace": f"SELECT length(jsonb_replace(a, {', '.join([LAST + ', 1'] * 450)})) FROM list",
    "json_remove": f"SELECT length(jsonb_remove(a, {', '.join([LAST] * 900)})) FROM list",
}


def test_they_stop_in_queries_and_in_transactions(make_server):
    server = make_server()
    server.must_write("CREATE VIRTUAL TABLE four USING fts4(a)", ("INSERT INTO four VALUES (?)", [WORDS]),
                      "CREATE VIRTUAL TABLE five USING fts5(a)", ("INSERT INTO five VALUES (?)", [WORDS]),
                      "CREATE TABLE list (a)", ("INSERT INTO list VALUES (jsonb(?))", [LIST]), timeout_ms=50_000)
    assert server.stop() == 0
    server = make_server("--statement-time-ms", int(LIMIT_S * 1000))
    for name, sql in CASES.items():
        for send in (server.query, server.write):
            before = processor_seconds(server)
            response = send(sql, timeout_ms=50_000)
            assert "ran longer than its time limit" in response.text, f"{name}: {response.text[:300]}"
            assert processor_seconds(server) - before < 4 * LIMIT_S, name
    assert server.rows("SELECT hex(matchinfo(four, 's')) FROM four WHERE four MATCH 'a'") == [["01000000"]]
