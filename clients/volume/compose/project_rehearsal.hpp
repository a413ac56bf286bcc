// A standby lets Compose read each project from its copy, and try a start without making it.
//
// Threads: one at a time. No call blocks.
#pragma once

#include "base/util/waiting.hpp"
#include "clients/volume/compose/background_job.hpp"
#include "clients/volume/compose/machine_checks.hpp"
#include "clients/volume/compose/project_record.hpp"
#include "clients/volume/tree/copy_reader.hpp"
#include "protocol/reports/standby_problems.hpp"

namespace quorate::volume {

class ProjectRehearsal {
 public:
  // `on_news` is called on another thread, when rehearsals have ended.
  ProjectRehearsal(std::filesystem::path top, std::function<void()> on_news)
      : top_(std::move(top)), job_(std::move(on_news)) {}
  ~ProjectRehearsal() { cancel(); }

  // Returns whether rehearsals have ended since the last call.
  bool take_news();
  // Begins those that are due, of the projects at these paths. `files` outlives it.
  void advance(const std::map<std::string, ProjectRecord>& projects, CopyReader& files);
  // Docker has changed.
  void expire();
  // Fails until the project has passed as it is recorded.
  Result<MachineNeeds> result(const std::string& path, const ProjectRecord& record) const;
  // Any thread may call it.
  void cancel() { job_.cancel(); }

 private:
  struct Attempt {
    ProjectRecord record;
    // nullopt if the files are not those that the owner has found valid.
    std::optional<Result<MachineNeeds>> result = {};
    SteadyTime due = {};
  };

  const std::filesystem::path top_;
  std::map<std::string, Attempt> ended_;
  // The job has these while it runs.
  std::map<std::string, Attempt> running_;
  bool is_expired_ = false;
  BackgroundJob job_;
};

}  // namespace quorate::volume
