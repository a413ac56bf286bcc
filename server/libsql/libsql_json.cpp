#include "server/libsql/libsql_json.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <utility>

#include "base/json/base64.hpp"
#include "base/json/json_writer.hpp"
#include "base/util/error_reason.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxConditions = 10'000;
// A few bytes of a step can stand for a long stored text.
constexpr std::size_t kMaxBatchSqlBytes = 64UL * 1024 * 1024;

std::unexpected<Error> malformed_field(std::string_view what) {
  return fail(ErrorCode::malformed_request, std::string(what));
}

Result<Value> decode_real(const JsonValue& value) {
  if (const auto* real = std::get_if<double>(&value.data)) return *real;
  if (const auto* integer = std::get_if<std::int64_t>(&value.data))
    return static_cast<double>(*integer);
  if (const auto* number = std::get_if<JsonNumber>(&value.data))
    return std::strtod(number->text.c_str(), nullptr);
  return malformed_field("A \"float\" needs a number as its \"value\".");
}

// Clients send numbers of 64 bits as text.
Result<Value> decode_whole(JsonValue& value) {
  if (const auto* integer = value.as<std::int64_t>()) return *integer;
  std::int64_t number = 0;
  const std::string* text = value.as<std::string>();
  if (const auto* digits = value.as<JsonNumber>()) text = &digits->text;
  if (text != nullptr && !text->empty()) {
    const char* const end = text->data() + text->size();
    const auto [read, error] = std::from_chars(text->data(), end, number);
    if (read == end && error == std::errc()) return number;
  }
  return malformed_field("An \"integer\" needs a whole number of 64 bits as its \"value\".");
}

Result<Value> decode_libsql_value(JsonValue& value) {
  const std::string* const type = find_member<std::string>(value, "type");
  if (type == nullptr) return malformed_field("An argument must have a \"type\".");
  if (*type == "null") return Null{};
  if (*type == "blob") {
    std::string* const encoded = find_member<std::string>(value, "base64");
    if (encoded == nullptr) return malformed_field("A \"blob\" needs \"base64\".");
    // Padding may be missing.
    encoded->append((4 - encoded->size() % 4) % 4, '=');
    std::optional<std::string> bytes = decode_base64(*encoded);
    if (!bytes) return malformed_field("The \"base64\" of a \"blob\" cannot be decoded.");
    return Blob{std::move(*bytes)};
  }
  JsonValue* const content = find_member(value, "value");
  if (content == nullptr) return malformed_field("An argument must have a \"value\".");
  if (*type == "integer") return decode_whole(*content);
  if (*type == "float") return decode_real(*content);
  std::string* const text = content->as<std::string>();
  if (*type == "text" && text != nullptr) return std::move(*text);
  return malformed_field("An argument is null, an integer, a float, a text or a blob.");
}

Result<void> decode_arguments(JsonValue& object, const CoreLimits& limits, Parameters& parameters) {
  std::size_t count = 0;
  if (auto* const values = find_member<JsonValue::Array>(object, "args")) {
    count += values->size();
    for (JsonValue& value : *values) {
      Result<Value> decoded = decode_libsql_value(value);
      if (!decoded) return fail(decoded);
      parameters.positional.push_back(std::move(*decoded));
    }
  }
  if (auto* const values = find_member<JsonValue::Array>(object, "named_args")) {
    count += values->size();
    for (JsonValue& argument : *values) {
      std::string* const name = find_member<std::string>(argument, "name");
      JsonValue* const value = find_member(argument, "value");
      if (name == nullptr || value == nullptr)
        return malformed_field("A named argument needs a \"name\" and a \"value\".");
      Result<Value> decoded = decode_libsql_value(*value);
      if (!decoded) return fail(decoded);
      const bool has_sign = !name->empty() && std::string_view(":@$").contains(name->front());
      parameters.named.emplace_back(has_sign ? name->substr(1) : *name, std::move(*decoded));
    }
  }
  if (count <= limits.parameters_per_statement) return {};
  return fail(ErrorCode::limit_exceeded, "A statement has " + std::to_string(count) +
                                             " arguments; the limit is " +
                                             std::to_string(limits.parameters_per_statement) + ".");
}

