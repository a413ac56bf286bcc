#include "core/node/node.hpp"

#include <array>
#include <utility>

namespace quorate {

namespace {

std::string_view name_of(const CallBody& body) {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"write", "mode", "read_index", "query", "verify", "status", "transfer", "member", "outcome",
       "restore", "accounts", "known_accounts", "catalog", "databases", "mounts", "settings"});
  static_assert(kNames.size() == std::variant_size_v<CallBody>);
  return kNames[body.index()];
}

}  // namespace

std::move_only_function<void(Result<CallResponse>)> replier(std::shared_ptr<Outbox> outbox,
                                                            NodeId to, const Call& call,
                                                            std::int64_t now_us) {
  return [outbox = std::move(outbox), to = std::move(to), call_id = call.id, now_us,
          what = name_of(call.body), context = call.context](Result<CallResponse> answer) {
    if (!outbox->open) return;
    outbox->observer.on_call_served({.from = to,
                                     .context = context,
                                     .what = what,
                                     .error = answer ? nullptr : &answer.error()});
    outbox->transport.send(
        {.from = outbox->id,
         .to = to,
         .body = CallReply{.id = call_id, .answer = std::move(answer), .received_us = now_us},
         .instance = outbox->instance});
  };
}

RaftConfig raft_config(const NodeId& id, Instance instance, const Timing& timing,
                       const CoreLimits& limits, std::optional<Rule> broken) {
  return {.id = id,
          .instance = instance,
          .heartbeat_us = to_us(timing.heartbeat),
          .election_timeout_us = to_us(timing.election_timeout),
          .max_append_bytes = limits.append_bytes,
          .broken = broken};
}

Index surplus_below(const ConsensusDriver::View& view, std::uint64_t limit_bytes) {
  if (view.log_bytes <= limit_bytes) return 0;
  const double surplus =
      static_cast<double>(view.log_bytes - limit_bytes) / static_cast<double>(view.log_bytes);
  return view.base + static_cast<Index>(surplus * static_cast<double>(view.last_index - view.base));
}

NodeStatus status_of(const Member& member, const NodeId& leader) {
  return {.id = member.id,
          .role = !member.voter         ? "learner"
                  : member.witness      ? "witness"
                  : member.id == leader ? "leader"
                                        : "follower",
          .preferred_leader = member.preferred,
          .peer = member.peer,
          .instance = to_text(member.instance),
          .out = member.out};
}

}  // namespace quorate
