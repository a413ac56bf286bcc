#pragma once

#include <iosfwd>
#include <string>
#include <vector>

namespace quorate {

// Runs `quorate certs`. Each node is NAME or NAME=HOST,HOST. Returns the exit code.
int run_certs(const std::string& directory, const std::vector<std::string>& nodes,
              const std::vector<std::string>& users, std::ostream& out);

}  // namespace quorate
