#include "tests/bench/work/applications.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace quorate::bench {
namespace {

// More branches than clients, as pgbench's manual asks, so that PostgreSQL rarely waits for a lock.
constexpr std::uint64_t kBranches = 100;
constexpr std::uint64_t kTellers = 1'000;
constexpr std::uint64_t kCustomers = 100'000;
constexpr std::uint64_t kDeltas = 10'001;
constexpr std::size_t kBytesAtOnce = 8'000'000;

Program transfer_program() {
  return {{"UPDATE bank_account SET balance = balance + ? WHERE id = ?", {3, 0}},
          {"SELECT balance FROM bank_account WHERE id = ?", {0}, true},
          {"UPDATE teller SET balance = balance + ? WHERE id = ?", {3, 1}},
          {"UPDATE branch SET balance = balance + ? WHERE id = ?", {3, 2}},
          {"INSERT INTO transfer VALUES (?, ?, ?, ?, CURRENT_TIMESTAMP)", {0, 1, 2, 3}}};
}

std::string transfer_function_sql() {
  std::string body;
  for (const Step& step : transfer_program()) {
    std::string sql = step.sql;
    for (const std::size_t value : step.values)
      sql.replace(sql.find('?'), 1, fmt::format("${}", value + 1));
    body += sql + (step.is_read ? " INTO found_balance; " : "; ");
  }
  return "CREATE FUNCTION do_transfer(int, int, int, int) RETURNS bigint LANGUAGE plpgsql AS $$ "
         "DECLARE found_balance bigint; BEGIN " +
         body + "RETURN found_balance; END $$";
}

std::vector<Program> programs_of(Work work) {
  switch (work) {
    case Work::inserts: return {{{"INSERT INTO note (owner, balance) VALUES (?, 100)", {0}}}};
    case Work::indexed_inserts:
      return {{{"INSERT INTO event VALUES (?, ?, CURRENT_TIMESTAMP, ?)", {0, 1, 2}}}};
    case Work::transfers: return {transfer_program()};
    case Work::mostly_reads:
      return {{{"SELECT id, balance, visits FROM bank_account WHERE id = ?", {0}, true}},
              {{"UPDATE bank_account SET visits = visits + 1 WHERE id = ?", {0}}}};
    case Work::large_updates: return {{{"UPDATE large SET visits = visits + 1 WHERE id = ?", {0}}}};
    case Work::large_reads: return {{{"SELECT id, visits FROM large WHERE id = ?", {0}, true}}};
  }
  return {};
}

// Adds statements that insert so many rows. `values` may use their number, n.
void fill(std::vector<std::string>& sql, std::string_view table, std::string_view values,
          std::uint64_t rows, std::size_t row_bytes) {
  const std::uint64_t at_once = kBytesAtOnce / row_bytes;
  for (std::uint64_t first = 0; first < rows; first += at_once) {
    sql.push_back(
        fmt::format("INSERT INTO {} WITH RECURSIVE numbers(n) AS (SELECT {} UNION ALL SELECT n + 1 "
                    "FROM numbers WHERE n < {}) SELECT {} FROM numbers",
                    table, first, std::min(rows, first + at_once) - 1, values));
  }
}

}  // namespace

Program transfer_as_function() {
  return {{"SELECT do_transfer(?, ?, ?, ?)", {0, 1, 2, 3}, true}};
}

std::vector<std::string> set_up_sql(Dialect dialect, const DataSizes& sizes) {
  const bool is_postgres = dialect == Dialect::postgres;
  std::vector<std::string> sql;
  if (sizes.large_rows != 0) {
    sql.emplace_back("CREATE TABLE large (id INTEGER PRIMARY KEY, visits INTEGER, body TEXT)");
    fill(sql, "large", fmt::format("n, 0, n || '{}'", std::string(970, 'x')), sizes.large_rows,
         1'000);
    return sql;
  }
  sql = {
      fmt::format("CREATE TABLE note (id {} PRIMARY KEY, owner TEXT, balance INTEGER)",
                  is_postgres ? "bigserial" : "INTEGER"),
      "CREATE TABLE branch (id INTEGER PRIMARY KEY, balance BIGINT)",
      "CREATE TABLE teller (id INTEGER PRIMARY KEY, balance BIGINT)",
      "CREATE TABLE bank_account (id INTEGER PRIMARY KEY, balance BIGINT, visits INT, filler TEXT)",
      "CREATE TABLE transfer (account INT, teller INT, branch INT, delta INT, at TIMESTAMP)",
      fmt::format("CREATE TABLE event (id {} PRIMARY KEY, customer INT, at TIMESTAMP, body TEXT)",
                  is_postgres ? "uuid" : "TEXT")};
  fill(sql, "branch", "n, 0", kBranches, 10);
  fill(sql, "teller", "n, 0", kTellers, 10);
  fill(sql, "bank_account", fmt::format("n, 0, 0, '{:84}'", ""), sizes.accounts, 100);
  fill(sql, "event",
       fmt::format("{}, n % {}, CURRENT_TIMESTAMP, 'prepared'",
                   is_postgres ? "gen_random_uuid()" : "lower(hex(randomblob(18)))", kCustomers),
       sizes.events, 200);
  sql.emplace_back("CREATE INDEX event_by_customer ON event (customer)");
  sql.emplace_back("CREATE INDEX event_by_time ON event (at)");
  if (is_postgres) sql.push_back(transfer_function_sql());
  return sql;
}

Application::Application(Work work, const DataSizes& sizes, std::uint64_t seed)
    : work_(work), sizes_(sizes), programs_(programs_of(work)), random_(seed) {}

const Operation& Application::next() {
  auto& values = operation_.values;
  switch (work_) {
    case Work::inserts: values[0] = R"("Ada Lovelace")"; break;
    case Work::indexed_inserts: {
      const std::uint64_t high = random_();
      const std::uint64_t low = random_();
      values[0] = fmt::format(R"("{:08x}-{:04x}-4{:03x}-a{:03x}-{:012x}")", high >> 32,
                              high >> 16 & 0xffff, high & 0xfff, low >> 52, low & 0xffff'ffff'ffff);
      values[1] = below(kCustomers);
      values[2] = R"("has put an item into the basket")";
      break;
    }
    case Work::transfers:
      values = {below(sizes_.accounts), below(kTellers), below(kBranches),
                std::to_string(static_cast<int>(random_() % kDeltas) - 5'000)};
      break;
    case Work::mostly_reads:
      operation_.program = random_() % 100 < 95 ? 0 : 1;
      values[0] = below(sizes_.accounts);
      break;
    case Work::large_updates:
    case Work::large_reads: values[0] = below(sizes_.large_rows); break;
  }
  return operation_;
}

}  // namespace quorate::bench
