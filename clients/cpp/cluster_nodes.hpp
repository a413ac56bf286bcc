// Knows which of a cluster's URLs respond, and chooses the one for a request. In doubt it sends
// probes: requests for kIdentityPath without a login, each on a thread of its own.
//
// Threads: any. Several clients may share it.
#pragma once

#include <list>

#include "base/http/watched_fetch.hpp"
#include "base/util/waiting.hpp"
#include "clients/cpp/member_book.hpp"

namespace quorate {

// A healthy node responds to a probe within this time.
inline constexpr std::chrono::milliseconds kPromptTime{250};
// A node that has given no sign of life for so long, although it was probed, is silent.
inline constexpr std::chrono::milliseconds kSilenceTime{1'000};

// How the nodes are reached. See FetchRequest.
struct NodeAccess {
  std::string authorities = {};
  bool trusts_any_certificate = false;
  std::function<Result<FetchedResponse>(const FetchRequest&, const FetchWatch&)> fetch =
      fetch_watched;
};

class ClusterNodes {
 public:
  // Precondition: at least one URL is given.
  ClusterNodes(std::vector<std::string> given, NodeAccess access)
      : members_(std::move(given)), access_(std::move(access)), current_(members_.given().at(0)) {}
  // Cancels the probes, and waits for their threads.
  ~ClusterNodes();

  MemberBook& members() { return members_; }
  // Sends a request, whose `url` is only the path, to this node. Blocks.
  Result<FetchedResponse> fetch_from(const std::string& url, FetchRequest request,
                                     std::function<bool(const FetchProgress&)> keeps_waiting) const;

  // Returns the node in use. If that has failed, it waits for probes, and returns the candidate
  // that responds and whose last failure is the oldest, or else a given one. For a request that
  // cannot be repeated, the node in use must have just responded, too.
  std::string choose(const std::vector<std::string>& candidates, bool is_repeatable);
  // Returns those that have responded lately, or do so within kPromptTime.
  std::vector<std::string> responding(std::vector<std::string> urls);
  std::string current() const;
  void prefer(const std::string& url);

  void note_response(const std::string& url);
  // The next request goes to another node, if one responds.
  void note_failure(const std::string& url, bool has_responded);
  // Starts a probe, unless one is under way or has just been sent.
  void probe(const std::string& url);
  // When it last responded as a node of this cluster. SteadyTime::min() after it has failed to.
  SteadyTime heard_at(const std::string& url);

 private:
  struct Contact {
    SteadyTime heard_at = SteadyTime::min();
    SteadyTime failed_at = SteadyTime::min();
    SteadyTime probed_at = SteadyTime::min();
    bool is_probing = false;
  };
  struct Probe {
    bool has_ended = false;
    std::jthread thread;
  };
  using Lock = std::unique_lock<std::mutex>;

  // These need the lock.
  void start_probe(const std::string& url);
  void survey(Lock& lock, const std::vector<std::string>& urls, SteadyTime since,
              std::chrono::milliseconds patience);

  MemberBook members_;
  const NodeAccess access_;
  // Guards everything below.
  mutable std::mutex mutex_;
  std::condition_variable probe_ended_;
  std::map<std::string, Contact> contacts_;
  std::string current_;
  bool has_current_failed_ = false;
  std::list<Probe> probes_;
};

}  // namespace quorate
