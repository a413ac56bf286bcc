// Tests functions that must not reveal what others have done on the same connection.
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

TEST_CASE(
    "sqlite: changes(), total_changes() and last_insert_rowid() begin anew with each transaction") {
  TestEngine engine("sqlite");
  const Statement counts = statement("SELECT changes(), total_changes(), last_insert_rowid()");
  engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1), (2), (3)"});
  const BatchOutcome outcome =
      engine.apply(Batch{transaction({statement("INSERT INTO t VALUES (5), (6)"), counts}),
                         transaction({statement("SELECT total_changes()")})});
  CHECK(outcome.transactions[0]->statements[1].rows ==
        std::vector<Row>{{integer(2), integer(2), integer(6)}});
  CHECK(outcome.transactions[1]->statements[0].rows == std::vector<Row>{{integer(0)}});
  CHECK_FALSE(engine.query("SELECT changes()").has_value());
  CHECK_FALSE(engine.query("SELECT last_insert_rowid()").has_value());
}

TEST_CASE("sqlite: local time is UTC, whichever node leads") {
  TestEngine engine("sqlite");
  CHECK(engine.value("SELECT datetime(0, 'unixepoch', 'localtime')") ==
        text("1970-01-01 00:00:00"));
}

}  // namespace
}  // namespace quorate::testing
