#include "core/coordinator/known_state.hpp"

#include <utility>

namespace quorate {

std::shared_ptr<const Accounts> KnownState::known_accounts() {
  std::shared_ptr<const Accounts> latest = routing_.nodes->accounts();
  if (!latest) return accounts_of_leader();
  if (told_version_ <= latest->version()) return latest;
  const MutexLock lock(mutex_);
  return told_accounts_;
}

std::shared_ptr<const ClusterSettings> KnownState::known_settings() {
  std::vector<std::shared_ptr<const ClusterSettings>> own;
  routing_.nodes->with_any([&own](const Node& node) {
    own.push_back(node.settings());
    return false;
  });
  // The leader's response brings the settings too.
  if (!own.empty() && !routing_.nodes->accounts()) accounts_of_leader();
  const MutexLock lock(mutex_);
  for (auto& each : own) {
    if (each && (!newest_settings_ || each->version > newest_settings_->version))
      newest_settings_ = std::move(each);
  }
  return newest_settings_;
}

// Without a data node, as on a witness, this process does not know the users. It asks the leader
// while there are requests that need them. Returns null until there is an answer.
std::shared_ptr<const Accounts> KnownState::accounts_of_leader() {
  constexpr std::int64_t kAskAgainUs = 1'000'000;
  constexpr std::int64_t kTrustUs = 3'000'000;
  const std::int64_t now = routing_.executor.now_us();
  MutexLock lock(mutex_);
  const std::shared_ptr<const Accounts> told = now - told_us_ < kTrustUs ? told_accounts_ : nullptr;
  if (asked_us_ && now - *asked_us_ < kAskAgainUs) return told;
  lock.unlock();
  latest_accounts([](const auto&) {});
  return told;
}

// Everybody who asks while the leader is being asked shares the next question, because the answer
// to this one may be older than what they want to know.
void KnownState::latest_accounts(AccountsCallback done) {
  {
    const MutexLock lock(mutex_);
    want_accounts_.push_back(std::move(done));
    if (std::exchange(is_asking_, true)) return;
  }
  ask_for_accounts();
}

void KnownState::ask_for_accounts() {
  constexpr std::int64_t kPatienceUs = 1'000'000;
  const std::int64_t now = routing_.executor.now_us();
  std::vector<AccountsCallback> askers;
  std::shared_ptr<const Accounts> base = routing_.nodes->accounts();
  {
    const MutexLock lock(mutex_);
    if (want_accounts_.empty()) {
      is_asking_ = false;
      return;
    }
    askers.swap(want_accounts_);
    asked_us_ = now;
    if (!base || told_version_ > base->version()) base = told_accounts_;
  }
  calls_->ask({.body = KnownAccountsCall{base ? std::optional(base->version()) : std::nullopt},
               .deadline_us = now + kPatienceUs,
               .done = [self = shared_from_this(), now, base,
                        askers = std::move(askers)](auto answer) mutable {
                 const auto told = self->note_accounts(answer, base ? *base : Accounts(), now);
                 for (AccountsCallback& done : askers) done(told);
                 self->ask_for_accounts();
               }});
}

Result<std::shared_ptr<const Accounts>> KnownState::note_accounts(
    const Result<CallResponse>& answer, const Accounts& base, std::int64_t asked_at_us) {
  Result<Accounts> accounts = fail(ErrorCode::no_leader, "");
  if (!answer)
    accounts = fail(answer);
  else if (const auto* known = std::get_if<KnownAccounts>(&*answer))
    accounts = decode_accounts(known->accounts, base);
  const MutexLock lock(mutex_);
  // Without a leader, what it said last still counts.
  told_us_ = asked_at_us;
  if (!accounts) return fail(accounts);
  const ClusterSettings& settings = std::get<KnownAccounts>(*answer).settings;
  if (!newest_settings_ || settings.version > newest_settings_->version)
    newest_settings_ = std::make_shared<const ClusterSettings>(settings);
  if (!told_accounts_ || accounts->version() > told_accounts_->version()) {
    told_accounts_ = std::make_shared<const Accounts>(std::move(*accounts));
    told_version_ = told_accounts_->version();
  }
  return told_accounts_;
}

}  // namespace quorate
