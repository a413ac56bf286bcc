// An application on a mount, with a real SQLite. It checks what the manual promises about each of
// its transactions.
#pragma once

#include <map>
#include <optional>

#include "tests/mount/sim/bank.hpp"
#include "tests/mount/sim/plan.hpp"
#include "tests/mount/sim/sim_mount.hpp"

namespace quorate::mount_sim {

// What the applications of one life of a mount share.
struct Tenancy {
  Bank& bank;
  const Habits& habits;
  // See Transfer::owner.
  std::int64_t owner = 0;
  bool may_write = true;
  // The number of transfers after its last commit.
  std::int64_t committed = 0;
  // Transfers whose commit has failed, by the files that they were written to, and their places.
  std::map<std::shared_ptr<Inodes>, std::map<std::int64_t, std::int64_t>> in_doubt = {};
  std::uint64_t errors = 0;
};

class Application {
 public:
  Application(Client& client, Tenancy& tenancy) : client_(client), tenancy_(tenancy) {}

  // Until the process is killed.
  [[noreturn]] void run();
  // Both return nullopt after an error, and otherwise the number of transfers.
  std::optional<std::int64_t> try_read();
  std::optional<std::int64_t> try_transfer();

  void try_checkpoint();
  // Of its last connection.
  const std::shared_ptr<Inodes>& inodes() const { return client_.inodes; }

 private:
  std::optional<std::int64_t> attempt(const std::function<std::int64_t()>& work);
  void connect();
  std::int64_t read();
  Sight begin_writing();
  std::int64_t transfer();
  void disturb();

  Client& client_;
  Tenancy& tenancy_;
  std::optional<SQLite::Database> database_;
  // The most transfers that this connection has seen.
  std::int64_t seen_ = 0;
};

}  // namespace quorate::mount_sim
