#include "protocol/pages/page_query.hpp"

#include <utility>

namespace quorate {
namespace {

template <typename Number>
void put_numbers(Encoder& out, const std::vector<Number>& numbers) {
  out.put(static_cast<std::uint32_t>(numbers.size()));
  for (const Number number : numbers) out.put(number);
}

template <typename Number>
std::vector<Number> get_numbers(Decoder& in) {
  std::vector<Number> numbers(in.get_count(sizeof(Number)));
  for (Number& number : numbers) number = in.get<Number>();
  return numbers;
}

}  // namespace

std::string encode(const PageQuery& query) {
  Encoder out;
  out.put(query.since.has_value());
  out.put(query.since.value_or(0));
  out.put(query.checksums_from);
  put_numbers(out, query.wanted);
  return out.take();
}

Result<PageQuery> decode_page_query(std::string_view bytes) {
  Decoder in(bytes);
  const bool has_since = in.get_bool();
  const auto since = in.get<std::uint64_t>();
  PageQuery query{.since = has_since ? std::optional(since) : std::nullopt,
                  .checksums_from = in.get<std::uint32_t>(),
                  .wanted = get_numbers<std::uint32_t>(in)};
  if (in.failed() || !in.at_end())
    return fail(ErrorCode::malformed_request, "The body is not a query for pages.");
  if (query.wanted.size() > kMostWantedPages) {
    return fail(ErrorCode::limit_exceeded,
                "A query may ask for " + std::to_string(kMostWantedPages) + " pages at most.");
  }
  return query;
}

std::string encode(const PageReply& reply) {
  Encoder out;
  out.put(reply.epoch);
  out.put(reply.digest);
  out.put(reply.page_bytes);
  out.put(reply.page_count);
  out.put(reply.changed.has_value());
  if (reply.changed) put_numbers(out, *reply.changed);
  put_numbers(out, reply.checksums);
  put_pages(out, reply.pages);
  return out.take();
}

Result<PageReply> decode_page_reply(std::string_view bytes) {
  Decoder in(bytes);
  PageReply reply{.epoch = in.get<std::uint64_t>(),
                  .digest = in.get<std::uint64_t>(),
                  .page_bytes = in.get<std::uint32_t>(),
                  .page_count = in.get<std::uint32_t>()};
  if (in.get_bool()) reply.changed = get_numbers<std::uint32_t>(in);
  reply.checksums = get_numbers<std::uint64_t>(in);
  reply.pages = get_pages(in);
  if (in.failed() || !in.at_end() || reply.page_bytes == 0 || reply.page_count == 0)
    return fail(ErrorCode::io_error, "The response is not a list of pages.");
  return reply;
}

Query to_query(const PageQuery& query) {
  return {.kind = QueryKind::pages,
          .sql = {},
          .parameters = {.positional = {Blob{encode(query)}}, .named = {}}};
}

Result<PageQuery> page_query_in(const Query& query) {
  const std::vector<Value>& values = query.parameters.positional;
  const auto* const blob = values.empty() ? nullptr : std::get_if<Blob>(&values.front());
  return decode_page_query(blob == nullptr ? std::string_view() : blob->bytes);
}

QueryResult to_rows(const PageReply& reply, std::uint64_t index) {
  QueryResult result;
  result.columns = {"pages"};
  result.types = {"BLOB"};
  result.index = index;
  result.rows.emplace_back().emplace_back(Blob{encode(reply)});
  return result;
}

Result<std::string> page_reply_in(QueryResult result) {
  const bool has_value = result.rows.size() == 1 && result.rows.front().size() == 1;
  auto* const blob = has_value ? std::get_if<Blob>(&result.rows.front().front()) : nullptr;
  if (blob == nullptr) return fail(ErrorCode::internal, "The node has not returned pages.");
  return std::move(blob->bytes);
}

}  // namespace quorate