// `own` is the step that it belongs to.
Result<LibsqlCondition> decode_condition(JsonValue& value, std::size_t own, std::size_t& count) {
  const std::string* const type = find_member<std::string>(value, "type");
  if (type == nullptr || ++count > kMaxConditions)
    return malformed_field("A condition needs a \"type\", and there must not be too many.");
  using Kind = LibsqlCondition::Kind;
  LibsqlCondition condition;
  if (*type == "is_autocommit") {
    condition.kind = Kind::autocommit;
    return condition;
  }
  if (*type == "ok" || *type == "error") {
    condition.kind = *type == "ok" ? Kind::ok : Kind::error;
    const auto* const number = find_member<std::int64_t>(value, "step");
    if (number == nullptr || *number < 0) return malformed_field("A condition needs a \"step\".");
    condition.step = static_cast<std::size_t>(*number);
    if (condition.step < own) return condition;
    return malformed_field("The condition of step " + std::to_string(own) + " refers to step " +
                           std::to_string(condition.step) + ", which does not come before it.");
  }
  JsonValue* const part = find_member(value, *type == "not" ? "cond" : "conds");
  if (part == nullptr) return malformed_field("There is no condition \"" + *type + "\".");
  if (*type == "not") {
    condition.kind = Kind::negation;
    Result<LibsqlCondition> inner = decode_condition(*part, own, count);
    if (!inner) return inner;
    condition.parts.push_back(std::move(*inner));
    return condition;
  }
  condition.kind = *type == "and" ? Kind::all : Kind::any;
  auto* const parts = part->as<JsonValue::Array>();
  if (parts == nullptr || (*type != "and" && *type != "or"))
    return malformed_field("There is no condition \"" + *type + "\".");
  for (JsonValue& each : *parts) {
    Result<LibsqlCondition> inner = decode_condition(each, own, count);
    if (!inner) return inner;
    condition.parts.push_back(std::move(*inner));
  }
  return condition;
}

void append_member(std::string& out, std::string_view name, std::int64_t value) {
  out.append(",\"").append(name).append("\":");
  append_json_integer(out, value);
}

// Names that programs look for.
struct SqliteCode {
  std::string_view code;
  std::string_view extended;
};

std::string_view extended_code_of(const Error& error) {
  using Entry = std::pair<std::string_view, std::string_view>;
  constexpr std::array<Entry, 8> kByKind{{{"unique", "SQLITE_CONSTRAINT_UNIQUE"},
                                          {"primary_key", "SQLITE_CONSTRAINT_PRIMARYKEY"},
                                          {"rowid", "SQLITE_CONSTRAINT_ROWID"},
                                          {"not_null", "SQLITE_CONSTRAINT_NOTNULL"},
                                          {"check", "SQLITE_CONSTRAINT_CHECK"},
                                          {"foreign_key", "SQLITE_CONSTRAINT_FOREIGNKEY"},
                                          {"trigger", "SQLITE_CONSTRAINT_TRIGGER"},
                                          {"type", "SQLITE_CONSTRAINT_DATATYPE"}}};
  if (!error.constraint) return "";
  const auto* const found = std::ranges::find(kByKind, error.constraint->kind, &Entry::first);
  return found == kByKind.end() ? "" : found->second;
}

// libSQL's server parses a text before SQLite sees it, and has codes of its own for that.
std::string_view code_of_bad_sql(ErrorReason reason) {
  switch (reason) {
    case ErrorReason::syntax: return "SQL_PARSE_ERROR";
    case ErrorReason::several_statements: return "SQL_MANY_STATEMENTS";
    case ErrorReason::no_statement: return "SQL_NO_STATEMENT";
    default: return "SQLITE_ERROR";
  }
}

