// Syntax tree of the SQL statements that the memory engine supports:
//   CREATE TABLE [IF NOT EXISTS] t (column [type] [PRIMARY KEY] [NOT NULL] [UNIQUE], ...)
//   DROP TABLE [IF EXISTS] t
//   INSERT [OR REPLACE] INTO t [(columns)] VALUES (expressions), ...
//   UPDATE t SET column = expression, ... [WHERE conditions]
//   DELETE FROM t [WHERE conditions]
//   SELECT columns | * | count(*) | sum(column) FROM t [WHERE conditions] [ORDER BY column [ASC |
//   DESC]] [LIMIT n]
// Conditions are `column operator expression`, joined by AND. Expressions are literals,
// placeholders, columns, random(), unixepoch(), and combinations of these with +, - and ||.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/data/value.hpp"
#include "engines/common/parameter_binding.hpp"
#include "engines/memory/content.hpp"

namespace quorate {

struct Expression {
  enum class Kind { literal, placeholder, column, random, unixepoch, add, subtract, concatenate };
  Kind kind = Kind::literal;
  Value literal = {};
  std::size_t placeholder = 0;
  std::string column = {};
  // The two operands of add, subtract and concatenate.
  std::vector<Expression> operands = {};
};

struct Condition {
  enum class Operator { equal, not_equal, less, less_or_equal, greater, greater_or_equal };
  std::string column;
  Operator comparison = Operator::equal;
  Expression right;
};
using Conditions = std::vector<Condition>;

struct CreateTable {
  TableDefinition definition;
  bool if_not_exists = false;
};

struct DropTable {
  std::string table;
  bool if_exists = false;
};

struct Insert {
  std::string table;
  bool replace = false;
  // If empty, all columns in table order.
  std::vector<std::string> columns;
  std::vector<std::vector<Expression>> rows;
};

struct Update {
  std::string table;
  std::vector<std::pair<std::string, Expression>> assignments;
  Conditions where;
};

struct Delete {
  std::string table;
  Conditions where;
};

struct Select {
  struct Item {
    enum class Kind { column, all, count, sum };
    Kind kind = Kind::column;
    std::string column;
  };
  std::vector<Item> items;
  std::string table;
  Conditions where;
  std::optional<std::string> order_by;
  bool descending = false;
  std::optional<Expression> limit;
};

struct ParsedStatement {
  std::variant<CreateTable, DropTable, Insert, Update, Delete, Select> statement;
  Placeholders placeholders;

  bool is_definition() const {
    return std::holds_alternative<CreateTable>(statement) ||
           std::holds_alternative<DropTable>(statement);
  }
};

}  // namespace quorate
