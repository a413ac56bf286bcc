// Fetches a volume as of one instant.
#pragma once

#include <memory>

#include "clients/volume/copy/detached_tree.hpp"
#include "clients/volume/copy/path_choice.hpp"
#include "clients/volume/copy/patient_link.hpp"
#include "clients/volume/tree/volume_cache.hpp"

namespace quorate::volume {

// Blocks. The link only gets queries. Files that are not chosen lack their content.
Result<std::unique_ptr<DetachedTree>> fetch_private_copy(PatientLink& link, PathChoice& paths,
                                                         const VolumeCache& cache);

}  // namespace quorate::volume