SqliteCode sqlite_code(const Error& error) {
  // Applications repeat what gets SQLITE_BUSY.
  if (error.outcome == Outcome::unknown) return {"SQLITE_INTERRUPT", {}};
  if (error.reason == ErrorReason::datatype_mismatch) return {"SQLITE_MISMATCH", {}};
  if (error.reason == ErrorReason::read_only) return {"SQLITE_READONLY", {}};
  switch (error.code) {
    case ErrorCode::constraint_failed: return {"SQLITE_CONSTRAINT", extended_code_of(error)};
    case ErrorCode::sql_error: return {code_of_bad_sql(error.reason), {}};
    case ErrorCode::version_conflict:
    case ErrorCode::overloaded:
    case ErrorCode::no_leader:
    case ErrorCode::leadership_lost:
    case ErrorCode::node_unavailable: return {"SQLITE_BUSY", {}};
    case ErrorCode::statement_timeout:
    case ErrorCode::deadline_exceeded: return {"SQLITE_INTERRUPT", {}};
    case ErrorCode::forbidden_sql:
    case ErrorCode::not_permitted: return {"SQLITE_AUTH", {}};
    case ErrorCode::parameter_mismatch: return {"ARGS_INVALID", {}};
    case ErrorCode::result_too_large: return {"RESPONSE_TOO_LARGE", {}};
    case ErrorCode::limit_exceeded:
      return {error.reason == ErrorReason::database_full ? "SQLITE_FULL" : "SQLITE_TOOBIG", {}};
    case ErrorCode::disk_full: return {"SQLITE_FULL", {}};
    default: return {"SQLITE_ERROR", {}};
  }
}

}  // namespace

LibsqlAnswer to_libsql_answer(StatementResult result) {
  return {.columns = std::move(result.columns),
          .types = std::move(result.types),
          .rows = std::move(result.rows),
          .rows_affected = result.rows_affected,
          .last_insert_id = result.last_insert_id};
}

JsonValue* find_member(JsonValue& object, std::string_view name) {
  auto* const members = object.as<JsonValue::Object>();
  if (members == nullptr) return nullptr;
  for (JsonMember& member : *members) {
    const bool is_null = std::holds_alternative<JsonValue::Null>(member.value.data);
    if (member.name == name) return is_null ? nullptr : &member.value;
  }
  return nullptr;
}

Result<JsonValue*> need_member(JsonValue& object, std::string_view name) {
  if (JsonValue* const member = find_member(object, name)) return member;
  return malformed_field("There is no \"" + std::string(name) + "\".");
}

Result<std::string> decode_libsql_sql(JsonValue& holder, const StoredSql& stored,
                                      const CoreLimits& limits) {
  if (JsonValue* const sql = find_member(holder, "sql")) {
    const JsonPointer body;
    return expect_sql(body.at("sql"), *sql, limits);
  }
  const auto* const number = find_member<std::int64_t>(holder, "sql_id");
  if (number == nullptr) return malformed_field("A statement needs \"sql\" or \"sql_id\".");
  const auto found = stored.find(*number);
  if (found != stored.end()) return found->second;
  return malformed_field("There is no SQL text with the \"sql_id\" " + std::to_string(*number) +
                         ".");
}

Result<LibsqlStatement> decode_libsql_statement(JsonValue& value, const StoredSql& stored,
                                                const CoreLimits& limits) {
  Result<std::string> sql = decode_libsql_sql(value, stored, limits);
  if (!sql) return fail(sql);
  LibsqlStatement decoded;
  decoded.statement.sql = std::move(*sql);
  // In SQLite, it is no conflict if an UPDATE finds no row.
  decoded.statement.allow_no_rows = true;
  if (auto arguments = decode_arguments(value, limits, decoded.statement.parameters); !arguments)
    return fail(arguments);
  const bool* const wants_rows = find_member<bool>(value, "want_rows");
  decoded.wants_rows = wants_rows == nullptr || *wants_rows;
  return decoded;
}

Result<std::vector<LibsqlStep>> decode_libsql_steps(JsonValue& batch, const StoredSql& stored,
                                                    const CoreLimits& limits) {
  auto* const steps = find_member<JsonValue::Array>(batch, "steps");
  if (steps == nullptr) return malformed_field("A batch needs \"steps\".");
  if (steps->size() > limits.statements_per_transaction + 10) {
    return fail(ErrorCode::limit_exceeded,
                "The batch has " + std::to_string(steps->size()) + " steps; the limit is " +
                    std::to_string(limits.statements_per_transaction + 10) + ".");
  }
  std::vector<LibsqlStep> decoded;
  std::size_t conditions = 0;
  std::size_t stored_bytes = 0;
  for (JsonValue& step : *steps) {
    LibsqlStep& next = decoded.emplace_back();
    if (JsonValue* const condition = find_member(step, "condition")) {
      Result<LibsqlCondition> read = decode_condition(*condition, decoded.size() - 1, conditions);
      if (!read) return fail(read);
      next.condition = std::move(*read);
    }
    const Result<JsonValue*> statement = need_member(step, "stmt");
    if (!statement) return fail(statement);
    Result<LibsqlStatement> read = decode_libsql_statement(**statement, stored, limits);
    if (!read) return fail(read);
    next.statement = std::move(*read);
    if (find_member(**statement, "sql") == nullptr)
      stored_bytes += next.statement.statement.sql.size();
    if (stored_bytes > kMaxBatchSqlBytes) {
      return fail(ErrorCode::limit_exceeded, "The steps of the batch refer to more than " +
                                                 std::to_string(kMaxBatchSqlBytes) +
                                                 " bytes of stored SQL.");
    }
  }
  return decoded;
}

