// Clients that run an application on Quorate, rqlite or PostgreSQL.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "tests/bench/load.hpp"
#include "tests/bench/work/applications.hpp"

namespace quorate::bench {

enum class Form : std::uint8_t {
  // A request for each transaction.
  request,
  // kStreamLines transactions in a request, each with an outcome of its own.
  stream,
  // A request for each statement, and one to commit.
  statements,
  // As `stream`, through rqlite's queue, which tells only when all are durable.
  queue
};
inline constexpr std::size_t kStreamLines = 2'000;

struct ClientPlan {
  Application application;
  Form form = Form::request;
  std::size_t connections = 1;
  // If not empty, Quorate gets it over TLS.
  std::string token = {};
  // Quorate only: /db/NAME, or empty for `main`.
  std::string prefix = {};
  // Quorate divides the accounts among a database for each connection. Others keep them in one.
  bool is_spread = false;
};

// These return null if the system has no such form.
std::unique_ptr<Workload> quorate_client(ClientPlan client);
std::unique_ptr<Workload> rqlite_client(ClientPlan client);
std::unique_ptr<Workload> postgres_client(ClientPlan client);
// Divides the connections among Quorate's databases with these ClientPlan::prefix.
std::unique_ptr<Workload> spread_client(const std::vector<std::string>& prefixes, Work work,
                                        const DataSizes& sizes, Form form, std::size_t connections);

}  // namespace quorate::bench
