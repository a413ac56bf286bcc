// Reads the frames of a WAL whose header is valid.
#pragma once

#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "engines/sqlite/format/database_header.hpp"
#include "engines/sqlite/format/side_files.hpp"
#include "engines/sqlite/format/wal_format.hpp"

namespace quorate::format {

// Gets an offset and a size. Reads fewer bytes only at the end of the file. The error is an errno.
using WalReader = std::function<std::expected<std::string, int>(std::uint64_t, std::size_t)>;

// Returns the name of the database that has a WAL of this name, or an empty one.
inline std::string_view database_of_wal(std::string_view name) {
  return database_of(name, kWalSuffix).value_or("");
}

inline bool has_commit_mark(std::string_view frame) {
  return field_at(frame, kCommitMarkField) != 0;
}

class WalFile {
 public:
  // Returns nullopt unless the file's first bytes are such a header.
  static std::optional<WalFile> parse(std::string_view first_bytes, WalReader read) {
    const std::optional<WalLayout> found = layout_of_wal(first_bytes);
    if (!found) return std::nullopt;
    return WalFile(first_bytes.substr(0, kWalHeaderBytes), *found, std::move(read));
  }

  const std::string& header() const { return header_; }
  const WalLayout& layout() const { return layout_; }

  // What is incomplete or cannot be read comes back as zeros, which no frame consists of.
  std::string frame(std::uint64_t number) const { return read(layout_.all_of(number)); }
  std::string frame_header(std::uint64_t number) const { return read(layout_.header_of(number)); }
  // The WAL's header ends with salts and a checksum too.
  std::string header_before(std::uint64_t number) const {
    return number == 0 ? header_.substr(kWalHeaderBytes - kFrameHeaderBytes)
                       : frame_header(number - 1);
  }
  // The errno of a read that has failed, or 0. Check it before acting on what was read.
  int error() const { return error_; }

  bool has_salts(std::string_view bytes) const { return has_salts_of(header_, bytes); }
  // Whether a recovery would accept these bytes as the frame after that header.
  bool is_valid(std::string_view before, std::string_view bytes) const {
    return has_salts(bytes) && continues_checksum(header_, before, bytes);
  }

 private:
  WalFile(std::string_view first_bytes, WalLayout found, WalReader reader)
      : header_(first_bytes), layout_(found), read_(std::move(reader)) {}

  std::string read(ByteRange range) const {
    std::expected<std::string, int> bytes = read_(range.begin, range.size());
    if (!bytes) error_ = bytes.error();
    return bytes && bytes->size() == range.size() ? std::move(*bytes)
                                                  : std::string(range.size(), '\0');
  }

  std::string header_;
  WalLayout layout_;
  WalReader read_;
  mutable int error_ = 0;
};

}  // namespace quorate::format
