// What a client may do with the data. Engines check it for every table that a statement touches.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "base/util/ascii.hpp"

namespace quorate {

// Each one includes those before it.
enum class Access : std::uint8_t { none, read, write };

// Orders the names of tables as SQL compares them: A to Z equal a to z.
struct TableNameOrder {
  using is_transparent = void;
  bool operator()(std::string_view left, std::string_view right) const {
    return std::ranges::lexicographical_compare(left, right, {}, lower_char, lower_char);
  }
};

using TableAccess = std::map<std::string, Access, TableNameOrder>;

// How a client has logged in. The process that lets them in may lag behind, so the node that serves
// them checks it again.
struct Login {
  // Empty if there were no users, or none that the process knew of. Everybody may do everything
  // then.
  std::string user = {};
  // Id of their token; empty if they have not used one.
  std::string token = {};
  // The end of their password's hash; empty if they have not used a password.
  std::string password = {};
  // The version of the accounts by which they were let in.
  std::uint64_t accounts_version = 0;
  // The DatabaseId of the database that they ask for. 0 for `main`, and for the cluster itself.
  std::uint64_t database = 0;
  // Whether their identity provider has named that database. Without a grant there, the user's
  // permissions in `main` apply to it.
  bool is_claimed = false;
  bool operator==(const Login&) const = default;
};

struct Rights {
  // For all tables that are not in `tables`.
  Access others = Access::none;
  TableAccess tables = {};
  // Time limit for each statement; 0 if they have none of their own.
  std::uint32_t statement_time_ms = 0;
  bool operator==(const Rights&) const = default;

  Access on(std::string_view table) const {
    const auto found = tables.find(table);
    return found == tables.end() ? others : found->second;
  }
  // Whether they allow to write to any table.
  bool allow_writing() const {
    return others == Access::write || std::ranges::any_of(tables, [](const auto& table) {
             return table.second == Access::write;
           });
  }
  // Whether they are at least these for every table there is or will be. Definitions need write
  // access to all tables, because a trigger or a view could otherwise reach any of them.
  bool everywhere(Access wanted) const {
    return others >= wanted && std::ranges::all_of(tables, [wanted](const auto& table) {
             return table.second >= wanted;
           });
  }
};

}  // namespace quorate
