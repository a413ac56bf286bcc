// Reads a file or a pipe through a TextDecoder. Calls block.
#pragma once

#include <atomic>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/text/line_ends.hpp"
#include "base/text/text_decoder.hpp"

namespace quorate {

// Errors are io_error or not_found, whose messages name the file, and those of the decoder, whose
// messages do not.
class TextFile {
 public:
  static Result<TextFile> open(const std::filesystem::path& path, const TextOptions& options);
  // Nothing else may have read from standard input through a buffer.
  static Result<TextFile> standard_input(const TextOptions& options);

  // Returns the next chunk of UTF-8 as soon as there is any, and "" at the end. It is valid until
  // the next call. The text before an invalid byte is returned first, and then the error.
  Result<std::string_view> read();
  // Returns the next line, which is valid until the next call, or nullopt at the end. No part of a
  // line with an invalid byte is returned. Further error: limit_exceeded.
  Result<std::optional<TextLine>> read_line(std::size_t max_bytes);

  // From now on, a read fails instead of waiting once the flag is set.
  void give_up_when(const std::atomic<bool>& is_cancelled) { is_cancelled_ = &is_cancelled; }

  // How many bytes of the file were read, for showing progress.
  std::uint64_t bytes_read() const { return bytes_read_; }

 private:
  using Handle = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;

  TextFile(Handle file, std::string name, TextDecoder decoder);
  // Appends to text_, and returns false at the end.
  Result<bool> fill();

  Handle file_;
  std::string name_;
  TextDecoder decoder_;
  // Decoded text, of which the first `taken_` bytes were returned.
  std::string text_;
  std::size_t taken_ = 0;
  std::uint64_t bytes_read_ = 0;
  bool has_ended_ = false;
  Result<void> state_;
  const std::atomic<bool>* is_cancelled_ = nullptr;
};

// Returns all of a file as UTF-8. All messages name the file. Further error: limit_exceeded.
Result<std::string> read_text_file(const std::filesystem::path& path, std::size_t max_bytes,
                                   const TextOptions& options = {});

}  // namespace quorate
