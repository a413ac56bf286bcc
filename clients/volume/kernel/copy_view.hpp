// Shows a standby's copy on the volume's directory, read-only, and only to the programs that one
// thread starts. So they find the files at their real paths, while the directory stays empty for
// the rest of the machine.
//
// Threads: any. It requires root.
#pragma once

#include <functional>

#include "base/util/error.hpp"
#include "clients/volume/tree/copy_reader.hpp"

namespace quorate::volume {

// Calls the work on a thread with its own mount namespace, and serves the files until it returns.
// The work itself must not look into the directory. Error: io_error, and the work was not called.
Result<void> with_view_of_copy(CopyReader& files, const std::filesystem::path& directory,
                               const std::function<void()>& work);

}  // namespace quorate::volume
