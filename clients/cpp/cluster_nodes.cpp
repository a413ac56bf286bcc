#include "clients/cpp/cluster_nodes.hpp"

#include <algorithm>
#include <tuple>

#include "clients/cpp/host_addresses.hpp"

namespace quorate {
namespace {

// Enough for the three round trips of a new TLS connection, from anywhere.
constexpr std::chrono::milliseconds kNodeProbeTime{2'000};
constexpr std::chrono::milliseconds kNodeProbePause{100};
// After so long without a response, a learned address may belong to another machine.
constexpr std::chrono::seconds kTrustTime{5};
constexpr std::size_t kMaxProbeBytes = 1024UL * 1024;

}  // namespace

ClusterNodes::~ClusterNodes() {
  for (Probe& each : probes_) each.thread.request_stop();
}

Result<FetchedResponse> ClusterNodes::fetch_from(
    const std::string& url, FetchRequest request,
    std::function<bool(const FetchProgress&)> keeps_waiting) const {
  request.url.insert(0, url);
  request.authorities = access_.authorities;
  request.trusts_any_certificate = access_.trusts_any_certificate;
  return access_.fetch(
      request, {.keeps_waiting = std::move(keeps_waiting), .addresses = known_addresses_of(url)});
}

std::string ClusterNodes::choose(const std::vector<std::string>& candidates, bool is_repeatable) {
  const SteadyTime now = SteadyTime::clock::now();
  const SteadyTime since = now - kPromptTime;
  Lock lock(mutex_);
  const auto is_in_use = [this](const std::string& url) {
    return url == current_ && !has_current_failed_ && !members_.is_silent(url);
  };
  if (std::ranges::any_of(candidates, is_in_use)) {
    const SteadyTime heard = contacts_[current_].heard_at;
    const bool is_trusted = members_.is_given(current_) || heard >= now - kTrustTime;
    if (heard >= since || (is_repeatable && is_trusted)) return current_;
  }
  if (candidates.size() > 1)
    survey(lock, candidates, since, is_repeatable ? kSilenceTime : kNodeProbeTime);
  const auto rank = [&](const std::string& url) {
    const Contact& contact = contacts_[url];
    const bool responds = contact.heard_at >= since;
    // A probe may have shown that the learned URLs are those of a former cluster.
    const bool is_allowed = members_.is_given(url) || (responds && members_.is_advertised(url));
    return std::tuple(!is_allowed, !responds, !is_in_use(url), contact.failed_at);
  };
  current_ = *std::ranges::min_element(candidates, {}, rank);
  has_current_failed_ = false;
  return current_;
}

std::vector<std::string> ClusterNodes::responding(std::vector<std::string> urls) {
  const SteadyTime since = SteadyTime::clock::now() - kTrustTime;
  Lock lock(mutex_);
  survey(lock, urls, since, kPromptTime);
  std::erase_if(urls, [&](const std::string& url) { return contacts_[url].heard_at < since; });
  return urls;
}

// Probes those that were not heard `since`. Once one node has responded, the others get only
// kPromptTime, and silent ones no time. A probe's time counts from its start, whoever has sent it.
void ClusterNodes::survey(Lock& lock, const std::vector<std::string>& urls, SteadyTime since,
                          std::chrono::milliseconds patience) {
  const auto responds = [&](const std::string& url) { return contacts_[url].heard_at >= since; };
  for (const std::string& url : urls) {
    if (!responds(url)) start_probe(url);
  }
  const SteadyTime latest = SteadyTime::clock::now() + patience;
  while (true) {
    const bool has_one = std::ranges::any_of(urls, responds);
    SteadyTime until = SteadyTime::min();
    for (const std::string& url : urls) {
      const Contact& contact = contacts_[url];
      if (!contact.is_probing || responds(url) || (has_one && members_.is_silent(url))) continue;
      until = std::max(until, contact.probed_at + (has_one ? kPromptTime : patience));
    }
    until = std::min(until, latest);
    if (SteadyTime::clock::now() >= until) return;
    probe_ended_.wait_until(lock, until);
  }
}

void ClusterNodes::start_probe(const std::string& url) {
  Contact& contact = contacts_[url];
  const SteadyTime now = SteadyTime::clock::now();
  if (contact.is_probing || now < contact.probed_at + kNodeProbePause) return;
  contact.is_probing = true;
  contact.probed_at = now;
  probes_.remove_if([](const Probe& each) { return each.has_ended; });
  Probe& started = probes_.emplace_back();
  started.thread = std::jthread([this, url, &contact, &started](const std::stop_token& stop) {
    const Result<FetchedResponse> response =
        fetch_from(url, {.url = kIdentityPath, .time = kNodeProbeTime, .max_bytes = kMaxProbeBytes},
                   [&stop](const FetchProgress&) { return !stop.stop_requested(); });
    if (response && members_.recognises(url, *response)) note_response(url);
    const Lock lock(mutex_);
    contact.is_probing = false;
    started.has_ended = true;
    probe_ended_.notify_all();
  });
}

void ClusterNodes::probe(const std::string& url) {
  const Lock lock(mutex_);
  start_probe(url);
}

std::string ClusterNodes::current() const {
  const Lock lock(mutex_);
  return current_;
}

void ClusterNodes::prefer(const std::string& url) {
  const Lock lock(mutex_);
  current_ = url;
  has_current_failed_ = false;
}

void ClusterNodes::note_response(const std::string& url) {
  members_.note_silence(url, false);
  const Lock lock(mutex_);
  contacts_[url].heard_at = SteadyTime::clock::now();
}

void ClusterNodes::note_failure(const std::string& url, bool has_responded) {
  const Lock lock(mutex_);
  Contact& contact = contacts_[url];
  contact.failed_at = SteadyTime::clock::now();
  if (!has_responded) contact.heard_at = SteadyTime::min();
  if (url == current_) has_current_failed_ = true;
}

SteadyTime ClusterNodes::heard_at(const std::string& url) {
  const Lock lock(mutex_);
  return contacts_[url].heard_at;
}

}  // namespace quorate
