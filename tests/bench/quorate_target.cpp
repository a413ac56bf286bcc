#include "tests/bench/quorate_target.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <utility>

#include "tests/bench/goals.hpp"
#include "tests/bench/http.hpp"

namespace quorate::bench {
namespace fs = std::filesystem;

namespace {

constexpr const char* kWitness = "w1";

constexpr const char* kAdminToken = "the-token-of-the-benchmark-0123456789";

}  // namespace

// Sends a GET if the body is null.
nlohmann::json QuorateTarget::ask(std::string_view path, const nlohmann::json& body) const {
  return call_json(port(), body.is_null() ? "GET" : "POST", path, body.is_null() ? "" : body.dump(),
                   options_.is_secure ? kAdminToken : "");
}

// Returns true if n1 is the leader and all nodes are replicating. Only the leader knows the
// progress of the others.
bool QuorateTarget::all_nodes_follow(std::size_t nodes) const {
  const nlohmann::json cluster = ask("/v1/cluster", {});
  const nlohmann::json& list = cluster.at("nodes");
  return cluster.at("leader") == "n1" && list.size() == nodes &&
         std::ranges::all_of(list, [](const auto& node) {
           return node.at("state") == "running" && node.at("match_index") > 0;
         });
}

QuorateTarget::QuorateTarget(QuorateOptions options, const fs::path& directory)
    : options_(std::move(options)) {
  version_ = run_to_end({options_.binary, "--version"}, directory / "version.txt");
  if (options_.is_secure) {
    certificates_ = directory / "certs";
    run_to_end({options_.binary, "certs", "--out", certificates_, "n1", "n2", "n3"},
               directory / "certs.txt");
    std::ofstream(certificates_ / "token") << kAdminToken;
  }
  switch (options_.topology) {
    case Topology::embedded: start_embedded(directory); break;
    case Topology::three_processes: start_cluster(directory, 3); break;
    case Topology::two_and_witness: start_cluster(directory, 2); break;
  }
  if (!options_.is_secure) {
    prepare_table(port());
    return;
  }
  call_json(port(), "PUT", "/v1/users/shop", R"({"role":"write"})", kAdminToken);
  token_ = ask("/v1/tokens", {{"user", "shop"}}).at("token");
}

std::vector<std::string> QuorateTarget::secure_flags(const std::string& id) const {
  if (!options_.is_secure) return {};
  return {"--admin-token-file", certificates_ / "token",
          "--tls-cert",         certificates_ / (id + ".crt"),
          "--tls-key",          certificates_ / (id + ".key")};
}

void QuorateTarget::start_embedded(const fs::path& directory) {
  ports_ = {free_port()};
  start({"serve", "--listen", loopback(port()), "--db", directory / "n1.db", "--db",
         directory / "n2.db", "--db", directory / "n3.db"},
        directory / "output.txt");
  wait_for("three nodes serve", [&] { return all_nodes_follow(3); });
}

void QuorateTarget::start_cluster(const fs::path& directory, std::size_t data_nodes) {
  std::vector<std::string> peers;
  std::string members;
  for (std::size_t number = 0; number < data_nodes; ++number) {
    ports_.push_back(free_port());
    const std::uint16_t peer = free_port();
    peers.push_back(loopback(peer));
    members +=
        fmt::format("{}{}={}", number == 0 ? "" : ",", node_id(number), loopback(links_.to(peer)));
  }
  for (std::size_t number = 0; number < data_nodes; ++number) {
    const std::string id = node_id(number);
    fs::create_directory(directory / id);
    std::vector<std::string> command = secure_flags(id);
    command.insert(command.begin(),
                   {"serve", "--node-id", id, "--listen", loopback(ports_[number]), "--peer-listen",
                    peers[number], "--db", directory / id / "data.db", "--cluster", members});
    start(std::move(command), directory / (id + ".txt"));
  }
  wait_for("all nodes follow n1", [&] { return all_nodes_follow(data_nodes); });
  if (options_.topology != Topology::two_and_witness) return;
  start_witness(directory, peers);
  wait_for("the witness votes", [&] { return all_nodes_follow(data_nodes + 1); });
}

void QuorateTarget::start_witness(const fs::path& directory,
                                  const std::vector<std::string>& peers) {
  std::vector<std::string> command{"witness",
                                   "--node-id",
                                   kWitness,
                                   "--listen",
                                   loopback(free_port()),
                                   "--peer-listen",
                                   loopback(free_port()),
                                   "--data-dir",
                                   directory / kWitness};
  for (const std::string& peer : peers) command.insert(command.end(), {"--join", peer});
  start(std::move(command), directory / "witness.txt");
}

void QuorateTarget::start(std::vector<std::string> command, const fs::path& output) {
  const bool is_witness = command.front() == "witness";
  command.insert(command.begin(), options_.binary);
  command.insert(command.begin(), options_.wrapper.begin(), options_.wrapper.end());
  if (!is_witness) command.insert(command.end(), options_.flags.begin(), options_.flags.end());
  processes_.start(command, output);
}

void QuorateTarget::wait_for(const std::string& what, const std::function<bool()>& condition) {
  processes_.wait_for(what, condition, options_.start_limit);
}

std::string QuorateTarget::name() const {
  switch (options_.topology) {
    case Topology::embedded: return "Quorate, embedded";
    case Topology::three_processes: return "Quorate, three processes";
    case Topology::two_and_witness: return "Quorate, two and a witness";
  }
  return {};
}

std::string QuorateTarget::durability() const {
  return "quorum: on disk (fdatasync of the log) on a majority, and applied by the leader";
}

std::unique_ptr<Workload> QuorateTarget::inserts(std::size_t connections, std::size_t row_bytes) {
  if (options_.is_secure) return nullptr;
  return std::make_unique<InsertWorkload>(connections, ids_, "quorum", row_bytes);
}

std::unique_ptr<Workload> QuorateTarget::reads(std::size_t connections, ReadKind kind) {
  if (options_.is_secure) return nullptr;
  return std::make_unique<PointQueryWorkload>(connections,
                                              kind == ReadKind::local ? "local" : "linearizable");
}

std::unique_ptr<Workload> QuorateTarget::bulk_inserts() {
  if (options_.is_secure) return nullptr;
  return std::make_unique<BulkInsertWorkload>(1, ids_);
}

bool QuorateTarget::set_up(const DataSizes& sizes) {
  for (const std::string& sql : set_up_sql(Dialect::sqlite, sizes))
    ask("/v1/transactions", {{"statements", {{{"sql", sql}}}}, {"timeout_ms", 25'000}});
  return true;
}

std::unique_ptr<Workload> QuorateTarget::client(const ClientPlan& client) {
  if (options_.is_secure && client.form != Form::request) return nullptr;
  if (!client.is_spread)
    return quorate_client({client.application, client.form, client.connections, token_});
  const DataSizes sizes{.accounts = client.application.sizes().accounts / client.connections,
                        .events = 0};
  nlohmann::json tables;
  for (const std::string& sql : set_up_sql(Dialect::sqlite, sizes))
    tables["statements"].push_back({{"sql", sql}});
  std::vector<std::string> prefixes;
  while (prefixes.size() < client.connections) {
    const std::string name = "part" + std::to_string(prefixes.size());
    call_json(port(), "PUT", "/v1/databases/" + name, "{}");
    ask(prefixes.emplace_back("/db/" + name) + "/v1/transactions", tables);
  }
  return spread_client(prefixes, client.application.work(), sizes, client.form, client.connections);
}

std::string QuorateTarget::first_value(const std::string& query) {
  return ask("/v1/query", {{"sql", query}}).at("rows").at(0).at(0).dump();
}

std::vector<ExtraLoad> QuorateTarget::extras(std::size_t connections) {
  std::vector<ExtraLoad> extras;
  extras.push_back({kBulkInserts, 1, bulk_inserts()});
  if (options_.topology != Topology::embedded) return extras;
  for (const std::size_t number : {std::size_t{1}, connections}) {
    extras.push_back({"INSERT one row, dual_write", number,
                      std::make_unique<InsertWorkload>(number, ids_, "dual_write")});
  }
  extras.push_back(
      {"UPDATE with version check", connections, std::make_unique<UpdateWorkload>(connections)});
  extras.push_back({"SELECT by id, leader", connections,
                    std::make_unique<PointQueryWorkload>(connections, "leader")});
  return extras;
}

bool QuorateTarget::stop() {
  bool good = true;
  for (std::size_t number = 0; number < processes_.count(); ++number) {
    good = processes_.at(number).stop() && good;
  }
  return good;
}

}  // namespace quorate::bench
