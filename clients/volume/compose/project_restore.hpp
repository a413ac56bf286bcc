// The owner's part in a restore of projects. See restore_plan.hpp.
//
// Threads: one at a time. No call blocks.
#pragma once

#include "clients/volume/compose/background_job.hpp"
#include "clients/volume/compose/project_context.hpp"
#include "clients/volume/compose/restore_plan.hpp"

namespace quorate::volume {

class ProjectRestore {
 public:
  explicit ProjectRestore(const ProjectContext& context)
      : context_(context), job_([&watch = context.watch] { watch.wake(); }) {}

  // Call it in each round, before any project starts. `runs` tells whether a project still has to
  // stop.
  void advance(const std::function<bool(const std::string& path)>& runs);
  // Whether the project must not run.
  bool holds(const std::string& path) const { return plan_ && plan_->past.projects.contains(path); }
  bool is_active() const { return plan_.has_value(); }
  // Usually empty.
  const std::string& problem() const { return problem_; }
  // Any thread may call it.
  void cancel() { job_.cancel(); }

 private:
  Result<void> carry_out(const RestorePlan& plan, const ProjectDirectory& top) const;

  const ProjectContext& context_;
  std::optional<RestorePlan> plan_;
  std::string problem_;
  SteadyTime retry_at_;
  BackgroundJob job_;
};

}  // namespace quorate::volume
