// One state of a SQLite database, as pages. This directory reads rows straight from them, so it
// needs none of an application's collations, functions or modules, and runs none of its SQL. See
// https://sqlite.org/fileformat.html.
//
// Threads: one. Everything in this directory blocks, and throws ThrownError or SQLite::Exception.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::diff {

// The pages form no database. They are an application's, so this is no damage of a node.
struct UnreadableDatabase : ThrownError {
  explicit UnreadableDatabase(const std::string& why)
      : ThrownError({.code = ErrorCode::precondition_failed,
                     .message = "The SQLite file cannot be read at that point: " + why + "."}) {}
};

// Is called for each small unit of work. It throws to cancel.
using Pulse = std::function<void()>;

class PageSource {
 public:
  virtual ~PageSource() = default;
  // 0 for an empty or a missing file.
  virtual PageNumber pages() const = 0;
  virtual void read(PageNumber page, std::string& bytes) = 0;
};

enum class StoredEncoding : std::uint8_t { utf8, utf16_little, utf16_big };

class DatabaseImage {
 public:
  // A comparison takes about 12 bytes of memory for each.
  static constexpr PageNumber kMaxPages = 1U << 25;

  // Both must outlive it.
  DatabaseImage(PageSource& source, const Pulse& pulse);

  PageNumber pages() const { return layout_.pages; }
  std::size_t usable_bytes() const { return layout_.usable_bytes; }
  StoredEncoding encoding() const { return encoding_; }
  std::int32_t user_version() const { return user_version_; }
  // Counts the changes of the schema, and each VACUUM.
  std::uint32_t schema_cookie() const;
  void read(PageNumber page, std::string& bytes) const;

 private:
  PageSource& source_;
  const Pulse& pulse_;
  pages::PageLayout layout_;
  StoredEncoding encoding_ = StoredEncoding::utf8;
  std::int32_t user_version_ = 0;
};

}  // namespace quorate::diff
