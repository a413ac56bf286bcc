// Sends a mount's requests to one of the cluster's nodes, and turns to the next when that fails.
//
// Threads: any. Calls block, and each thread has a connection of its own.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "core/util/error.hpp"
#include "server/http/http_fetch.hpp"
#include "server/remote/client/api_client.hpp"

namespace quorate::mount {

using Clock = std::chrono::steady_clock;
using Millis = std::chrono::milliseconds;

// How long an application waits for a cluster that is away, before it gets an I/O error.
inline constexpr std::chrono::seconds kPatience{30};
inline constexpr Millis kRetryPause{25};

struct LinkRequest {
  std::string method = "POST";
  // With the query.
  std::string path;
  std::string body = {};
  bool is_json = false;
  // For one attempt.
  Millis time{2'000};
};

// Whether another node, or the same one soon, may respond better.
bool may_pass(const Error& error);

class ClusterLink {
 public:
  using Fetch = std::function<Result<FetchedResponse>(const FetchRequest&)>;

  // Once the flag is true, all requests fail. It must outlive the link.
  ClusterLink(ClientOptions options, std::vector<std::string> urls,
              const std::atomic<bool>& is_cancelled, Fetch way = fetch)
      : options_(std::move(options)),
        urls_(std::move(urls)),
        is_cancelled_(is_cancelled),
        fetch_(std::move(way)) {}

  const ClientOptions& options() const { return options_; }

  // These three return the body of a successful response. Errors: that of the response;
  // node_unavailable, if there is none; shutting_down with the reason `cancelled`.
  Result<std::string> try_once(const LinkRequest& request);
  // Retries while the error may pass.
  Result<std::string> send(const LinkRequest& request, Clock::time_point deadline);
  Result<std::string> try_node(std::size_t node, const LinkRequest& request) const;

  // Nodes are counted round and round.
  std::size_t preferred_node() const { return preferred_; }
  void prefer_node(std::size_t node) { preferred_ = node; }
  // Prefers the next node, unless another thread has turned away from this one already.
  void turn_from(std::size_t node) { preferred_.compare_exchange_strong(node, node + 1); }
  std::size_t nodes() const { return urls_.size(); }

 private:
  const ClientOptions options_;
  const std::vector<std::string> urls_;
  const std::atomic<bool>& is_cancelled_;
  const Fetch fetch_;
  std::atomic<std::size_t> preferred_ = 0;
};

}  // namespace quorate::mount
