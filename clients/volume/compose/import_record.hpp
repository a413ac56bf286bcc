// Records a project as an import finds it. Another host may become the first owner, and must run
// the services that ran, with the images that have written the data.
//
// Threads: any. Calls block. Errors: those of Docker.
#pragma once

#include "clients/volume/compose/import_survey.hpp"

namespace quorate::volume {

// `former` is that of an interrupted import, which may have stopped or removed the containers.
Result<VolumeRecord> record_for_import(const std::vector<ImportedProject>& projects,
                                       const VolumeRecord& former);

}  // namespace quorate::volume
