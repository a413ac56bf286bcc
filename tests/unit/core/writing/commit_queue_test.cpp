#include "core/writing/commit_queue.hpp"

#include <doctest/doctest.h>

#include "core/writing/write_batch.hpp"

namespace quorate {
namespace {

Submission transaction(const std::string& id, std::optional<ConsistencyMode> mode = {},
                       std::int64_t deadline_us = 100) {
  Submission submission{.kind = EntryKind::batch, .bytes = 10, .deadline_us = deadline_us};
  submission.transaction.id = id;
  submission.transaction.mode = mode;
  return submission;
}

void push(CommitQueue& queue, Submission submission) {
  REQUIRE(queue.push(submission));
}

TEST_CASE("a batch keeps the order and takes what is decided under one mode") {
  CommitQueue queue{CoreLimits{}};
  push(queue, transaction("a"));
  push(queue, transaction("b"));
  push(queue, transaction("c", ConsistencyMode::dual_write));
  push(queue, transaction("d"));
  auto batch = queue.take_batch(ConsistencyMode::quorum);
  REQUIRE(batch.size() == 2);
  CHECK(batch[0].transaction.id == "a");
  CHECK(batch[1].transaction.id == "b");
  CHECK(queue.take_batch(ConsistencyMode::quorum)[0].transaction.id == "c");
  CHECK(queue.take_batch(ConsistencyMode::dual_write)[0].transaction.id == "d");
  CHECK(queue.take_batch(ConsistencyMode::quorum).empty());
}

TEST_CASE(
    "a batch waits for those that can be expected, until they are there or their time is over") {
  CommitQueue queue{CoreLimits{}};
  CHECK_FALSE(queue.gathers_until(10));
  queue.expect(2, 50);
  CHECK(queue.gathers_until(10) == 50);
  push(queue, transaction("a"));
  CHECK(queue.gathers_until(49) == 50);
  CHECK_FALSE(queue.gathers_until(50));
  push(queue, transaction("b"));
  CHECK_FALSE(queue.gathers_until(10));
}

TEST_CASE("what came while a batch was decided waits with those who come back") {
  CommitQueue queue{CoreLimits{}};
  push(queue, transaction("late"));
  queue.expect(3, 50);
  push(queue, transaction("a"));
  push(queue, transaction("b"));
  CHECK(queue.gathers_until(10) == 50);
  push(queue, transaction("c"));
  CHECK_FALSE(queue.gathers_until(10));
}

TEST_CASE("a batch that waits for more is begun with a part of it, and takes the rest in parts") {
  CoreLimits limits;
  limits.batch_part_transactions = 2;
  limits.batch_transactions = 5;
  CommitQueue queue{limits};
  queue.expect(5, 50);
  push(queue, transaction("a"));
  CHECK(queue.gathers_until(10) == 50);
  push(queue, transaction("b"));
  CHECK_FALSE(queue.gathers_until(10));
  CHECK(queue.take_batch(ConsistencyMode::quorum).size() == 2);
  CHECK(queue.expects_more(10));
  CHECK(queue.gathers_until(10) == 50);
  CHECK_FALSE(queue.expects_more(50));
  CHECK_FALSE(queue.gathers_until(50));
  for (const char* const id : {"c", "d", "e", "beyond"}) push(queue, transaction(id));
  const CommitQueue::GatheringBatch begun{
      .mode = ConsistencyMode::quorum, .transactions = 2, .bytes = 20};
  CHECK(queue.take_batch(ConsistencyMode::quorum, begun).size() == 3);
  CHECK_FALSE(queue.expects_more(10));
}

TEST_CASE("what does not belong to a batch that is gathered stays in the queue") {
  CoreLimits limits;
  limits.batch_bytes = 25;
  CommitQueue queue{limits};
  push(queue, transaction("a"));
  const CommitQueue::GatheringBatch quorum{
      .mode = ConsistencyMode::quorum, .transactions = 1, .bytes = 10};
  const CommitQueue::GatheringBatch dual_write{
      .mode = ConsistencyMode::dual_write, .transactions = 1, .bytes = 10};
  const CommitQueue::GatheringBatch full{
      .mode = ConsistencyMode::quorum, .transactions = 2, .bytes = 20};
  CHECK(queue.take_batch(ConsistencyMode::quorum, dual_write).empty());
  CHECK(queue.take_batch(ConsistencyMode::quorum, full).empty());
  CHECK(queue.take_batch(ConsistencyMode::quorum, quorum).size() == 1);
  push(queue, {.kind = EntryKind::mode, .deadline_us = 100});
  CHECK(queue.take_batch(ConsistencyMode::quorum, quorum).empty());
}

TEST_CASE("what comes in a stream waits for nobody") {
  CommitQueue queue{CoreLimits{}};
  push(queue, transaction("a"));
  push(queue, transaction("b"));
  queue.expect(4, 50);
  CHECK_FALSE(queue.gathers_until(10));
}

TEST_CASE("nobody waits for a single client") {
  CommitQueue queue{CoreLimits{}};
  queue.expect(1, 50);
  CHECK_FALSE(queue.gathers_until(10));
}

TEST_CASE("no more are waited for than a batch can hold") {
  CoreLimits limits;
  limits.batch_transactions = 2;
  CommitQueue by_count{limits};
  by_count.expect(3, 50);
  push(by_count, transaction("a"));
  CHECK(by_count.gathers_until(10) == 50);
  push(by_count, transaction("b"));
  CHECK_FALSE(by_count.gathers_until(10));
  limits.batch_bytes = 10;
  CommitQueue by_bytes{limits};
  by_bytes.expect(3, 50);
  push(by_bytes, transaction("a"));
  CHECK_FALSE(by_bytes.gathers_until(10));
}

TEST_CASE("another kind of entry goes alone") {
  CommitQueue queue{CoreLimits{}};
  push(queue, {.kind = EntryKind::mode, .deadline_us = 100});
  push(queue, transaction("a"));
  push(queue, {.kind = EntryKind::barrier, .deadline_us = 100});
  CHECK(queue.take_batch(ConsistencyMode::quorum).size() == 1);
  CHECK(queue.take_batch(ConsistencyMode::quorum)[0].transaction.id == "a");
  CHECK(queue.take_batch(ConsistencyMode::quorum)[0].kind == EntryKind::barrier);
}

TEST_CASE("a change of members goes before all that may wait for it") {
  CommitQueue queue{CoreLimits{}};
  push(queue, transaction("a"));
  push(queue, {.kind = EntryKind::membership, .deadline_us = 100});
  CHECK(queue.take_batch(ConsistencyMode::dual_write)[0].kind == EntryKind::membership);
  CHECK(queue.take_batch(ConsistencyMode::dual_write)[0].transaction.id == "a");
}

TEST_CASE("a full queue refuses and leaves the submission untouched") {
  CoreLimits limits;
  limits.queue_transactions = 2;
  CommitQueue queue{limits};
  push(queue, transaction("a"));
  push(queue, transaction("b"));
  Submission third = transaction("c");
  CHECK_FALSE(queue.push(third));
  CHECK(third.transaction.id == "c");
}

TEST_CASE("bytes bound the queue and the batch, but one transaction always fits") {
  CoreLimits limits;
  limits.queue_bytes = 25;
  limits.batch_bytes = 15;
  CommitQueue queue{limits};
  push(queue, transaction("a"));
  push(queue, transaction("b"));
  Submission third = transaction("c");
  CHECK_FALSE(queue.push(third));
  CHECK(queue.take_batch(ConsistencyMode::quorum).size() == 1);
  CHECK(queue.take_batch(ConsistencyMode::quorum).size() == 1);
  Submission huge = transaction("huge");
  huge.bytes = 1000;
  CHECK(queue.push(huge));
  CHECK(queue.take_batch(ConsistencyMode::quorum).size() == 1);
}

TEST_CASE(
    "slow transactions go alone, the fastest of them first, and leave the others half of the "
    "time") {
  CommitQueue queue{CoreLimits{}};
  const auto put_back = [&](const char* id, std::int64_t next_run_limit_us) {
    Submission slow = transaction(id);
    slow.next_run_limit_us = next_run_limit_us;
    queue.put_back(std::move(slow));
  };
  const auto take = [&](std::int64_t now_us) {
    std::string ids;
    for (const Submission& each : queue.take_batch(ConsistencyMode::quorum, {}, 10, now_us))
      ids += each.transaction.id;
    return ids;
  };
  put_back("endless", 50);
  put_back("slow", 20);
  put_back("too", 20);
  push(queue, transaction("a"));
  push(queue, transaction("b"));
  CHECK(take(100) == "slow");
  CHECK(take(110) == "ab");
  push(queue, transaction("c"));
  CHECK(take(119) == "c");
  push(queue, transaction("d"));
  CHECK(take(120) == "too");
  CHECK(take(121) == "d");
  CHECK(take(121) == "endless");
  CHECK(queue.empty());
}

TEST_CASE("those that had no turn go first among their equals") {
  CommitQueue queue{CoreLimits{}};
  Submission slow = transaction("slow");
  slow.next_run_limit_us = 20;
  queue.put_back(std::move(slow));
  push(queue, transaction("new"));
  queue.put_in_front(transaction("b"));
  queue.put_in_front(transaction("a"));
  std::string ids;
  for (const Submission& each : queue.take_all()) ids += each.transaction.id + " ";
  CHECK(ids == "a b new slow ");
}

TEST_CASE("some can be taken out of turn, or let all others go first") {
  CommitQueue queue{CoreLimits{}};
  for (const char* const id : {"a1", "b1", "a2", "b2", "c"}) push(queue, transaction(id));
  const auto named = [](char letter) {
    return [letter](const Submission& each) { return each.transaction.id.front() == letter; };
  };
  CHECK(queue.has_any(named('c')));
  CHECK(queue.take_first(named('c')).has_value());
  CHECK_FALSE(queue.has_any(named('c')));
  CHECK_FALSE(queue.take_first(named('c')).has_value());
  queue.move_back(named('a'));
  std::string ids;
  for (const Submission& each : queue.take_all()) ids += each.transaction.id + " ";
  CHECK(ids == "b1 b2 a1 a2 ");
}

}  // namespace
}  // namespace quorate
