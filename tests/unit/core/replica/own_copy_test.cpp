// Tests what a node does about damage and faults that it finds in its own copy.
#include <doctest/doctest.h>

#include "core/wire/chunk_blocks.hpp"
#include "engines/memory/memory_reader.hpp"
#include "tests/unit/core/node/lone_node.hpp"

namespace quorate {
namespace {

struct Condition {
  bool is_damaged = false;
  std::uint64_t faults = 0;
  bool reindex_helps = true;
  int reindexed = 0;
};

class AilingReader final : public MemoryReader {
 public:
  AilingReader(std::shared_ptr<const MemoryDisk> disk, const Condition& condition)
      : MemoryReader(std::move(disk)), condition_(condition) {}

  Result<ContentDigest> content_digest() override {
    if (condition_.is_damaged) return fail(ErrorCode::corrupt, "Page 7 is wrong.");
    ContentDigest digest;
    if (condition_.faults != 0) digest.tables[std::string(kFaults)].rows = condition_.faults;
    return digest;
  }

 private:
  const Condition& condition_;
};

class AilingEngine final : public MemoryEngine {
 public:
  AilingEngine(const std::shared_ptr<MemoryDisk>& disk, Condition& condition)
      : MemoryEngine(disk), content_(disk), condition_(condition) {}

  Result<std::unique_ptr<ContentReader>> open_content_reader() override {
    return std::make_unique<AilingReader>(content_, condition_);
  }
  Result<BatchOutcome> prepare(const Batch& batch, const PrepareLimits& limits) override {
    Batch known = batch;
    for (Transaction& transaction : known) {
      if (transaction.statements.empty() || transaction.statements[0].sql != "REINDEX") continue;
      if (condition_.reindex_helps) condition_.faults = 0;
      transaction.statements[0].sql =
          "CREATE TABLE t" + std::to_string(++condition_.reindexed) + " (id INTEGER PRIMARY KEY)";
    }
    return MemoryEngine::prepare(known, limits);
  }
  std::string guess_snapshot(std::uint64_t, std::size_t) const override { return "guess"; }

 private:
  std::shared_ptr<MemoryDisk> content_;
  Condition& condition_;
};

struct Ailing : LoneNode {
  void start() {
    auto all = options("a", std::move(log), std::make_unique<AilingEngine>(content, condition));
    all.timing.compare_every = std::chrono::seconds(2);
    node = DbNode::open(std::move(all)).value();
    node->start();
    executor.run();
  }
  // Lets the time for one periodic comparison pass.
  void compare() {
    executor.time_us += 2'000'000;
    executor.run_later();
    for (Message& message : std::exchange(transport.messages, {}))
      node->receive(std::move(message));
    executor.run();
  }

  Condition condition;
  std::unique_ptr<DbNode> node;
};

TEST_CASE_FIXTURE(Ailing, "a leader whose pages do not match quarantines itself") {
  start();
  compare();
  CHECK_FALSE(observer.down);
  condition.is_damaged = true;
  compare();
  REQUIRE(observer.down);
  CHECK(observer.down->code == ErrorCode::quarantined);
  CHECK(observer.down->message.contains("Page 7"));
}

TEST_CASE_FIXTURE(Ailing, "indexes with faults are rebuilt through the log") {
  start();
  condition.faults = 2;
  compare();
  CHECK(node->view().detail.contains("REINDEX has rebuilt them"));
  for (int i = 0; i < 3; ++i) compare();
  CHECK(condition.reindexed == 1);
  CHECK(node->view().detail.empty());
  condition.faults = 1;
  compare();
  CHECK(condition.reindexed == 2);
  CHECK_FALSE(observer.down);
}

TEST_CASE_FIXTURE(Ailing, "a rebuild that does not help is reported, and not repeated") {
  start();
  condition.faults = 2;
  condition.reindex_helps = false;
  for (int i = 0; i < 5; ++i) compare();
  CHECK(condition.reindexed == 1);
  CHECK(node->view().detail.contains("has not helped"));
  CHECK_FALSE(observer.down);
}

TEST_CASE_FIXTURE(Ailing, "after a snapshot that does not match its digest, all is fetched") {
  membership.put({.id = "b"});
  REQUIRE(log->install({}, membership));
  start();
  const auto offer_and_see_request = [this] {
    const SnapshotOffer offer{
        .term = 5, .base = {.index = 9, .term = 1}, .commit = 9, .membership = membership};
    node->receive({.from = "b", .to = "a", .body = RaftBody(offer)});
    executor.run();
    std::optional<SnapshotRequest> request;
    for (const Message& message : std::exchange(transport.messages, {})) {
      if (const auto* asked = std::get_if<SnapshotRequest>(&message.body)) request = *asked;
    }
    return request.value();
  };
  const SnapshotRequest first = offer_and_see_request();
  CHECK(first.checksums == block_checksums("guess"));
  const SnapshotChunk chunk{.token = first.token,
                            .name = "s",
                            .position = {.index = 9, .term = 1},
                            .total_bytes = 5,
                            .digest = digest_of("other"),
                            .omitted = {0}};
  node->receive({.from = "b", .to = "a", .body = chunk});
  executor.run();
  CHECK_FALSE(observer.down);
  executor.time_us += 2'000'000;
  CHECK(offer_and_see_request().checksums.empty());
}

}  // namespace
}  // namespace quorate
