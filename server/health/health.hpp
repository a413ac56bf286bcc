// The one judgement of a process's health. /readyz, GET /v1/cluster and the metrics only display
// it, and so do `quorate status`, the console and systemd.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <string>

#include "core/data/answers.hpp"
#include "core/data/request_context.hpp"
#include "server/health/judged_process.hpp"
#include "server/health/verdict.hpp"

namespace quorate {

struct Health {
  // The leader's view, or this process's if the leader does not respond.
  ClusterStatus cluster;
  Verdict can_read = {};
  Verdict can_commit = {};
  // For this process, with all its nodes.
  Verdict safe_to_stop = {};
  // For each node alone. Empty if the database replicates itself.
  std::map<std::string, Verdict> safe_to_stop_node = {};
};

// Judges whether this process can serve reads, by making a linearizable one. Takes at most a
// second.
boost::asio::awaitable<Verdict> judge_reads(JudgedProcess process);

// Takes at most a second, too.
boost::asio::awaitable<Health> judge_health(JudgedProcess process, RequestContext context);

}  // namespace quorate
