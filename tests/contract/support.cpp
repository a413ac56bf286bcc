#include "tests/contract/support.hpp"

#include <stdlib.h>
#include <unistd.h>

#include <atomic>
#include <cstdlib>

#include "engines/memory/memory_engine.hpp"
#include "tests/contract/example/example_engine.hpp"
#include "tests/contract/prepared_batch.hpp"

namespace quorate::testing {

TemporaryDirectory::TemporaryDirectory() {
  std::string pattern =
      (std::filesystem::temp_directory_path() / "quorate-contract-XXXXXX").string();
  REQUIRE(mkdtemp(pattern.data()) != nullptr);
  path_ = pattern;
}

TemporaryDirectory::~TemporaryDirectory() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

Statement statement(std::string sql, std::vector<Value> parameters) {
  Statement result;
  result.sql = std::move(sql);
  result.parameters.positional = std::move(parameters);
  return result;
}

Statement any_rows(std::string sql, std::vector<Value> parameters) {
  Statement result = statement(std::move(sql), std::move(parameters));
  result.allow_no_rows = true;
  return result;
}

Transaction transaction(std::vector<Statement> statements) {
  Transaction result;
  result.statements = std::move(statements);
  return result;
}

Batch batch(const std::vector<std::string>& sql) {
  Batch result;
  for (const std::string& one : sql) result.push_back(transaction({statement(one)}));
  return result;
}

Value integer(std::int64_t value) {
  return value;
}
Value text(std::string value) {
  return value;
}

std::vector<std::string> test_engine_names() {
  std::vector<std::string> names = engine_names();
  names.insert(names.begin(), "memory");
  names.emplace_back(kPlainSqlite);
  return names;
}

Result<std::unique_ptr<ReplicatedEngine>> open_test_engine(const std::string& name,
                                                           const std::filesystem::path& file) {
  if (name == "memory") return open_memory_engine({.uri = file.string()});
  const bool is_plain = name == kPlainSqlite;
  return open_engine(is_plain ? "sqlite" : name,
                     {.uri = file.string(), .policy = is_plain ? kPlainPolicy : kMainPolicy});
}

std::string either_sqlite() {
  std::string name;
  SUBCASE("main") {
    name = "sqlite";
  }
  SUBCASE("plain") {
    name = kPlainSqlite;
  }
  return name;
}

ClusterMeta test_meta(const std::string& node) {
  ClusterMeta meta;
  meta.cluster_id = "c1";
  meta.node_id = node;
  meta.role = node == "n1" ? "master" : "backup";
  return meta;
}

std::vector<std::string> take_changes(PreparedBatch& prepared, std::size_t part_bytes) {
  std::vector<std::string> parts;
  for (bool is_last = false; !is_last;) {
    ChangesPart part = expect_value(prepared.changes(part_bytes));
    is_last = part.is_last;
    parts.push_back(std::move(part.bytes));
  }
  return parts;
}

void apply_changes(ReplicatedEngine& engine, const std::vector<std::string>& parts,
                   Position position, const MetaChange& change) {
  for (const std::string& part : parts) expect_ok(engine.apply(part));
  expect_ok(engine.commit_at(position, change));
}

BatchOutcome TestDatabase::apply(const Batch& batch) {
  BatchOutcome outcome = expect_value(any_engine().prepare(batch, {}));
  for (const auto& done : outcome.transactions) {
    INFO("error: " << (done ? std::string() : done.error().message));
    REQUIRE(done.has_value());
  }
  commit();
  return outcome;
}

Error TestDatabase::failure(const Transaction& transaction, const PrepareLimits& limits) {
  const BatchOutcome outcome = expect_value(any_engine().prepare({transaction}, limits));
  any_engine().rollback();
  REQUIRE(outcome.transactions.size() == 1);
  REQUIRE_FALSE(outcome.transactions[0].has_value());
  return outcome.transactions[0].error();
}

Result<QueryResult> TestDatabase::query(const std::string& sql) {
  Query query;
  query.sql = sql;
  return expect_value(any_engine().open_reader())->query(query);
}

std::vector<Row> TestDatabase::rows(const std::string& sql, std::vector<Value> parameters) {
  Query query;
  query.sql = sql;
  query.parameters.positional = std::move(parameters);
  return expect_value(expect_value(any_engine().open_reader())->query(query)).rows;
}

Value TestDatabase::value(const std::string& sql) {
  const std::vector<Row> found = rows(sql);
  REQUIRE(found.size() == 1);
  REQUIRE(found[0].size() == 1);
  return found[0][0];
}

std::string postgres_server() {
  const char* const uri = std::getenv("QUORATE_TEST_POSTGRES");
  return uri == nullptr ? "" : uri;
}

namespace {

// A schema of its own, which is what SQL without further names refers to.
class PostgresDatabase final : public TestDatabase {
 public:
  PostgresDatabase() {
    static std::atomic<int> number = 0;
    schema_ = "contract_" + std::to_string(getpid()) + "_" + std::to_string(++number);
    server_ = open({});
    expect_ok(server_->execute("CREATE SCHEMA " + schema_));
    engine_ = open("?options=-csearch_path%3D" + schema_);
  }
  ~PostgresDatabase() override {
    engine_.reset();
    const Result<void> dropped = server_->execute("DROP SCHEMA " + schema_ + " CASCADE");
    CHECK(dropped.has_value());
  }

