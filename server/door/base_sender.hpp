// Cuts a base into the records of the switch: its chunks, and then its end. Blocks.
#pragma once

#include <filesystem>
#include <utility>

#include "base/util/running_digest.hpp"
#include "core/wire/transport.hpp"

namespace quorate::door {

class BaseSender {
 public:
  explicit BaseSender(std::filesystem::path base) : base_(std::move(base)) {}
  // Removes the file.
  ~BaseSender();
  BaseSender(const BaseSender&) = delete;
  BaseSender& operator=(const BaseSender&) = delete;

  // Error: io_error.
  Result<RestoreRecord> next();

 private:
  const std::filesystem::path base_;
  RunningDigest sent_;
};

}  // namespace quorate::door
