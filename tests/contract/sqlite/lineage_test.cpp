// Tests what a copy derives from its history about tables that are renamed and dropped.
#include "core/commands/command.hpp"
#include "core/history/table_lineage.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

// As the server gets them.
HistorySettings settings_of_page(ReplicatedEngine& engine) {
  const auto reader = expect_value(engine.open_reader());
  return expect_value(history_page_in(to_rows(expect_value(reader->read_history({}))))).settings;
}

// Returns the present name of the table that had this one, or "" if it has ended.
std::string present_name(const HistorySettings& settings, const char* name, std::uint64_t index) {
  const HistoryTable table{.name = name};
  const TableLineage::Present present = settings.lineage->find(table, index);
  return std::string(present.fate == TableLineage::Fate::exists ? present.name : "");
}

TEST_CASE("sqlite: the lineage changes with moves only, and a snapshot leads to the same") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE a (v)", "CREATE TABLE b (v)"});
  engine.apply(Batch{command_transaction(SettingsCommand{{.tables = {{"a", 0}, {"b", 0}}}})});
  const std::uint64_t index = engine->get_version().index;
  engine.apply({"ALTER TABLE a RENAME TO unrecorded", "DROP TABLE b", "CREATE TABLE b (v)"});
  const HistorySettings before = settings_of_page(*engine);
  engine.apply({"INSERT INTO b VALUES (1)"});
  // Subscribers are woken whenever these differ.
  CHECK(settings_of_page(*engine) == before);
  engine.apply({"ALTER TABLE unrecorded RENAME TO c"});
  const HistorySettings after = settings_of_page(*engine);
  CHECK(after != before);
  CHECK(present_name(after, "a", index) == "c");
  CHECK(present_name(after, "b", index).empty());
  CHECK(present_name(after, "b", index + 2) == "b");

  const std::filesystem::path file = engine.directory() / "file";
  expect_value(engine->snapshot(file));
  TestEngine other("sqlite", "n2");
  other.detach_follower();
  expect_ok(other->restore(file));
  CHECK(settings_of_page(*other) == after);
}

TEST_CASE("sqlite: a record whose move has expired is of no table") {
  HistoryBlockWriter block;
  block.move({.from = "a", .to = "secret", .is_recorded = true});
  TableLineage lineage;
  REQUIRE(lineage.follow(10, block.take()));
  const HistoryTable table{.name = "a"};
  CHECK_FALSE(lineage.forget(9));
  CHECK(lineage.find(table, 10).name == "secret");
  CHECK(lineage.forget(10));
  CHECK(lineage.find(table, 10).fate == TableLineage::Fate::ended);
  CHECK(lineage.find(table, 11).name == "a");
}

}  // namespace
}  // namespace quorate::testing
