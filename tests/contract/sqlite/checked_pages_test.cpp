// Tests that pages are checked against the commit that their reader sees.
#include "base/files/file.hpp"
#include "engines/sqlite/pages/checks/page_ledger.hpp"
#include "engines/sqlite/pages/layout/page_stamp.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

TEST_CASE("sqlite: a ledger accepts a page as it has been since the transaction began") {
  pages::PageLedger ledger;
  pages::PageLedger::Reader early(ledger);
  pages::PageLedger::Reader late(ledger);
  const auto commit = [&ledger](PageNumber page, std::uint64_t checksum) {
    ledger.expect(page, checksum);
    ledger.settle();
  };
  commit(2, 10);
  commit(2, 11);
  early.begin();
  // Enough for the table to grow, and for changes to be dropped.
  for (PageNumber page = 3; page < 5'000; ++page) commit(page, page);
  commit(2, 12);
  ledger.expect(2, 13);
  late.begin();
  CHECK(early.accepts(2, 11));
  CHECK_FALSE(early.accepts(2, 10));
  CHECK(late.accepts(2, 12));
  CHECK(late.accepts(2, 13));
  CHECK_FALSE(late.accepts(2, 11));
  CHECK_FALSE(late.accepts(3, 4));
  ledger.undo();
  late.begin();
  CHECK(late.accepts(2, 12));
  CHECK_FALSE(late.accepts(2, 13));
}

TEST_CASE("sqlite: a stamp finds any flipped bit, and another page's content") {
  std::string page(512, 'x');
  pages::stamp_page(7, page);
  REQUIRE(pages::check_stamp(7, page));
  CHECK_FALSE(pages::check_stamp(8, page));
  for (std::size_t at = 0; at < page.size() - pages::kStampBytes / 2; ++at) {
    std::string flipped = page;
    flipped[at] = static_cast<char>(flipped[at] ^ (1 << at % 8));
    REQUIRE_FALSE(pages::check_stamp(7, flipped));
    if (at % 50 != 0) continue;
    pages::mend_flipped_bit(7, flipped);
    CHECK(flipped == page);
  }
}

TEST_CASE("sqlite: a pinned reader's pages stay right while they are overwritten and moved") {
  TestEngine engine(either_sqlite());
  engine.apply({"CREATE TABLE gone AS SELECT zeroblob(50000)", "CREATE TABLE t (a, b)",
                "INSERT INTO t VALUES (1, zeroblob(50000))"});
  const auto reader = expect_value(engine->open_reader());
  expect_value(reader->pin());
  for (int i = 0; i < 100; ++i) engine.apply({"UPDATE t SET a = a + 1, b = randomblob(50000)"});
  engine.apply({"DROP TABLE gone"});
  const Query sum{.sql = "SELECT a + (b = zeroblob(50000)) FROM t"};
  CHECK(expect_value(reader->query(sum)).rows == std::vector<Row>{{integer(2)}});
  reader->unpin();
  CHECK(expect_value(reader->query(sum)).rows == std::vector<Row>{{integer(101)}});
}

// SQLite then writes pages into the log before the commit, and replaces and reads them there.
TEST_CASE("sqlite: a state takes a transaction that is larger than its cache, and survives") {
  TestEngine engine("sqlite");
  engine.detach_follower();
  MetaChange change{.clock_us = 1};
  for (int i = 0; i < 24'000; ++i)
    change.outcomes.push_back({std::to_string(i * 7919 % 24'001), 1'000, std::string(900, 'o')});
  expect_ok(engine->commit_at({1, 1}, change));
  const std::filesystem::path copy = engine.directory() / "copy.db";
  for (const char* suffix : {"", "-wal", "-state", "-state-wal"})
    std::filesystem::copy_file(with_suffix(engine.file(), suffix), with_suffix(copy, suffix));
  const auto opened = expect_value(open_engine("sqlite", {.uri = copy.string()}));
  expect_ok(opened->commit_at({1, 1}, {.clock_us = 1}));
  CHECK(expect_value(expect_value(opened->open_content_reader())->content_digest()) ==
        engine.content());
  CHECK(engine.content().tables.at("_cluster_keys").rows == 24'000);
}

}  // namespace
}  // namespace quorate::testing
