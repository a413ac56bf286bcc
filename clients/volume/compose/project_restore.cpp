#include "clients/volume/compose/project_restore.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <ranges>

namespace quorate::volume {
namespace {

constexpr std::chrono::seconds kFailedRestorePause{5};

}  // namespace

void ProjectRestore::advance(const std::function<bool(const std::string& path)>& runs) {
  if (const std::optional<Result<void>> done = job_.take_result()) {
    const std::string problem = *done ? "" : "A restore is stuck. " + done->error().message;
    if (std::exchange(problem_, problem) != problem && !*done) spdlog::warn("{}", problem);
    if (!*done) retry_at_ = SteadyTime::clock::now() + kFailedRestorePause;
  }
  if (job_.is_running()) return;
  const OrErrno<std::string> text =
      context_.files.read_file(kRestorePlanName, kMaxProjectRecordBytes);
  plan_.reset();
  if (text.value_or("").empty()) return problem_.clear();
  const Result<RestorePlan> plan = RestorePlan::parse(*text);
  if (!plan) {
    problem_ = plan.error().message;
    return;
  }
  plan_ = *plan;
  if (std::ranges::any_of(plan->past.projects | std::views::keys, runs) ||
      SteadyTime::clock::now() < retry_at_)
    return;
  job_.start([this, plan = *plan](const BackgroundJob::IsUnwanted& is_unwanted) {
    return carry_out(plan, context_.directory_at(kTopPath).unless(is_unwanted));
  });
}

Result<void> ProjectRestore::carry_out(const RestorePlan& plan, const ProjectDirectory& top) const {
  if (auto listed = context_.watch.list(); !listed) return fail(listed);
  for (const auto& [path, record] : plan.past.projects) {
    for (const ListedContainer& each : context_.watch.known_at(path).containers) {
      if (auto removed = remove_container(each, context_.options.discards_anonymous_volumes);
          !removed)
        return removed;
      context_.watch.forget(each.id);
    }
  }
  if (auto exchanged = plan.exchange_files(top); !exchanged) return exchanged;
  for (const auto& [path, record] : plan.past.projects) {
    if (auto stored = context_.records.store(
            path, record.services.empty() ? std::nullopt : std::optional(record));
        !stored)
      return stored;
    spdlog::info("Restored {}. Its later files are in {}.", path, plan.aside);
  }
  // The plan goes first, since the rest says how far it has come.
  const Result<std::string> removed =
      top.run({"sh", "-c", R"(rm "$0" && rm -rf "$1")", kRestorePlanName, kRestoreDirectory});
  return removed ? Result<void>() : fail(removed);
}

}  // namespace quorate::volume
