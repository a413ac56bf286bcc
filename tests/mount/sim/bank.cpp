#include "tests/mount/sim/bank.hpp"

#include <SQLiteCpp/Statement.h>

#include <fmt/format.h>
#include <algorithm>

#include "tests/mount/sim/simulated_system.hpp"

namespace quorate::mount_sim {

std::vector<std::string> Transfer::statements() const {
  return {fmt::format("UPDATE account SET balance = balance - {} WHERE id = {}", id, source),
          fmt::format("INSERT INTO ledger VALUES (NULL, {})", id),
          fmt::format("UPDATE account SET balance = balance + {} WHERE id = {}", id, target)};
}

// Each account has a page of its own, so that a lost page is not hidden by the next transfer.
void Bank::make_file(const std::filesystem::path& file) {
  const std::int64_t page_bytes = 512 << random().between(0, random().chance(900) ? 3 : 7);
  SQLite::Database database(file.string(), SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE);
  database.exec(fmt::format(
      "PRAGMA page_size = {}; PRAGMA auto_vacuum = {}; CREATE TABLE bulk (x);"
      "CREATE TABLE account (id INTEGER PRIMARY KEY, balance, filler);"
      "CREATE TABLE ledger (place INTEGER PRIMARY KEY, id); INSERT INTO ledger VALUES (0, 0)",
      page_bytes, random().between(0, 2)));
  for (std::int64_t id = 0; id < kAccounts; ++id) {
    database.exec(
        fmt::format("INSERT INTO account VALUES ({}, 0, zeroblob({}))", id, page_bytes * 2 / 3));
  }
}

Sight Bank::look(SQLite::Database& database, std::int64_t floor, const char* kind) {
  Sight sight;
  SQLite::Statement last(database, "SELECT max(place), id FROM ledger");
  last.executeStep();
  sight.count = last.getColumn(0).getInt64();
  sight.last = last.getColumn(1).getInt64();
  SQLite::Statement accounts(database, "SELECT balance FROM account ORDER BY id");
  while (accounts.executeStep()) sight.balances.push_back(accounts.getColumn(0).getInt64());
  if (!checks_reads_) return sight;
  if (sight.count < floor)
    violate(fmt::format("{} sees {} transfers, and not {}", kind, sight.count, floor));
  latest_ = std::max(latest_, sight.count);
  sights_.insert(sight);
  return sight;
}

Transfer Bank::new_transfer(std::int64_t owner) {
  return transfers_.emplace_back(Transfer{.id = std::ssize(transfers_) + 1,
                                          .source = random().between(0, kAccounts - 1),
                                          .target = random().between(0, kAccounts - 1),
                                          .owner = owner});
}

void Bank::acknowledge(const Transfer& transfer, std::int64_t place) {
  acknowledged_[transfer.id] = place;
  latest_ = std::max(latest_, place);
}

std::int64_t Bank::check(const std::filesystem::path& file) {
  SQLite::Database database(file.string(), SQLite::OPEN_READWRITE);
  const std::string integrity = database.execAndGet("PRAGMA integrity_check").getString();
  if (integrity != "ok") violate("the cluster's database is damaged: " + integrity);
  look(database, latest_, "the cluster");
  Sight state{.balances = std::vector<std::int64_t>(kAccounts)};
  std::set<Sight> states{state};
  std::map<std::int64_t, std::int64_t> places;
  std::int64_t owner = 0;
  SQLite::Statement ledger(database, "SELECT id FROM ledger WHERE place > 0 ORDER BY place");
  while (ledger.executeStep()) {
    const Transfer& transfer = transfers_.at(ledger.getColumn(0).getInt64() - 1);
    const auto is = [&](const char* what) {
      violate(fmt::format("transfer {} {}", transfer.id, what));
    };
    if (!places.emplace(transfer.id, ++state.count).second) is("is doubled");
    if (ruled_out_.contains(transfer.id)) is("has taken effect after it was settled");
    if (transfer.owner < owner) is("has taken effect under another owner");
    owner = transfer.owner;
    state.last = transfer.id;
    state.balances.at(transfer.source) -= transfer.id;
    state.balances.at(transfer.target) += transfer.id;
    states.insert(state);
  }
  for (const auto& [id, place] : acknowledged_) {
    if (!places.contains(id) || (place != 0 && places[id] != place))
      violate(fmt::format("transfer {} is lost", id));
  }
  for (const Sight& sight : sights_) {
    if (!states.contains(sight))
      violate(fmt::format("a read of {} transfers has seen what never was", sight.count));
  }
  return state.count;
}

}  // namespace quorate::mount_sim
