// Makes a statement answer as it did before, when its transaction is run again from its beginning.
#pragma once

#include <cstdint>
#include <optional>

#include "base/util/digest.hpp"

namespace quorate {

// The answer of a statement that has succeeded, but was undone because one after it failed.
inline constexpr Digest kUndoneWithNext{};

struct Repetition {
  // What 'now' means, in milliseconds since 1970, and what the random numbers begin with.
  std::int64_t clock_ms = 0;
  std::uint64_t seed = 0;
  // See answer_digest(). nullopt: it has not been answered yet, so the transaction is only tried:
  // it does not commit.
  std::optional<Digest> answer = {};
  // The statement has changed nothing, and the transaction went on. Its answer is an error, or
  // kUndoneWithNext.
  bool has_failed = false;
  bool operator==(const Repetition&) const = default;

  bool is_undone_with_next() const { return has_failed && answer == kUndoneWithNext; }
};

}  // namespace quorate
