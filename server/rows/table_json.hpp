// Converts tables to JSON, for GET /v1/tables and GET /v1/tables/{table}.
#pragma once

#include "core/data/table_description.hpp"
#include "server/json/json_tree.hpp"

namespace quorate {

// Returns {"name":...,"kind":...,...,"columns":[...]}
JsonTree to_json(const TableDescription& table);

}  // namespace quorate
