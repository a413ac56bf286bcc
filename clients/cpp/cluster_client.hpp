// The client of a cluster, for the commands and the mount. It sends each request to a node that
// responds, leaves a silent one, and learns the members (decision 0032 in
// docs/internals/decisions).
//
// Threads: any. Calls block, and each thread has connections of its own.
#pragma once

#include <atomic>
#include <memory>

#include "clients/cpp/cluster_nodes.hpp"

namespace quorate {

// What may happen to a request that a node may have seen.
enum class Resending : std::uint8_t {
  never,
  // Until `take_body` has got something.
  safe,
  // The caller can also continue the response on another node.
  resumable,
};

struct NodeRequest {
  std::string method = "POST";
  // With the query. It begins with /db/ if it names its database.
  std::string path;
  std::string body = {};
  std::string content_type = "application/json";
  std::vector<std::string> headers = {};
  Resending resending = Resending::never;
  // These four are as in FetchRequest, for one attempt.
  std::chrono::milliseconds time{2'000};
  std::chrono::seconds silence{0};
  std::function<bool(std::string_view)> take_body = {};
  std::function<std::optional<std::string_view>()> give_body = {};
  // Then `deadline_exceeded` says nothing against the node.
  bool waits_for_write_lock = false;
  bool needs_given_url = false;
  // If given, the request is cancelled once it returns true.
  std::function<bool()> is_unwanted = {};
  // If given, it is told again and again when bytes of a body have last moved.
  std::function<void(SteadyTime)> on_progress = {};
};

struct NodeReply {
  std::string url;
  // Of any status. Errors: identity_mismatch, for an untrusted certificate; else io_error, also
  // with the reason `cancelled`. The outcome is `unknown` if the node may have seen the request.
  Result<FetchedResponse> response;
  bool may_resend = false;
};

// Whether another node, or the same one soon, may respond better.
bool may_pass(const Error& error);
// Whether the route is the same for all databases.
bool is_route_of_cluster(std::string_view path);

class ClusterClient {
 public:
  // `authorization` is the header's value, or empty. While the flag is true, all requests fail. It
  // must outlive the client.
  ClusterClient(std::shared_ptr<ClusterNodes> nodes, std::string authorization,
                const std::atomic<bool>& is_cancelled)
      : nodes_(std::move(nodes)),
        authorization_(std::move(authorization)),
        is_cancelled_(is_cancelled) {}

  // Makes one attempt. If the node cannot serve it, the next one goes to another.
  NodeReply try_once(const NodeRequest& request) const;
  // The same, but returns the body of a success. Errors: that of the response; node_unavailable,
  // if there is none; shutting_down with the reason `cancelled`.
  Result<std::string> try_for_body(const NodeRequest& request) const;
  // Repeats that while the error may pass and the request may be resent.
  Result<std::string> send(const NodeRequest& request, SteadyTime deadline) const;

  // Asks the node in use for the members, unless `cluster` is its response to GET /v1/cluster
  // already. Returns the leader's URL, or an empty text.
  std::string learn_members(const JsonTree& cluster, const std::stop_token& stop = {}) const;
  // Returns a thread that does so again and again.
  std::jthread keep_learning() const;

  // Both turn to the leader if it responds, but never bypass a proxy that works. The search sends
  // the request to the other nodes, until `is_of_leader` accepts the body of a response.
  void prefer_leader(const std::string& url) const;
  void search_leader(const NodeRequest& request, bool (*is_of_leader)(const std::string&)) const;

 private:
  NodeReply try_node(const std::string& url, const NodeRequest& request,
                     const std::vector<std::string>& candidates = {}) const;
  FetchRequest to_fetch(const std::string& url, const NodeRequest& request) const;
  std::vector<std::string> possible_leaders() const;

  std::shared_ptr<ClusterNodes> nodes_;
  std::string authorization_;
  const std::atomic<bool>& is_cancelled_;
};

}  // namespace quorate
