// The sender's side of transactions that must run in order (core/data/sequence_place.hpp). Once one
// of a sequence has come back, the following ones wait here. When none is under way any more, all
// of them are sent again, in order.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>

#include "core/services/submission.hpp"

namespace quorate {

// Thread-safe.
class WriteSequences {
 public:
  // Gives a new submission its place. Returns true if it is to be sent now, and takes it otherwise.
  [[nodiscard]] bool add(Submission& submission);

  // One that was sent has to be sent again, or has its outcome. These return true if the caller
  // must start the sequence over.
  [[nodiscard]] bool take_back(Submission submission);
  [[nodiscard]] bool finish(std::uint64_t sequence);

  // After start_over(), the caller must send what next() returns, until that is nullopt.
  void start_over(std::uint64_t sequence);
  std::optional<Submission> next(std::uint64_t sequence);

 private:
  struct Sequence {
    std::uint64_t round = 0;
    std::uint64_t last_sent = 0;
    std::size_t under_way = 0;
    // By number.
    std::map<std::uint64_t, Submission> waiting;
    bool is_starting_over = false;
  };
  using Sequences = std::map<std::uint64_t, Sequence>;

  void note_sent(Sequence& sequence, SequencePlace& place);
  bool settle(Sequences::iterator sequence);

  std::mutex mutex_;
  // Guarded by mutex_. Only those with something under way or waiting.
  Sequences sequences_;
  // Guarded by mutex_. For both numbers and rounds.
  std::uint64_t count_ = 0;
};

}  // namespace quorate
