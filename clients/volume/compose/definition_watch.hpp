// Notices edits of a running project's definition. So a mistake shows before a takeover meets it,
// and a new named volume is replicated before the user's `up` could create an ordinary one.
//
// Threads: one at a time. No call blocks.
#pragma once

#include "base/util/waiting.hpp"
#include "clients/volume/compose/background_job.hpp"
#include "clients/volume/compose/project_directory.hpp"

namespace quorate::volume {

class DefinitionWatch {
 public:
  explicit DefinitionWatch(std::filesystem::path directory) : directory_(std::move(directory)) {}

  // Call it about once a second. Returns the definition once after each edit that leaves it valid.
  std::optional<ProjectDefinition> take_change();
  // Empty while it is valid.
  const std::string& problem() const { return problem_; }

 private:
  Result<void> look(const ProjectDirectory& directory);

  const std::filesystem::path directory_;
  std::string problem_;
  SteadyTime due_;
  // The job has these two while it runs.
  std::string stamp_;
  std::optional<ProjectDefinition> changed_;
  BackgroundJob job_;
};

}  // namespace quorate::volume
