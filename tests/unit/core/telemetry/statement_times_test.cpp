#include "core/telemetry/statement_times.hpp"

#include <doctest/doctest.h>

namespace quorate {

TEST_CASE("the form of a statement has none of its values") {
  const auto form = [](std::string_view sql) { return form_of(sql, SqlDialect::sqlite); };
  CHECK(form("SELECT a1, \"b c\"\n FROM t -- secret\nWHERE a = 'secret''s' AND b>1.5 ;") ==
        "SELECT a1, \"b c\" FROM t WHERE a = ? AND b>?");
  CHECK(form("INSERT INTO t VALUES (1, ?, :x), (2,'a' , x'00')") == "INSERT INTO t VALUES (?)");
  CHECK(form("SELECT * FROM t WHERE a IN (1,2, 3)") == form("SELECT * FROM t WHERE a IN (?)"));
  CHECK(form("SELECT '" + std::string(1000, 'a')) == "SELECT ?");
  CHECK(form("SELECT " + std::string(1000, 'a')).size() <= 1010);
}

TEST_CASE("times are added for each form, and slow runs are reported") {
  StatementTimes times;
  std::string slow;
  times.report_slow([&slow](const auto& entry, std::chrono::microseconds) { slow = entry.form; });
  times.set_slow(std::chrono::milliseconds(5));
  StatementTimes::Entry& first = times.entry_of("SELECT 1", SqlDialect::sqlite);
  CHECK(&times.entry_of("SELECT 2", SqlDialect::sqlite) == &first);
  times.record(first, std::chrono::microseconds(4'999));
  CHECK(slow.empty());
  times.record(times.entry_of("SELECT b", SqlDialect::sqlite), std::chrono::milliseconds(6));
  CHECK(slow == "SELECT b");
  REQUIRE(times.longest(1).size() == 1);
  CHECK(times.longest(1)[0]->form == "SELECT b");
  for (int i = 0; i < 3'000; ++i)
    times.entry_of("SELECT c" + std::to_string(i), SqlDialect::sqlite);
  CHECK(times.longest(9'999).size() <= 1'001);
}

}  // namespace quorate
