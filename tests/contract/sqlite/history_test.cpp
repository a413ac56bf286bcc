// Tests what the history of rows records, and that every copy keeps the same.
#include <SQLiteCpp/Database.h>

#include <chrono>

#include "core/commands/command.hpp"
#include "core/data/write_lock_steps.hpp"
#include "engines/registry.hpp"
#include "tests/contract/sqlite/history_mirror.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

using Lines = std::vector<std::string>;
constexpr std::size_t kAllHistory = 1'000'000'000;

HistoryPage history_of(ReplicatedEngine& engine, const HistoryQuery& query) {
  return expect_value(expect_value(engine.open_reader())->read_history(query));
}

// Returns a line for each record, with the first value of a row. It must be an integer.
Lines records_after(ReplicatedEngine& engine, std::uint64_t index) {
  using Record = HistoryBlockReader::Record;
  Lines lines;
  const HistoryQuery query{.from = HistoryPlace::after(index), .max_bytes = kAllHistory};
  for (const HistoryBlock& block : history_of(engine, query).blocks) {
    HistoryBlockReader reader(block.bytes);
    for (Record record = reader.next(); record != Record::end; record = reader.next()) {
      REQUIRE(record != Record::malformed);
      if (record == Record::restore) lines.emplace_back("restore");
      if (record == Record::definition)
        lines.push_back("define " + std::string(reader.table_name()));
      if (record != Record::row) continue;
      const RowImage& row = reader.after().empty() ? reader.before() : reader.after();
      lines.push_back(std::string(to_string(reader.operation())) + " " + reader.table()->name +
                      " " + std::to_string(std::get<std::int64_t>(row.front())));
    }
  }
  return lines;
}

Transaction together(const Lines& sql) {
  std::vector<Statement> statements;
  for (const std::string& each : sql) statements.push_back(any_rows(each));
  return transaction(std::move(statements));
}

// Commits a batch whose transactions may fail, and returns what it has recorded.
Lines recorded_by(TestEngine& engine, const Batch& batch, std::int64_t clock_us = 0) {
  const std::uint64_t index = engine->get_version().index;
  engine.commit(expect_value(prepare_batch(*engine, batch, {})), {index + 1, 1},
                {.clock_us = clock_us});
  return records_after(*engine, index);
}

void switch_history_on(TestEngine& engine, const HistorySettings& settings = {.all_since = 0}) {
  engine.apply({"CREATE TABLE t (a INTEGER PRIMARY KEY, b UNIQUE)"});
  engine.apply(Batch{command_transaction(SettingsCommand{settings})});
}

TEST_CASE("sqlite: the history has the rows of triggers, cascades and REPLACE") {
  TestEngine engine(either_sqlite());
  switch_history_on(engine);
  engine.apply({"CREATE TABLE child (a REFERENCES t ON DELETE CASCADE)", "CREATE TABLE audit (a)",
                "CREATE TRIGGER note AFTER DELETE ON child BEGIN INSERT INTO audit VALUES (7); END",
                "INSERT INTO t VALUES (1, 'x')", "INSERT INTO child VALUES (1)"});
  CHECK(recorded_by(engine, batch({"REPLACE INTO t VALUES (2, 'x')"})) ==
        Lines{"delete t 1", "delete child 1", "insert audit 7", "insert t 2"});
  CHECK(recorded_by(engine, batch({"UPDATE t SET b = b"})).empty());
  CHECK(recorded_by(engine, batch({"DELETE FROM t"})) == Lines{"delete t 2"});
}

TEST_CASE("sqlite: the history has nothing that was rolled back") {
  TestEngine engine(either_sqlite());
  switch_history_on(engine);
  const Batch mixed{
      together({"INSERT INTO t VALUES (1, 1)"}),
      together({"INSERT OR FAIL INTO t VALUES (2, 2), (3, 1)"}),
      together({"INSERT OR ROLLBACK INTO t VALUES (4, 4), (5, 1)"}),
      together({"SAVEPOINT a", "INSERT INTO t VALUES (6, 6)", "SAVEPOINT \"B\"",
                "INSERT INTO t VALUES (7, 7)", "SAVEPOINT b", "RELEASE b", "ALTER TABLE t ADD c",
                "ROLLBACK TRANSACTION TO SAVEPOINT b", "INSERT INTO t VALUES (8, 8)",
                "ROLLBACK TO [b];", "INSERT INTO t VALUES (9, 9)", "RELEASE a"})};
  CHECK(recorded_by(engine, mixed) == Lines{"insert t 1", "insert t 6", "insert t 9"});

  expect_value(prepare_batch(
      *engine, {command_transaction(SettingsCommand{}), together({"DELETE FROM t"})}, {}));
  CHECK(recorded_by(engine, batch({"DELETE FROM t WHERE a = 1"})) == Lines{"delete t 1"});
}

