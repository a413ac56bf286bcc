// What the user says about a CSV file. Everything else is detected, or the file is refused.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

// How the values of a BLOB column are written. With `literal`, only x'00ff' is a BLOB.
enum class BlobForm : std::uint8_t { literal, base64, hex, text };

struct CsvOptions {
  std::optional<char> separator = {};
  // '.' or ','.
  std::optional<char> decimal_mark = {};
  // 0: there is no header.
  std::optional<std::uint64_t> header_line = {};
  // For the columns of a new table: INTEGER, REAL, TEXT, BLOB, or empty to infer it.
  std::vector<std::string> types = {};
  // How many rows at the start are left out.
  std::optional<std::uint64_t> skip_rows = {};
  // Whether spaces after separators are left out, rows that equal the header, and rows that have
  // only separators.
  std::optional<bool> skips_spaces = {};
  std::optional<bool> skips_repeated_headers = {};
  std::optional<bool> skips_empty_rows = {};
  // Whether lines that look like titles are left out although that is not certain. False:
  // not even certain ones are, if they have as many fields as the header.
  std::optional<bool> skips_titles = {};
  // Whether one apostrophe before a formula is removed.
  std::optional<bool> unescapes_formulas = {};
  std::optional<BlobForm> blobs = {};
  // Whether a value that does not fit its column goes to the database as it is.
  bool accepts_conversions = false;
  // Every field goes to the database as text, whatever its column.
  bool keeps_text = false;
  // Whether messages name the flags of the shell, or the parameters of the API.
  bool is_for_shell = false;

  // Sets an option by the name of its parameter. Returns false if there is no such option. Error:
  // malformed_request.
  Result<bool> set(std::string_view name, std::string_view value);
  // Returns an option as the user would write it: "header_line=0" or "--header-line 0".
  std::string spelled(std::string name, std::string_view value) const;
};

// Returns "comma", "semicolon", "tab" or "pipe".
std::string_view separator_name(char separator);

}  // namespace quorate
