#include "server/access/jwt_verifier.hpp"

#include "base/secrets/secrets.hpp"
#include "base/util/unix_time.hpp"
#include "server/access/key_source.hpp"
#include "server/http/async_waiting.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxChecked = 10'000;
constexpr std::chrono::milliseconds kRenewalLookTime{20};

}  // namespace

JwtVerifier::JwtVerifier(JwtOptions options, std::unique_ptr<KeySource> source)
    : options_(std::move(options)), source_(std::move(source)) {}

JwtVerifier::~JwtVerifier() = default;

Result<std::unique_ptr<JwtVerifier>> JwtVerifier::open(JwtOptions options) {
  auto source = KeySource::open(options.keys);
  if (!source) return fail(source);
  return std::unique_ptr<JwtVerifier>(new JwtVerifier(std::move(options), std::move(*source)));
}

Result<JwtLogin> JwtVerifier::check(std::string_view token) {
  const std::string digest = secret_digest(token);
  const std::int64_t now_s = unix_ms() / 1'000;
  std::unique_lock lock(mutex_);
  const std::shared_ptr<const KeySet> keys = source_->keys();
  if (std::exchange(checked_with_, keys) != keys) checked_.clear();
  const auto known = checked_.find(digest);
  if (known != checked_.end() && known->second.expires_s > now_s) return known->second;
  lock.unlock();

  const Result<SignedToken> parsed = parse_signed_token(token);
  if (!parsed) return fail(parsed);
  if (!keys) {
    return fail(ErrorCode::malformed_request,
                "The identity provider's keys have not been read yet. The server's log says why.");
  }
  if (auto is_signed = keys->check_signature(*parsed); !is_signed) return fail(is_signed);
  Result<JwtLogin> login = login_of_claims(*parsed, options_, now_s);
  if (!login) return login;

  lock.lock();
  if (checked_.size() >= kMaxChecked) checked_.clear();
  if (checked_with_ == keys) checked_.insert_or_assign(digest, *login);
  return login;
}

bool JwtVerifier::lacks_key_of(std::string_view token) const {
  const Result<SignedToken> parsed = parse_signed_token(token);
  const std::shared_ptr<const KeySet> keys = source_->keys();
  return parsed && (!keys || keys->lacks_key_of(*parsed));
}

boost::asio::awaitable<void> JwtVerifier::renew_keys() {
  const auto until = SteadyTime::clock::now() + KeySource::kLongestPause + KeySource::kFetchTime;
  const std::uint64_t read = source_->ask_for_read();
  const auto has_read = [this, read] { return source_->has_read(read); };
  co_await async_poll_until(until, kRenewalLookTime, has_read);
}

}  // namespace quorate