TEST_CASE("sqlite: the history has no step of an open transaction that has failed") {
  TestEngine engine(either_sqlite());
  switch_history_on(engine);
  engine.detach_follower();
  const std::uint64_t index = engine->get_version().index;
  bool is_first = true;
  for (const Lines& sql : std::vector<Lines>{{"INSERT INTO t VALUES (1, 1)"},
                                             {"INSERT INTO t VALUES (2, 2)", "SELECT missing"},
                                             {"INSERT INTO t VALUES (3, 3)"},
                                             {}}) {
    Transaction step = together(sql);
    step.lock = LockStep::opening(7);
    for (Statement& each : step.statements) each.repetition = Repetition{.clock_ms = 1, .seed = 1};
    if (!std::exchange(is_first, false)) step.lock = LockStep::continuation(7, {});
    expect_value(engine->prepare_step(step, {}));
  }
  engine.commit({});
  CHECK(records_after(*engine, index) == Lines{"insert t 1", "insert t 3"});
}

TEST_CASE("sqlite: only listed tables have a history, and it belongs to their names") {
  TestEngine engine(either_sqlite());
  switch_history_on(engine, {.tables = {{"T", 0}}});
  CHECK(engine.failure(command_transaction(SettingsCommand{{.tables = {{"nowhere", 0}}}})).code ==
        ErrorCode::not_found);
  const Transaction rebuild =
      together({"CREATE TABLE next (a, b, c)", "INSERT INTO next VALUES (1, 1, 1)", "DROP TABLE t",
                "ALTER TABLE next RENAME TO t", "INSERT INTO t VALUES (2, 2, 2)"});
  CHECK(recorded_by(engine, {rebuild}) == Lines{"define t", "define t", "insert t 2"});
  CHECK(recorded_by(engine, batch({"CREATE INDEX by_c ON t (c)"})).empty());
  CHECK(recorded_by(engine, batch({"VACUUM"})) == Lines{"define t"});
}

