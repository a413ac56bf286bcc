// Tests what BasicEngine does for every engine, through the example of docs/internals/engines.md.
#include <doctest/doctest.h>

#include <fstream>

#include "tests/unit/example/counter_engine.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace quorate::example {
namespace {

using Parts = std::vector<std::string>;

struct TwoCounterEngines {
  std::unique_ptr<ReplicatedEngine> open(const std::string& id) const {
    auto engine = open_counter_engine({.uri = directory.path / id}).value();
    if (!engine->read_meta().value())
      REQUIRE(engine->write_meta({.cluster_id = "test", .node_id = id, .role = "backup"}));
    return engine;
  }

  TemporaryDirectory directory;
  std::unique_ptr<ReplicatedEngine> a = open("a");
  std::unique_ptr<ReplicatedEngine> b = open("b");
};

// Opens a batch that increments these counters, and returns the last count.
std::int64_t run_increments(EngineDraft& draft, const std::vector<std::string>& names) {
  Batch batch(1);
  for (const std::string& name : names)
    batch[0].statements.push_back({.sql = "INCREMENT ?", .parameters = {.positional = {name}}});
  const BatchOutcome outcome = draft.prepare(batch, {}).value();
  return std::get<std::int64_t>(outcome.transactions.at(0).value().statements.back().rows[0][0]);
}

// Seals such a batch, with a part for each counter.
Parts seal_increments(EngineDraft& draft, const std::vector<std::string>& names) {
  run_increments(draft, names);
  Parts parts;
  for (bool is_last = false; !is_last;) {
    const ChangesPart part = draft.changes(1).value();
    parts.push_back(part.bytes);
    is_last = part.is_last;
  }
  return parts;
}

void commit_parts(EngineReplica& replica, const Parts& parts, const MetaChange& change = {}) {
  for (const std::string& part : parts) REQUIRE(replica.apply(part));
  REQUIRE(replica.commit_at({.index = replica.get_version().index + 1, .term = 1}, change));
}

template <typename T>
bool is_refused(const Result<T>& result) {
  return !result && result.error().code == ErrorCode::not_supported;
}

// The example can be instantiated, so it overrides every pure virtual method, inherited or not.
TEST_CASE("a new replicated engine and its reader need at most 15 methods") {
  static_assert(!std::is_abstract_v<CounterEngine> && !std::is_abstract_v<CounterReader>);
  std::ifstream header(QUORATE_EXAMPLE_HEADER);
  REQUIRE(header.is_open());
  int methods = 0;
  for (std::string word; header >> word;) {
    if (word == "override" || word == "override;" || word == "final;") ++methods;
  }
  CHECK(methods > 0);
  CHECK(methods <= 15);
}

TEST_CASE_FIXTURE(TwoCounterEngines, "a basic engine runs batches on top of sealed ones") {
  const Parts first = seal_increments(*a, {"x", "y"});
  const Parts second = seal_increments(*a, {"x"});
  CHECK(first.size() == 2);
  commit_parts(*a, first);
  CHECK(run_increments(*a, {"x"}) == 3);
  CHECK_FALSE(a->extend({}, {}).value().has_value());
  CHECK(run_increments(*a, {"x"}) == 3);
  commit_parts(*a, second);

  const Result<void> early = b->apply(second.front());
  CHECK((!early && early.error().code == ErrorCode::corrupt));
  commit_parts(*b, first);
  commit_parts(*b, second);
  CHECK((a->get_digest() == b->get_digest() && a->get_digest() != Digest{}));
}

TEST_CASE_FIXTURE(TwoCounterEngines, "a basic engine drops a draft that no longer fits") {
  seal_increments(*a, {"x"});
  SUBCASE("another leader's batch is committed") {
    commit_parts(*a, seal_increments(*b, {"y"}));
  }
  SUBCASE("a batch is discarded after its first part") {
    run_increments(*a, {"x", "y"});
    REQUIRE_FALSE(a->changes(1).value().is_last);
    a->discard_batch();
  }
  CHECK(run_increments(*a, {"x"}) == 1);
}

TEST_CASE_FIXTURE(TwoCounterEngines, "a basic engine's snapshot replaces all but the identity") {
  commit_parts(*a, seal_increments(*a, {"x"}),
               {.clock_us = 5,
                .mode = ConsistencyMode::dual_write,
                .outcomes = {{.key = "k", .keep_us = 100, .bytes = "kept"}}});
  seal_increments(*b, {"x", "x"});
  REQUIRE(a->snapshot(directory.path / "snapshot"));
  REQUIRE(b->restore(directory.path / "snapshot"));
  CHECK(run_increments(*b, {"x"}) == 2);

  b = open("b");
  ClusterMeta expected = a->read_meta().value().value();
  CHECK((expected.mode == ConsistencyMode::dual_write && expected.clock_us == 5));
  expected.node_id = "b";
  CHECK((b->read_meta().value() == expected));
  CHECK((b->find_outcome("k").value() == "kept"));
}

TEST_CASE_FIXTURE(TwoCounterEngines, "a basic engine's digests are those of the pinned position") {
  const auto reader = a->open_content_reader().value();
  REQUIRE(reader->pin());
  commit_parts(*a, seal_increments(*a, {"x"}));
  CHECK(reader->content_digest().value().tables.at("counters").rows == 0);
  reader->unpin();
  CHECK(reader->content_digest().value().tables.at("counters").rows == 1);
}

TEST_CASE_FIXTURE(TwoCounterEngines, "a basic engine refuses what it has not implemented") {
  CHECK(a->check_foreign().has_value());
  commit_parts(*a, seal_increments(*a, {"x"}));
  CHECK(is_refused(a->check_foreign()));
  CHECK(is_refused(a->execute("INCREMENT 'x'")));
  CHECK(is_refused(a->prepare_step({}, {})));
  CHECK(is_refused(a->open_cursor({.sql = "SELECT * FROM counters"})));
  CHECK(is_refused(a->backup(directory.path / "backup")));
  CHECK(is_refused(a->accept(directory.path / "b")));
}

TEST_CASE("encoded cluster metadata that is cut short is refused") {
  const std::string bytes = encode_meta({.cluster_id = "test", .node_id = "a", .role = "master"});
  CHECK(decode_meta(bytes).has_value());
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK_FALSE(decode_meta(std::string_view(bytes).substr(0, size)).has_value());
}

}  // namespace
}  // namespace quorate::example
