#include "server/api/ingest/ndjson_chunks.hpp"

#include <algorithm>
#include <utility>

namespace quorate {

NdjsonChunks::NdjsonChunks(std::unique_ptr<UploadText> text, RecordTarget target,
                           const Limits& limits)
    : text_(std::move(text)),
      input_(*text_),
      limits_(limits),
      sql_(target.sql),
      form_(sql_.empty() ? Form::records : Form::unknown),
      builder_(limits.rows),
      records_(std::move(target)) {
  // A number within nested JSON is stored as it is written.
  limits_.json.keeps_digits = true;
}

bool NdjsonChunks::is_full() const {
  const bool is_one_transaction = limits_.chunk.rows == BatchLimits().rows;
  return rows() >= limits_.chunk.rows ||
         builder_.size_bytes() + records_.size_bytes() >= limits_.chunk.bytes ||
         (!is_one_transaction && records_.statements() >= limits_.statements);
}

Result<std::optional<IngestChunk>> NdjsonChunks::take() {
  while (!is_full()) {
    if (records_.is_undecided() &&
        (input_.is_over() || rows() + held_.size() >= limits_.chunk.rows ||
         held_bytes_ >= std::min(limits_.chunk.bytes, kCsvSampleBytes)))
      records_.settle();
    if (!held_.empty() && !records_.is_undecided()) {
      if (auto added = add_held_line(); !added) return fail(added);
      continue;
    }
    Result<std::optional<std::string_view>> line = input_.take();
    if (!line) {
      // The message has the line already.
      line.error().line = input_.number() + 1;
      return fail(line);
    }
    if (!*line && input_.is_over() && !held_.empty()) continue;
    if (!*line) break;
    const std::size_t start = (*line)->find_first_not_of(" \t\r");
    if (start == std::string_view::npos) continue;
    if (auto added = add_line(**line, (**line)[start]); !added) return fail(added);
  }
  if (Result<void> ended =
          input_.is_over() && held_.empty() ? records_.check_end() : Result<void>();
      !ended) {
    name_line(ended.error(), input_.number());
    return fail(ended);
  }
  if (rows() == 0 || (!is_full() && !input_.is_over())) return std::nullopt;
  if (form_ == Form::flat_objects) {
    if (auto passed = pass_flat_objects(builder_.take()); !passed) return fail(passed);
  }
  if (form_ != Form::arrays) return records_.take();
  return IngestChunk{
      {.sql = sql_, .batch = {.rows = builder_.take(), .lines = std::exchange(lines_, {})}}};
}

Result<void> NdjsonChunks::add_line(std::string_view line, char first) {
  if (form_ == Form::unknown) form_ = first == '{' ? Form::flat_objects : Form::arrays;
  if (form_ == Form::arrays) return add_parameters(line);
  return form_ == Form::flat_objects ? add_flat_object(line) : add_record(line);
}

Result<void> NdjsonChunks::add_flat_object(std::string_view line) {
  const std::size_t whole_bytes = builder_.size_bytes();
  if (read_json_row(line, limits_.json, builder_) && !builder_.failure()) {
    lines_.push_back(input_.number());
    return {};
  }
  form_ = Form::records;
  // These end with a part of this line.
  const ParameterRows built = builder_.take();
  ParameterRowsWriter whole;
  whole.bytes() = built.bytes().substr(0, whole_bytes);
  while (whole.count() < lines_.size()) whole.end_row();
  const Result<void> passed = pass_flat_objects(whole.take(built.width(), built.names()));
  return passed ? add_record(line) : passed;
}

Result<void> NdjsonChunks::pass_flat_objects(ParameterRows rows) {
  if (lines_.empty()) return {};
  return records_.add_batch({.rows = std::move(rows), .lines = std::exchange(lines_, {})});
}

Result<void> NdjsonChunks::add_parameters(std::string_view line) {
  if (Result<void> read = read_json_row(line, limits_.json, builder_); !read) {
    name_line(read.error(), input_.number());
    return read;
  }
  if (const std::optional<JsonRowFailure>& failure = builder_.failure()) {
    auto error = csv_line_error(input_.number(),
                                (failure->text.starts_with('/') ? ", " : "") + failure->text);
    error.error().code = failure->code;
    return error;
  }
  lines_.push_back(input_.number());
  return {};
}

Result<void> NdjsonChunks::add_record(std::string_view line) {
  if (held_.empty()) {
    Result<void> added = try_record(line, input_.number());
    if (!records_.is_undecided()) return added;
  } else {
    learn_from(line);
  }
  held_.push_back({.number = input_.number(), .text = std::string(line)});
  held_bytes_ += line.size();
  return {};
}

void NdjsonChunks::learn_from(std::string_view line) {
  if (Result<JsonValue> value = read_json(line, limits_.json)) records_.learn_from(*value);
}

Result<void> NdjsonChunks::add_held_line() {
  Result<void> added = try_record(held_.front().text, held_.front().number);
  if (records_.is_undecided()) {
    for (auto line = held_.begin(); line != held_.end() && records_.is_undecided(); ++line)
      learn_from(line->text);
    return {};
  }
  held_bytes_ -= held_.front().text.size();
  held_.pop_front();
  return added;
}

Result<void> NdjsonChunks::try_record(std::string_view line, std::uint64_t number) {
  Result<JsonValue> value = read_json(line, limits_.json);
  Result<void> added = value ? records_.add(*value, number) : fail(value);
  if (added && rows() > limits_.rows.rows) {
    added = fail(ErrorCode::limit_exceeded,
                 "A transaction takes at most " + std::to_string(limits_.rows.rows) + " rows.");
  }
  if (added && records_.statements() > limits_.statements) {
    added = fail(ErrorCode::limit_exceeded,
                 "The keys change more than " + std::to_string(limits_.statements) +
                     " times in one transaction. Give rows_per_transaction a number.");
  }
  if (!added) name_line(added.error(), number);
  return added;
}

boost::asio::awaitable<Result<void>> NdjsonChunks::read() {
  const Result<std::size_t> bytes = co_await input_.read();
  if (bytes) co_return Result<void>();
  Error error = bytes.error();
  // The decoder's message has the line already.
  if (text_->is_invalid()) {
    error.message += " As it is, the line is not valid JSON.";
    error.line = input_.number() + 1;
  }
  co_return fail(std::move(error));
}

std::optional<std::vector<std::string>> NdjsonChunks::notes() const {
  return sql_.empty() ? std::optional(records_.notes()) : std::nullopt;
}

}  // namespace quorate