Result<void> check_libsql_conditions(JsonValue& batch) {
  auto* const steps = find_member<JsonValue::Array>(batch, "steps");
  std::size_t conditions = 0;
  for (std::size_t i = 0; steps != nullptr && i < steps->size(); ++i) {
    JsonValue* const condition = find_member((*steps)[i], "condition");
    if (condition == nullptr) continue;
    if (auto read = decode_condition(*condition, i, conditions); !read) return fail(read);
  }
  return {};
}

void append_libsql_value(std::string& out, const Value& value, InfinityStyle infinity) {
  if (std::holds_alternative<Null>(value)) {
    out += R"({"type":"null"})";
  } else if (const auto* integer = std::get_if<std::int64_t>(&value)) {
    out += R"({"type":"integer","value":)";
    append_json_integer(out, *integer, IntegerStyle::string);
    out += '}';
  } else if (const auto* real = std::get_if<double>(&value)) {
    std::string_view infinite = "null";
    if (infinity == InfinityStyle::number) infinite = *real < 0 ? "-1e999" : "1e999";
    out += R"({"type":"float","value":)";
    std::isfinite(*real) ? append_json_value(out, value, IntegerStyle::number)
                         : static_cast<void>(out += infinite);
    out += '}';
  } else if (const auto* blob = std::get_if<Blob>(&value)) {
    out += R"({"type":"blob","base64":")";
    append_base64(out, blob->bytes);
    while (out.back() == '=') out.pop_back();
    out += "\"}";
  } else {
    out += R"({"type":"text","value":)";
    append_json_string(out, std::get<std::string>(value));
    out += '}';
  }
}

void append_libsql_columns(std::string& out, const LibsqlAnswer& answer) {
  out += "\"cols\":[";
  for (std::size_t i = 0; i < answer.columns.size(); ++i) {
    out += i == 0 ? "{\"name\":" : ",{\"name\":";
    append_json_string(out, answer.columns[i]);
    out += ",\"decltype\":";
    const bool is_known = i < answer.types.size() && !answer.types[i].empty();
    is_known ? append_json_string(out, answer.types[i]) : static_cast<void>(out += "null");
    out += '}';
  }
  out += ']';
}

void append_libsql_row(std::string& out, const Row& row, InfinityStyle infinity) {
  out += '[';
  for (const Value& value : row) {
    if (&value != row.data()) out += ',';
    append_libsql_value(out, value, infinity);
  }
  out += ']';
}

void append_libsql_answer(std::string& out, const LibsqlAnswer& answer, InfinityStyle infinity) {
  out += '{';
  append_libsql_columns(out, answer);
  out += ",\"rows\":[";
  for (const Row& row : answer.rows) {
    if (&row != answer.rows.data()) out += ',';
    append_libsql_row(out, row, infinity);
  }
  out += ']';
  append_member(out, "affected_row_count", answer.rows_affected);
  out += ",\"last_insert_rowid\":";
  !answer.has_row_id() ? static_cast<void>(out += "null")
                       : append_json_integer(out, answer.last_insert_id, IntegerStyle::string);
  append_member(out, "rows_read", 0);
  append_member(out, "rows_written", answer.rows_affected);
  out += ",\"query_duration_ms\":0,\"replication_index\":null}";
}

void append_libsql_error(std::string& out, const Error& error) {
  const auto [code, extended] = sqlite_code(error);
  out += "{\"message\":";
  append_json_string(out, error.message);
  out += ",\"code\":";
  append_json_string(out, code);
  if (!extended.empty()) {
    out += ",\"extended_code\":";
    append_json_string(out, extended);
  }
  out += '}';
}

}  // namespace quorate
