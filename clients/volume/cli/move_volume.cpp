// `quorate volume move`
#include <algorithm>
#include <iostream>

#include "clients/volume/cli/running_owner.hpp"
#include "clients/volume/cli/volume_call.hpp"
#include "clients/volume/copy/patient_link.hpp"
#include "protocol/databases/database_names.hpp"
#include "protocol/volumes/escaped_name.hpp"

namespace quorate::volume {
namespace {

// For the owner's command to end, or else the longest lease.
constexpr std::chrono::seconds kMovePatience{120};
constexpr std::chrono::milliseconds kMovePollPause{50};
// A new leader knows a standby only from its next report.
constexpr std::chrono::seconds kReportPatience{2};
// A standby rehearses after each change of a project.
constexpr std::chrono::seconds kReadinessPatience{10};

std::string place_of(const LiveHost& host) {
  return host.host + ":" + host.directory;
}

// Returns those that --to names, or all without it.
std::vector<LiveHost> chosen_standbys(const VolumeCall& call, std::vector<LiveHost> standbys) {
  std::erase_if(standbys, [&call](const LiveHost& host) {
    return !call.to.empty() && host.host != call.to && place_of(host) != call.to &&
           place_of(host) + "/" != call.to;
  });
  return standbys;
}

std::string places_of(const std::vector<LiveHost>& hosts) {
  std::string text;
  for (const LiveHost& host : hosts)
    text += (text.empty() ? "" : ", ") + escaped_name(place_of(host));
  return text;
}

// Returns the id of the standby that --to names.
Result<std::string> name_successor(const VolumeCall& call, const LiveHosts& hosts,
                                   PatientLink& link) {
  const auto refuse = [](const std::string& why) {
    return fail(ErrorCode::precondition_failed, why + " Nothing has moved.");
  };
  const std::vector<LiveHost> chosen = chosen_standbys(call, hosts.standbys);
  if (chosen.size() != 1) {
    return refuse("--to must name one standby of the volume " + call.name +
                  ". These report: " + places_of(hosts.standbys) + ".");
  }
  const LiveHost& host = chosen.front();
  if (host.lag_ms >= kMaxSuccessorLagMs)
    return refuse("The standby on " + escaped_name(host.host) + " is still catching up.");
  if (!host.problem.empty())
    return refuse("The standby on " + escaped_name(host.host) + " is not ready. " +
                  escaped_name(host.problem));
  const Result<StepOutcome> named =
      link.step({SuccessorStep{.mount = parse_database_id(host.id).value_or(0)}});
  if (!named) return fail(named);
  if (named->verdict == StepOutcome::Verdict::done) return host.id;
  return refuse("The leader has not accepted that standby. It has just left.");
}

}  // namespace

Result<void> move_volume(VolumeCall& call, const FoundVolume& volume) {
  const auto refuse = [&](const std::string& rest) {
    return fail(ErrorCode::precondition_failed, "The volume " + call.name + " " + rest);
  };
  const PageOwner& former = volume.state.owner;
  if (volume.state.is_importing) return refuse("is being imported.");
  if (former.mount == 0) return refuse("has no owner. Start `quorate run` on a host.");
  Result<LiveHosts> hosts;
  poll_until(SteadyTime::clock::now() + kReportPatience, kMovePollPause, [&] {
    hosts = find_live_hosts(call);
    return !hosts || !chosen_standbys(call, hosts->standbys).empty();
  });
  const auto is_ready = [](const LiveHost& host) { return host.problem.empty(); };
  poll_until(SteadyTime::clock::now() + kReadinessPatience, kMovePollPause, [&] {
    if (!hosts || chosen_standbys(call, hosts->standbys).empty() ||
        std::ranges::any_of(chosen_standbys(call, hosts->standbys), is_ready))
      return true;
    hosts = find_live_hosts(call);
    return false;
  });
  if (!hosts) return fail(hosts);
  if (hosts->standbys.empty())
    return refuse("has no standby. Start `quorate run` on another host.");
  if (const LiveHost& first = hosts->standbys.front();
      call.to.empty() && std::ranges::none_of(hosts->standbys, is_ready))
    return refuse("has no standby that is ready, so nothing has moved. On " +
                  escaped_name(first.host) + ": " + escaped_name(first.problem));
  PatientLink link(call.server.cluster(), volume.address);
  const Result<std::string> successor =
      call.to.empty() ? std::string() : name_successor(call, *hosts, link);
  if (!successor) return fail(successor);
  if (auto asked = link.step({MoveStep{.mount = former.mount}}); !asked) return fail(asked);
  Result<VolumeState> state;
  const bool has_changed =
      poll_until(SteadyTime::clock::now() + kMovePatience, kMovePollPause, [&] {
        state = link.state();
        return !state || (state->owner.mount != 0 && state->owner.mount != former.mount);
      });
  if (!state) return fail(state);
  if (!has_changed) return refuse("has no new owner yet, and may still move. See the hosts' logs.");
  // The former owner stands by under a new id.
  const std::string owner = database_id_text(state->owner.mount);
  if (state->owner.host == former.host &&
      std::ranges::count(hosts->standbys, owner, &LiveHost::id) == 0)
    return refuse("is on " + escaped_name(former.host) + " again, because no standby took it.");
  if (!successor->empty() && owner != *successor) {
    return refuse("has gone to another standby, on " + escaped_name(state->owner.host) +
                  ". The chosen one fell behind, or the leader has changed.");
  }
  std::cout << "moved " << call.name << " from " << escaped_name(former.host) << " to "
            << escaped_name(state->owner.host) << "\n";
  return {};
}

}  // namespace quorate::volume
