#include "core/coordinator/write_sequences.hpp"

#include <utility>

namespace quorate {

bool WriteSequences::add(Submission& submission) {
  const std::lock_guard lock(mutex_);
  Sequence& sequence = sequences_[submission.place.sequence];
  submission.place.number = ++count_;
  if (sequence.is_starting_over || !sequence.waiting.empty()) {
    sequence.waiting.emplace(count_, std::move(submission));
    return false;
  }
  note_sent(sequence, submission.place);
  return true;
}

void WriteSequences::note_sent(Sequence& sequence, SequencePlace& place) {
  if (sequence.under_way++ == 0) {
    sequence.round = ++count_;
    sequence.last_sent = 0;
  }
  place.round = sequence.round;
  place.follows = std::exchange(sequence.last_sent, place.number);
}

bool WriteSequences::take_back(Submission submission) {
  const SequencePlace place = submission.place;
  const std::lock_guard lock(mutex_);
  const auto found = sequences_.find(place.sequence);
  Sequence& sequence = found->second;
  sequence.waiting.emplace(place.number, std::move(submission));
  sequence.is_starting_over = false;
  --sequence.under_way;
  return settle(found);
}

bool WriteSequences::finish(std::uint64_t sequence) {
  const std::lock_guard lock(mutex_);
  const auto found = sequences_.find(sequence);
  --found->second.under_way;
  return settle(found);
}

// Forgets the sequence if nothing is left of it. Returns true if it has to start over.
bool WriteSequences::settle(Sequences::iterator sequence) {
  if (sequence->second.under_way != 0 || sequence->second.is_starting_over) return false;
  if (!sequence->second.waiting.empty()) return true;
  sequences_.erase(sequence);
  return false;
}

void WriteSequences::start_over(std::uint64_t sequence) {
  const std::lock_guard lock(mutex_);
  sequences_.at(sequence).is_starting_over = true;
}

std::optional<Submission> WriteSequences::next(std::uint64_t sequence) {
  const std::lock_guard lock(mutex_);
  const auto found = sequences_.find(sequence);
  if (found == sequences_.end() || !found->second.is_starting_over) return std::nullopt;
  auto& waiting = found->second.waiting;
  if (waiting.empty()) {
    found->second.is_starting_over = false;
    settle(found);
    return std::nullopt;
  }
  Submission submission = std::move(waiting.extract(waiting.begin()).mapped());
  note_sent(found->second, submission.place);
  return submission;
}

}  // namespace quorate
