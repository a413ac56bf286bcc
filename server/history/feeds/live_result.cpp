#include "server/history/feeds/live_result.hpp"

#include <optional>

#include "base/data/value_bytes.hpp"

namespace quorate {
namespace {

void put_live_query(std::string& out, const Query& query) {
  value_bytes::put_text(out, query.sql);
  value_bytes::put_number(out, query.max_rows);
  value_bytes::put_number(out, query.parameters.positional.size());
  for (const Value& value : query.parameters.positional) value_bytes::put(out, value);
  value_bytes::put_number(out, query.parameters.named.size());
  for (const auto& [name, value] : query.parameters.named) {
    value_bytes::put_text(out, name);
    value_bytes::put(out, value);
  }
}

Result<void> append_live_rows(std::string& out, const LiveDefinition& definition,
                              const QueryResult& result, std::size_t most_bytes) {
  std::optional<ObjectRowWriter> objects;
  if (definition.request.shape == RowShape::objects) {
    if (const std::string* const column = find_repeated_column(result.columns)) {
      return fail(ErrorCode::malformed_request,
                  "The result has more than one column named \"" + *column +
                      R"(", which does not fit into objects. Name them with AS.)");
    }
    objects.emplace(result.columns);
  }
  append_result_head(out, result);
  for (std::size_t i = 0; i < result.rows.size(); ++i) {
    if (objects) {
      objects->append(out, result.rows, i, i + 1, definition.integers);
    } else {
      append_rows_as_arrays(out, result.rows, i, i + 1, definition.integers);
    }
    if (out.size() <= most_bytes) continue;
    return fail(ErrorCode::result_too_large,
                "The result of a live query may have " + std::to_string(most_bytes) +
                    " bytes (see --max-subscriber-memory-bytes). Select less, or use /v1/changes.");
  }
  append_result_tail(out, result);
  return {};
}

}  // namespace

Digest key_of(const LiveDefinition& definition) {
  const QueryRequest& request = definition.request;
  std::string text{static_cast<char>(request.is_list), static_cast<char>(request.shape),
                   static_cast<char>(definition.integers)};
  value_bytes::put_text(text, request.node);
  value_bytes::put_number(text, static_cast<std::uint64_t>(request.timeout.count()));
  value_bytes::put_number(text, request.query.others.size());
  for (const bool may_be_cut : request.may_be_cut) text += static_cast<char>(may_be_cut);
  put_live_query(text, request.query);
  for (const Query& other : request.query.others) put_live_query(text, other);
  if (const SharedValue<Rights>& rights = definition.rights) {
    value_bytes::put_number(text, rights->statement_time_ms);
    text += static_cast<char>(rights->others);
    for (const auto& [table, access] : rights->tables) {
      value_bytes::put_text(text, table);
      text += static_cast<char>(access);
    }
  }
  return digest_of(text);
}

Result<std::shared_ptr<const LiveResult>> make_live_result(const LiveDefinition& definition,
                                                           const QueryResponse& response,
                                                           SubscriberMemory& memory) {
  if (auto whole = check_complete(definition.request, response.result); !whole) return fail(whole);
  const std::size_t most_bytes = memory.limit() / 4;
  std::string out = R"(data: {"type":"result",)";
  if (definition.request.is_list) out += R"("results":[{)";
  Result<void> written = append_live_rows(out, definition, response.result, most_bytes);
  for (const QueryResult& other : response.result.others) {
    if (written) written = append_live_rows(out += "},{", definition, other, most_bytes);
  }
  if (!written) return fail(written);
  if (definition.request.is_list) out += "}]";
  const Digest digest = digest_of(out);
  append_answer_tail(out, response);
  auto live = std::make_shared<LiveResult>(std::move(out += "\n\n"), memory);
  live->digest = digest;
  live->index = response.result.index;
  return live;
}

}  // namespace quorate