TEST_CASE("sqlite: a large transaction is recorded whole, and the mirror notices a missing row") {
  TestEngine engine("sqlite");
  switch_history_on(engine);
  HistoryMirror mirror;
  const auto reader = expect_value(engine->open_reader());
  mirror.follow(*reader);
  const HistoryMirror empty = mirror;
  const std::string fill =
      "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 3000) "
      "INSERT INTO t SELECT i, randomblob(4000) FROM n";
  engine.apply(Batch{together({"SAVEPOINT s", fill, "ROLLBACK TO s", fill, "RELEASE s"})});
  mirror.follow(*reader);
  CHECK(mirror.changes() == 3'000);
  mirror.check_present(*reader);
  CHECK(empty.check_past(*reader) == 1);

  engine.apply(
      Batch{command_transaction(SettingsCommand{}), together({"DELETE FROM t WHERE a = 5"})});
  mirror.follow(*reader);
  CHECK_THROWS_AS(mirror.check_present(*reader), std::runtime_error);
}

TEST_CASE("sqlite: the history expires by size and by age, in whole entries") {
  constexpr std::int64_t kSecond = 1'000'000;
  TestEngine engine(either_sqlite());
  switch_history_on(engine, {.all_since = 0, .keep_seconds = 100, .keep_bytes = 10'000});
  const std::uint64_t first = engine->get_version().index + 1;
  for (std::int64_t i = 1; i <= 30; ++i)
    recorded_by(engine, batch({"INSERT INTO t (b) VALUES (randomblob(1000))"}), i * kSecond);
  const HistoryPage page = history_of(*engine, {.time_us = 28 * kSecond + 1});
  CHECK(page.stored_bytes > 8'000);
  CHECK(page.stored_bytes < 10'500);
  CHECK(records_after(*engine, 0).size() == page.through - page.oldest);
  CHECK(page.index_at_time == first + 27);
  CHECK(history_of(*engine, {.time_us = kSecond}).index_at_time < page.oldest);

  recorded_by(engine, {}, 128 * kSecond + 1);
  CHECK(records_after(*engine, 0) == Lines{"insert t 29", "insert t 30"});
  CHECK(history_of(*engine, {}).oldest == first + 27);
}

TEST_CASE("sqlite: without writes, the engine asks for a batch that lets the history expire") {
  TestEngine engine(either_sqlite());
  switch_history_on(engine);
  recorded_by(engine, batch({"INSERT INTO t VALUES (1, 1)"}), 1);
  REQUIRE(engine->needs_batch());
  PreparedBatch empty = expect_value(prepare_batch(*engine, {transaction({})}, {}));
  CHECK_FALSE(take_changes(empty).front().empty());
  engine->drop_draft();
  recorded_by(engine, {}, 1'000'000'000'000'000);
  CHECK_FALSE(engine->needs_batch());
}

TEST_CASE("sqlite: history that the disk has changed is neither read nor passed on") {
  TestEngine engine(either_sqlite());
  engine.detach_follower();
  switch_history_on(engine);
  engine.apply({"INSERT INTO t VALUES (1, 'abc')"});
  SQLite::Database(engine.file().string() + "-state", SQLite::OPEN_READWRITE)
      .exec("UPDATE history SET block = block || x'43' WHERE length(block) > 0");
  const auto reader = expect_value(engine->open_reader());
  CHECK(reader->read_history({.max_bytes = kAllHistory}).error().code == ErrorCode::quarantined);
  CHECK(engine->snapshot(engine.directory() / "snapshot").error().code == ErrorCode::quarantined);
}

TEST_CASE("sqlite: snapshots carry the history, and it goes on across a restore") {
  const std::string kind = either_sqlite();
  TestEngine engine(kind);
  switch_history_on(engine);
  engine.apply(Batch{command_transaction(NoteCommand{"key", "value"}),
                     together({"INSERT INTO t VALUES (1, 1)"})});
  const std::filesystem::path file = engine.directory() / "file";
  expect_value(engine->snapshot(file));
  TestEngine other(kind, "n2");
  other.detach_follower();
  expect_ok(other->restore(file));
  CHECK(other.content() == engine.content());

  const std::filesystem::path base = engine.directory() / "base";
  expect_value(engine->backup(base));
  expect_ok(other->accept(base));
  ClusterMeta meta = expect_value(other->read_meta()).value_or(ClusterMeta());
  meta.applied.index += 5;
  expect_ok(other->make_snapshot_of(base, meta, {}));
  expect_ok(other->restore(base));
  other.apply({"DELETE FROM t"});
  CHECK(records_after(*other, 0) == Lines{"insert t 1", "restore", "delete t 1"});
  CHECK(history_of(*other, {.wants_notes = true}).notes.at("key") == "value");
}

TEST_CASE("plain: changed content that is trusted is told of at once, and beyond a gap") {
  TestEngine engine(kPlainSqlite);
  engine.detach_follower();
  // An older history would need a batch in order to expire.
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  expect_ok(engine->commit_at({1, 1}, {.clock_us = now / std::chrono::microseconds(1)}));
  switch_history_on(engine);
  CHECK_FALSE(engine->needs_batch());
  SQLite::Database(engine.file().string(), SQLite::OPEN_READWRITE)
      .exec("INSERT INTO t VALUES (1, 1)");
  expect_ok(engine->trust_content());
  const std::filesystem::path file = engine.directory() / "file";
  expect_value(engine->snapshot(file));
  TestEngine other(kPlainSqlite, "n2");
  other.detach_follower();
  expect_ok(other->restore(file));
  CHECK(other->needs_batch());

  PreparedBatch empty = expect_value(prepare_batch(*engine, Batch{transaction({})}, {}));
  const std::vector<std::string> changes = take_changes(empty);
  CHECK_FALSE(changes.at(0).empty());
  for (TestEngine* copy : {&engine, &other}) {
    apply_changes(**copy, changes, {50, 2});
    CHECK(records_after(**copy, 49) == Lines{"restore"});
    CHECK_FALSE((*copy)->needs_batch());
    expect_ok((*copy)->commit_at({60, 2}));
    CHECK(records_after(**copy, 50).empty());
  }
  CHECK(other.content() == engine.content());
}

TEST_CASE("sqlite: after a power cut, the history takes each entry once, whichever file has it") {
  const std::string kind = either_sqlite();
  namespace fs = std::filesystem;
  TestEngine engine(kind);
  engine.detach_follower();
  switch_history_on(engine);
  expect_value(engine->flush());
  const std::uint64_t index = engine->get_version().index;
  const auto copy = [&engine](const std::string& name, const std::string& suffix) {
    for (const std::string& file : {suffix, suffix + "-wal"})
      fs::copy_file(engine.file().string() + file, engine.directory() / (name + file));
  };
  copy("old_state", "-state");
  copy("old_file", "");
  PreparedBatch prepared =
      expect_value(prepare_batch(*engine, batch({"INSERT INTO t VALUES (1, 1)"}), {}));
  const std::vector<std::string> parts = take_changes(prepared, 10);
  apply_changes(*engine, parts, {index + 1, 1});
  copy("old_state", "");
  copy("old_file", "-state");
  for (const char* name : {"old_state", "old_file"}) {
    CAPTURE(name);
    const auto cut = expect_value(open_test_engine(kind, engine.directory() / name));
    REQUIRE(cut->missing_entries().last == index + 1);
    apply_changes(*cut, parts, {index + 1, 1});
    CHECK(records_after(*cut, index) == Lines{"insert t 1"});
  }
}

}  // namespace
}  // namespace quorate::testing
