// Writes what the history holds as JSON, in the same form for feeds, webhooks, undo and the past.
// Values are written as by the rows API.
#pragma once

#include <cstdint>
#include <string>

#include "base/json/json_writer.hpp"
#include "core/history/history_block.hpp"

namespace quorate {

// Appends the row as an object, without its hidden row id; null if it is empty.
void append_row_image(std::string& out, const HistoryTable& table, const RowImage& row,
                      IntegerStyle integers);

// Appends an object with the columns that key_of() names.
void append_row_key(std::string& out, const HistoryTable& table, const RowImage& row,
                    IntegerStyle integers);

// Appends {"table":...,"op":...,"key":...,"before":...,"after":...}. One of the rows may be empty,
// which determines "op". The key is that of `after`, if there is one; "old_key" is added if an
// update has changed it.
void append_change(std::string& out, const HistoryTable& table, const RowImage& before,
                   const RowImage& after, IntegerStyle integers);

// Appends "transaction_id":...,"index":...,"time":...,"user":... without braces. The user is null
// if nobody had to log in.
void append_transaction_members(std::string& out, const HistoryTransaction& transaction,
                                std::uint64_t index, std::int64_t time_us);

}  // namespace quorate
