#include "tests/bench/databases/tenants.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <thread>
#include <utility>

#include "tests/bench/http.hpp"

namespace quorate::bench {
namespace {

// The default of --database-idle-ms.
constexpr std::chrono::milliseconds kCloseAfter{10'000};
constexpr std::chrono::milliseconds kQuickCloseAfter{300};

std::string prefix_of(const std::string& name) {
  return name == "main" ? "" : "/db/" + name;
}

}  // namespace

TenantCluster::TenantCluster(const BenchOptions& options)
    : close_after_(options.quick ? kQuickCloseAfter : kCloseAfter),
      sizes_{.accounts = options.quick ? 100U : 10'000U, .events = 0},
      directory_(options.directory),
      target_({.topology = Topology::three_processes,
               .binary = options.server,
               .flags = {fmt::format("--database-idle-ms={}", close_after_.count())}},
              directory_.path()) {}

std::filesystem::path TenantCluster::directory_of(std::size_t node) const {
  return directory_.path() / node_id(node);
}

std::string TenantCluster::create(const std::string& name) const {
  return call_json(port(), "PUT", "/v1/databases/" + name, "{}").at("id");
}

std::vector<std::string> TenantCluster::create_for_applications(const std::string& stem,
                                                                std::size_t count) const {
  std::vector<std::string> names;
  while (names.size() < count) {
    names.push_back(stem + std::to_string(names.size()));
    create(names.back());
    set_up(names.back());
  }
  return names;
}

void TenantCluster::set_up(const std::string& name) const {
  execute(name, set_up_sql(Dialect::sqlite, sizes_));
}

nlohmann::json TenantCluster::post(const std::string& name, const std::string& route,
                                   const nlohmann::json& body) const {
  return call_json(port(), "POST", prefix_of(name) + route, body.dump());
}

void TenantCluster::execute(const std::string& name,
                            const std::vector<std::string>& statements) const {
  nlohmann::json body{{"timeout_ms", 60'000}};
  for (const std::string& sql : statements) body["statements"].push_back({{"sql", sql}});
  post(name, "/v1/transactions", body);
}

std::vector<std::filesystem::path> TenantCluster::files_of(std::size_t node,
                                                           const std::string& id) const {
  std::vector<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(directory_of(node))) {
    if (entry.path().string().contains(id) && entry.is_regular_file())
      files.push_back(entry.path());
  }
  if (files.empty()) throw std::runtime_error(node_id(node) + " has no file of the database " + id);
  std::ranges::sort(files, std::greater(),
                    [](const auto& file) { return std::filesystem::file_size(file); });
  return files;
}

void TenantCluster::wait_for_closing() const {
  std::this_thread::sleep_for(2 * close_after_ + std::chrono::milliseconds(500));
}

void TenantCluster::stop() {
  if (!target_.stop()) throw std::runtime_error("a node did not stop cleanly");
}

std::unique_ptr<Workload> TenantCluster::spread(const std::vector<std::string>& names, Work work,
                                                Form form, std::size_t connections) const {
  std::vector<std::string> prefixes;
  std::ranges::transform(names, std::back_inserter(prefixes), prefix_of);
  return spread_client(prefixes, work, sizes_, form, connections);
}

void require_no_errors(const RunResult& run) {
  if (run.errors > 0)
    throw std::runtime_error(fmt::format("{} errors, the first: {}", run.errors, run.first_error));
}

}  // namespace quorate::bench
