// Asks which mount owns a database. Callers need not know how the owner is stored and sent.
#pragma once

#include "base/util/error.hpp"
#include "protocol/pages/page_step.hpp"
#include "protocol/sql/query.hpp"

namespace quorate {

Query page_owner_query();

// Returns an owner whose mount is 0 if there is none. Fails if the result is damaged.
Result<PageOwner> page_owner_in(QueryResult result);

}  // namespace quorate
