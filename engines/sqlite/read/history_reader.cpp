#include "engines/sqlite/read/history_reader.hpp"

#include <algorithm>

namespace quorate {

HistoryReader::HistoryReader(const std::filesystem::path& state_file)
    : state_(state_file, pages::StateDatabase::Access::read),
      store_(state_.database()),
      moment_(state_.database().getHandle(), "SELECT applied_index FROM state") {}

HistoryPage HistoryReader::read(const HistoryQuery& query, std::uint64_t applied) {
  try {
    // The state may have taken another entry since.
    if (moment_.step())
      applied = std::max<std::uint64_t>(
          applied, static_cast<std::uint64_t>(sqlite3_column_int64(moment_.handle(), 0)));
    HistoryPage page = store_.read(query, applied);
    moment_.reset();
    return page;
  } catch (...) {
    moment_.reset();
    throw;
  }
}

}  // namespace quorate
