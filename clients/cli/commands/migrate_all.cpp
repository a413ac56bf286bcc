#include "clients/cli/commands/migrate_all.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <mutex>
#include <optional>
#include <set>
#include <sstream>
#include <thread>
#include <utility>

#include "base/util/error_reason.hpp"
#include "clients/cli/terminal/progress.hpp"
#include "clients/cli/terminal/text_table.hpp"
#include "clients/cpp/client_command.hpp"
#include "clients/cpp/database_list.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate {
namespace {

// Each attempt on a cluster that is down takes 15 s, and there may be thousands of databases.
constexpr std::size_t kMostUnservedInRow = 8;
constexpr std::size_t kMostNamesInSummary = 20;
// For logs, which get no bar.
constexpr std::chrono::seconds kProgressLinePause{10};

// What has happened to one database.
struct MigrationReport {
  std::string database;
  Result<bool> has_changed = false;
  std::string steps = {};
  std::vector<SkippedFile> skipped = {};
  std::vector<std::string> notes = {};
};

bool is_unserved(const Error& error) {
  return error.code == ErrorCode::io_error || is_retryable(error.code);
}

// Hands out the databases, and prints and counts what has become of them. Thread-safe.
class MigrationTally {
 public:
  MigrationTally(const MigrationRun& run, std::vector<std::string> names)
      : run_(run), names_(std::move(names)), progress_("migrate", names_.size()) {}

  // Returns nullopt if there are no more, or if the cluster does not serve.
  std::optional<std::string> take() {
    const std::scoped_lock lock(mutex_);
    if (taken_ == names_.size() || has_given_up_) return std::nullopt;
    return names_[taken_++];
  }

  void add(MigrationReport report) {
    const std::scoped_lock lock(mutex_);
    std::erase_if(report.skipped,
                  [this](const SkippedFile& file) { return !skipped_.insert(file.name).second; });
    const bool is_current = report.has_changed && !*report.has_changed;
    if (!is_current || !report.skipped.empty() || !report.notes.empty()) progress_.clear();
    print_skipped_files(run_, report.skipped);
    for (const std::string& note : report.notes)
      std::cerr << "quorate: " << report.database << ": " << on_one_line(note) << "\n";
    std::istringstream steps(is_current ? "" : report.steps);
    for (std::string line; std::getline(steps, line);)
      std::cout << report.database << ": " << line << "\n";
    std::cout.flush();
    count(report);
    show_progress();
  }

  // Prints the summary, and returns the exit code.
  int finish() {
    const std::scoped_lock lock(mutex_);
    progress_.clear();
    const std::size_t untried = names_.size() - taken_;
    std::cout << fmt::format("{} database{}: {} {}, {} up to date, {} failed", names_.size(),
                             names_.size() == 1 ? "" : "s", migrated_,
                             run_.is_dry_run ? "would be migrated" : "migrated", current_,
                             failed_.size());
    if (deleted_ != 0) std::cout << ", " << deleted_ << " deleted meanwhile";
    if (untried != 0) std::cout << ", " << untried << " not tried";
    std::cout << "\n--all leaves out main. To migrate it, use --database main." << std::endl;
    if (failed_.empty()) return EXIT_SUCCESS;
    if (untried != 0) {
      report_failure(fmt::format("Stopped, because {} databases in a row could not be served.",
                                 kMostUnservedInRow));
    }
    return report_failure("Failed: " + failed_names() + "." +
                          (run_.is_dry_run ? "" : " Run the command again to continue."));
  }

 private:
  void count(const MigrationReport& report) {
    const Result<bool>& outcome = report.has_changed;
    unserved_ = !outcome && is_unserved(outcome.error()) ? unserved_ + 1 : 0;
    has_given_up_ = has_given_up_ || unserved_ >= kMostUnservedInRow;
    ++done_;
    if (outcome) {
      ++(*outcome ? migrated_ : current_);
    } else if (outcome.error().reason == ErrorReason::unknown_database) {
      ++deleted_;
      std::cerr << "quorate: " << report.database << " was deleted meanwhile, and is skipped\n";
    } else {
      failed_.insert(report.database);
      report_failure(report.database + ": " + outcome.error().message);
    }
  }

  void show_progress() {
    const std::string note = fmt::format("{} of {} databases", done_, names_.size());
    progress_.show(done_, note);
    const auto now = std::chrono::steady_clock::now();
    if (now < last_line_ + kProgressLinePause || ::isatty(STDERR_FILENO) != 0) return;
    last_line_ = now;
    std::cerr << "quorate: " << note << " done\n";
  }

  std::string failed_names() const {
    std::string text;
    std::size_t named = 0;
    for (const std::string& name : failed_) {
      if (named == kMostNamesInSummary)
        return fmt::format("{} and {} more", text, failed_.size() - named);
      text += (named++ == 0 ? "" : ", ") + name;
    }
    return text;
  }

  const MigrationRun& run_;
  const std::vector<std::string> names_;
  // Guards all that follows, and the output.
  std::mutex mutex_;
  Progress progress_;
  std::chrono::steady_clock::time_point last_line_ = std::chrono::steady_clock::now();
  // Each file is named once, not for each database.
  std::set<std::string> skipped_;
  std::set<std::string> failed_;
  std::size_t taken_ = 0;
  std::size_t done_ = 0;
  std::size_t migrated_ = 0;
  std::size_t current_ = 0;
  std::size_t deleted_ = 0;
  std::size_t unserved_ = 0;
  bool has_given_up_ = false;
};

void migrate_until_done(const ApiClient& first, const MigrationRun& run, MigrationTally& tally) {
  ApiClient server;
  server.continue_from(first);
  while (const std::optional<std::string> name = tally.take()) {
    server.options.database = *name;
    MigrationReport report{.database = *name};
    std::ostringstream steps;
    report.has_changed = migrate_database(server, run, steps, [&report](const MigrationPlan& plan) {
      report.skipped = plan.skipped;
      report.notes = plan.notes;
    });
    report.steps = steps.str();
    tally.add(std::move(report));
  }
}

}  // namespace

int migrate_all_databases(ApiClient& server, const MigrationRun& run, std::size_t jobs) {
  const Result<std::vector<ListedDatabase>> databases = list_databases(server);
  if (!databases) return report_failure(databases.error().message);
  std::vector<std::string> names;
  for (const ListedDatabase& each : *databases) {
    if (is_catalog_name(each.name) && !each.is_volume) names.push_back(each.name);
  }
  jobs = std::min(jobs, names.size());
  MigrationTally tally(run, std::move(names));
  std::vector<std::jthread> workers;
  while (workers.size() < jobs)
    workers.emplace_back([&] { migrate_until_done(server, run, tally); });
  workers.clear();
  return tally.finish();
}

}  // namespace quorate
