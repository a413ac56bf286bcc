#include "clients/cli/shell/files/csv_import.hpp"

#include <unistd.h>

#include <future>
#include <iostream>
#include <utility>

#include "base/util/quoting.hpp"
#include "clients/cli/shell/files/csv_file.hpp"
#include "clients/cli/shell/files/import_target.hpp"
#include "clients/cli/terminal/progress.hpp"

namespace quorate {
namespace {

class Importer {
 public:
  Importer(ShellSession& session, const ImportTarget& target, const CsvPlan& plan,
           ImportJournal& journal, ImportState state)
      : server_(session.server),
        target_(target),
        journal_(journal),
        insert_(to_text(insert_sql(plan, target.table))),
        create_(target.is_new() ? to_text(create_table_sql(plan, target.table)) : ""),
        state_(std::move(state)) {}

  const ImportState& state() const { return state_; }

  // Reads the next batch while the server commits one.
  Result<void> send_all(CsvFile& file) {
    Progress progress("importing", file.size());
    Result<ImportBatch> batch = file.next_batch();
    while (batch && (!batch->batch.lines.empty() || !create_.empty())) {
      auto next = std::async(std::launch::async, &CsvFile::next_batch, &file);
      if (auto sent = send(*batch); !sent) return sent;
      progress.show(batch->bytes_read, rows_text(state_.inserted));
      batch = next.get();
    }
    if (!batch) return fail(batch);
    journal_.remove();
    return {};
  }

  // Undoes what can be undone after a failure, and adds to the message what is left.
  void clean_up(Error& error) {
    if (!error.message.ends_with('.')) error.message += '.';
    if (target_.is_new() && create_.empty() && drop_table()) {
      journal_.remove();
      error.message += " The new table was dropped, so nothing was imported.";
      return;
    }
    if (state_.committed.rows == 0) {
      if (error.outcome == Outcome::not_applied) journal_.remove();
      error.message += " No rows were inserted before that.";
    } else {
      error.message += " The " + std::to_string(state_.inserted) + " rows before line " +
                       std::to_string(next_line_) + " were inserted.";
    }
    if (journal_.is_kept()) {
      std::cout << "The same .import continues where this one has stopped.\n";
    } else if (state_.committed.rows != 0) {
      std::cout << "To continue, use .import --skip-rows " << state_.committed.rows << ".\n";
    }
  }

 private:
  Result<void> send(const ImportBatch& batch) {
    const std::vector<std::uint64_t>& lines = batch.batch.lines;
    std::string body = R"({"statements":[)";
    if (!create_.empty()) body += R"({"sql":)" + create_ + (lines.empty() ? "}" : "},");
    if (!lines.empty()) {
      body.append(R"({"sql":)" + insert_ + R"(,"params_batch":[)").append(batch.json) += "]}";
      next_line_ = lines.front();
    }
    body += "]}";
    // Otherwise an interrupted import has sent these rows.
    const bool is_key_new = state_.sent.rows <= state_.committed.rows;
    state_.sent = batch.prefix;
    journal_.save(state_);
    Result<JsonTree> receipt =
        server_.send_transaction(std::move(body), state_.next_key(), is_key_new);
    if (receipt) {
      note_commit(state_, *receipt, target_);
      create_.clear();
      if (!lines.empty()) next_line_ = lines.back() + 1;
      return {};
    }
    if (lines.empty()) return fail(receipt);
    Error& error = receipt.error();
    if (!batch.batch.name_failed_line(error)) {
      error.message.insert(0, "Lines " + std::to_string(lines.front()) + " to " +
                                  std::to_string(lines.back()) + ": ");
    }
    return fail(receipt);
  }

  // Also after Ctrl-C, but a second one ends it.
  bool drop_table() {
    const bool was_cancelled = server_.is_cancelled.exchange(false);
    const bool is_dropped =
        server_.send_script("/v1/scripts", "DROP TABLE " + quoted_name(target_.table)).has_value();
    if (was_cancelled) server_.is_cancelled = true;
    return is_dropped;
  }

  ApiClient& server_;
  const ImportTarget& target_;
  ImportJournal& journal_;
  // As JSON strings. The second is empty once the table exists.
  const std::string insert_;
  std::string create_;
  ImportState state_;
  // The first line that is not imported.
  std::uint64_t next_line_ = 0;
};

// A file is recognized by its columns and its first row, so it may be corrected and renamed.
Result<Digest> identify_import(const ShellSession& session, CsvFile& file, const CsvPlan& plan,
                               const std::string& table) {
  const Result<ImportPrefix> first = file.start_rows(plan, 1);
  if (!first) return fail(first);
  const Result<std::string> choice = session.server.choice_in_url();
  if (!choice) return fail(choice);
  return chain(digest_of(session.identity + *choice + to_lower(insert_sql(plan, table))),
               first->digest);
}

Result<Imported> import_planned(ShellSession& session, CsvFile& file, const CsvPlan& plan,
                                const ImportTarget& target) {
  const Result<Digest> identity = identify_import(session, file, plan, target.table);
  if (!identity) return fail(identity);
  ImportJournal journal(*identity);
  const std::optional<std::uint64_t> given = plan.options.skip_rows;
  Result<ImportState> state =
      starting_state(session.server, target, given ? std::nullopt : journal.load());
  if (!state) return fail(state);
  const Result<ImportPrefix> skipped = file.start_rows(plan, given.value_or(state->committed.rows));
  if (!skipped) return fail(skipped);
  if (!given && *skipped != state->committed)
    return cannot_continue(*state, "those rows of the file have changed since");
  state->committed = *skipped;

  Importer importer(session, target, plan, journal, *state);
  if (auto sent = importer.send_all(file); !sent) {
    importer.clean_up(sent.error());
    return fail(sent);
  }
  const std::uint64_t inserted = importer.state().inserted - state->inserted;
  Imported imported{.rows = inserted,
                    .ignored = importer.state().committed.rows - skipped->rows - inserted,
                    .is_new_table = target.is_new(),
                    .is_view = target.is_view,
                    .notes = file.notes()};
  // Scripts get no note that cannot matter to them.
  if (target.is_new() && (may_header_be_row(plan) || ::isatty(STDERR_FILENO) != 0))
    imported.notes.push_back(describe_new_columns(plan));
  if (!given && skipped->rows != 0) {
    imported.notes.push_back("Continued an earlier import of this file, after " +
                             rows_text(skipped->rows) + ".");
  }
  return imported;
}

}  // namespace

Result<Imported> import_csv(ShellSession& session, const ImportRequest& request) {
  Result<CsvFile> file = CsvFile::open(request.file, request.encoding, session.server.is_cancelled);
  if (!file) return fail(file);
  Result<ImportTarget> target = find_import_target(session.server, request.table);
  if (!target) return fail(target);
  target->columns.dialect = session.dialect;
  Result<CsvPlan> plan = file->plan(request.options, target->columns);
  if (!plan) {
    plan.error().message += " Nothing was imported.";
    return fail(plan);
  }
  if (plan->rules.empty()) return Imported{};
  return import_planned(session, *file, *plan, *target);
}

}  // namespace quorate
