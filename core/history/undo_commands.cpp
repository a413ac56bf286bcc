#include "core/history/undo_commands.hpp"

#include <string_view>
#include <utility>

#include "base/data/bytes.hpp"

namespace quorate {
namespace {

constexpr std::string_view kReportColumn = "undo_report";
// These two lists travel as conflicts without a key.
constexpr std::string_view kStaleTable = "stale_table";
constexpr std::string_view kUnverifiedTable = "unverified_table";

const Blob* only_blob_of(const std::vector<Value>& values) {
  return values.size() == 1 ? std::get_if<Blob>(&values.front()) : nullptr;
}

}  // namespace

std::uint64_t UndoReport::changes_total() const {
  std::uint64_t total = 0;
  for (const Table& table : tables) total += table.inserted + table.updated + table.deleted;
  return total;
}

StatementResult to_result(const UndoReport& report) {
  Encoder out;
  out.put(report.index);
  out.put(report.time_us);
  out.put(std::string_view(report.user));
  out.put(static_cast<std::uint32_t>(report.unrecorded_tables.size()));
  for (const std::string_view table : report.unrecorded_tables) out.put(table);
  out.put(static_cast<std::uint32_t>(report.tables.size()));
  for (const UndoReport::Table& table : report.tables) {
    out.put(std::string_view(table.name));
    for (const std::uint64_t rows : {table.inserted, table.updated, table.deleted}) out.put(rows);
  }
  out.put(std::string_view(report.changes));
  std::vector<UndoReport::Conflict> conflicts = report.conflicts;
  for (const std::string& table : report.stale_tables)
    conflicts.push_back({.reason = std::string(kStaleTable), .detail = table, .key = {}});
  for (const std::string& table : report.unverified_tables)
    conflicts.push_back({.reason = std::string(kUnverifiedTable), .detail = table, .key = {}});
  out.put(static_cast<std::uint32_t>(conflicts.size()));
  for (const UndoReport::Conflict& conflict : conflicts) {
    out.put(std::string_view(conflict.reason));
    out.put(std::string_view(conflict.detail));
    out.put(std::string_view(conflict.key));
  }
  out.put(report.conflicts_total);
  return {.rows_affected = static_cast<std::int64_t>(report.changes_total()),
          .columns = {std::string(kReportColumn)},
          .rows = {{Blob{out.take()}}}};
}

std::optional<UndoReport> undo_report_in(const TransactionResult& result) {
  if (result.statements.empty() || result.statements.back().rows.size() != 1) return std::nullopt;
  const Blob* const bytes = only_blob_of(result.statements.back().rows.front());
  if (bytes == nullptr) return std::nullopt;
  Decoder in(bytes->bytes);
  UndoReport report{
      .index = in.get<std::uint64_t>(), .time_us = in.get<std::int64_t>(), .user = in.get_string()};
  report.unrecorded_tables.resize(in.get_count(1));
  for (std::string& table : report.unrecorded_tables) table = in.get_string();
  report.tables.resize(in.get_count(1));
  for (UndoReport::Table& table : report.tables) {
    table = {.name = in.get_string(),
             .inserted = in.get<std::uint64_t>(),
             .updated = in.get<std::uint64_t>(),
             .deleted = in.get<std::uint64_t>()};
  }
  report.changes = in.get_string();
  for (std::size_t left = in.get_count(1); left != 0; --left) {
    UndoReport::Conflict conflict{
        .reason = in.get_string(), .detail = in.get_string(), .key = in.get_string()};
    if (conflict.reason == kStaleTable) report.stale_tables.push_back(conflict.detail);
    if (conflict.reason == kUnverifiedTable) report.unverified_tables.push_back(conflict.detail);
    if (!conflict.key.empty()) report.conflicts.push_back(std::move(conflict));
  }
  report.conflicts_total = in.get<std::uint64_t>();
  if (in.failed() || !in.at_end()) return std::nullopt;
  return report;
}

}  // namespace quorate
