// What the routers of writes, calls and reads share. Pending callbacks own their router, and so
// these parts may outlive the coordinator.
#pragma once

#include <memory>
#include <optional>

#include "core/consensus/rules.hpp"
#include "core/coordinator/leader_wait.hpp"
#include "core/coordinator/sent_calls.hpp"

namespace quorate {

struct Routing {
  Executor& executor;
  CoreLimits limits;
  // Tests only.
  std::optional<Rule> broken;
  std::shared_ptr<ProcessNodes> nodes = std::make_shared<ProcessNodes>();
  std::shared_ptr<LeaderWait> wait = std::make_shared<LeaderWait>(executor, nodes);
  std::shared_ptr<SentCalls> sent = std::make_shared<SentCalls>(executor, nodes);
};

}  // namespace quorate
