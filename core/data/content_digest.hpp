// Digests of a database's content, used to compare nodes.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "base/util/digest.hpp"

namespace quorate {

// Digest and row count of one table.
struct TableDigest {
  Digest digest;
  std::uint64_t rows = 0;
  bool operator==(const TableDigest&) const = default;
};

// Listed among the tables if indexes or pages are inconsistent although all rows can be read. Its
// row count is the number of faults.
inline constexpr std::string_view kFaults = "(indexes)";

struct ContentDigest {
  // By table name, without engine-internal tables. Of Quorate's own tables, only "_cluster_keys" is
  // included, and only if it holds any outcomes.
  std::map<std::string, TableDigest> tables;
  // Digest of the text of all schema objects, in name order.
  Digest schema;
  bool operator==(const ContentDigest&) const = default;
};

}  // namespace quorate
