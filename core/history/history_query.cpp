#include "core/history/history_query.hpp"

#include <utility>

#include "base/data/bytes.hpp"
#include "core/history/table_lineage.hpp"

namespace quorate {
namespace {

// Returns the BLOB at this place, or null.
template <typename Values>
auto* blob_at(Values& values, std::size_t place) {
  auto* blob = place < values.size() ? std::get_if<Blob>(&values[place]) : nullptr;
  return blob == nullptr ? nullptr : &blob->bytes;
}

// The lineage follows the settings.
std::string encode_head(const HistoryPage& page) {
  const HistorySettings& settings = page.settings;
  Encoder out;
  out.put(
      std::string_view(encode(settings) + (settings.lineage ? settings.lineage->encode() : "")));
  for (const std::uint64_t number : {page.oldest, page.stored_bytes, page.index_at_time})
    out.put(number);
  out.put(page.has_more);
  for (const auto& [key, value] : page.notes) {
    out.put(std::string_view(key));
    out.put(std::string_view(value));
  }
  return out.take();
}

std::optional<HistoryPage> decode_head(std::string_view bytes) {
  Decoder in(bytes);
  const std::string_view both = in.get_view();
  std::optional<HistorySettings> settings = decode_history_settings(both);
  if (!settings) return std::nullopt;
  const std::string_view rest = both.substr(encode(*settings).size());
  std::optional<TableLineage> lineage =
      rest.empty() ? TableLineage::of_gone_names(*settings) : TableLineage::decode(rest);
  if (!lineage) return std::nullopt;
  settings->lineage = std::make_shared<const TableLineage>(std::move(*lineage));
  HistoryPage page{.settings = std::move(*settings)};
  for (std::uint64_t* number : {&page.oldest, &page.stored_bytes, &page.index_at_time})
    *number = in.get<std::uint64_t>();
  page.has_more = in.get_bool();
  while (!in.at_end() && !in.failed()) {
    std::string key = in.get_string();
    page.notes[std::move(key)] = in.get_string();
  }
  if (in.failed()) return std::nullopt;
  return page;
}

}  // namespace

Query to_query(const HistoryQuery& query) {
  Encoder out;
  out.put(query.from.index);
  out.put(query.from.part);
  out.put(query.is_backwards);
  out.put(std::uint64_t{query.max_bytes});
  out.put(query.time_us.has_value());
  out.put(query.time_us.value_or(0));
  out.put(query.wants_notes);
  if (query.row) {
    out.put(std::string_view(query.row->table));
    for (const Value& part : query.row->key) out.put(part);
  }
  return {.kind = QueryKind::history,
          .sql = "history",
          .parameters = {.positional = {Blob{out.take()}}, .named = {}}};
}

Result<HistoryQuery> history_query_in(const Query& query) {
  const std::string* const bytes = blob_at(query.parameters.positional, 0);
  Decoder in(bytes == nullptr ? std::string_view() : *bytes);
  HistoryQuery asked{.from = {.index = in.get<std::uint64_t>(), .part = in.get<std::uint32_t>()},
                     .is_backwards = in.get_bool(),
                     .max_bytes = in.get<std::uint64_t>()};
  const bool has_time = in.get_bool();
  const auto time_us = in.get<std::int64_t>();
  if (has_time) asked.time_us = time_us;
  asked.wants_notes = in.get_bool();
  if (!in.at_end()) {
    HistoryRowKey row{.table = in.get_string(), .key = {}};
    while (!in.at_end() && !in.failed()) row.key.push_back(in.get_value());
    asked.row = std::move(row);
  }
  if (in.failed()) return fail(ErrorCode::malformed_request, "It is not a query of the history.");
  return asked;
}

QueryResult to_rows(HistoryPage page) {
  QueryResult result;
  result.columns = {"head", "bytes"};
  result.types = {"BLOB", "BLOB"};
  result.index = page.through;
  result.rows.push_back({Blob{encode_head(page)}, Blob{}});
  for (HistoryBlock& block : page.blocks) {
    Encoder out;
    out.put(block.place.index);
    out.put(block.place.part);
    out.put(block.is_last);
    out.put(block.time_us);
    Row& row = result.rows.emplace_back();
    row.emplace_back(Blob{out.take()});
    row.emplace_back(Blob{std::move(block.bytes)});
  }
  return result;
}

Result<HistoryPage> history_page_in(QueryResult result) {
  const auto malformed = [] { return fail(ErrorCode::corrupt, "It is not a page of history."); };
  const std::string* const first = result.rows.empty() ? nullptr : blob_at(result.rows.front(), 0);
  std::optional<HistoryPage> page = first == nullptr ? std::nullopt : decode_head(*first);
  if (!page) return malformed();
  page->through = result.index;
  for (std::size_t i = 1; i < result.rows.size(); ++i) {
    const std::string* const head = blob_at(result.rows[i], 0);
    std::string* const bytes = blob_at(result.rows[i], 1);
    if (head == nullptr || bytes == nullptr) return malformed();
    Decoder in(*head);
    page->blocks.push_back(
        {.place = {.index = in.get<std::uint64_t>(), .part = in.get<std::uint32_t>()},
         .is_last = in.get_bool(),
         .time_us = in.get<std::int64_t>(),
         .bytes = std::move(*bytes)});
    if (in.failed()) return malformed();
  }
  return std::move(*page);
}

}  // namespace quorate
