// What has happened to the rows of a database between two of its states, as history blocks.
//
// Blocks. Nothing may write to the files meanwhile.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "core/util/error.hpp"

namespace quorate {

struct RowDifference {
  std::uint64_t rows = 0;
  // Those of the wanted tables that were created, altered or dropped in between.
  std::vector<std::string> redefined_tables = {};
  // The wanted tables that are not ordinary ones, under the name of the virtual table if it keeps
  // its data in them. Without full-text indexes that an undo rebuilds.
  std::vector<std::string> other_tables = {};
};

using BlockSink = std::function<Result<void>(std::string block)>;

// How many rows of each table were deleted between the two states.
using DeletedRows = std::map<std::string, std::uint64_t>;

// Compares the named tables. A parent that another row may have replaced is deleted and inserted.
// The blocks also have the witnesses of parent_witnesses.hpp. Errors: those of the sink, io_error,
// corrupt.
Result<RowDifference> find_row_difference(const std::filesystem::path& before,
                                          const std::filesystem::path& after,
                                          const std::vector<std::string>& tables,
                                          const DeletedRows& deleted, const BlockSink& take);

}  // namespace quorate
