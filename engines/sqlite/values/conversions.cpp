#include "engines/sqlite/values/conversions.hpp"

#include <sqlite3.h>

#include <mutex>
#include <new>

namespace quorate {
namespace {

// SQLite makes a value only from the result of a statement.
class ValueMaker {
 public:
  ValueMaker() = default;
  ~ValueMaker() {
    sqlite3_finalize(echo_);
    sqlite3_close(database_);
  }
  ValueMaker(const ValueMaker&) = delete;
  ValueMaker& operator=(const ValueMaker&) = delete;

  // The value is valid only while `read` runs. A copy would have no connection, which some
  // functions need.
  template <typename Bind, typename Read>
  auto with_value(Bind bind, Read read) {
    const std::lock_guard lock(mutex_);
    if (echo_ == nullptr) open();
    sqlite3_reset(echo_);
    if (bind(echo_) != SQLITE_OK || sqlite3_step(echo_) != SQLITE_ROW) throw std::bad_alloc();
    return read(sqlite3_column_value(echo_, 0));
  }

 private:
  void open() {
    sqlite3_close(database_);
    if (sqlite3_open(":memory:", &database_) != SQLITE_OK ||
        sqlite3_prepare_v2(database_, "SELECT ?", -1, &echo_, nullptr) != SQLITE_OK)
      throw std::bad_alloc();
  }

  std::mutex mutex_;
  // Guarded by mutex_.
  sqlite3* database_ = nullptr;
  sqlite3_stmt* echo_ = nullptr;
};

ValueMaker& value_maker() {
  static ValueMaker maker;
  return maker;
}

}  // namespace

std::optional<Value> number_in_text(std::string_view text) {
  if (text.find_first_of("0123456789") == std::string_view::npos) return std::nullopt;
  const auto bind = [text](sqlite3_stmt* echo) {
    return sqlite3_bind_text64(echo, 1, text.data(), text.size(), SQLITE_TRANSIENT, SQLITE_UTF8);
  };
  return value_maker().with_value(bind, [](sqlite3_value* value) -> std::optional<Value> {
    switch (sqlite3_value_numeric_type(value)) {
      case SQLITE_INTEGER: return static_cast<std::int64_t>(sqlite3_value_int64(value));
      case SQLITE_FLOAT: return sqlite3_value_double(value);
      default: return std::nullopt;
    }
  });
}

std::string text_of_real(double real) {
  const auto bind = [real](sqlite3_stmt* echo) { return sqlite3_bind_double(echo, 1, real); };
  return value_maker().with_value(bind, [](sqlite3_value* value) {
    const unsigned char* const text = sqlite3_value_text(value);
    if (text == nullptr) throw std::bad_alloc();
    return std::string(reinterpret_cast<const char*>(text));
  });
}

}  // namespace quorate
