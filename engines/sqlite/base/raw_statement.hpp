// A thin wrapper around SQLite's C interface, for Quorate's own statements that run once per row,
// with helpers that bind and read values. Everything else uses SQLiteCpp.
#pragma once

#include <SQLiteCpp/Exception.h>
#include <sqlite3.h>

#include <memory>
#include <string>
#include <string_view>
#include <type_traits>

#include "base/data/value_bytes.hpp"

namespace quorate {

// Binds a Value or a ValueView without copying it, so it must not change until the statement has
// run.
template <typename AnyValue>
int bind_value(sqlite3_stmt* statement, int position, const AnyValue& value) {
  return std::visit(
      [&](const auto& held) {
        using Held = std::decay_t<decltype(held)>;
        if constexpr (std::is_same_v<Held, Null>) return sqlite3_bind_null(statement, position);
        if constexpr (std::is_same_v<Held, std::int64_t>)
          return sqlite3_bind_int64(statement, position, held);
        if constexpr (std::is_same_v<Held, double>)
          return sqlite3_bind_double(statement, position, held);
        if constexpr (std::is_convertible_v<Held, std::string_view>) {
          // An empty view may have a null pointer, which would bind NULL.
          return sqlite3_bind_text64(statement, position, held.empty() ? "" : held.data(),
                                     held.size(), SQLITE_STATIC, SQLITE_UTF8);
        }
        if constexpr (std::is_same_v<Held, Blob> || std::is_same_v<Held, BlobView>) {
          const char* bytes = held.bytes.empty() ? "" : held.bytes.data();
          return sqlite3_bind_blob64(statement, position, bytes, held.bytes.size(), SQLITE_STATIC);
        }
      },
      value);
}

// Returns a view of the value, which is valid until the statement moves on.
inline ValueView view_of(sqlite3_value* value) {
  switch (sqlite3_value_type(value)) {
    case SQLITE_INTEGER: return std::int64_t{sqlite3_value_int64(value)};
    case SQLITE_FLOAT: return sqlite3_value_double(value);
    case SQLITE_TEXT: {
      // Get the text before its size, the order that SQLite documents as safe.
      const auto* text = reinterpret_cast<const char*>(sqlite3_value_text(value));
      return std::string_view(text, static_cast<std::size_t>(sqlite3_value_bytes(value)));
    }
    case SQLITE_BLOB: {
      const auto* bytes = static_cast<const char*>(sqlite3_value_blob(value));
      return BlobView{{bytes, static_cast<std::size_t>(sqlite3_value_bytes(value))}};
    }
    default: return Null{};
  }
}

// Appends a value in the format of value_bytes.
inline void put_view(std::string& out, const ValueView& value) {
  if (const auto* integer = std::get_if<std::int64_t>(&value))
    return value_bytes::put(out, *integer);
  if (const auto* real = std::get_if<double>(&value)) return value_bytes::put(out, *real);
  if (const auto* text = std::get_if<std::string_view>(&value))
    return value_bytes::put_text(out, *text);
  if (const auto* blob = std::get_if<BlobView>(&value))
    return value_bytes::put_blob(out, blob->bytes);
  value_bytes::put_null(out);
}

struct FinalizeStatement {
  void operator()(sqlite3_stmt* statement) const { sqlite3_finalize(statement); }
};
using OwnedStatement = std::unique_ptr<sqlite3_stmt, FinalizeStatement>;

class RawStatement {
 public:
  // Throws SQLite::Exception.
  RawStatement(sqlite3* database, const std::string& sql) {
    sqlite3_stmt* handle = nullptr;
    const int code = sqlite3_prepare_v3(database, sql.c_str(), static_cast<int>(sql.size() + 1),
                                        SQLITE_PREPARE_PERSISTENT, &handle, nullptr);
    handle_.reset(handle);
    if (code != SQLITE_OK) throw SQLite::Exception(database, code);
  }

  sqlite3_stmt* handle() const { return handle_.get(); }

  void bind(int position, const ValueView& value) {
    if (const int code = bind_value(handle(), position, value); code != SQLITE_OK) fail(code);
  }
  void bind(int position, std::int64_t value) { sqlite3_bind_int64(handle(), position, value); }

  // Returns true if there is a row. Throws SQLite::Exception.
  bool step() {
    const int code = sqlite3_step(handle());
    if (code == SQLITE_ROW) return true;
    if (code != SQLITE_DONE) fail(code);
    return false;
  }
  void reset() { sqlite3_reset(handle()); }
  // For a statement without rows. Throws SQLite::Exception.
  void run() {
    step();
    reset();
  }

  ValueView column(int index) const { return view_of(sqlite3_column_value(handle(), index)); }
  // Of a text or a BLOB.
  std::string_view bytes(int index) const {
    const auto* data = static_cast<const char*>(sqlite3_column_blob(handle(), index));
    return {data, static_cast<std::size_t>(sqlite3_column_bytes(handle(), index))};
  }

 private:
  [[noreturn]] void fail(int code) {
    const SQLite::Exception exception(sqlite3_db_handle(handle()), code);
    reset();
    throw exception;
  }

  OwnedStatement handle_;
};

}  // namespace quorate
