// Replaces median(), percentile(), percentile_cont() and percentile_disc(). SQLite's own use a
// quicksort that cannot be interrupted, and that takes minutes for a few million values that rise
// and then fall. The results are the same.
#pragma once

struct sqlite3;

namespace quorate {

// Throws SQLite::Exception.
void install_bounded_percentiles(sqlite3* database);

}  // namespace quorate
