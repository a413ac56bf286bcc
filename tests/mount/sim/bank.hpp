// The database that applications use, and the checks of all that they see. Each transfer adds a row
// to the ledger, which is thus the serial order.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace quorate::mount_sim {

inline constexpr std::int64_t kAccounts = 8;

// What one transaction has read.
struct Sight {
  // The number of transfers, and the id of the last one.
  std::int64_t count = 0;
  std::int64_t last = 0;
  std::vector<std::int64_t> balances = {};

  auto operator<=>(const Sight&) const = default;
};

struct Transfer {
  std::int64_t id = 0;
  std::int64_t source = 0;
  std::int64_t target = 0;
  // Counts the owners of the database, up to the one that makes it. 0 for other writers.
  std::int64_t owner = 0;

  std::vector<std::string> statements() const;
};

// All of it throws SQLite::Exception, and ends the program at a violation.
class Bank {
 public:
  static void make_file(const std::filesystem::path& file);

  // Readers may see a commit that the mount has missed, until its writer unlocks.
  explicit Bank(bool checks_reads) : checks_reads_(checks_reads) {}

  // Must run in a transaction, which is required to see at least `floor` transfers.
  Sight look(SQLite::Database& database, std::int64_t floor, const char* kind);
  // No read that begins now can be linearizable with fewer transfers.
  std::int64_t latest() const { return latest_; }

  Transfer new_transfer(std::int64_t owner);
  // `place` is 0 if it is not known.
  void acknowledge(const Transfer& transfer, std::int64_t place);
  // It has failed, and a later transaction was promised that it never takes effect.
  void rule_out(std::int64_t id) { ruled_out_.insert(id); }

  // Compares all of that with the cluster's database. Returns the number of transfers.
  std::int64_t check(const std::filesystem::path& file);
  std::size_t acknowledged() const { return acknowledged_.size(); }

 private:
  const bool checks_reads_;
  std::vector<Transfer> transfers_;
  std::set<Sight> sights_;
  // Their places, by id.
  std::map<std::int64_t, std::int64_t> acknowledged_;
  std::set<std::int64_t> ruled_out_;
  std::int64_t latest_ = 0;
};

}  // namespace quorate::mount_sim