 private:
  static std::unique_ptr<StorageEngine> open(const std::string& options) {
    return expect_value(find_shared_engine("postgres")->open({.uri = postgres_server() + options}));
  }
  StorageEngine& any_engine() override { return *engine_; }

  std::string schema_;
  std::unique_ptr<StorageEngine> server_;
  std::unique_ptr<StorageEngine> engine_;
};

class ExampleDatabase final : public TestDatabase {
 private:
  StorageEngine& any_engine() override { return *engine_; }

  TemporaryDirectory directory_;
  std::unique_ptr<StorageEngine> engine_ =
      expect_value(open_example_engine({.uri = (directory_.path() / "data.db").string()}));
};

}  // namespace

std::unique_ptr<TestDatabase> open_postgres_database() {
  return std::make_unique<PostgresDatabase>();
}

std::unique_ptr<TestDatabase> open_example_database() {
  return std::make_unique<ExampleDatabase>();
}

TestEngine::TestEngine(std::string name, const std::string& node) : name_(std::move(name)) {
  reopen();
  expect_ok(engine_->write_meta(test_meta(node)));
  follower_ = expect_value(open_test_engine(name_, directory_.path() / "follower.db"));
  expect_ok(follower_->write_meta(test_meta("follower")));
}

TestEngine::~TestEngine() {
  check_follower();
}

void TestEngine::check_follower() {
  if (!follower_) return;
  const auto follower = follower_->open_content_reader();
  const auto reader = engine_->open_content_reader();
  REQUIRE((follower && reader));
  CHECK(expect_value((*reader)->content_digest()) == expect_value((*follower)->content_digest()));
  CHECK(engine_->get_version() == follower_->get_version());
  CHECK(engine_->get_digest() == follower_->get_digest());
}

void TestEngine::reopen() {
  engine_.reset();
  engine_ = expect_value(open_test_engine(name_, file()));
}

void TestEngine::commit(PreparedBatch prepared, Position position, const MetaChange& change) {
  const std::vector<std::string> changes = take_changes(prepared);
  for (ReplicatedEngine* const engine : {engine_.get(), follower_.get()}) {
    if (engine != nullptr) apply_changes(*engine, changes, position, change);
  }
}

BatchOutcome TestEngine::apply(const Batch& batch) {
  PreparedBatch prepared = expect_value(prepare_batch(*engine_, batch, {}));
  for (const auto& done : prepared.outcome().transactions) {
    INFO("error: " << (done ? std::string() : done.error().message));
    REQUIRE(done.has_value());
  }
  BatchOutcome outcome = prepared.outcome();
  commit(std::move(prepared), {engine_->get_version().index + 1, 1});
  return outcome;
}

ContentDigest TestEngine::content() {
  return expect_value(expect_value(engine_->open_content_reader())->content_digest());
}

}  // namespace quorate::testing
