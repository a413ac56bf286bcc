// The example of docs/internals/engines.md: a file of SQLite, as a database that Quorate does not
// replicate. The contract's tests run with it as with every other engine.
#pragma once

#include <memory>

#include "core/storage/engine.hpp"

namespace quorate {

Result<std::unique_ptr<StorageEngine>> open_example_engine(const EngineOptions& options);

}  // namespace quorate
