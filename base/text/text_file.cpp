#include "base/text/text_file.hpp"

#include <poll.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>
#include <utility>

#include "base/util/error_reason.hpp"

namespace quorate {
namespace {

constexpr std::size_t kTextBlockBytes = std::size_t{64} * 1024;
constexpr int kCancelCheckMs = 200;

std::unexpected<Error> cannot_read(const std::string& name, int cause) {
  return fail(cause == ENOENT ? ErrorCode::not_found : ErrorCode::io_error,
              "Cannot read " + name + ": " + std::generic_category().message(cause) + ".");
}

}  // namespace

TextFile::TextFile(Handle file, std::string name, TextDecoder decoder)
    : file_(std::move(file)), name_(std::move(name)), decoder_(std::move(decoder)) {}

Result<TextFile> TextFile::open(const std::filesystem::path& path, const TextOptions& options) {
  Result<TextDecoder> decoder = TextDecoder::create(options);
  if (!decoder) return fail(decoder);
  Handle file(std::fopen(path.c_str(), "rbe"), [](std::FILE* open) { return std::fclose(open); });
  if (!file) return cannot_read(path.native(), errno);
  return TextFile(std::move(file), path.string(), std::move(*decoder));
}

Result<TextFile> TextFile::standard_input(const TextOptions& options) {
  Result<TextDecoder> decoder = TextDecoder::create(options);
  if (!decoder) return fail(decoder);
  return TextFile(Handle(stdin, [](std::FILE*) { return 0; }), "standard input",
                  std::move(*decoder));
}

Result<bool> TextFile::fill() {
  text_.erase(0, std::exchange(taken_, 0));
  const std::size_t before = text_.size();
  std::array<char, kTextBlockBytes> bytes;
  while (state_ && !has_ended_ && text_.size() == before) {
    if (is_cancelled_ != nullptr) {
      if (*is_cancelled_) {
        auto failure = cannot_read(name_, EINTR);
        failure.error().reason = ErrorReason::cancelled;
        return failure;
      }
      // A signal that comes just before a read would not interrupt it.
      pollfd input{.fd = fileno(file_.get()), .events = POLLIN, .revents = 0};
      if (::poll(&input, 1, kCancelCheckMs) <= 0) continue;
    }
    // Unlike fread(), this returns what a pipe has so far.
    const ssize_t count = ::read(fileno(file_.get()), bytes.data(), bytes.size());
    if (count < 0) {
      if (errno != EINTR) state_ = cannot_read(name_, errno);
      continue;
    }
    const auto size = static_cast<std::size_t>(count);
    bytes_read_ += size;
    has_ended_ = size == 0;
    state_ = has_ended_ ? decoder_.finish(text_) : decoder_.decode({bytes.data(), size}, text_);
  }
  if (text_.size() > before) return true;
  if (!state_) return fail(state_);
  return false;
}

Result<std::string_view> TextFile::read() {
  if (taken_ == text_.size()) {
    if (const Result<bool> filled = fill(); !filled) return fail(filled);
  }
  return std::string_view(text_).substr(std::exchange(taken_, text_.size()));
}

Result<std::optional<TextLine>> TextFile::read_line(std::size_t max_bytes) {
  std::size_t length = 0;
  for (bool has_more = true;;) {
    const std::string_view unread = std::string_view(text_).substr(taken_);
    std::string_view rest = unread.substr(length);
    const TextLine last = take_line(rest);
    length += last.text.size();
    if (length > max_bytes) {
      return fail(ErrorCode::limit_exceeded,
                  "A line is longer than " + std::to_string(max_bytes) + " bytes.");
    }
    // An LF may still follow a CR at the end of a chunk.
    const bool may_grow = last.end.empty() || (last.end == "\r" && rest.empty() && state_);
    if (!may_grow || !has_more) {
      if (unread.empty()) return std::nullopt;
      taken_ += length + last.end.size();
      return TextLine{.text = unread.substr(0, length), .end = last.end};
    }
    const Result<bool> filled = fill();
    if (!filled) return fail(filled);
    has_more = *filled;
  }
}

Result<std::string> read_text_file(const std::filesystem::path& path, std::size_t max_bytes,
                                   const TextOptions& options) {
  Result<TextFile> file = TextFile::open(path, options);
  if (!file) return fail(file);
  std::string text;
  while (text.size() <= max_bytes) {
    const Result<std::string_view> chunk = file->read();
    if (!chunk && chunk.error().code == ErrorCode::malformed_request)
      return fail(ErrorCode::malformed_request, path.string() + ": " + chunk.error().message);
    if (!chunk) return fail(chunk);
    if (chunk->empty()) return text;
    text += *chunk;
  }
  return fail(ErrorCode::limit_exceeded,
              path.string() + " is larger than " + std::to_string(max_bytes) + " bytes.");
}

}  // namespace quorate
