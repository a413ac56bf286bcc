// Gives the pages of a state database their stamps (page_stamp.hpp), and tells whether they have
// them. An earlier release can use a stamped file, but writes pages without stamps. A trigger in
// the file records that, and the file is then stamped again.
//
// Everything here throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <filesystem>
#include <functional>
#include <string>

namespace quorate::pages {

// The connection must not check pages. One flipped bit cannot make the result false.
bool has_stamps(SQLite::Database& state);

// Must be called for a connection that stamps what it writes, before it compiles a statement.
void write_as_stamping(SQLite::Database& state);

// Returns the bytes of a stamped file in WAL mode, with what `fill` writes to an empty database.
std::string stamped_file_of(const std::function<void(SQLite::Database&)>& fill);

// Takes the content as it is, and rewrites every page. Needs free space of twice the file's size.
// After a failure or a crash, the content is unchanged and has_stamps() is false.
void add_stamps(const std::filesystem::path& file);

// Rewrites a stamped file, and mends one flipped bit in each page. Fails, without any change, if a
// page that is in use has more damage. The exception is a file from before release 1.0 in which
// one sound page lacks only its stamp.
void mend_stamped_file(const std::filesystem::path& file);

}  // namespace quorate::pages
