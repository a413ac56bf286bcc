// Finds what SQLite overlooks in a file from elsewhere. Above all, SQLite reads the missing end of
// a file as zeros. So these checks must run before it writes to the file. They only read, and no
// connection of this process may have the file open. See https://sqlite.org/fileformat.html.
//
// Errors: corrupt, whose message names the cause; io_error.
#pragma once

#include <filesystem>

#include "base/util/error.hpp"

namespace quorate {

// Checks that it is a database of a known format, and that each of its pages is whole, in the file
// or in the WAL beside it.
Result<void> check_whole_file(const std::filesystem::path& file);

// These two require check_whole_file() to have passed.
//
// Checks that a WAL or a hot journal beside the file is not cut off. A WAL that ends between two
// frames is valid, so only its -shm file can tell that it had more.
Result<void> check_whole_journal(const std::filesystem::path& file);
// Refuses a file with the checksums of https://sqlite.org/cksumvfs.html. Nodes do not update them,
// so its application could not read the database through a mount.
Result<void> check_no_cksumvfs(const std::filesystem::path& file);

}  // namespace quorate
