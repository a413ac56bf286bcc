#include "server/backup/writing/unfinished_writes.hpp"

#include <doctest/doctest.h>

#include "core/wire/batch_codec.hpp"
#include "server/backup/format/content_chain.hpp"

namespace quorate {
namespace {

constexpr DatabaseId kShop = 7;
constexpr DatabaseId kBlog = 9;

struct FollowedLog {
  Entry add(DatabaseId database, EntryKind kind, std::string payload) {
    Entry entry{.index = writes.end() + 1,
                .term = term,
                .kind = kind,
                .payload = std::make_shared<const std::string>(std::move(payload)),
                .database = database};
    REQUIRE(writes.take({&entry, 1}, 0));
    return entry;
  }
  Entry part(DatabaseId database, std::uint32_t number, bool is_last) {
    return add(
        database, EntryKind::batch,
        encode(BatchRecord{.id = {}, .part = number, .is_last = is_last, .changes = "pages"}));
  }
  Entry chunk(DatabaseId database, std::uint64_t offset) {
    return add(database, EntryKind::restore,
               encode(RestoreRecord{.offset = offset, .bytes = "x"}, 0));
  }

  UnfinishedWrites writes;
  Term term = 1;
};

TEST_CASE("backup: the needed log moves on while the batches of two databases always overlap") {
  FollowedLog log;
  log.part(kShop, 0, false);
  for (int round = 0; round < 3; ++round) {
    const Index blog = log.part(kBlog, 0, false).index;
    log.part(kShop, 1, true);
    CHECK(log.writes.all_after() == blog - 1);
    const Index shop = log.part(kShop, 0, false).index;
    log.part(kBlog, 1, true);
    CHECK(log.writes.all_after() == shop - 1);
    CHECK(log.writes.all_after(kMainDatabase) == log.writes.end());
  }
  CHECK(log.writes.take_losses().empty());
}

TEST_CASE("backup: a new term ends batches, but the chunks of a restore stay needed") {
  FollowedLog log;
  log.part(kShop, 0, false);
  const Index first = log.chunk(kBlog, 0).index;
  ++log.term;
  log.add(kMainDatabase, EntryKind::noop, "");
  log.part(kBlog, 0, true);
  log.chunk(kBlog, 1);
  CHECK(log.writes.all_after() == first - 1);
  log.writes.forget_abandoned(2L * 3'600'000);
  CHECK(log.writes.all_after() == log.writes.end());
  log.add(kBlog, EntryKind::restore, encode(RestoreRecord{.end = RestoreEnd{.is_base = true}}, 0));
  CHECK(log.writes.take_losses().contains(kBlog));
}

TEST_CASE("backup: a batch that began before the backup's log asks for a snapshot") {
  FollowedLog log;
  log.writes.resume_at(40);
  log.part(kShop, 3, false);
  CHECK(log.writes.take_losses().empty());
  log.part(kShop, 4, true);
  CHECK(log.writes.take_losses().contains(kShop));
}

TEST_CASE("backup: the digest of main ignores other databases, and needs a whole batch") {
  FollowedLog log;
  const Entry first = log.part(kMainDatabase, 0, false);
  const Entry other = log.part(kShop, 0, true);
  const Entry last = log.part(kMainDatabase, 1, true);
  const auto digest_after = [](const std::vector<Entry>& entries) {
    ContentChain chain;
    chain.begin_at(0, {});
    for (const Entry& entry : entries) REQUIRE(chain.take(entry));
    return chain.digest();
  };
  const std::optional<Digest> alone = digest_after({first, last});
  REQUIRE(alone.has_value());
  CHECK((digest_after({first, other, last}) == alone));
  CHECK_FALSE(digest_after({other, last}).has_value());
}

}  // namespace
}  // namespace quorate
