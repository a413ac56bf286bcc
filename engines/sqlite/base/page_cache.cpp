#include "engines/sqlite/base/page_cache.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <new>
#include <utility>

#include "base/util/cache_share.hpp"

namespace quorate {
namespace {

// SQLite's own implementation of https://sqlite.org/c3ref/pcache_methods2.html.
sqlite3_pcache_methods2 builtin_cache;

class BudgetedCache {
 public:
  static sqlite3_pcache* create(int page_bytes, int extra_bytes, int can_evict) {
    sqlite3_pcache* const pages = builtin_cache.xCreate(page_bytes, extra_bytes, can_evict);
    if (pages == nullptr) return nullptr;
    auto* const cache =
        new (std::nothrow) BudgetedCache(pages, page_bytes + extra_bytes, can_evict != 0);
    if (cache == nullptr) builtin_cache.xDestroy(pages);
    return reinterpret_cast<sqlite3_pcache*>(cache);
  }

  static void destroy(sqlite3_pcache* cache) {
    builtin_cache.xDestroy(of(cache).pages_);
    delete &of(cache);
  }

  static void set_size(sqlite3_pcache* cache, int pages) {
    of(cache).wanted_pages_ = pages;
    of(cache).fit();
  }

  static sqlite3_pcache_page* fetch(sqlite3_pcache* cache, unsigned key, int effort) {
    BudgetedCache& self = of(cache);
    sqlite3_pcache_page* page = builtin_cache.xFetch(self.pages_, key, 0);
    if (page != nullptr || effort == 0) return page;
    const bool has_room = self.fit();
    page = builtin_cache.xFetch(self.pages_, key, effort);
    self.must_spill_ = page == nullptr && !has_room;
    return page;
  }

  // When it gets no page, SQLite spills only if the cache seems larger than PRAGMA cache_spill.
  static int count(sqlite3_pcache* cache) {
    constexpr int kBeyondSpillBytes = 64 * 1024 * 1024;
    BudgetedCache& self = of(cache);
    if (std::exchange(self.must_spill_, false)) return kBeyondSpillBytes / self.page_bytes_;
    return builtin_cache.xPagecount(self.pages_);
  }

  template <auto Method, typename... Arguments>
  static void pass_on(sqlite3_pcache* cache, Arguments... arguments) {
    (builtin_cache.*Method)(of(cache).pages_, arguments...);
  }

  // For the methods that free pages. Each commit calls xTruncate.
  template <auto Method, typename... Arguments>
  static void pass_on_and_fit(sqlite3_pcache* cache, Arguments... arguments) {
    pass_on<Method>(cache, arguments...);
    of(cache).fit();
  }

 private:
  BudgetedCache(sqlite3_pcache* pages, int page_bytes, bool can_evict)
      : pages_(pages), page_bytes_(page_bytes), can_evict_(can_evict) {}

  static BudgetedCache& of(sqlite3_pcache* cache) {
    return *reinterpret_cast<BudgetedCache*>(cache);
  }

  // Returns whether the budget has room for another page. A database in memory cannot evict, and
  // counts as the memory of its request.
  bool fit() {
    constexpr int kMinPages = 10;
    const auto needed =
        (static_cast<std::size_t>(builtin_cache.xPagecount(pages_)) + 1) * page_bytes_;
    const std::size_t granted = can_evict_ ? share_.fit_to(needed) : needed;
    const bool has_room = granted == needed;
    const int affordable = std::max(kMinPages, static_cast<int>(granted / page_bytes_));
    const int pages = has_room ? wanted_pages_ : std::min(wanted_pages_, affordable);
    if (std::exchange(allowed_pages_, pages) != pages) builtin_cache.xCachesize(pages_, pages);
    return has_room;
  }

  sqlite3_pcache* const pages_;
  const int page_bytes_;
  const bool can_evict_;
  bool must_spill_ = false;
  int wanted_pages_ = 0;
  int allowed_pages_ = 0;
  CacheShare share_;
};

}  // namespace

int install_budgeted_page_cache() {
  using Methods = sqlite3_pcache_methods2;
  const int code = sqlite3_config(SQLITE_CONFIG_GETPCACHE2, &builtin_cache);
  if (code != SQLITE_OK) return code;
  Methods budgeted = builtin_cache;
  budgeted.xCreate = BudgetedCache::create;
  budgeted.xDestroy = BudgetedCache::destroy;
  budgeted.xCachesize = BudgetedCache::set_size;
  budgeted.xFetch = BudgetedCache::fetch;
  budgeted.xPagecount = BudgetedCache::count;
  budgeted.xUnpin = BudgetedCache::pass_on<&Methods::xUnpin>;
  budgeted.xRekey = BudgetedCache::pass_on<&Methods::xRekey>;
  budgeted.xTruncate = BudgetedCache::pass_on_and_fit<&Methods::xTruncate>;
  budgeted.xShrink = BudgetedCache::pass_on_and_fit<&Methods::xShrink>;
  return sqlite3_config(SQLITE_CONFIG_PCACHE2, &budgeted);
}

}  // namespace quorate
