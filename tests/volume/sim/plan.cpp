#include "tests/volume/sim/plan.hpp"

#include "tests/volume/sim/actions.hpp"
#include "tests/volume/sim/faults.hpp"
#include "tests/volume/sim/lasting_faults.hpp"

namespace quorate::volume::simulation {
namespace {

std::set<std::string_view> choose_names(const auto& kinds, int per_thousand, sim::Random& dice) {
  std::set<std::string_view> names{kinds[dice.next() % kinds.size()].name};
  if (dice.chance(250)) return names;
  for (const auto& kind : kinds) {
    if (dice.chance(per_thousand)) names.insert(kind.name);
  }
  return names;
}

}  // namespace

Plan::Plan(std::uint64_t seed) {
  sim::Random dice(~seed);
  faults = choose_names(all_faults(), 200, dice);
  actions = choose_names(all_actions().first(all_actions().size() - 1), 600, dice);
  for (const Fault& fault : all_faults()) {
    // The simulated cluster restores only while it is calm.
    if (fault.kind == Fault::Kind::of_nodes && faults.contains("restore")) faults.erase(fault.name);
    if (fault.kind != Fault::Kind::mild && faults.contains(fault.name)) is_mild = false;
  }
  if (!dice.chance(650)) sync = SyncMode::response;
  tombstones_expire = dice.chance(400);
  hosts = dice.chance(250) ? 3 : 2;
  if (dice.chance(150))
    lasting_fault = all_lasting_faults()[dice.next() % all_lasting_faults().size()].name;
  if (sync == SyncMode::commit && dice.chance(300)) sync = SyncMode::fsync;
  if (sync == SyncMode::response && dice.chance(500)) {
    if (dice.chance(500)) actions.clear();
    actions.insert(kPassedWalAction);
  }
  mixes_modes = sync == SyncMode::response && dice.chance(400);
}

}  // namespace quorate::volume::simulation
