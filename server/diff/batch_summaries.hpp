// Tells what a batch has done, as far as its log entries say so.
#pragma once

#include <string>

#include "core/wire/batch_codec.hpp"
#include "engines/sqlite/pages/layout/page_changes.hpp"

namespace quorate {

// For the entries of release 0.2, which have the rows themselves.
pages::BatchSummary summary_of_rows(const std::string& changes);

// Whether the name occurs in the SQL, other than as part of a longer one.
bool mentions_table(const std::string& sql, const std::string& name);

// Returns what the batch did; with `only`, what it did to that table. That may be empty.
std::string describe_summary(const pages::BatchSummary& summary, const std::string& only = {});

// Takes the last part of a batch. Such a commit has pages, and counts no rows.
bool is_commit_of_mount(const BatchRecord& batch);

// Returns how many transactions the batch has at least, if it has several.
std::uint64_t known_transactions(const pages::BatchSummary& summary);

}  // namespace quorate
