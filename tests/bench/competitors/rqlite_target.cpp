#include "tests/bench/competitors/rqlite_target.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "tests/bench/competitors/peer_target.hpp"
#include "tests/bench/http.hpp"
#include "tests/bench/work/delayed_links.hpp"
#include "tests/bench/workloads.hpp"

namespace quorate::bench {
namespace fs = std::filesystem;

namespace {

constexpr std::string_view kExecute = "/db/execute";
constexpr std::string_view kQueuedWaited = "/db/execute?queue&wait";
constexpr std::string_view kQueued = "/db/execute?queue";

// Uses parameters instead of literals, as the rqlite manual recommends.
PreparedRequest insert_request(std::string_view path, std::size_t row_bytes) {
  return {"POST", path,
          fmt::format(R"([["{}",{},"{}"]])", kInsertRow, kNumber, row_text(row_bytes))};
}

// rqlite returns 200 even if a statement failed, with the error in the body. The response to a
// queued write contains only a sequence number and does not say whether the statement succeeded.
class RqliteInserts : public Workload {
 public:
  RqliteInserts(std::size_t connections, IdSource& ids, std::string_view path,
                std::size_t row_bytes)
      : ids_(ids),
        expected_(path == kExecute ? R"("rows_affected":1})" : R"("sequence_number":)"),
        requests_(connections, insert_request(path, row_bytes)) {}

  std::string_view next(std::size_t connection) override {
    requests_[connection].set(0, ids_.next());
    return requests_[connection].bytes();
  }
  bool accept(std::size_t /*connection*/, const Response& response) override {
    return response.body.contains(expected_) && !response.body.contains("\"error\"");
  }

 private:
  IdSource& ids_;
  std::string_view expected_;
  std::vector<PreparedRequest> requests_;
};

class RqliteReads : public RowReads {
 public:
  RqliteReads(std::size_t connections, const char* level)
      : RowReads(connections,
                 PreparedRequest(
                     "POST", fmt::format("/db/query?level={}", level),
                     fmt::format(
                         R"([["SELECT id, owner, balance, version FROM account WHERE id = ?",{}]])",
                         kNumber))) {}

 private:
  std::string expected_of(std::uint64_t id) const override {
    return fmt::format(R"("values":[[{},"Ada Lovelace",100,{}]])", id, kSmallestNumber);
  }
};

class RqliteTarget : public PeerTarget {
 public:
  RqliteTarget(const fs::path& program, const fs::path& directory,
               std::chrono::microseconds link_delay)
      : links_(link_delay) {
    start_node(program, directory, 0, {});
    nodes_.wait_for("the first rqlite node leads", [this] { return find_leader(1); });
    for (std::size_t number = 1; number < kPeerNodes; ++number) {
      start_node(program, directory, number, {"-join", loopback(peer_ports_[0])});
    }
    nodes_.wait_for("three rqlite nodes vote", [this] { return find_leader(kPeerNodes); });
    execute(kCreateTable);
    execute(insert_rows_sql(0, kPreparedRows));
  }

  std::string name() const override { return "rqlite"; }
  std::string durability() const override {
    return "flushed (Raft log in BoltDB, one fdatasync for each append) by a majority, and applied "
           "by the leader; a queued write that is not waited for is in the leader's memory only";
  }
  std::unique_ptr<Workload> inserts(std::size_t connections, std::size_t row_bytes) override {
    return std::make_unique<RqliteInserts>(connections, ids_, kExecute, row_bytes);
  }
  // Uses the level "linearizable". "strong" sends each read through the log, and the manual
  // recommends it only for tests.
  std::unique_ptr<Workload> reads(std::size_t connections, ReadKind kind) override {
    return std::make_unique<RqliteReads>(connections,
                                         kind == ReadKind::local ? "none" : "linearizable");
  }
  bool set_up(const DataSizes& sizes) override {
    for (const std::string& sql : set_up_sql(Dialect::sqlite, sizes)) execute(sql);
    return true;
  }
  std::unique_ptr<Workload> client(const ClientPlan& client) override {
    return rqlite_client(client);
  }
  std::string first_value(const std::string& query) override {
    const nlohmann::json answer =
        call_json(port(), "POST", "/db/query", nlohmann::json::array({query}).dump());
    return answer.at("results").at(0).at("values").at(0).at(0).dump();
  }
  std::vector<ExtraLoad> extras(std::size_t connections) override {
    std::vector<ExtraLoad> extras;
    for (const std::size_t number : {std::size_t{1}, connections}) {
      extras.push_back(
          {"INSERT one row, queued and waited for", number, queued(number, kQueuedWaited)});
    }
    extras.push_back({"INSERT one row, queued, not durable when answered", connections,
                      queued(connections, kQueued)});
    return extras;
  }

 private:
  // Uses default settings, including those for snapshots, except for the write queue, which the
  // manual says to tune. By default, a batch is sent after 128 writes or 50 ms. With fewer writers
  // that each wait for their response, every batch would take 50 ms.
  void start_node(const fs::path& program, const fs::path& directory, std::size_t number,
                  const std::vector<std::string>& join) {
    const std::string id = node_id(number);
    std::vector<std::string> command{program,
                                     "-node-id",
                                     id,
                                     "-http-addr",
                                     loopback(ports_[number]),
                                     "-raft-addr",
                                     loopback(peer_ports_[number]),
                                     "-raft-adv-addr",
                                     loopback(links_.to(peer_ports_[number])),
                                     "-write-queue-timeout",
                                     "1ms"};
    command.insert(command.end(), join.begin(), join.end());
    command.push_back(directory / id);
    nodes_.start(command, directory / (id + ".txt"));
  }

  bool find_leader(std::size_t voters) {
    const nlohmann::json nodes = call_json(ports_[0], "GET", "/nodes");
    std::size_t reached = 0;
    bool found = false;
    for (std::size_t number = 0; number < voters; ++number) {
      const nlohmann::json& node = nodes.at(node_id(number));
      if (node.at("voter") == true && node.at("reachable") == true) ++reached;
      if (node.at("leader") != true) continue;
      leader_ = number;
      version_ = node.at("version");
      found = true;
    }
    return found && reached == voters;
  }

  void execute(const std::string& sql) {
    const nlohmann::json answer = call_json(
        port(), "POST", kExecute, nlohmann::json::array({nlohmann::json::array({sql})}).dump());
    if (answer.at("results").at(0).contains("error")) throw std::runtime_error(answer.dump());
  }

  std::unique_ptr<Workload> queued(std::size_t connections, std::string_view path) {
    return std::make_unique<RqliteInserts>(connections, ids_, path, kSmallRowBytes);
  }

  DelayedLinks links_;
};

}  // namespace

std::unique_ptr<Target> start_rqlite(const fs::path& program, const fs::path& directory,
                                     std::chrono::microseconds link_delay) {
  return std::make_unique<RqliteTarget>(program, directory, link_delay);
}

}  // namespace quorate::bench
