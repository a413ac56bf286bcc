#include "server/access/key_source.hpp"

#include <spdlog/spdlog.h>
#include <sys/stat.h>

#include <algorithm>

#include "base/http/http_fetch.hpp"
#include "base/text/text_file.hpp"
#include "base/util/backoff.hpp"
#include "base/util/waiting.hpp"
#include "server/http/url_text.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kKeysFetchEvery{45};
// How often to look whether the file has changed.
constexpr std::chrono::seconds kKeysLookEvery{1};
// Between two requests to the provider. It doubles with each that was asked for.
constexpr Backoff<> kKeysBackoff{.first = std::chrono::milliseconds(250),
                                 .longest = KeySource::kLongestPause};
constexpr std::size_t kMaxKeysBytes = 16UL * 1024 * 1024;

// Changes with the file, also if its time and size stay the same.
std::array<std::int64_t, 3> state_of_file(const std::string& path) {
  struct stat file{};
  if (::stat(path.c_str(), &file) != 0) return {};
  return {static_cast<std::int64_t>(file.st_ino), file.st_ctim.tv_sec, file.st_ctim.tv_nsec};
}

}  // namespace

KeySource::KeySource(std::string place)
    : place_(std::move(place)),
      is_url_(place_.starts_with("https://") || place_.starts_with("http://")),
      shown_place_(is_url_ ? url_without_secrets(place_) : place_) {}

Result<std::unique_ptr<KeySource>> KeySource::open(std::string place) {
  std::unique_ptr<KeySource> source(new KeySource(std::move(place)));
  if (source->is_url_) {
    source->ask_for_read();
  } else if (const Result<void> loaded = source->load(); !loaded) {
    return fail(loaded);
  }
  source->loader_ =
      std::jthread([self = source.get()](const std::stop_token& stop) { self->run(stop); });
  return source;
}

Result<void> KeySource::check(std::string place) {
  KeySource source(std::move(place));
  if (auto loaded = source.load(); !loaded || !source.keys()->is_empty()) return loaded;
  return fail(ErrorCode::malformed_request, source.shown_place_ + " has no usable public key.");
}

std::shared_ptr<const KeySet> KeySource::keys() const {
  const std::lock_guard lock(mutex_);
  return keys_;
}

std::uint64_t KeySource::ask_for_read() {
  const std::lock_guard lock(mutex_);
  wanted_ = begun_ + 1;
  wake_.notify_all();
  return wanted_;
}

Result<std::string> KeySource::fetch_text() {
  Result<FetchedResponse> fetched = fetch({.url = place_,
                                           .uses_proxy = true,
                                           .time = kFetchTime,
                                           .max_bytes = kMaxKeysBytes,
                                           .is_cancelled = &is_stopping_});
  if (fetched && fetched->status == 200) return std::move(fetched->body);
  return fail(
      ErrorCode::malformed_request,
      "Cannot read the keys for tokens from " + shown_place_ + ": " +
          (fetched ? "status " + std::to_string(fetched->status) : fetched.error().message) + ".");
}

Result<void> KeySource::load() {
  if (!is_url_) {
    const auto before = std::exchange(file_state_, state_of_file(place_));
    if (before == file_state_ && keys()) return {};
  }
  Result<std::string> text = is_url_ ? fetch_text() : read_text_file(place_, kMaxKeysBytes);
  if (!text) return fail(ErrorCode::malformed_request, text.error().message);
  if (*text == text_ && keys()) return {};
  Result<KeySet> parsed = KeySet::parse(*text);
  if (!parsed) {
    return fail(ErrorCode::malformed_request, "There are no keys for tokens in " + shown_place_ +
                                                  ": " + parsed.error().message + ".");
  }
  if (parsed->is_empty())
    spdlog::warn("{} has no usable public key, so all of its tokens are refused", shown_place_);
  text_ = std::move(*text);
  const std::lock_guard lock(mutex_);
  keys_ = std::make_shared<const KeySet>(std::move(*parsed));
  return {};
}

void KeySource::run(const std::stop_token& stop) {
  const std::stop_callback cancel(stop, [this] { is_stopping_ = true; });
  std::chrono::milliseconds pause = kKeysBackoff.first;
  std::unique_lock lock(mutex_);
  while (true) {
    const bool is_asked = wake_.wait_for(lock, stop, is_url_ ? kKeysFetchEvery : kKeysLookEvery,
                                         [this] { return wanted_ > begun_; });
    if (stop.stop_requested()) return;
    ++begun_;
    lock.unlock();
    const Result<void> loaded = load();
    ++ended_;
    if (!loaded && !is_stopping_) spdlog::warn("{} Trying again.", loaded.error().message);
    lock.lock();
    if (!is_url_) continue;
    if (!loaded) wanted_ = begun_ + 1;
    pause = is_asked ? kKeysBackoff.after(pause) : kKeysBackoff.first;
    lock.unlock();
    sleep_unless_stopped(stop, pause);
    lock.lock();
  }
}

}  // namespace quorate
