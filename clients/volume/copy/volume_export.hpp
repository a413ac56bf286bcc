// Saves a volume as ordinary files, as of one instant, while its owner keeps writing.
#pragma once

#include <atomic>
#include <filesystem>

#include "clients/volume/copy/path_choice.hpp"
#include "clients/volume/copy/patient_link.hpp"

namespace quorate::volume {

// Fails unless the directory is empty, or does not exist.
Result<void> check_export_directory(const std::filesystem::path& directory);

// Returns the state of that instant, once the files are durable. If a failure leaves files, it also
// leaves a name that says so. Blocks, and gives up when the flag is set.
Result<VolumeState> export_volume(PatientLink& link, PathChoice paths,
                                  const std::filesystem::path& directory,
                                  const std::atomic<bool>& is_cancelled);

}  // namespace quorate::volume
