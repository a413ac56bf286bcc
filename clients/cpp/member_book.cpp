#include "clients/cpp/member_book.hpp"

#include <algorithm>
#include <boost/url/parse.hpp>

#include "base/util/unix_time.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kSilenceMemoryMs = 60'000;

bool is_loopback_url(const std::string& url) {
  return url.contains("://127.") || url.contains("://[::1]") || url.contains("localhost");
}

}  // namespace

bool MemberBook::is_given(const std::string& url) const {
  return std::ranges::find(given_, url) != given_.end();
}

bool MemberBook::is_advertised(const std::string& url) const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(known_.urls, [&url](const auto& each) { return each.second == url; });
}

bool MemberBook::has_learned() const {
  const std::lock_guard lock(mutex_);
  return !known_.urls.empty();
}

bool MemberBook::has_unconfirmed() const {
  const std::lock_guard lock(mutex_);
  return !known_.urls.empty() && !is_confirmed_;
}

std::vector<std::string> MemberBook::all() const {
  std::vector<std::string> urls = given_;
  const std::lock_guard lock(mutex_);
  for (const auto& [id, url] : known_.urls) {
    if (std::ranges::find(urls, url) == urls.end()) urls.push_back(url);
  }
  return urls;
}

// A path in a given URL may choose a database, and a login that TLS has protected stays protected.
bool MemberBook::may_learn(const std::string& url) const {
  if (keeps_to_given_) return false;
  const auto parts = boost::urls::parse_uri(url);
  if (!parts || (parts->scheme() != "http" && parts->scheme() != "https") ||
      url != std::string(parts->scheme()) + "://" + std::string(parts->encoded_host_and_port()))
    return false;
  return std::ranges::none_of(given_, [&url](const std::string& given) {
    const bool has_path = std::ranges::count(given, '/') > 2;
    return has_path || (given.starts_with("https:") && !url.starts_with("https:"));
  });
}

std::string MemberBook::learn(const std::string& identity, const JsonTree& cluster) {
  if (identity.empty() || !cluster.contains("nodes") ||
      identity.substr(0, identity.rfind('/')) != json_text(cluster, "cluster_id"))
    return {};
  const std::string leader = json_text(cluster, "leader");
  const std::lock_guard lock(mutex_);
  if (std::exchange(known_.identity, identity) != identity) {
    known_.urls.clear();
    is_direct_ = false;
  }
  is_confirmed_ = true;
  // A node that is cut off may have a former membership, so it can only add to what is known.
  const bool is_current = !leader.empty() && json_text(cluster, "source") == leader;
  std::map<std::string, std::string> urls;
  if (!is_current) urls = known_.urls;
  for (const JsonTree& node : cluster["nodes"]) {
    const std::string id = json_text(node, "id");
    std::string url = json_text(node, "url");
    if (url.empty() && known_.urls.contains(id)) url = known_.urls[id];
    is_direct_ |= is_given(url);
    if (may_learn(url) && urls.size() < kMaxKnownMembers) urls.emplace(id, std::move(url));
  }
  known_.urls = std::move(urls);
  return known_.urls.contains(leader) ? known_.urls[leader] : "";
}

bool MemberBook::recognises(const std::string& url, const FetchedResponse& response) {
  const std::string identity = identity_in(response);
  const std::lock_guard lock(mutex_);
  if (!identity.empty() && identity == known_.identity) return true;
  if (!is_given(url)) return false;
  if (is_confirmed_) return identity.empty();
  if (response.status == 200 || response.status == 404) {
    known_.identity.clear();
    known_.urls.clear();
  }
  return true;
}

bool MemberBook::leads_to_main() const {
  const std::lock_guard lock(mutex_);
  return known_.leads_to_main;
}

void MemberBook::note_leads_to_main(bool does) {
  const std::lock_guard lock(mutex_);
  known_.leads_to_main = does;
}

bool MemberBook::is_silent(const std::string& url) const {
  const std::lock_guard lock(mutex_);
  const auto found = known_.silent_at_ms.find(url);
  return found != known_.silent_at_ms.end() && found->second > unix_ms() - kSilenceMemoryMs;
}

void MemberBook::note_silence(const std::string& url, bool is_silent) {
  const std::lock_guard lock(mutex_);
  std::erase_if(known_.silent_at_ms, [&url](const auto& each) {
    return each.first == url || each.second <= unix_ms() - kSilenceMemoryMs;
  });
  if (is_silent) known_.silent_at_ms[url] = unix_ms();
}

void MemberBook::keep_in(std::filesystem::path file, bool is_shared) {
  const std::lock_guard saving(saving_);
  file_ = std::move(file);
  is_shared_ = is_shared;
  saved_ = {.given = given_};
  std::optional<KnownMembers> kept = read_known_members(file_);
  if (!kept || kept->given != given_ || kept->urls.size() > kMaxKnownMembers) return;
  std::erase_if(kept->urls, [this](const auto& each) { return !may_learn(each.second); });
  saved_ = std::move(*kept);
  const std::lock_guard lock(mutex_);
  known_ = saved_;
  is_direct_ = !known_.urls.empty();
}

void MemberBook::save() {
  const std::lock_guard saving(saving_);
  std::unique_lock lock(mutex_);
  KnownMembers now = known_;
  if (is_shared_ && !is_direct_ && std::ranges::any_of(given_, is_loopback_url)) now.urls.clear();
  lock.unlock();
  if (now.urls.empty()) now = {.given = given_, .silent_at_ms = now.silent_at_ms};
  if (file_.empty() || now == saved_) return;
  saved_ = std::move(now);
  write_known_members(file_, saved_);
}

}  // namespace quorate
