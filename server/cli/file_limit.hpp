// Shares the process's file descriptors between nodes, open databases, clients and kept moments.
#pragma once

#include "config/serve_config.hpp"

namespace quorate {

// Raises the limit on open files as far as allowed, and lowers the numbers of connections and open
// databases until they fit, with a warning. The usual limit of 1024 is meant for programs that use
// select(). Clients must leave descriptors for databases, logs and peer connections, because nodes
// go down without them.
void fit_to_file_limit(ServeConfig& config);

}  // namespace quorate
