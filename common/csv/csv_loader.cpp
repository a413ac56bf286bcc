#include "common/csv/csv_loader.hpp"

#include <utility>

namespace quorate {
namespace {

void put_csv_value(ParameterRowsWriter& writer, const TextValue& value) {
  if (value.kind == TextValue::Kind::text) return writer.put_text(value.text);
  writer.put(to_value(value));
}

}  // namespace

void CsvLoader::add(std::string_view text) {
  if (text.empty()) rows_.end();
  rows_.add(text);
}

Result<const CsvRow*> CsvLoader::next_row() {
  Result<const CsvRow*> row = rows_.next();
  if (!row || *row == nullptr) return row;
  ++prefix_.rows;
  if (!options_.has_digest) return row;
  // No text has this byte. Quotes and separators may change when the file is corrected and saved.
  fields_.clear();
  for (const CsvField& field : (*row)->record->fields) fields_.append(field.text) += '\xFF';
  prefix_.digest = chain(prefix_.digest, digest_of(fields_));
  return row;
}

Result<bool> CsvLoader::skip() {
  while (prefix_.rows < options_.skip_rows) {
    const Result<const CsvRow*> row = next_row();
    if (!row) return fail(row);
    if (*row == nullptr) return rows_.is_over();
  }
  return true;
}

Result<std::optional<RowBatch>> CsvLoader::take() {
  const Result<bool> skipped = skip();
  if (!skipped) return fail(skipped);
  if (!*skipped) return std::nullopt;
  const auto is_full = [&] {
    return lines_.size() >= options_.limits.rows || writer_.size_bytes() >= options_.limits.bytes;
  };
  while (!is_full()) {
    const Result<const CsvRow*> row = next_row();
    if (!row) return fail(row);
    if (*row == nullptr) break;
    if (lines_.size() == options_.most_rows) {
      auto failure = fail(ErrorCode::limit_exceeded, "A transaction takes at most " +
                                                         std::to_string(lines_.size()) + " rows.");
      name_line(failure.error(), rows_.line());
      return failure;
    }
    for (const TextValue& value : (*row)->values) put_csv_value(writer_, value);
    writer_.end_row();
    lines_.push_back(rows_.line());
  }
  if (lines_.empty() || (!is_full() && !rows_.is_over())) return std::nullopt;
  return RowBatch{.rows = writer_.take(width_, {}), .lines = std::exchange(lines_, {})};
}

}  // namespace quorate
