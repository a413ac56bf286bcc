// What applications do, in SQL that all measured systems understand.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <random>
#include <string>
#include <vector>

namespace quorate::bench {

enum class Dialect : std::uint8_t { sqlite, postgres };

struct Step {
  // Has a ? for each of the values.
  std::string sql;
  // Places in Operation::values.
  std::vector<std::size_t> values;
  // A step that writes changes one row. One that reads returns one.
  bool is_read = false;
};
using Program = std::vector<Step>;

// One transaction.
struct Operation {
  // Place in Application::programs().
  std::size_t program = 0;
  // As JSON. Texts need no escapes.
  std::array<std::string, 4> values;
};

enum class Work : std::uint8_t {
  // One row with an ascending key, and no index.
  inserts,
  // One row with a random UUID as its key, and two more indexes.
  indexed_inserts,
  // pgbench's TPC-B: three updates, a read and an insert.
  transfers,
  // Of 100 operations, 95 read an account and 5 update one.
  mostly_reads,
  // Updates a random row of the large table.
  large_updates,
  large_reads
};

struct DataSizes {
  std::uint64_t accounts = 1'000'000;
  std::uint64_t events = 200'000;
  // Of 1,000 bytes each. If there are any, the other tables stay empty.
  std::uint64_t large_rows = 0;
};

// Returns the statements that create and fill the tables.
std::vector<std::string> set_up_sql(Dialect dialect, const DataSizes& sizes);

// Returns 1 if every transfer has been applied whole.
inline constexpr const char* kIsBalancedSql =
    "SELECT CASE WHEN (SELECT sum(balance) FROM bank_account) = (SELECT sum(balance) FROM teller) "
    "AND (SELECT sum(balance) FROM teller) = (SELECT sum(balance) FROM branch) AND (SELECT "
    "sum(balance) FROM branch) = (SELECT coalesce(sum(delta), 0) FROM transfer) THEN 1 ELSE 0 END";

// Calls the function with which PostgreSQL runs a transfer in one round trip.
Program transfer_as_function();

class Application {
 public:
  // Applications on the same database need different seeds, for different UUIDs.
  Application(Work work, const DataSizes& sizes, std::uint64_t seed);

  const DataSizes& sizes() const { return sizes_; }
  Work work() const { return work_; }
  const std::vector<Program>& programs() const { return programs_; }
  // Valid until the next call.
  const Operation& next();

 private:
  std::string below(std::uint64_t end) { return std::to_string(random_() % end); }

  Work work_;
  DataSizes sizes_;
  std::vector<Program> programs_;
  std::mt19937_64 random_;
  Operation operation_;
};

}  // namespace quorate::bench
