// Shared helpers of the contract tests: engines under test in their own directories, and short ways
// to write batches.
#pragma once

#include <doctest/doctest.h>

#include <filesystem>
#include <initializer_list>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/storage/replicated_engine.hpp"
#include "engines/registry.hpp"
#include "tests/contract/prepared_batch.hpp"
#include "tests/contract/work_clock.hpp"

namespace quorate::testing {

// A temporary directory that is deleted on destruction.
class TemporaryDirectory {
 public:
  TemporaryDirectory();
  ~TemporaryDirectory();
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

Statement statement(std::string sql, std::vector<Value> parameters = {});
// Sets allow_no_rows.
Statement any_rows(std::string sql, std::vector<Value> parameters = {});

Transaction transaction(std::vector<Statement> statements);
// Returns a batch with one transaction per statement.
Batch batch(const std::vector<std::string>& sql);

Value integer(std::int64_t value);
Value text(std::string value);

template <typename T>
T expect_value(Result<T> result) {
  INFO("error: " << (result ? std::string() : result.error().message));
  REQUIRE(result.has_value());
  if constexpr (!std::is_void_v<T>) return std::move(*result);
}

inline void expect_ok(const Result<void>& result) {
  INFO("error: " << (result ? std::string() : result.error().message));
  REQUIRE(result.has_value());
}

// The tests' name for SQLite with kPlainPolicy.
inline constexpr const char* kPlainSqlite = "plain sqlite";

// Returns the names of the engines that Quorate replicates, and kPlainSqlite.
std::vector<std::string> test_engine_names();
Result<std::unique_ptr<ReplicatedEngine>> open_test_engine(const std::string& name,
                                                           const std::filesystem::path& file);
// Has the test run twice, and returns "sqlite" and then kPlainSqlite.
std::string either_sqlite();

// An engine under test, by what every engine can do.
class TestDatabase {
 public:
  TestDatabase() = default;
  virtual ~TestDatabase() = default;
  TestDatabase(const TestDatabase&) = delete;
  TestDatabase& operator=(const TestDatabase&) = delete;

  StorageEngine* operator->() { return &any_engine(); }

  // Prepares and commits the batch. Every transaction must succeed.
  virtual BatchOutcome apply(const Batch& batch);
  BatchOutcome apply(const std::vector<std::string>& sql) { return apply(batch(sql)); }
  BatchOutcome apply(std::initializer_list<const char*> sql) {
    return apply(batch({sql.begin(), sql.end()}));
  }
  // Commits what is prepared.
  virtual void commit(const std::vector<KeyedOutcome>& outcomes = {}) {
    expect_ok(any_engine().commit(outcomes));
  }
  // Prepares one transaction, which must fail, and rolls it back. Returns its error.
  Error failure(const Transaction& transaction, const PrepareLimits& limits = {});
  Error failure(const std::string& sql) { return failure(transaction({statement(sql)})); }

  std::vector<Row> rows(const std::string& sql, std::vector<Value> parameters = {});
  Value value(const std::string& sql);
  Result<QueryResult> query(const std::string& sql);

 protected:
  virtual StorageEngine& any_engine() = 0;
};

// An engine that Quorate replicates, with its metadata. A second
// engine applies all its changes, like a follower, and must be equal at the end. So every test that
// writes also tests replication.
class TestEngine final : public TestDatabase {
 public:
  explicit TestEngine(std::string name, const std::string& node = "n1");
  ~TestEngine() override;

  ReplicatedEngine& operator*() { return *engine_; }
  ReplicatedEngine* operator->() { return engine_.get(); }

  using TestDatabase::apply;
  BatchOutcome apply(const Batch& batch) override;
  // The second engine cannot follow.
  void commit(const std::vector<KeyedOutcome>& outcomes) override {
    detach_follower();
    TestDatabase::commit(outcomes);
  }
  // Commits what is prepared, on the second engine too.
  void commit(PreparedBatch prepared, Position position, const MetaChange& change = {});
  // Must be called before the data changes in other ways than by transactions, which the second
  // engine cannot follow.
  void detach_follower() { follower_.reset(); }
  // Swaps the roles of the two engines.
  void lead_with_follower() { std::swap(engine_, follower_); }
  // Checks that the second engine is equal now.
  void check_follower();
  Digest digest() const { return engine_->get_digest(); }
  ContentDigest content();

  void reopen();
  const std::filesystem::path& directory() const { return directory_.path(); }
  std::filesystem::path file() const { return directory_.path() / "data.db"; }

 private:
  StorageEngine& any_engine() override { return *engine_; }

  WorkClock clock_;
  std::string name_;
  TemporaryDirectory directory_;
  std::unique_ptr<ReplicatedEngine> engine_;
  std::unique_ptr<ReplicatedEngine> follower_;
};

ClusterMeta test_meta(const std::string& node);

// The server on which PostgreSQL is tested, as a URI; empty if there is none. `./dev test` starts
// one.
std::string postgres_server();

// An empty database on that server.
std::unique_ptr<TestDatabase> open_postgres_database();

// An empty database of the example in docs/internals/engines.md.
std::unique_ptr<TestDatabase> open_example_database();

// Runs the test body with an empty database of every engine.
template <typename Body>
void for_every_engine(Body&& body) {
  for (const std::string& name : test_engine_names()) {
    SUBCASE(name.c_str()) {
      TestEngine engine(name);
      body(static_cast<TestDatabase&>(engine));
    }
  }
  SUBCASE("example") {
    body(*open_example_database());
  }
  if (postgres_server().empty()) return;
  SUBCASE("postgres") {
    body(*open_postgres_database());
  }
}

// Runs the test body once per engine that Quorate replicates.
template <typename Body>
void for_every_replicated_engine(Body&& body) {
  for (const std::string& name : test_engine_names()) {
    SUBCASE(name.c_str()) {
      body(name);
    }
  }
}

// Returns all changes of a prepared batch, which seals it.
std::vector<std::string> take_changes(PreparedBatch& prepared, std::size_t part_bytes = 1'000'000);

void apply_changes(ReplicatedEngine& engine, const std::vector<std::string>& parts,
                   Position position, const MetaChange& change = {});

}  // namespace quorate::testing

namespace doctest {
template <>
struct StringMaker<quorate::ErrorCode> {
  static String convert(quorate::ErrorCode code) {
    return std::string(quorate::to_string(code)).c_str();
  }
};
}  // namespace doctest
