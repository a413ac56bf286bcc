#include "clients/volume/compose/service_wishes.hpp"

#include <algorithm>

namespace quorate::volume {
namespace {

using Sighted = ServiceSight::Condition;

bool is_alive(Sighted condition) {
  return condition == Sighted::running || condition == Sighted::starting ||
         condition == Sighted::unhealthy || condition == Sighted::paused;
}

Wish wish_at_rest(const ServiceSight& sight) {
  return sight.has_container ? Wish::stopped : Wish::removed;
}

Wish next_wish(const std::string& name, const ServiceSight& sight, Wish former,
               const WishEvidence& evidence) {
  if (is_alive(sight.condition)) return Wish::up;
  if (sight.condition == Sighted::crashed) return evidence.needs_setup ? former : Wish::up;
  if (sight.condition == Sighted::finished) {
    // A job of an inactive profile runs only on request.
    if (!evidence.definition.services.contains(name)) return Wish::removed;
    const bool is_project_alive = std::ranges::any_of(
        evidence.services, [](const auto& each) { return is_alive(each.second.condition); });
    if (!sight.has_container) return former == Wish::stopped ? Wish::removed : former;
    return is_project_alive ? Wish::up : former;
  }
  // An `up` or a `restart` stops containers too.
  if (evidence.user.is_starting) return former;
  if (sight.condition == Sighted::stopped && !evidence.needs_setup) return Wish::stopped;
  if (sight.condition == Sighted::missing &&
      (!evidence.needs_setup || evidence.seen.contains(name)))
    return Wish::removed;
  return former;
}

// Docker tells nothing of a stop that meets a container between two crashes.
void apply_stop(ProjectRecord& record, const UserCommand& command, const WishEvidence& evidence,
                std::set<std::string>& stopped) {
  const bool names_some = std::ranges::any_of(
      command.arguments, [&](const std::string& word) { return record.services.contains(word); });
  for (const auto& [name, sight] : evidence.services) {
    if ((names_some && !command.arguments.contains(name)) || is_alive(sight.condition) ||
        sight.condition == Sighted::finished)
      continue;
    record.services.at(name).wish = wish_at_rest(sight);
    stopped.insert(name);
  }
}

// Its migration must not run again at a takeover if the application stays down.
void rest_finished_services(ProjectRecord& record, const WishEvidence& evidence) {
  bool is_stopped = false;
  for (const auto& [name, sight] : evidence.services) {
    const ServiceRecord& service = record.services.at(name);
    if (sight.condition == Sighted::finished) continue;
    if (service.wish == Wish::up) return;
    is_stopped |= !service.image.name.empty();
  }
  for (const auto& [name, sight] : evidence.services) {
    Wish& wish = record.services.at(name).wish;
    if (is_stopped && wish == Wish::up) wish = wish_at_rest(sight);
  }
}

}  // namespace

std::set<std::string> update_wishes(ProjectRecord& record, const WishEvidence& evidence) {
  for (const auto& [name, sight] : evidence.services) {
    Wish& wish = record.services.at(name).wish;
    wish = next_wish(name, sight, wish, evidence);
  }
  std::set<std::string> stopped;
  if (evidence.user.is_starting) return stopped;
  // Only the last counts, as in `down && up`.
  if (!evidence.user.ended.empty() && evidence.user.ended.back().kind == UserCommand::Kind::stops)
    apply_stop(record, evidence.user.ended.back(), evidence, stopped);
  // The user has left these out, as with `up web`.
  if (std::ranges::count(evidence.user.ended, UserCommand::Kind::starts, &UserCommand::kind) != 0) {
    for (const auto& [name, service] : evidence.definition.services)
      record.services.try_emplace(name, ServiceRecord{.wish = Wish::removed});
  }
  rest_finished_services(record, evidence);
  return stopped;
}

bool has_started_all(const ProjectRecord& record,
                     const std::map<std::string, ServiceSight>& services) {
  return std::ranges::none_of(services, [&](const auto& each) {
    const auto recorded = record.services.find(each.first);
    return recorded != record.services.end() && recorded->second.wish == Wish::up &&
           (each.second.condition == Sighted::missing ||
            each.second.condition == Sighted::unstarted);
  });
}

}  // namespace quorate::volume
