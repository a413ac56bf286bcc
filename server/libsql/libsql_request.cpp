#include "server/libsql/libsql_request.hpp"

#include <utility>

#include "server/libsql/libsql_parameters.hpp"

namespace quorate {
namespace {

std::size_t bytes_of_condition(const LibsqlCondition& condition) {
  std::size_t bytes = sizeof(condition);
  for (const LibsqlCondition& part : condition.parts) bytes += bytes_of_condition(part);
  return bytes;
}

}  // namespace

std::size_t LibsqlRequest::bytes() const {
  std::size_t bytes = sql.size();
  for (const LibsqlStep& step : steps) {
    const Statement& statement = step.statement.statement;
    bytes += sizeof(step) + statement.sql.size();
    if (step.condition) bytes += bytes_of_condition(*step.condition);
    for (const Value& value : statement.parameters.positional) bytes += size_of(value);
    for (const auto& [name, value] : statement.parameters.named)
      bytes += sizeof(std::string) + name.size() + size_of(value);
  }
  return bytes;
}

std::string libsql_type_of(JsonValue& object) {
  const std::string* const type = find_member<std::string>(object, "type");
  return type == nullptr ? "" : *type;
}

Result<LibsqlRequest> decode_libsql_request(std::string_view type, JsonValue& request,
                                            const StoredSql& stored, const DatabaseAccess& access) {
  using Kind = LibsqlRequest::Kind;
  const CoreLimits& limits = access.limits;
  LibsqlRequest decoded;
  if (type == "execute") {
    const Result<JsonValue*> given = need_member(request, "stmt");
    if (!given) return fail(given);
    Result<LibsqlStatement> statement = decode_libsql_statement(**given, stored, limits);
    if (!statement) return fail(statement);
    decoded.kind = Kind::execute;
    decoded.steps.emplace_back().statement = std::move(*statement);
  } else if (type == "batch") {
    const Result<JsonValue*> given = need_member(request, "batch");
    if (!given) return fail(given);
    Result<std::vector<LibsqlStep>> steps = decode_libsql_steps(**given, stored, limits);
    if (!steps) return fail(steps);
    decoded.kind = Kind::batch;
    decoded.steps = std::move(*steps);
  } else if (type == "sequence" || type == "describe") {
    Result<std::string> sql = decode_libsql_sql(request, stored, limits);
    if (!sql) return fail(sql);
    decoded.kind = type == "sequence" ? Kind::sequence : Kind::describe;
    decoded.sql = std::move(*sql);
  } else if (type != "get_autocommit") {
    return fail(ErrorCode::malformed_request,
                "There is no request of the type \"" + std::string(type) + "\".");
  }
  for (LibsqlStep& step : decoded.steps) {
    if (auto bound = bind_names_by_position(step.statement.statement, access.dialect, limits);
        !bound)
      return fail(bound);
  }
  return decoded;
}

Result<std::int64_t> need_libsql_id(JsonValue& object, std::string_view name) {
  if (const auto* const id = find_member<std::int64_t>(object, name)) return *id;
  return fail(ErrorCode::malformed_request, "There is no \"" + std::string(name) + "\".");
}

SqlStore::SqlStore(StoredSql& texts) : texts_(texts) {
  for (const auto& [id, sql] : texts_) bytes_ += sql.size();
}

Result<void> SqlStore::store(JsonValue& request, const CoreLimits& limits) {
  const Result<std::int64_t> id = need_libsql_id(request, "sql_id");
  if (!id) return fail(id);
  if (const Result<JsonValue*> given = need_member(request, "sql"); !given) return fail(given);
  Result<std::string> sql = decode_libsql_sql(request, {}, limits);
  if (!sql) return fail(sql);
  const auto former = texts_.find(*id);
  const bool is_new = former == texts_.end();
  const std::size_t bytes = bytes_ + sql->size() - (is_new ? 0 : former->second.size());
  if (bytes > kMaxBytes || (is_new && texts_.size() >= kMaxTexts)) {
    return fail(ErrorCode::limit_exceeded,
                "At most " + std::to_string(kMaxTexts) + " SQL texts of together " +
                    std::to_string(kMaxBytes) + " bytes can be stored. Close some first.");
  }
  if (!memory_.grow_to(bytes))
    return fail(ErrorCode::overloaded, "There is no memory for more SQL texts. Retry after 1 s.");
  texts_.insert_or_assign(*id, std::move(*sql));
  bytes_ = bytes;
  return {};
}

Result<void> SqlStore::close(JsonValue& request) {
  const Result<std::int64_t> id = need_libsql_id(request, "sql_id");
  if (!id) return fail(id);
  if (const auto text = texts_.extract(*id)) bytes_ -= text.mapped().size();
  memory_.shrink_to(bytes_);
  return {};
}

}  // namespace quorate
