#include <sys/stat.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/text/utf8.hpp"
#include "engines/sqlite/diff/file_pages.hpp"
#include "engines/sqlite/diff/files/file_differences.hpp"
#include "engines/sqlite/diff/files/inner_database.hpp"
#include "engines/sqlite/diff/renumbered_rows.hpp"
#include "engines/sqlite/diff/undo_sql/undo_script.hpp"
#include "server/diff/diff_job.hpp"
#include "server/diff/shared_commits.hpp"
#include "server/diff/two_states.hpp"

namespace quorate {
namespace {

constexpr std::uint64_t kDefaultRowsOfDiff = 20;

void append_decoded_row(std::string& line, const diff::DecodedRow* row, IntegerStyle integers) {
  line += row == nullptr ? "null" : "[";
  for (std::size_t i = 0; row != nullptr && i < row->values.size(); ++i) {
    if (row->omitted.contains(i)) {
      line += to_text(JsonTree{{"omitted_bytes", row->omitted.at(i)}});
    } else {
      append_json_value(line, row->values[i], integers);
    }
    line += i + 1 == row->values.size() ? ']' : ',';
  }
}

void write_first_rows(const DiffJob& job, const diff::TableDifference& table, std::uint64_t count) {
  if (count == 0) return;
  table.for_each_row([&](const diff::DecodedRow* before, const diff::DecodedRow* after) {
    std::string line = R"({"type":"row","table":)";
    append_json_string(line, table.name);
    append_decoded_row(line.append(R"(,"before":)"), before, job.wanted.integers);
    append_decoded_row(line.append(R"(,"after":)"), after, job.wanted.integers);
    job.channel.write(line.append("}"));
    return --count != 0;
  });
}

void write_table_counts(const DiffJob& job, const diff::TableDifference& table,
                        const diff::RowCounts& rows) {
  const diff::RowLayout& layout = table.after.root == 0 ? table.before.layout : table.after.layout;
  job.write(with_counts({{"type", "table"},
                         {"name", table.name},
                         {"columns", table.columns()},
                         {"key", layout.key_names()}},
                        rows));
}

void write_row_differences(const DiffJob& job, const diff::StateComparison& comparison) {
  const auto or_null = [](const std::string& sql) {
    return sql.empty() ? JsonTree() : JsonTree(sql);
  };
  for (const diff::SchemaChange& change : comparison.schema_changes()) {
    job.write({{"type", "schema"},
               {"kind", change.kind},
               {"name", change.name},
               {"before", or_null(change.before)},
               {"after", or_null(change.after)}});
  }
  std::vector<std::uint64_t> totals;
  std::set<std::string> virtual_tables;
  std::vector<std::string> renumbered;
  for (const diff::TableDifference& table : comparison.tables()) {
    const diff::RowCounts rows = table.count();
    if (totals.emplace_back(diff::total_of(rows)) == 0) continue;
    write_table_counts(job, table, rows);
    if (diff::may_be_renumbered(comparison, table)) renumbered.push_back(table.name);
    const auto* const found = comparison.later_schema().find(table.name);
    if (found != nullptr && !found->listed.owner.empty())
      virtual_tables.insert(found->listed.owner);
  }
  for (const std::string& name : virtual_tables)
    job.write_note("The virtual table " + name + " is shown as the tables that hold its data.");
  for (const std::string& name : renumbered) {
    job.write_note("The table " + name +
                   " has no primary key, and a VACUUM or a schema change may have renumbered its "
                   "rows. A row that is shown as deleted may still exist.");
  }
  for (std::size_t i = 0; i < totals.size(); ++i)
    write_first_rows(job, comparison.tables()[i],
                     std::min(totals[i], job.wanted.limit.value_or(kDefaultRowsOfDiff)));
}

void write_script_lines(const DiffJob& job, std::string_view sql) {
  constexpr std::size_t kMaxLineBytes = 256UL * 1024;
  while (!sql.empty()) {
    const std::string_view text =
        sql.substr(0, std::max<std::size_t>(utf8_prefix_length(sql.substr(0, kMaxLineBytes)), 1));
    job.write({{"type", "sql"}, {"text", text}});
    sql.remove_prefix(text.size());
  }
}

void write_undo(const DiffJob& job, const diff::UndoPlan& plan) {
  for (const diff::ReversedTable& table : plan.tables)
    write_table_counts(job, *table.difference, table.rows);
  for (const std::string& note : plan.notes) job.write_note(note);
  diff::write_undo_script(plan, std::bind_front(write_script_lines, std::cref(job)));
}

void compare_page_sources(const DiffJob& job, diff::PageSource& before, diff::PageSource& after,
                          const diff::SuspectPages& suspects, const diff::Pulse& pulse) {
  const DiffRequest& wanted = job.wanted;
  diff::RowChoice compared = wanted.rows;
  // An undo must know what has happened to the other tables, such as a full-text index.
  if (wanted.is_undone) compared.tables.clear();
  diff::StateComparison comparison(compared, pulse);
  comparison.compare(before, after, suspects);
  for (const std::string& name : wanted.rows.tables) {
    if (comparison.earlier_schema().find(name) == nullptr &&
        comparison.later_schema().find(name) == nullptr)
      throw ThrownError({.code = ErrorCode::not_found,
                         .message = "There is no table " + name + " at either point."});
  }
  if (wanted.is_undone)
    return write_undo(job, diff::plan_undo(comparison, wanted.rows.tables, wanted.skips_conflicts));
  write_row_differences(job, comparison);
}

void write_file_difference(const DiffJob& job, const diff::FileDifference& file) {
  if (job.wanted.rows.is_only_deleted && file.change != diff::FileChange::deleted) return;
  const std::uint32_t mode = file.after.id == 0 ? file.before.mode : file.after.mode;
  const auto bytes_of = [](const diff::InodeRow& inode) {
    return inode.id == 0 ? JsonTree() : JsonTree(inode.size);
  };
  job.write({{"type", "file"},
             {"path", file.path},
             {"kind", S_ISDIR(mode)   ? "directory"
                      : S_ISLNK(mode) ? "link"
                                      : "file"},
             {"change", file_change_text(file.change)},
             {"bytes_before", bytes_of(file.before)},
             {"bytes_after", bytes_of(file.after)},
             {"is_sqlite", file.is_sqlite}});
}

void compare_volume_images(const DiffJob& job, diff::VolumeImage& before, diff::VolumeImage& after,
                           Index from, const diff::Pulse& pulse) {
  before.pin();
  after.pin();
  const std::string& path = job.wanted.file;
  if (path.empty())
    return diff::for_each_file_difference(before, after,
                                          std::bind_front(write_file_difference, std::cref(job)));
  diff::InnerDatabase earlier(before, before.resolve(path));
  diff::InnerDatabase later(after, after.resolve(path));
  if (!S_ISREG(earlier.inode().mode) && !S_ISREG(later.inode().mode)) {
    throw ThrownError(
        {.code = ErrorCode::not_found,
         .message = "The volume has no regular file " + path +
                    " at either point. Without \"file\", the files that differ are listed."});
  }
  const diff::SuspectPages suspects = later.compare_with(earlier);
  refuse_shared_commit(job, from, [&] { return later.transactions_since(earlier, suspects); });
  compare_page_sources(job, earlier, later, suspects, pulse);
}

}  // namespace

void write_diff(const DiffJob& job) {
  const Index from = job.index_of(job.wanted.from);
  if (from <= job.to) job.record_at(from);
  if (!job.database.is_volume)
    refuse_shared_commit(job, from, [&job] { return transactions_in_last_entry(job); });
  job.write_range(from);
  const auto [earlier, later] = restore_two_states(job, from);

  const diff::Pulse pulse = [&job, check = job.pulse(), reads = std::uint64_t{0}]() mutable {
    constexpr std::uint64_t kReadsPerReport = 1'024;
    check();
    if (reads++ % kReadsPerReport == 0) job.channel.show({.step = "comparing", .done = reads});
  };
  if (job.database.is_volume) {
    diff::VolumeImage before(earlier, pulse);
    diff::VolumeImage after(later, pulse);
    return compare_volume_images(job, before, after, from, pulse);
  }
  diff::FilePages before(earlier);
  diff::FilePages after(later);
  before.pin();
  after.pin();
  compare_page_sources(job, before, after, std::nullopt, pulse);
}

}  // namespace quorate
