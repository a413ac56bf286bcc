// Reads the fields of a problem response that let a command tell errors apart.
#pragma once

#include "base/json/json_tree.hpp"
#include "base/util/error.hpp"

namespace quorate {

// Returns the code of a problem, which must be an object, or else one that fits the HTTP status.
ErrorCode code_of(const JsonTree& problem, long status);

// Gives the error what the problem, an object, says beyond its code and detail.
void copy_particulars(const JsonTree& problem, Error& error);

}  // namespace quorate
