#include "server/access/password_checker.hpp"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "base/secrets/secrets.hpp"

namespace quorate {

namespace asio = boost::asio;

namespace {

constexpr std::size_t kMaxWaiting = 2'000;
constexpr std::chrono::seconds kPasswordPatience{30};
constexpr std::size_t kMaxProofs = 10'000;
constexpr std::chrono::minutes kProofTime{10};

}  // namespace

struct PasswordChecker::Job {
  std::function<void()> work;
  // Expires when the work is done, or will not be. Used by the waiting coroutine's executor only.
  asio::steady_timer over;
  // Guarded by mutex_.
  bool is_begun = false;
};

PasswordChecker::PasswordChecker() : salt_(random_secret()) {}

std::string PasswordChecker::proof_of(const std::string& user, const std::string& password,
                                      const std::string& hash, const std::string& client) const {
  return secret_digest(salt_ + '\n' + user + '\n' + client + '\n' + hash + '\n' + password);
}

bool PasswordChecker::knows(const std::string& user, const std::string& password,
                            const std::string& hash, const std::string& client) {
  const std::string proof = proof_of(user, password, hash, client);
  const std::lock_guard lock(mutex_);
  const auto found = proofs_.find(proof);
  return found != proofs_.end() && found->second > std::chrono::steady_clock::now();
}

void PasswordChecker::remember(const std::string& proof) {
  const TimePoint now = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  if (proofs_.size() >= kMaxProofs)
    std::erase_if(proofs_, [now](const auto& each) { return each.second <= now; });
  if (proofs_.size() >= kMaxProofs) proofs_.clear();
  proofs_[proof] = now + kProofTime;
}

std::optional<bool> PasswordChecker::decide(const Attempt& attempt) {
  // Another request may have brought the same one meanwhile.
  if (knows(attempt.user, attempt.password, attempt.hash, attempt.client)) return true;
  if (!attempt.may_try()) return std::nullopt;
  const bool is_right = is_password(attempt.password, attempt.hash);
  if (is_right) remember(proof_of(attempt.user, attempt.password, attempt.hash, attempt.client));
  if (!is_right) attempt.on_wrong();
  return is_right;
}

asio::awaitable<std::optional<bool>> PasswordChecker::check(Attempt attempt) {
  const std::string network = attempt.network;
  Rank rank{attempt.doubt + 1, 0};
  {
    const std::lock_guard lock(mutex_);
    rank.second = waiting_[network]++;
  }
  const auto answer = std::make_shared<std::optional<bool>>();
  const bool is_done = co_await run(
      rank, [this, answer, attempt = std::move(attempt)] { *answer = decide(attempt); });
  const std::lock_guard lock(mutex_);
  if (--waiting_[network] == 0) waiting_.erase(network);
  co_return is_done ? *answer : std::nullopt;
}

asio::awaitable<Result<std::string>> PasswordChecker::hash(const std::string& password,
                                                           const std::string& former) {
  const auto made = std::make_shared<std::string>();
  const auto make = [made, password, former] {
    *made = is_password(password, former) ? former : hash_password(password);
  };
  if (!co_await run({0, 0}, make))
    co_return fail(ErrorCode::overloaded, "Too many passwords are being hashed. Retry shortly.");
  co_return *made;
}

asio::awaitable<bool> PasswordChecker::run(Rank rank, std::function<void()> work) {
  const auto job = std::make_shared<Job>(
      std::move(work), asio::steady_timer(co_await asio::this_coro::executor, kPasswordPatience));
  {
    const std::lock_guard lock(mutex_);
    jobs_.emplace(rank, job);
    if (jobs_.size() > kMaxWaiting) {
      wake(std::move(std::prev(jobs_.end())->second));
      jobs_.erase(std::prev(jobs_.end()));
    }
  }
  asio::post(hashing_, [this] { run_next(); });
  co_await job->over.async_wait(asio::as_tuple(asio::use_awaitable));
  {
    const std::lock_guard lock(mutex_);
    const auto [first, last] = jobs_.equal_range(rank);
    const auto left =
        std::find_if(first, last, [&](const auto& each) { return each.second == job; });
    if (left != last) jobs_.erase(left);
    if (!job->is_begun) co_return false;
  }
  // Its time may have run out just when it was begun.
  while (job->over.expiry() != TimePoint::min()) {
    job->over.expires_after(kPasswordPatience);
    co_await job->over.async_wait(asio::as_tuple(asio::use_awaitable));
  }
  co_return true;
}

void PasswordChecker::run_next() {
  std::shared_ptr<Job> job;
  {
    const std::lock_guard lock(mutex_);
    if (jobs_.empty()) return;
    job = std::move(jobs_.begin()->second);
    jobs_.erase(jobs_.begin());
    job->is_begun = true;
  }
  job->work();
  wake(std::move(job));
}

// Also ends a wait that begins after this.
void PasswordChecker::wake(std::shared_ptr<Job> job) {
  const auto executor = job->over.get_executor();
  asio::post(executor, [job = std::move(job)] { job->over.expires_at(TimePoint::min()); });
}

}  // namespace quorate
