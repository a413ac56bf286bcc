// PRAGMAs about storage, locking and caches. Applications set them for a file of their own; here,
// those are the cluster's business, so they are answered and ignored.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate {

// Returns the statement to run in place of this one, or nullopt if it runs as it is.
std::optional<std::string> substitute_for(std::string_view sql);

}  // namespace quorate
