#include "core/writing/culprit_watch.hpp"

#include <algorithm>
#include <ctime>
#include <utility>

namespace quorate {
namespace {

constexpr std::int64_t kSuspectSilenceUs = 1'000'000;
// Of the seconds until the writer counts as stalled. A busy machine may leave it little.
constexpr std::int64_t kCulpritCpuUs = 100'000;
constexpr std::int64_t kRefusalTravelUs = 500'000;

}  // namespace

Error crashed(const NodeId& node) {
  return {.code = ErrorCode::sql_error,
          .message = "The request crashed node " + node +
                     ". Do not retry it: it would crash the next node too."};
}

std::optional<Error> CulpritWatch::enter(Submission& submission) {
  const std::lock_guard lock(mutex_);
  if (verdict_) return verdict_->error;
  running_ = submission.is_of_client && node_.keeps(Rule::refuse_culprits) ? &submission : nullptr;
  writer_ = pthread_self();
  cpu_before_us_.reset();
  return std::nullopt;
}

std::optional<CulpritWatch::Verdict> CulpritWatch::leave() {
  const std::lock_guard lock(mutex_);
  running_ = nullptr;
  return std::exchange(verdict_, std::nullopt);
}

void CulpritWatch::on_crash() {
  const std::lock_guard lock(mutex_);
  if (running_ != nullptr) refuse(crashed(node_.id()));
}

bool CulpritWatch::check(bool is_stalled) {
  if (stall_watch_.silence_us() < kSuspectSilenceUs) return false;
  const std::lock_guard lock(mutex_);
  if (running_ != nullptr) {
    const std::int64_t cpu_us = writer_cpu_us();
    if (!cpu_before_us_) cpu_before_us_ = cpu_us;
    if (is_stalled && cpu_us - *cpu_before_us_ >= kCulpritCpuUs && has_successor()) {
      refuse({.code = ErrorCode::statement_timeout,
              .message = "The transaction blocked node " + node_.id() +
                         " for seconds and could not be interrupted. Do not retry it: it would "
                         "block the next leader too."});
    }
  }
  return verdict_ && node_.now_us() < refused_us_ + kRefusalTravelUs;
}

std::int64_t CulpritWatch::writer_cpu_us() const {
  if (fake_cpu_us_) return fake_cpu_us_();
  clockid_t clock{};
  timespec used{};
  if (pthread_getcpuclockid(writer_, &clock) == 0) clock_gettime(clock, &used);
  return used.tv_sec * 1'000'000 + used.tv_nsec / 1'000;
}

// Without one, this node stays the leader, and the transaction may still finish.
bool CulpritWatch::has_successor() const {
  const ConsensusView view = consensus_.view();
  return std::ranges::any_of(view.peers, [&](const auto& peer) {
    const Member* member = view.membership->find(peer.first);
    return member != nullptr && member->voter && !member->witness &&
           cluster_.in_contact(peer.second);
  });
}

// Admission has found no earlier copy of the transaction. That holds only if this node still leads.
void CulpritWatch::refuse(Error error) {
  verdict_ = {.culprit = std::exchange(running_, nullptr), .error = error};
  refused_us_ = node_.now_us();
  auto done = std::exchange(verdict_->culprit->done, [](const Result<WriteReceipt>&) {});
  consensus_.read_index(
      [done = std::move(done), error = std::move(error)](ReadAnswer answer) mutable {
        if (!answer.confirmed) error.outcome = Outcome::unknown;
        done(fail(std::move(error)));
      });
}

}  // namespace quorate
