// The savepoints of a transaction over several requests, by their depth. Each is sent to the leader
// only before the first write that follows it, so reading takes no lock.
//
// They are statements of the transaction like any other. What was read after a savepoint is thus
// checked again after a lost lock, even if the transaction has gone back to that savepoint.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/wire/transaction_codec.hpp"

namespace quorate {

class Savepoints {
 public:
  void add() { ++count_; }
  std::size_t count() const { return count_; }
  // Ends all but the first ones.
  void keep(std::size_t count);

  std::vector<Statement> unsent() const;
  // They follow this many statements of the transaction.
  void note_sent(std::size_t statements);
  // The transaction has only its first statements left.
  void note_shortened(std::size_t statements);
  // Returns how many statements come before it; nullopt if nothing was written since it began.
  std::optional<std::size_t> place_of(std::size_t depth) const;

  static Statement release(std::size_t depth);
  static Statement roll_back_to(std::size_t depth);

  // False if the engine has none. Their places still count.
  bool are_real = true;

  void put(Encoder& out) const;
  void get(Decoder& in, std::size_t statements);

 private:
  std::uint32_t count_ = 0;
  // Of those that were sent.
  std::vector<std::uint32_t> places_;
};

}  // namespace quorate
