#include "server/access/first_admin.hpp"

#include <chrono>
#include <future>
#include <thread>

#include "common/secrets/secrets.hpp"
#include "core/util/unix_time.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kAdminLookTime{20};
constexpr std::chrono::seconds kAdminPatience{10};

}  // namespace

void create_first_admin(Cluster& cluster, const std::stop_token& stop,
                        const std::function<void(const std::string& token)>& tell) {
  const std::string secret = random_secret();
  const std::string id = random_id();
  const User admin{.name = "admin", .role = UserRole::admin};
  const Token token{.id = id,
                    .user = admin.name,
                    .hash = secret_digest(secret),
                    .note = "made when the cluster was new",
                    .created_ms = unix_ms()};
  while (!stop.stop_requested()) {
    std::this_thread::sleep_for(kAdminLookTime);
    const std::shared_ptr<const Accounts> known = cluster.known_accounts();
    if (known && !known->users().empty()) {
      // Also after an attempt of its own whose outcome was unclear.
      if (known->tokens().find(id) != nullptr) tell(make_token(id, secret));
      return;
    }
    if (!cluster.check_ready()) continue;
    // They may hold the keys of nodes.
    Accounts first = known ? *known : Accounts();
    first.apply({.version = first.version() + 1,
                 .users = {{admin.name, admin}},
                 .tokens = {{token.id, token}}});
    auto done = std::make_shared<std::promise<void>>();
    std::future<void> answered = done->get_future();
    cluster.set_accounts(first, {.deadline = std::chrono::steady_clock::now() + kAdminPatience},
                         [done](const Result<std::uint64_t>&) { done->set_value(); });
    answered.wait();
  }
}

}  // namespace quorate
