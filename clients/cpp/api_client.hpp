// A client of the HTTP API, for commands.
#pragma once

#include <atomic>
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "base/json/json_tree.hpp"
#include "base/util/error.hpp"
#include "base/util/percent_encoding.hpp"
#include "clients/cpp/cluster_client.hpp"
#include "clients/cpp/result_lines.hpp"

namespace quorate {

struct ClientOptions {
  // A server, or several nodes of a cluster with commas between them.
  std::string url = "http://127.0.0.1:8080";
  // Value of the Authorization header. Empty: without logging in.
  std::string authorization = {};
  // The authority that certifies the server. Empty: those that the system trusts.
  std::string authorities = {};
  // How long a response may take.
  std::chrono::seconds time{60};
  // The database that requests for data go to. Empty: `main`. It may change between requests.
  std::string database = {};
  // Whether it learns the members by itself, and keeps them in the user's cache directory.
  bool keeps_members = false;
  // The login is root's for the one node in `url`, and no other is sent a request.
  bool is_of_root = false;
};

// Sends one request at a time through a ClusterClient, and blocks. It waits for a cluster that is
// away, and repeats a request if that is safe.
class ApiClient {
 public:
  // To be set before the first request.
  ClientOptions options;

  // Sends a request with JSON, unless `body` is null, and returns the JSON of the response. Errors:
  // that of the response, or io_error if there is none.
  Result<JsonTree> send(const std::string& method, const std::string& path,
                        const JsonTree& body = nullptr);
  // The same for a change that must take effect once, however often it is sent. If its outcome is
  // unknown, the message says so.
  Result<JsonTree> send_once(const std::string& path, const JsonTree& body);
  Result<JsonTree> send_script(const std::string& path, const std::string& sql);
  // Sends the bytes of a file with PUT, in constant memory. It has no key, so it is sent once.
  Result<JsonTree> put_file(const std::string& path, const std::string& file);
  // Sends the JSON of a transaction with the caller's idempotency key.
  Result<JsonTree> send_transaction(std::string json, const std::string& key, bool is_key_new);
  // Runs a query of any size, and passes on its result as it arrives. Once that has begun, no other
  // node is tried.
  Result<void> stream_query(const std::string& sql, ResultLines::Take take);

  // Sends a request whose bodies the caller streams, and returns a response of any status. It is
  // repeated only if no response has begun. Errors: those of NodeReply.
  Result<FetchedResponse> transfer(NodeRequest request);

  // Returns what GET /v1/cluster does. It turns to another given URL if only that knows a leader.
  Result<JsonTree> learn_nodes();
  // Returns the part of `options.url` that may choose a database, or an empty text. Unless it is
  // empty, the URL that a node advertises may lead to other data, and must not be used. It may ask
  // a server, so a request must have succeeded. Error: io_error.
  Result<std::string> choice_in_url();
  // The node that answered last.
  const std::string& url() const { return url_; }
  // Returns the URL of a route on that node, and in the chosen database if it is a route of data.
  std::string url_of(std::string_view path) const;
  // Errors: malformed_request, for a bad URL; io_error, if the CA's file cannot be read.
  Result<std::shared_ptr<ClusterNodes>> nodes();
  // These two require that nodes() or a request has succeeded.
  ClusterClient cluster() const { return {nodes_, options.authorization, is_cancelled}; }
  // Takes the options of that client, and shares what it knows about the nodes.
  void continue_from(const ApiClient& other);
  // The problem with which the last request has failed, or null.
  const JsonTree& last_problem() const { return last_problem_; }

  // Once this is true, a request that is running is given up.
  std::atomic<bool> is_cancelled = false;

 private:
  struct Request {
    std::string method = "POST";
    std::string path;
    std::string body;
    std::string content_type = "application/json";
    // Empty, or that of a change that can be repeated.
    std::string idempotency_key = {};
    // No other request can have had that key.
    bool is_key_new = false;
    // Takes a streamed result.
    ResultLines* lines = nullptr;
    // Replaces `body` unless it is empty.
    std::string file = {};
  };
  struct Answer {
    Result<JsonTree> json;
    // Another node, or the same one later, may answer better.
    bool may_repeat = false;
    // The request got as far as its idempotency key, so the answer holds for earlier attempts too.
    bool is_decided = false;
    JsonTree problem = {};
  };

  Result<JsonTree> send(const Request& request);
  Answer try_once(const Request& request);
  Answer answer_in(const FetchedResponse& response, const Request& request) const;
  static bool is_safe(const Request& request);
  std::string path_in_database(std::string_view path) const;
  Result<bool> is_url_of_further_database();
  void learn_when_due(const JsonTree& status);

  std::shared_ptr<ClusterNodes> nodes_;
  std::string url_;
  JsonTree last_problem_;
  // What leads_to_further_database() has returned.
  std::optional<bool> is_url_of_further_database_;
  SteadyTime next_learning_ = SteadyTime::min();
};

}  // namespace quorate
