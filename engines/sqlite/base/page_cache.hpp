// Makes the page caches of all SQLite connections share one budget (base/util/cache_share.hpp).
// PRAGMA cache_size and cache_spill are then upper limits: a cache that gets less memory reuses its
// pages sooner, and writes changed ones to its file.
#pragma once

namespace quorate {

// Must be called before SQLite is first used. Returns SQLite's result code.
int install_budgeted_page_cache();

}  // namespace quorate
