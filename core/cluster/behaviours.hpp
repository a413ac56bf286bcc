// Names each behaviour that the setting `compatibility` chooses. Only the defaults of CSV
// (csv_compat.hpp) and the fields that strict clients do not get (added_fields.hpp) have tables of
// their own. docs/operating/upgrading.md describes them for users.
#pragma once

#include "core/cluster/compatibility.hpp"

namespace quorate {

struct Behaviours {
  // GET /v1/cluster calls the roles `master` and `backup`.
  bool has_legacy_roles = false;
  // A query that outlasts its request's deadline fails as a timeout of the request.
  bool blames_request_deadline = false;
  // The routes of rows decode the columns that are declared as JSON.
  bool has_json_columns = false;
  // A transaction over several requests runs without the write lock, unless it asks for it.
  bool is_concurrent_by_default = false;
  // The shell's CSV escapes no formulas, and has the fewest quotes.
  bool prints_bare_csv = false;
  // A schema change has no limit of time, and other writes wait for it.
  bool has_unlimited_schema_changes = false;
  // A stopping node keeps serving until load balancers have noticed.
  bool delays_shutdown = false;
  // A new webhook gets a large transaction in parts.
  bool splits_webhook_messages = false;
  // With libSQL, PRAGMA foreign_keys = OFF does not just defer the checks.
  bool obeys_foreign_keys_pragma = false;
  // A scalar for a JSON column is stored as it is, not as JSON.
  bool has_plain_json_scalars = false;
  // A database's size limit also bounds the results that it keeps under idempotency keys.
  bool limits_kept_bytes = false;
  // `quorate status` fails if a volume is down.
  bool judges_applications = false;
  // The release whose defaults an upload of CSV has.
  Compatibility csv_uploads = kNewestCompatibility;
};

constexpr Behaviours behaviours_of(Compatibility release) {
  using enum Compatibility;
  return {.has_legacy_roles = release == v0_1,
          .blames_request_deadline = release >= v0_2,
          .has_json_columns = release >= v0_2,
          .is_concurrent_by_default = release <= v0_2,
          .prints_bare_csv = release <= v0_2,
          .has_unlimited_schema_changes = release >= v0_4,
          .delays_shutdown = release >= v0_4,
          .splits_webhook_messages = release >= v0_4,
          .obeys_foreign_keys_pragma = release >= v0_4,
          .has_plain_json_scalars = release <= v0_3,
          .limits_kept_bytes = release >= v0_5,
          .judges_applications = release >= v1_0,
          // Release 0.2 had no uploads of CSV, and 0.3 none of NDJSON into a table.
          .csv_uploads = release <= v0_2 ? v0_4 : release};
}

}  // namespace quorate
