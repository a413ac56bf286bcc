// Where distributions other than Debian keep the CA certificates that they trust.
#pragma once

namespace quorate {

// Returns the system's file of CA certificates if libcurl would not find it, and nullptr otherwise.
// The libcurl in the release's archive knows only Debian's path. Thread-safe; only the first call
// looks at the disk.
const char* system_ca_file();

}  // namespace quorate
