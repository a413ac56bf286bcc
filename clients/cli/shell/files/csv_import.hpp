// Inserts the rows of a CSV file. Blocks, and takes constant memory.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "clients/cli/shell/session/shell_session.hpp"
#include "common/csv/csv_options.hpp"

namespace quorate {

struct ImportRequest {
  std::string file;
  std::string table;
  std::string encoding;
  CsvOptions options;
};

struct Imported {
  std::uint64_t rows = 0;
  // Rows that a constraint or trigger has left out.
  std::uint64_t ignored = 0;
  bool is_new_table = false;
  // What its triggers have done with the rows is not known.
  bool is_view = false;
  // Sentences about what was skipped or converted.
  std::vector<std::string> notes = {};
};

// Checks all of the file, and then sends some thousand rows with each transaction. If that fails, a
// new table is dropped. An existing one keeps its rows so far, the error says how many, and the
// next import of the file continues after them.
Result<Imported> import_csv(ShellSession& session, const ImportRequest& request);

}  // namespace quorate
