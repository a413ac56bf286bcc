#include "server/libsql/libsql_cursor.hpp"

namespace quorate {
namespace {

constexpr std::size_t kFetchBytes = 256UL * 1024;

}  // namespace

boost::asio::awaitable<void> LibsqlCursor::fetch(std::string& out, std::size_t max_entries,
                                                 char separator) {
  const std::size_t enough = out.size() + kFetchBytes;
  pass_skipped_steps();
  while (needs_rows()) co_await read_rows();
  for (; max_entries != 0 && !is_done() && !needs_rows() && out.size() < enough; --max_entries) {
    append_entry(out);
    out += separator;
    pass_skipped_steps();
  }
}

bool LibsqlCursor::needs_rows() const {
  return is_begun_ && remaining_.contains(step_) && row_ == (*answers_[step_])->rows.size();
}

boost::asio::awaitable<void> LibsqlCursor::read_rows() {
  RemainingRows& rest = remaining_.at(step_);
  const Result<void> read = co_await read_next_rows(rest, **answers_[step_]);
  row_ = 0;
  if (!read) answers_[step_] = fail(read);
  if (!rest.stream) remaining_.erase(step_);
}

void LibsqlCursor::append_entry(std::string& out) {
  const Result<LibsqlAnswer>& answer = *answers_[step_];
  if (!answer) {
    out.append(R"({"type":"step_error","step":)").append(std::to_string(step_));
    out += ",\"error\":";
    append_libsql_error(out, answer.error());
    end_step();
  } else if (!std::exchange(is_begun_, true)) {
    out.append(R"({"type":"step_begin","step":)").append(std::to_string(step_)).append(",");
    append_libsql_columns(out, *answer);
  } else if (row_ < answer->rows.size()) {
    out += R"({"type":"row","row":)";
    append_libsql_row(out, answer->rows[row_++], infinity_);
  } else {
    out += R"({"type":"step_end","affected_row_count":)";
    append_json_integer(out, answer->rows_affected);
    out += ",\"last_insert_rowid\":";
    !answer->has_row_id() ? void(out += "null")
                          : append_json_integer(out, answer->last_insert_id, row_ids_);
    end_step();
  }
  out += '}';
}

void LibsqlCursor::end_step() {
  answers_[step_++].reset();
  is_begun_ = false;
  row_ = 0;
}

void LibsqlCursor::pass_skipped_steps() {
  while (!is_done() && !answers_[step_]) ++step_;
}

}  // namespace quorate
