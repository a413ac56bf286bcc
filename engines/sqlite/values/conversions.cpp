#include "engines/sqlite/values/conversions.hpp"

#include <sqlite3.h>

#include <memory>
#include <mutex>
#include <new>

namespace quorate {
namespace {

using OwnedValue = std::unique_ptr<sqlite3_value, decltype(&sqlite3_value_free)>;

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

  template <typename Bind>
  OwnedValue make(Bind bind) {
    const std::lock_guard lock(mutex_);
    if (echo_ == nullptr) open();
    const bool has_row = bind(echo_) == SQLITE_OK && sqlite3_step(echo_) == SQLITE_ROW;
    OwnedValue value(has_row ? sqlite3_value_dup(sqlite3_column_value(echo_, 0)) : nullptr,
                     sqlite3_value_free);
    sqlite3_reset(echo_);
    sqlite3_clear_bindings(echo_);
    if (!value) throw std::bad_alloc();
    return value;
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
  const OwnedValue value = value_maker().make([text](sqlite3_stmt* echo) {
    return sqlite3_bind_text64(echo, 1, text.data(), text.size(), nullptr, SQLITE_UTF8);
  });
  switch (sqlite3_value_numeric_type(value.get())) {
    case SQLITE_INTEGER: return static_cast<std::int64_t>(sqlite3_value_int64(value.get()));
    case SQLITE_FLOAT: return sqlite3_value_double(value.get());
    default: return std::nullopt;
  }
}

std::string text_of_real(double real) {
  const OwnedValue value =
      value_maker().make([real](sqlite3_stmt* echo) { return sqlite3_bind_double(echo, 1, real); });
  const unsigned char* const text = sqlite3_value_text(value.get());
  if (text == nullptr) throw std::bad_alloc();
  return reinterpret_cast<const char*>(text);
}

}  // namespace quorate
