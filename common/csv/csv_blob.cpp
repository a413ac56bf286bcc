#include "common/csv/csv_blob.hpp"

#include <algorithm>

#include "base/json/base64.hpp"
#include "base/util/ascii.hpp"
#include "base/util/hex.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

constexpr std::size_t kLongHexDigits = 8;

bool is_hex_bytes(std::string_view text) {
  return text.size() % 2 == 0 && std::ranges::all_of(text, [](char c) {
           return is_digit(c) || (lower_char(c) >= 'a' && lower_char(c) <= 'f');
         });
}

std::string blob_choices(const CsvOptions& options) {
  return " Name the form of BLOBs with " + options.spelled("blobs", "base64") + ", " +
         options.spelled("blobs", "hex") + " or " + options.spelled("blobs", "text") + ".";
}

}  // namespace

bool is_blob_literal(std::string_view text) {
  return text.size() >= 3 && text.starts_with("x'") && text.ends_with('\'') &&
         is_hex_bytes(text.substr(2, text.size() - 3));
}

std::optional<std::string> read_csv_blob(const CsvField& field, BlobForm form) {
  const std::string_view text = field.text;
  if (form == BlobForm::text) return std::nullopt;
  if (!field.is_quoted && is_blob_literal(text)) return from_hex(text.substr(2, text.size() - 3));
  if (form == BlobForm::base64) return decode_base64(text);
  if (form == BlobForm::hex) return from_hex(text);
  return std::nullopt;
}

std::unexpected<Error> blob_misfit(const CsvOptions& options, const CsvColumn& column,
                                   std::uint64_t line, std::string_view value, BlobForm form) {
  return csv_line_error(
      line, ": " + shown_cell(value) + " in the column " + quoted_name(column.name) + " is not " +
                (form == BlobForm::hex ? "hexadecimal." : "base64.") + blob_choices(options));
}

void BlobSurvey::add(std::uint64_t line, const CsvField& field) {
  const std::string_view text = field.text;
  if (text.empty()) return;
  ++values_;
  if (!field.is_quoted && is_blob_literal(text)) {
    ++literals_;
    return;
  }
  if (!not_base64_ || (!padded_base64_ && text.ends_with('='))) {
    if (!decode_base64(text))
      not_base64_.note(line, text);
    else if (text.ends_with('='))
      padded_base64_.note(line, text);
  }
  if (not_hex_) return;
  if (!is_hex_bytes(text))
    not_hex_.note(line, text);
  else if (text.size() >= kLongHexDigits && std::ranges::any_of(text, is_digit))
    long_hex_.note(line, text);
}

Result<BlobForm> BlobSurvey::form(const CsvOptions& options, const CsvColumn& column) const {
  BlobForm form = BlobForm::base64;
  if (options.blobs) {
    form = *options.blobs;
  } else if (literals_ != 0 || (not_base64_ && !padded_base64_)) {
    form = BlobForm::literal;
  } else if (long_hex_ && !not_hex_) {
    return csv_line_error(long_hex_.line, ": " + shown_cell(long_hex_.text) + " in the column " +
                                              quoted_name(column.name) +
                                              " may be base64 or hexadecimal." +
                                              blob_choices(options));
  }
  if (form != BlobForm::base64 && form != BlobForm::hex) return form;
  const ColumnSurvey::Example& misfit = form == BlobForm::hex ? not_hex_ : not_base64_;
  if (misfit) return blob_misfit(options, column, misfit.line, misfit.text, form);
  return form;
}

}  // namespace quorate
