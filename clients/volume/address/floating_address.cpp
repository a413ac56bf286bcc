#include "clients/volume/address/floating_address.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "base/util/backoff.hpp"
#include "base/util/error_reason.hpp"
#include "clients/cpp/api_client.hpp"
#include "clients/volume/address/interface_address.hpp"
#include "clients/volume/address/neighbours.hpp"
#include "clients/volume/link/live_hosts.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::milliseconds kAddressPause{100};
// A neighbour may miss one, or ignore it just after another.
constexpr Backoff<> kAnnouncementPauses{.first = std::chrono::milliseconds(250),
                                        .longest = std::chrono::seconds(16)};
// The kernel removes an address up to a second late.
constexpr std::chrono::seconds kAddressExpiryTime{2};
constexpr std::chrono::seconds kHostListTime{5};
constexpr std::chrono::seconds kNetworkLookPause{1};
constexpr std::chrono::seconds kMaxLinkResetTime{5};

Result<void> check_carrier(const LocalNetwork& network, const IpAddress& address) {
  if (network.has_carrier) return {};
  return fail(ErrorCode::node_unavailable, "Clients cannot reach " + address.text() + ", because " +
                                               network.interface + " has no carrier.");
}

Result<bool> is_address_of_host(const IpAddress& address, const ClusterClient& cluster,
                                const std::string& volume) {
  const Result<std::string> response =
      cluster.send({.method = "GET",
                    .path = "/db/" + url_encoded(volume) + "/v1/volume",
                    .resending = Resending::safe},
                   SteadyTime::clock::now() + kHostListTime);
  if (!response) {
    const ErrorReason reason = response.error().reason;
    if (reason == ErrorReason::unknown_database || reason == ErrorReason::not_a_volume)
      return false;
    return fail(response);
  }
  const LiveHosts hosts = live_hosts_in(JsonTree::parse(*response, nullptr, false));
  return hosts.owner && hosts.owner->address == address.text();
}

}  // namespace

Result<void> check_address_is_free(const IpAddress& address, const ClusterClient& cluster,
                                   const std::string& volume, std::chrono::milliseconds lease) {
  const auto is_free = [&]() -> Result<bool> {
    const Result<LocalNetwork> network = find_local_network(address);
    const Result<std::size_t> others = network ? count_holders(*network, address) : fail(network);
    if (!others) return fail(others);
    const std::size_t holders = *others + (network->has_address ? 1 : 0);
    return holders == 1 ? is_address_of_host(address, cluster, volume) : holders == 0;
  };
  Result<bool> found;
  poll_until(SteadyTime::clock::now() + lease + kAddressExpiryTime, {}, [&] {
    found = is_free();
    return found.value_or(true);
  });
  if (!found) return fail(found);
  if (*found) return {};
  return fail(ErrorCode::precondition_failed,
              "The address " + address.text() + " is taken, and not by the owner of " + volume +
                  ". Choose one that no machine has, outside the range of the DHCP server.");
}

void FloatingAddress::stand_by(const IpAddress& address) {
  const SteadyTime now = SteadyTime::clock::now();
  if (now < look_due_) return;
  look_due_ = now + kNetworkLookPause;
  const Result<LocalNetwork> network = find_local_network(address);
  note(network ? check_carrier(*network, address) : fail(network));
}

// Without a carrier, it continues, since the cable may come back.
Result<void> FloatingAddress::start(const IpAddress& address, LeaseLeft lease_left) {
  address_ = address;
  lease_left_ = std::move(lease_left);
  const Result<void> followed = follow_lease();
  if (!followed && !network_) return followed;
  note(followed);
  thread_ = repeat_in_background([this](const std::stop_token&) { return tend(); });
  return {};
}

void FloatingAddress::stop() {
  thread_ = {};
  if (const Result<void> removed = remove(); !removed) spdlog::warn("{}", removed.error().message);
}

std::string FloatingAddress::problem() const {
  const MutexLock lock(mutex_);
  return problem_;
}

bool FloatingAddress::is_cut_off() const {
  const MutexLock lock(mutex_);
  return !problem_.empty() && SteadyTime::clock::now() >= failing_since_ + kMaxLinkResetTime;
}

Result<void> FloatingAddress::remove() {
  if (!network_) return {};
  if (auto removed = remove_interface_address(*network_, address_); !removed) return removed;
  spdlog::info("Removed the address {}.", address_.text());
  network_.reset();
  return {};
}

// Each renewal wakes all programs that watch the interfaces, so there are few.
Result<void> FloatingAddress::place(std::chrono::milliseconds lease_left) {
  using std::chrono::seconds;
  const SteadyTime now = SteadyTime::clock::now();
  const Result<LocalNetwork> network = find_local_network(address_);
  if (!network) return fail(network);
  if (network_ && network_->index != network->index) {
    if (auto removed = remove(); !removed) return removed;
  }
  const bool is_new = !network_ || !network->has_address;
  if (is_new || now >= renewal_due_) {
    const seconds lifetime = std::max(std::chrono::floor<seconds>(lease_left), seconds(1));
    if (auto added = add_interface_address(*network, address_, lifetime); !added) return added;
    renewal_due_ = now + std::chrono::milliseconds(lifetime) / 2;
  }
  if (is_new) spdlog::info("Added the address {} to {}.", address_.text(), network->interface);
  if (is_new || !network_->has_carrier) {
    announcement_due_ = now;
    announcement_pause_ = {};
  }
  network_ = *network;
  look_due_ = std::min(renewal_due_, now + kNetworkLookPause);
  return {};
}

Result<void> FloatingAddress::follow_lease() {
  const std::chrono::milliseconds left = lease_left_();
  if (left.count() <= 0) return remove();
  const SteadyTime now = SteadyTime::clock::now();
  if (!network_ || now >= look_due_) {
    if (auto placed = place(left); !placed) return placed;
  }
  if (auto connected = check_carrier(*network_, address_); !connected) return connected;
  if (now < announcement_due_) return {};
  announcement_pause_ = kAnnouncementPauses.after(announcement_pause_);
  announcement_due_ = now + announcement_pause_;
  // IPv6 cannot send just after a link has come up. The next one follows soon.
  if (const Result<void> announced = announce_address(*network_, address_); !announced)
    spdlog::warn("{}", announced.error().message);
  return {};
}

SteadyTime FloatingAddress::tend() {
  note(follow_lease());
  return SteadyTime::clock::now() + kAddressPause;
}

void FloatingAddress::note(const Result<void>& outcome) {
  const std::string problem = outcome ? "" : outcome.error().message;
  MutexLock lock(mutex_);
  if (problem_.empty()) failing_since_ = SteadyTime::clock::now();
  const bool is_news = std::exchange(problem_, problem) != problem;
  lock.unlock();
  if (is_news && !outcome) spdlog::warn("{}", problem);
}

}  // namespace quorate::volume
