// Verifies an import. It reads the originals again, and trusts neither the cache nor the tree.
#pragma once

#include "clients/volume/copy/patient_link.hpp"
#include "clients/volume/copy/source_tree.hpp"

namespace quorate::volume {

// Compares all below the top directory with the cluster's rows, and bytes by their checksums.
// Blocks. Error: precondition_failed, which names the first difference.
Result<void> check_import(PatientLink& link, const SourceTree& source);

}  // namespace quorate::volume
