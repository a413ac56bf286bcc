// A cluster that starts with content in the format of release 0.2. One member is away at first, and
// nodes crash while the format is switched. Afterwards, every node must have the former content.
#include <algorithm>

#include "tests/sim/world.hpp"

namespace quorate::sim {
namespace {

constexpr const char* kTable = "former";

void fill_with_rows(const std::shared_ptr<MemoryDisk>& disk) {
  if (!MemoryEngine(disk).execute(std::string("CREATE TABLE ") + kTable +
                                  " (id INTEGER PRIMARY KEY)"))
    throw Violation("the former content cannot be made");
  MemoryContent content = *disk->current();
  content.outcomes.set(SimEngine::kRowsMark, {});
  disk->replace(std::make_shared<const MemoryContent>(std::move(content)));
}

}  // namespace

void World::start_with_upgrade() {
  std::vector<Host*> members;
  std::vector<Host*> copies;
  for (auto& host : hosts_) {
    if (host->is_out) continue;
    members.push_back(host.get());
    if (!host->is_witness) copies.push_back(host.get());
  }
  for (const Host* host : copies) fill_with_rows(host->disk);
  const auto any_member = [&]() -> Host& {
    return *members[scheduler_.random.next() % members.size()];
  };
  const auto has_pages = [](const Host* host) { return !SimEngine::has_rows(*host->disk); };

  Host& away = any_member();
  for (Host* host : members) {
    if (host != &away) start(*host);
  }
  run_until(scheduler_.now_us() + 3 * longest_election_timeout_us());
  if (std::ranges::any_of(copies, has_pages))
    throw Violation("the format was switched while " + away.config.id + " might still run 0.2");
  start(away);

  for (std::int64_t crashes = scheduler_.random.between(0, 4); crashes > 0; --crashes) {
    run_until_true([&] { return std::ranges::all_of(members, [&](Host* m) { return is_up(*m); }); },
                   5 * kSecond);
    run_until(scheduler_.now_us() + scheduler_.random.between(0, kSecond / 2));
    Host* const victim = scheduler_.random.chance(500) ? leader() : &any_member();
    if (victim != nullptr && is_up(*victim)) crash(*victim, true);
  }
  const auto is_done = [&] {
    return std::ranges::all_of(members, [&](Host* host) { return is_up(*host); }) &&
           std::ranges::all_of(copies, has_pages);
  };
  if (!run_until_true(is_done, 40 * kSecond))
    throw Violation("no progress: the format is not switched\n" + state_of_hosts());
  for (const Host* host : copies) {
    if (host->disk->current()->tables.find(kTable) == nullptr)
      throw Violation(host->config.id + " has lost its content in the switch");
  }
}

}  // namespace quorate::sim
