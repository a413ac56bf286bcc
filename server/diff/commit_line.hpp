// Writes a commit as a line of GET /v1/log.
#pragma once

#include <string>

#include "server/diff/commit_reader.hpp"

namespace quorate {

std::string commit_line(const LoggedCommit& commit);

}  // namespace quorate
