// Admins who change users and settings under all faults.
#include <algorithm>
#include <iterator>
#include <utility>

#include "tests/sim/world.hpp"

namespace quorate::sim {
namespace {

constexpr const char* kFirstSetting = "first";

// Returns a name that exists, which is in doubt from now on; empty if there is none.
std::string take_present(std::map<std::string, bool>& names) {
  const auto found = std::ranges::find_if(names, [](const auto& each) { return each.second; });
  return found == names.end() ? std::string() : std::move(names.extract(found).key());
}

}  // namespace

void World::choose_cluster_state() {
  memberships_[0].settings.values = {{kFirstSetting, "value"}};
  logged_members_[0] = memberships_[0];
  state_.settings.insert(kFirstSetting);
}

void World::run_admin() {
  if (!clients_run_) return;
  later(scheduler_.random.between(0, disturbs_ ? kSecond : 8 * kSecond), [this] {
    if (!clients_run_) return;
    if (scheduler_.random.chance(300)) return change_setting();
    MultiDbCoordinator& coordinator = coordinator_for_client();
    coordinator.latest_accounts([this, &coordinator, version = state_.versions.rbegin()->second,
                                 index = state_.settings_index](const auto& told) {
      if (!told || !clients_run_) return run_admin();
      later(0, [this, &coordinator, version, index, accounts = *told] {
        if (accounts->version() < version || coordinator.known_settings()->version < index)
          throw Violation("the leader tells of users or settings that have been changed since");
        change_users(coordinator, *accounts);
        // Both are based on the same version, so at most one may succeed.
        if (scheduler_.random.chance(200)) change_users(coordinator_for_client(), *accounts);
        run_admin();
      });
    });
  });
}

void World::change_users(MultiDbCoordinator& coordinator, Accounts accounts) {
  std::string name = scheduler_.random.chance(300) ? take_present(state_.users) : "";
  const bool adds = name.empty();
  if (adds) name = "u" + std::to_string(++state_.attempts);
  const std::uint64_t version = accounts.version() + 1;
  accounts.apply({.version = version,
                  .users = {{name, adds ? std::optional(User{.name = name}) : std::nullopt}}});
  coordinator.set_accounts(
      accounts, operator_options(),
      [this, name, adds, version](const Result<std::uint64_t>& index) {
        trace("user " + name + ": " + (index ? std::to_string(*index) : index.error().message));
        if (!index) return;
        if (std::ranges::any_of(state_.versions, [&](auto each) { return each.second == version; }))
          throw Violation("two changes have led to the same version of the accounts");
        state_.versions[*index] = version;
        state_.users[name] = adds;
      });
}

void World::change_setting() {
  const std::string name = "s" + std::to_string(++state_.attempts);
  coordinator_for_client().change_settings(
      {{name, "value"}}, operator_options(), [this, name](const Result<std::uint64_t>& index) {
        trace("setting " + name + ": " + (index ? std::to_string(*index) : index.error().message));
        if (index) state_.settings.insert(name);
        state_.settings_index = std::max(state_.settings_index, index.value_or(0));
        run_admin();
      });
}

// A node's accounts are never older than the log that it has taken.
void World::check_logins(const Host& host) const {
  const std::shared_ptr<const Accounts> accounts = host.node->accounts();
  if (!accounts || !host.node->serves()) return;
  const NodeCatalog& catalog = host.node->catalog();
  Index taken = host.node->applied_index();
  if (catalog.is_known()) taken = std::min(taken, catalog.index());
  if (accounts->version() < std::prev(state_.versions.upper_bound(taken))->second)
    throw Violation(host.config.id + " serves index " + std::to_string(taken) +
                    " with older users");
}

void World::check_state(const Accounts& accounts, const ClusterSettings& settings,
                        const std::string& where) const {
  for (const auto& [name, exists] : state_.users) {
    if ((accounts.users().find(name) != nullptr) != exists)
      throw Violation(std::string(where).append(" is wrong about the user ").append(name));
  }
  for (const std::string& name : state_.settings) {
    if (!settings.values.contains(name))
      throw Violation(std::string(where).append(" lacks the setting ").append(name));
  }
}

void World::check_cluster_state() {
  std::set<std::string> states;
  for (const auto& host : hosts_) {
    if (host->is_witness) continue;
    const std::shared_ptr<const ClusterRecord> cluster = host->node->catalog().cluster();
    check_state(cluster->accounts, cluster->settings, "the catalog of " + host->config.id);
    const ClusterMeta main = host->disk->current()->meta.value_or(ClusterMeta());
    check_state(decode_accounts(main.accounts).value(), main.membership.settings,
                "main on " + host->config.id);
    states.insert(encode(cluster->accounts) + to_text(cluster->settings) +
                  encode_mode(cluster->mode));
  }
  if (states.size() != 1) throw Violation("the nodes differ in their users, settings or mode");
}

}  // namespace quorate::sim
