#include "engines/sqlite/vectors/nearest_vectors.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/util/quoting.hpp"
#include "engines/common/statement_reach.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/base/table_function.hpp"
#include "engines/sqlite/vectors/vector_functions.hpp"
#include "engines/sqlite/vectors/vector_index.hpp"

namespace quorate {
namespace {

template <typename Value>
Value value_or_throw(Result<Value> result) {
  throw_if_failed(result);
  return std::move(*result);
}

VectorIndex find_vector_index(sqlite3* database, sqlite3_value* argument) {
  const auto* const text =
      argument == nullptr ? nullptr : reinterpret_cast<const char*>(sqlite3_value_text(argument));
  const std::string_view name = text == nullptr ? "" : text;
  RawStatement stored(database,
                      "SELECT sql FROM main.sqlite_master WHERE type = 'index' AND "
                      "?1 COLLATE NOCASE IN (name, 'main.' || name)");
  stored.bind(1, name);
  std::optional<VectorIndex> index =
      stored.step() ? value_or_throw(vector_index_of(stored.bytes(0))) : std::nullopt;
  if (!index) throw SQLite::Exception("no such vector index: " + std::string(name));
  return std::move(*index);
}

// JavaScript clients send every number as a REAL.
std::size_t wanted_rows(sqlite3_value* argument) {
  const int type = argument == nullptr ? SQLITE_NULL : sqlite3_value_type(argument);
  const double wanted =
      type == SQLITE_INTEGER || type == SQLITE_FLOAT ? sqlite3_value_double(argument) : -1;
  if (wanted < 0 || wanted != std::floor(wanted)) {
    throw SQLite::Exception(
        "vector_top_k() takes the name of an index, a vector, and a whole number of rows that is "
        "not negative.");
  }
  return static_cast<std::size_t>(sqlite3_value_int64(argument));
}

class NearestRows final : public FunctionRows {
 public:
  NearestRows(sqlite3* database, RequestGuard& guard, const SharedValue<Rights>& rights)
      : database_(database), guard_(guard), rights_(rights) {}

  void begin(std::span<const OwnedValue> arguments) override {
    passed_ = 0;
    // In a LEFT JOIN or a correlated subquery, SQLite begins again for each outer row.
    std::string asked;
    for (const OwnedValue& each : arguments) put_view(asked, each ? view_of(each.get()) : Null{});
    if (asked == answered_) return;
    answered_.clear();
    nearest_.clear();
    const std::size_t wanted = wanted_rows(arguments[2].get());
    const VectorIndex index = find_vector_index(database_, arguments[0].get());
    if (const auto permitted = check_rights(rights_, {.reads = {index.table}}); !permitted) {
      guard_.stop(permitted.error().code, permitted.error().message.c_str());
      throw ThrownError(permitted.error());
    }
    const VectorShape shape =
        index.shape ? *index.shape : value_or_throw(declared_shape(database_, index));
    std::string buffer;
    const VectorView query = value_or_throw(vector_for_index(arguments[1].get(), shape, buffer));
    if (wanted > 0) scan(index, query, wanted);
    answered_ = std::move(asked);
  }
  bool next() override { return passed_++ < nearest_.size(); }
  sqlite3_value* column(int) override { return nearest_[passed_ - 1].id.get(); }
  std::int64_t row_id() override {
    const bool is_row_id = sqlite3_value_type(column(0)) == SQLITE_INTEGER;
    return is_row_id ? sqlite3_value_int64(column(0)) : static_cast<std::int64_t>(passed_);
  }

 private:
  struct Neighbor {
    // The distance, and then the place in the scan.
    std::pair<float, std::size_t> rank;
    // In SQLite's memory, so the request's limit bounds their number.
    OwnedValue id;
  };

  void scan(const VectorIndex& index, const VectorView& query, std::size_t wanted) {
    RawStatement rows(database_, "SELECT " + value_or_throw(row_key_of(database_, index.table)) +
                                     ", " + quoted_name(index.column) + " FROM main." +
                                     quoted_name(index.table) + " NOT INDEXED" +
                                     (index.condition.empty() ? "" : " WHERE " + index.condition));
    std::string buffer;
    for (std::size_t place = 0; rows.step(); ++place) {
      sqlite3_value* const value = sqlite3_column_value(rows.handle(), 1);
      if (sqlite3_value_type(value) == SQLITE_NULL) continue;
      const VectorView vector = value_or_throw(vector_for_index(value, query.shape, buffer));
      float distance = value_or_throw(vector_distance(vector, query, index.metric));
      if (std::isnan(distance)) distance = std::numeric_limits<float>::infinity();
      // The farthest row is on top of the heap.
      if (nearest_.size() == wanted) {
        if (distance >= nearest_.front().rank.first) continue;
        std::ranges::pop_heap(nearest_, {}, &Neighbor::rank);
        nearest_.pop_back();
      }
      nearest_.push_back({{distance, place}, copy_of(sqlite3_column_value(rows.handle(), 0))});
      std::ranges::push_heap(nearest_, {}, &Neighbor::rank);
    }
    std::ranges::sort_heap(nearest_, {}, &Neighbor::rank);
  }

  sqlite3* database_;
  RequestGuard& guard_;
  const SharedValue<Rights>& rights_;
  // The arguments that `nearest_` is the result for, or empty. Lasts for one run of a statement.
  std::string answered_;
  std::vector<Neighbor> nearest_;
  // How often next() was called.
  std::size_t passed_ = 0;
};

}  // namespace

void install_nearest_vectors(sqlite3* database, RequestGuard& guard,
                             const SharedValue<Rights>& rights) {
  install_table_function(database,
                         {.name = "vector_top_k",
                          .declaration = "CREATE TABLE x(id, idx HIDDEN, vector HIDDEN, k HIDDEN)",
                          .columns = 1,
                          .arguments = 3,
                          .open = [database, &guard, &rights] {
                            return std::make_unique<NearestRows>(database, guard, rights);
                          }});
}

}  // namespace quorate
