#include "clients/cli/shell/files/dump_input.hpp"

#include <functional>
#include <optional>
#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "clients/cli/terminal/progress.hpp"
#include "clients/cpp/script_upload.hpp"
#include "common/dumps/dump_survey.hpp"

namespace quorate {
namespace {

constexpr std::size_t kDumpPieceBytes = 64UL * 1024;

// Whatever has given a file CR LF has done so inside its definitions and texts, too.
Result<std::string_view> read_with_lf(TextFile& file, std::string& lines) {
  constexpr std::size_t kLongestDumpLine = 256UL * 1024 * 1024;
  lines.clear();
  while (lines.size() < kDumpPieceBytes) {
    const Result<std::optional<TextLine>> line = file.read_line(kLongestDumpLine);
    if (!line) return fail(line);
    if (!*line) break;
    lines.append((*line)->text).append((*line)->end == "\r\n" ? "\n" : (*line)->end);
  }
  return lines;
}

Result<void> upload_with_bar(ApiClient& server,
                             const std::function<Result<std::string_view>()>& next_piece) {
  constexpr std::uint64_t kMegabyte = 1'000'000;
  std::optional<Progress> bar(std::in_place, "Sending", 0);
  bool is_running = false;
  std::uint64_t sent = 0;
  const auto read = [&] {
    bar->show(0, std::to_string(sent / kMegabyte) + " MB");
    Result<std::string_view> piece = next_piece();
    if (piece) sent += piece->size();
    return piece;
  };
  const auto on_progress = [&](std::uint64_t done, std::uint64_t total) {
    if (!std::exchange(is_running, true)) bar.emplace("Loading", total);
    bar->show(done, done == total ? "committing" : "");
  };
  return upload_script(server, {.read = read, .on_progress = on_progress});
}

}  // namespace

DumpStart dump_start_of(std::string_view lines) {
  constexpr std::size_t kLongestStart = 16UL * 1024;
  const std::string text = with_line_ends(lines);
  SqlLexer found(text);
  SqlLexer wanted("PRAGMA foreign_keys=OFF; BEGIN TRANSACTION;");
  while (const SqlToken token = wanted.next()) {
    const SqlToken next = found.next();
    if (!next) return lines.size() < kLongestStart ? DumpStart::maybe : DumpStart::no;
    if (!next.is(token.text)) return DumpStart::no;
  }
  return DumpStart::yes;
}

Result<void> load_dump(ApiClient& server, std::string_view start, TextFile& rest) {
  const bool has_cr_lf = start.ends_with("\r\n");
  std::string lines;
  return upload_with_bar(server, [&]() -> Result<std::string_view> {
    if (!start.empty()) return std::exchange(start, {});
    return has_cr_lf ? read_with_lf(rest, lines) : rest.read();
  });
}

bool is_long_dump(std::string_view script, SqlDialect dialect) {
  constexpr std::size_t kLongDumpBytes = 1024UL * 1024;
  return script.size() > kLongDumpBytes && DumpSurvey(dialect).finish(script).is_dump;
}

Result<void> load_dump(ApiClient& server, std::string_view script) {
  return upload_with_bar(server, [&]() -> Result<std::string_view> {
    const std::string_view piece = script.substr(0, kDumpPieceBytes);
    script.remove_prefix(piece.size());
    return piece;
  });
}

}  // namespace quorate
