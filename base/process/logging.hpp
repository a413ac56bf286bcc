// The process's own log, on standard error.
#pragma once

#include <spdlog/fwd.h>

#include <memory>
#include <string>

namespace quorate {

// Escapes control characters also in the log of commands that set up none.
void escape_default_log();

// `format`: "text", or "json" for one object in each line. From now on, neither the log nor
// std::cerr waits for a reader; see LogWriter. Call it once, before any thread starts.
void set_up_logging(const std::string& level, const std::string& format);

void set_log_level(const std::string& level);

// Returns a logger for the same log, whose lines are never dropped.
std::shared_ptr<spdlog::logger> audit_logger();

// Gives the reader a few seconds to take the lines that still wait. exit() does so by itself.
void flush_log();
// Flushes the log, and ends the process without running destructors.
[[noreturn]] void exit_at_once(int code);

}  // namespace quorate
