// The process's own log, on standard error.
#pragma once

#include <string>

namespace quorate {

// Escapes control characters also in the log of commands that set up none.
void escape_default_log();

// `format`: "text", or "json" for one object in each line.
void set_up_logging(const std::string& level, const std::string& format);

void set_log_level(const std::string& level);

}  // namespace quorate
