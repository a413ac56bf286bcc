#include "engines/sqlite/statement/fixed_settings.hpp"

#include <algorithm>
#include <array>

#include "engines/sqlite/base/statement_text.hpp"

namespace quorate {
namespace {

struct FixedSetting {
  std::string_view name;
  // Empty for one that SQLite reports itself, or not at all.
  std::string_view columns;
  // SQLite answers some also when they are set.
  bool always_answers = false;
};

constexpr auto kSettings = std::to_array<FixedSetting>({
    {"analysis_limit", "0 AS analysis_limit", true},
    {"automatic_index", "1 AS automatic_index"},
    {"busy_timeout", "0 AS timeout", true},
    {"cache_size", "-2000 AS cache_size"},
    {"cache_spill", "1 AS cache_spill"},
    {"cell_size_check", "0 AS cell_size_check"},
    {"checkpoint_fullfsync", "0 AS checkpoint_fullfsync"},
    {"encoding", ""},
    {"fullfsync", "0 AS fullfsync"},
    {"journal_mode", "'wal' AS journal_mode", true},
    {"journal_size_limit", "-1 AS journal_size_limit", true},
    {"locking_mode", "'normal' AS locking_mode", true},
    {"max_page_count", "4294967294 AS max_page_count", true},
    {"mmap_size", "0 AS mmap_size", true},
    {"page_size", ""},
    {"read_uncommitted", "0 AS read_uncommitted"},
    {"secure_delete", "1 AS secure_delete", true},
    {"shrink_memory", ""},
    {"soft_heap_limit", "0 AS soft_heap_limit", true},
    {"synchronous", "2 AS synchronous"},
    {"temp_store", "0 AS temp_store"},
    {"threads", "0 AS threads", true},
    {"trusted_schema", "1 AS trusted_schema"},
    {"wal_autocheckpoint", "1000 AS wal_autocheckpoint", true},
    {"wal_checkpoint", "0 AS busy, 0 AS log, 0 AS checkpointed", true},
});

}  // namespace

std::optional<std::string> substitute_for(std::string_view sql) {
  const std::optional<Pragma> pragma = pragma_of(sql);
  if (!pragma) return std::nullopt;
  // Queries run on other connections, so it must look at all tables, not at those it has used.
  if (pragma->name == "optimize" && !pragma->value) return "PRAGMA main.optimize(0x1fffe)";
  const auto* const setting = std::ranges::find(kSettings, pragma->name, &FixedSetting::name);
  if (setting == kSettings.end()) return std::nullopt;
  // SQLite ignores a PRAGMA that it does not know.
  if (pragma->value && !setting->always_answers) return "PRAGMA ignored";
  if (setting->columns.empty()) return std::nullopt;
  return "SELECT " + std::string(setting->columns);
}

}  // namespace quorate
