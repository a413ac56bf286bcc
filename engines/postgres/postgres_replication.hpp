// PostgreSQL's standbys, as its leader shows them in pg_stat_replication.
#pragma once

#include <memory>
#include <string>

#include "core/storage/engine.hpp"
#include "core/storage/replication_view.hpp"
#include "engines/postgres/postgres_connection.hpp"

namespace quorate {

// Factory for the registry. The view connects when it is first used. An engine must have been
// opened for the same URI before. Error: malformed_request.
Result<std::unique_ptr<ReplicationView>> open_postgres_replication(const EngineOptions& options);

// SQL for the name of the standby in a row of pg_stat_replication.
inline const std::string kStandbyName =
    "CASE application_name WHEN 'walreceiver' THEN coalesce(host(client_addr), 'local') "
    "ELSE application_name END";

// Commits a change that means nothing, so that the leader's log grows. Waits for no standby.
Result<void> touch_log(PostgresConnection& connection);

}  // namespace quorate
