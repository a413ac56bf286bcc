// What last_insert_rowid() and changes() return in a session, such as the shell or a libSQL stream.
// The database knows them only within a transaction, so the session writes them into its SQL.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate {

struct SessionCounters {
  // Returns the statement with these values for the calls; nullopt if that changes nothing. Calls
  // stay in a definition, and in what an INSERT returns.
  std::optional<std::string> fill_in(std::string_view sql) const;
  // For a statement that has succeeded. `inserted_id` is 0 if it has inserted nothing.
  void note(std::string_view verb, std::int64_t inserted_id, std::int64_t rows);

  // nullopt leaves the call to the database, where it fails unless the transaction has set it.
  std::optional<std::int64_t> last_insert_id = {};
  std::optional<std::int64_t> changes = {};
};

bool inserts_rows(std::string_view verb);
bool changes_rows(std::string_view verb);

// Returns the name that a result's column would have had without fill_in().
std::string name_before_filling(std::string column);

}  // namespace quorate
