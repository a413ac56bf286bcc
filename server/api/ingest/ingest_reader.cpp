#include "server/api/ingest/ingest_reader.hpp"

#include <utility>

namespace quorate {
namespace {

std::unexpected<IngestFailure> refuse_line(std::uint64_t line, std::string_view text,
                                           ErrorCode code) {
  std::string message = "Line " + std::to_string(line);
  message.append(text.starts_with('/') ? ", " : "").append(text);
  return std::unexpected(
      IngestFailure{.error = {.code = code, .message = std::move(message)}, .line = line});
}

}  // namespace

std::expected<std::optional<IngestChunk>, IngestFailure> IngestReader::take() {
  const auto is_full = [&] {
    return lines_.size() >= limits_.chunk_rows || builder_.size_bytes() >= limits_.chunk_bytes;
  };
  while (!is_full()) {
    const Result<std::optional<std::string_view>> line = input_.take();
    if (!line)
      return std::unexpected(IngestFailure{.error = line.error(), .line = input_.number() + 1});
    if (!*line) break;
    const auto done = take_line(**line);
    if (!done) return std::unexpected(done.error());
  }
  if (lines_.empty() || (!is_full() && !input_.is_over())) return std::nullopt;
  return IngestChunk{.rows = builder_.take(), .lines = std::exchange(lines_, {})};
}

std::expected<void, IngestFailure> IngestReader::take_line(std::string_view line) {
  if (line.find_first_not_of(" \t\r") == std::string_view::npos) return {};
  const Result<void> read = read_json_row(line, limits_.json, builder_);
  if (!read) return refuse_line(input_.number(), ": " + read.error().message, read.error().code);
  if (builder_.failure())
    return refuse_line(input_.number(), builder_.failure()->text, builder_.failure()->code);
  lines_.push_back(input_.number());
  return {};
}

boost::asio::awaitable<std::expected<void, IngestFailure>> IngestReader::read() {
  const Result<std::size_t> bytes = co_await input_.read();
  if (!bytes) co_return std::unexpected(IngestFailure{.error = bytes.error()});
  read_bytes_ += *bytes;
  if (read_bytes_ > limits_.upload_bytes) {
    const std::string message = "The body is larger than " + std::to_string(limits_.upload_bytes) +
                                " bytes, the most for one transaction.";
    co_return std::unexpected(
        IngestFailure{.error = {.code = ErrorCode::limit_exceeded, .message = message}});
  }
  co_return std::expected<void, IngestFailure>();
}

}  // namespace quorate
