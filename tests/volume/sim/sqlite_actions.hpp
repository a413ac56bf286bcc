// The writes with which SQLite commits without an fsync: https://sqlite.org/fileformat.html
#pragma once

#include "tests/volume/sim/worker.hpp"

namespace quorate::volume::simulation {

void commit_to_wal(Worker& worker);
// The commit frame has no checksum, but the next owner must find one.
void commit_blank_frame(Worker& worker);
void commit_to_encrypted_wal(Worker& worker);
void commit_by_journal_header(Worker& worker);
void commit_without_journal(Worker& worker);
void commit_to_passed_wals(Worker& worker);

}  // namespace quorate::volume::simulation
