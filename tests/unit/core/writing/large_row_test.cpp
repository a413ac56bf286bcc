#include "tests/unit/core/node/lone_node.hpp"

namespace quorate {
namespace {

constexpr const char* kTable = "CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT)";

std::string large_insert() {
  std::string sql = "INSERT INTO t (id, v) VALUES ";
  for (int id = 10; id < 30; ++id) {
    sql += id == 10 ? "(" : ", (";
    sql += std::to_string(id) + ", '" + std::string(1'000'000, 'a') + "')";
  }
  return sql;
}

TEST_CASE("changes that are larger than a log entry should be go into several") {
  LoneNode surroundings;
  const auto node = surroundings.start();
  REQUIRE(surroundings.write(*node, kTable));
  const Index before = node->applied_index();
  REQUIRE(surroundings.write(*node, large_insert()));
  CHECK(node->applied_index() >= before + 4);
}

TEST_CASE("a transaction may take long for its changes while nobody waits") {
  LoneNode surroundings;
  const auto node = surroundings.start();
  REQUIRE(surroundings.write(*node, kTable));
  const Index before = node->applied_index();
  std::optional<Result<WriteReceipt>> large;
  surroundings.submit(*node, large_insert(), large);
  while (node->applied_index() == before) REQUIRE(surroundings.executor.run_one());
  surroundings.executor.time_us += 1'500'000;
  surroundings.executor.run();
  REQUIRE(large);
  CHECK(*large);
}

TEST_CASE("the periodic comparison waits for a transaction whose changes take long") {
  LoneNode surroundings;
  auto options = surroundings.options("a", std::move(surroundings.log),
                                      std::make_unique<MemoryEngine>(surroundings.content));
  options.timing.compare_every = std::chrono::seconds(2);
  const auto node = DbNode::open(std::move(options)).value();
  node->start();
  surroundings.executor.run();
  REQUIRE(surroundings.write(*node, kTable));
  const Index before = node->applied_index();
  std::optional<Result<WriteReceipt>> large;
  surroundings.submit(*node, large_insert(), large);
  while (node->applied_index() == before) REQUIRE(surroundings.executor.run_one());
  surroundings.executor.time_us += 2'000'000;
  surroundings.executor.run_later();
  REQUIRE(large);
  REQUIRE(*large);
  CHECK(node->applied_index() > (*large)->index);
}

TEST_CASE("a transaction whose changes take too long is given up once others wait") {
  LoneNode surroundings;
  const auto node = surroundings.start();
  REQUIRE(surroundings.write(*node, kTable));
  const Index before = node->applied_index();
  std::optional<Result<WriteReceipt>> large;
  surroundings.submit(*node, large_insert(), large);
  while (node->applied_index() == before) REQUIRE(surroundings.executor.run_one());
  surroundings.executor.time_us += 1'500'000;
  CHECK(surroundings.write(*node, "INSERT INTO t (id, v) VALUES (2, 'b')"));
  REQUIRE(large);
  REQUIRE_FALSE(*large);
  CHECK(large->error().code == ErrorCode::statement_timeout);
  CHECK(surroundings.content->current()->tables.find("t")->rows.size() == 1);
}

}  // namespace
}  // namespace quorate
