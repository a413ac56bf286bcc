// Where a transaction stands among others that must run in order, such as the lines of a stream.
// All of them are sent without waiting. The leader returns any that would overtake another one
// (SequenceOrder), and the sender starts over from the first that is left (WriteSequences). This is
// the go-back-N protocol.
#pragma once

#include <cstdint>

#include "base/util/error.hpp"

namespace quorate {

struct SequencePlace {
  // 0 if the transaction belongs to none.
  std::uint64_t sequence = 0;
  // Grows whenever the sender starts over.
  std::uint64_t round = 0;
  // Grows from one transaction to the next, and is the same in every round.
  std::uint64_t number = 0;
  // The number of the one that was sent before it in this round; 0 if there is none.
  std::uint64_t follows = 0;
};

// How a leader returns a transaction to another process. No client sees this.
inline Error out_of_order() {
  return {.code = ErrorCode::overloaded,
          .message = "An earlier transaction of its sequence goes first.",
          .outcome = Outcome::unknown};
}
inline bool is_out_of_order(const Error& error) {
  return error.code == ErrorCode::overloaded && error.outcome == Outcome::unknown;
}

}  // namespace quorate
