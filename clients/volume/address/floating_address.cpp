#include "clients/volume/address/floating_address.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "clients/cpp/api_client.hpp"
#include "clients/volume/address/interface_address.hpp"
#include "clients/volume/address/neighbours.hpp"
#include "clients/volume/link/live_hosts.hpp"
#include "core/util/backoff.hpp"
#include "core/util/error_reason.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::milliseconds kAddressPause{100};
// A neighbour may miss one, or ignore it just after another.
constexpr Backoff<> kAnnouncementPauses{.first = std::chrono::milliseconds(250),
                                        .longest = std::chrono::seconds(16)};
// The kernel removes an address up to a second late.
constexpr std::chrono::seconds kAddressExpiryTime{2};
constexpr std::chrono::seconds kHostListTime{5};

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

Result<void> FloatingAddress::start(const IpAddress& address, LeaseLeft lease_left) {
  address_ = address;
  lease_left_ = std::move(lease_left);
  if (auto followed = follow_lease(); !followed) return followed;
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

Result<void> FloatingAddress::remove() {
  if (!network_) return {};
  if (auto removed = remove_interface_address(*network_, address_); !removed) return removed;
  spdlog::info("Removed the address {}.", address_.text());
  network_.reset();
  return {};
}

// Each renewal wakes all programs that watch the interfaces, so there are few.
Result<void> FloatingAddress::follow_lease() {
  using std::chrono::seconds;
  const std::chrono::milliseconds left = lease_left_();
  if (left.count() <= 0) return remove();
  const SteadyTime now = SteadyTime::clock::now();
  if (!network_ || now >= renewal_due_) {
    const Result<LocalNetwork> network = find_local_network(address_);
    if (!network) return fail(network);
    const seconds lifetime = std::max(std::chrono::floor<seconds>(left), seconds(1));
    if (auto added = add_interface_address(*network, address_, lifetime); !added) return added;
    renewal_due_ = now + std::chrono::milliseconds(lifetime) / 2;
    if (!network->has_address) {
      spdlog::info("Added the address {} to {}.", address_.text(), network->interface);
      announcement_due_ = now;
      announcement_pause_ = {};
    }
    network_ = *network;
  }
  if (now < announcement_due_) return {};
  announcement_pause_ = kAnnouncementPauses.after(announcement_pause_);
  announcement_due_ = now + announcement_pause_;
  // IPv6 cannot send just after a link has come up. The next one follows soon.
  if (const Result<void> announced = announce_address(*network_, address_); !announced)
    spdlog::warn("{}", announced.error().message);
  return {};
}

SteadyTime FloatingAddress::tend() {
  const Result<void> followed = follow_lease();
  const std::string problem = followed ? "" : followed.error().message;
  const MutexLock lock(mutex_);
  if (std::exchange(problem_, problem) != problem && !followed) spdlog::warn("{}", problem);
  return SteadyTime::clock::now() + kAddressPause;
}

}  // namespace quorate::volume
