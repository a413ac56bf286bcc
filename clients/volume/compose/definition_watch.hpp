// Notices edits of a project's definition, so that a mistake shows before a takeover meets it.
//
// Threads: one at a time.
#pragma once

#include "base/util/waiting.hpp"
#include "clients/volume/compose/project_directory.hpp"
#include "clients/volume/tree/copy_reader.hpp"

namespace quorate::volume {

// Both change with the files, and are the same on all hosts. They are empty if there is none. The
// second covers the usual names in a project's directory, but not what those files include.
std::string stamp_of_file(CopyReader& files, const std::filesystem::path& path);
std::string stamp_of_definition(CopyReader& files, const std::filesystem::path& project);

class DefinitionWatch {
 public:
  // `files` outlives it.
  DefinitionWatch(ProjectDirectory directory, CopyReader& files)
      : directory_(std::move(directory)), files_(files) {}

  struct Look {
    // It has run Compose.
    bool is_loaded = false;
    bool is_edited = false;
  };
  // Call it about once a second. It blocks while Compose runs: after an edit, after expire(), and
  // now and then while the project is up.
  Look look(bool is_up);
  void expire() { due_ = {}; }

  // The last valid one, which is empty at first.
  const ProjectDefinition& definition() const { return definition_; }
  // As of the last look.
  const Result<void>& validity() const { return validity_; }
  const std::string& stamp() const { return stamp_; }

 private:
  const ProjectDirectory directory_;
  CopyReader& files_;
  ProjectDefinition definition_;
  Result<void> validity_;
  std::string stamp_;
  bool has_looked_ = false;
  SteadyTime due_;
};

}  // namespace quorate::volume
