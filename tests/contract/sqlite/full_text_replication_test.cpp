// Tests that applying an engine's changes makes another engine equal, whatever SQL caused them.
// Every TestEngine has a follower, which is compared at the end.
#include "tests/contract/prepared_batch.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

// Runs each text as its own transaction.
void run_full_text(const std::vector<std::string>& sql) {
  TestEngine engine("sqlite");
  for (const std::string& each : sql) {
    INFO(each);
    engine.apply(Batch{transaction({any_rows(each)})});
  }
  engine.check_follower();
}

TEST_CASE("sqlite: FTS4 merges by itself while it commits") {
  const std::string words =
      "WITH RECURSIVE c(i) AS (VALUES(1) UNION ALL SELECT i + 1 FROM c WHERE i < 3000) INSERT INTO "
      "f SELECT 'word' || i || ' ' || hex(randomblob(300)) FROM c";
  run_full_text({"CREATE VIRTUAL TABLE f USING fts4(t)", "INSERT INTO f (f) VALUES ('automerge=2')",
                 words, words, words, words, "INSERT INTO f (f) VALUES ('optimize')"});
}

TEST_CASE("sqlite: a full-text table makes another table for itself when it is told to merge") {
  run_full_text({"CREATE VIRTUAL TABLE f USING fts3(t)", "INSERT INTO f VALUES ('one')",
                 "ALTER TABLE f RENAME TO g", "INSERT INTO g (g) VALUES ('automerge=2')",
                 "INSERT INTO g VALUES ('two')", "DROP TABLE g"});
  run_full_text({"CREATE VIRTUAL TABLE f USING fts3(t)", "INSERT INTO f (f) VALUES ('automerge=2')",
                 "ALTER TABLE f RENAME TO g", "INSERT INTO g (g) VALUES ('automerge=8')",
                 "DROP TABLE g"});
}

TEST_CASE("sqlite: a full-text table that cannot commit after a savepoint was undone") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE VIRTUAL TABLE f USING fts3(t)"});
  const Transaction inserts = transaction({statement("INSERT INTO f VALUES ('a b c')")});
  const Transaction merges = transaction({statement("INSERT INTO f (f) VALUES ('merge=200,8')"),
                                          statement("INSERT INTO absent VALUES (1)")});
  std::uint64_t index = 100;
  for (int i = 0; i < 20; ++i)
    engine.commit(expect_value(prepare_batch(*engine, {inserts, merges, inserts, merges}, {})),
                  {index++, 1});
  CHECK(engine.value("SELECT count(*) FROM f") == integer(40));
}

TEST_CASE("sqlite: a full-text table that looks for what a failed transaction had made for it") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE VIRTUAL TABLE f USING fts3(t)"});
  const Transaction inserts = transaction({statement("INSERT INTO f VALUES ('a b c')")});
  const Transaction merges = transaction({statement("INSERT INTO f (f) VALUES ('merge=200,8')"),
                                          statement("INSERT INTO absent VALUES (1)")});
  engine.commit(expect_value(prepare_batch(*engine, {merges, inserts}, {})),
                // From here on, the engine uses savepoints.
                {100, 1});
  PreparedBatch prepared = expect_value(prepare_batch(*engine, {inserts, merges, inserts}, {}));
  CHECK(prepared.outcome().transactions[2].has_value());
  CHECK(expect_value(prepared.extend({inserts}, {})));
  engine.commit(std::move(prepared), {101, 1});
  CHECK(engine.value("SELECT count(*) FROM f") == integer(4));
}

TEST_CASE("sqlite: R-Tree, full-text tables of other tables' content, and their commands") {
  run_full_text({"CREATE VIRTUAL TABLE r USING rtree(id, x0, x1, +name)",
                 "INSERT INTO r VALUES (1, 0, 1, 'a'), (2, 5, 6, 'b')",
                 "UPDATE r SET x1 = 9 WHERE id = 1", "DELETE FROM r WHERE id = 2"});
  run_full_text(
      {"CREATE TABLE d (id INTEGER PRIMARY KEY, t)",
       "CREATE VIRTUAL TABLE f USING fts5(t, content=d, content_rowid=id)",
       "CREATE TRIGGER i AFTER INSERT ON d BEGIN INSERT INTO f (rowid, t) VALUES (new.id, new.t); "
       "END",
       "CREATE TRIGGER x AFTER DELETE ON d BEGIN INSERT INTO f (f, rowid, t) VALUES ('delete', "
       "old.id, old.t); END",
       "INSERT INTO d (t) VALUES ('one'), ('two'), ('three')", "DELETE FROM d WHERE id = 2",
       "INSERT INTO f (f) VALUES ('rebuild')", "INSERT INTO f (f, rank) VALUES ('merge', 500)",
       "INSERT INTO f (f) VALUES ('delete-all')", "INSERT INTO f (f) VALUES ('rebuild')"});
}

}  // namespace
}  // namespace quorate::testing
