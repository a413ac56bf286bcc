#include "server/access/first_admin.hpp"

#include <chrono>
#include <future>
#include <thread>

#include "base/secrets/secrets.hpp"
#include "base/util/unix_time.hpp"
#include "server/joining/admission_records.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kAdminLookTime{20};
constexpr std::chrono::seconds kAdminPatience{10};
// Settings that the cluster refuses must not keep it from its admin.
constexpr int kMaxSettingAttempts = 50;

AccountsChange admit_admin(const Accounts& known, Token token, bool is_restored) {
  AccountsChange change{.version = known.version() + 1};
  // The name may belong to somebody who must not gain permissions.
  if (const User* user = known.users().find(token.user);
      user != nullptr && user->role != UserRole::admin)
    token.user += "-" + token.id;
  if (known.users().find(token.user) == nullptr)
    change.users[token.user] = User{.name = token.user, .role = UserRole::admin};
  change.tokens[token.id] = token;
  known.tokens().for_each([&](const std::string& id, const Token& former) {
    if (is_restored && (is_invitation(former) || is_node_key(former))) change.tokens[id].reset();
    return true;
  });
  return change;
}

SettingsChange lacking_settings(const ClusterSettings& present, SettingsChange restored) {
  // Without a target, the cluster's key and owner are not those of this backup.
  if (present.values.contains("backup-to"))
    std::erase_if(restored, [&](const auto& each) { return present.values.contains(each.first); });
  return restored;
}

}  // namespace

void create_first_admin(Cluster& cluster, const std::stop_token& stop,
                        const std::function<void(const std::string& token)>& tell,
                        const SettingsChange* restored) {
  const bool is_restored = restored != nullptr;
  const std::string secret = random_secret();
  const std::string id = random_id();
  const Token token{
      .id = id,
      .user = "admin",
      .hash = secret_digest(secret),
      .note = std::string("made when the cluster was ") + (is_restored ? "restored" : "new"),
      .created_ms = unix_ms()};
  int attempts = 0;
  while (!stop.stop_requested()) {
    std::this_thread::sleep_for(kAdminLookTime);
    const std::shared_ptr<const Accounts> known = cluster.known_accounts();
    // Also after an attempt of its own whose outcome was unclear.
    if (known && known->tokens().find(id) != nullptr) return tell(make_token(id, secret));
    if (known && !known->users().empty() && !is_restored) return;
    if (!cluster.check_ready()) continue;
    // They may hold the keys of nodes.
    Accounts first = known ? *known : Accounts();
    first.apply(admit_admin(first, token, is_restored));
    auto done = std::make_shared<std::promise<void>>();
    std::future<void> answered = done->get_future();
    const WriteOptions options{.deadline = std::chrono::steady_clock::now() + kAdminPatience};
    const auto answer = [done](const Result<std::uint64_t>&) { done->set_value(); };
    const std::shared_ptr<const ClusterSettings> settings = cluster.known_settings();
    const SettingsChange lacking =
        is_restored && settings ? lacking_settings(*settings, *restored) : SettingsChange();
    if (!lacking.empty() && ++attempts <= kMaxSettingAttempts)
      cluster.change_settings(lacking, options, answer);
    else
      cluster.set_accounts(first, options, answer);
    answered.wait();
  }
}

}  // namespace quorate
