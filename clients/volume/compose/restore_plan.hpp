// Takes some projects of a volume back to an earlier state. `volume restore` puts their former
// files and a plan into the volume, and its owner exchanges the files. After a takeover, the next
// one completes that.
//
// Threads: any.
#pragma once

#include "clients/volume/compose/project_directory.hpp"
#include "clients/volume/compose/project_record.hpp"

namespace quorate::volume {

// From the volume's top. The plan is written last, and the owner removes the directory when it is
// done.
inline constexpr const char* kRestoreDirectory = ".quorate-restore";
inline constexpr const char* kRestoredFiles = ".quorate-restore/files";
inline constexpr const char* kRestorePlanName = ".quorate-restore/plan.json";
inline constexpr const char* kBeforeRestoreDirectory = ".quorate-before-restore";

struct RestorePlan {
  // Returns the plan for the projects at these paths. Error: precondition_failed, if that would
  // change the files of another project.
  static Result<RestorePlan> make(const std::set<std::string>& projects, const VolumeRecord& past,
                                  const VolumeRecord& present);
  // Error: corrupt.
  static Result<RestorePlan> parse(const std::string& text);
  std::string text() const;

  // Blocks, and can be repeated. No container of the projects runs.
  Result<void> exchange_files(const ProjectDirectory& top) const;

  // It has only the chosen projects. One without services did not exist yet.
  VolumeRecord past = {};
  // What they have of the volume. None is within another.
  std::set<std::string> paths = {};
  // The directory that gets the present files, from the top.
  std::string aside = {};
};

}  // namespace quorate::volume
