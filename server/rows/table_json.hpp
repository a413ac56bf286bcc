// Converts tables to JSON, for GET /v1/tables and GET /v1/tables/{table}.
#pragma once

#include "base/json/json_tree.hpp"
#include "base/sql/sql_lexer.hpp"
#include "protocol/sql/table_description.hpp"

namespace quorate {

// Returns {"name":...,"kind":...,...,"columns":[...]}
JsonTree to_json(const TableDescription& table, SqlDialect dialect);

}  // namespace quorate
