#include "engines/sqlite/pages/history/history_keys.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include "base/util/digest.hpp"
#include "engines/sqlite/values/key_equality.hpp"

namespace quorate::pages {
namespace {

constexpr std::uint64_t kKeyRunBytes = 4UL * 1024 * 1024;
// An entry is the rest of a hash of 31 bits, and a flag. With the flag, the index and the part of a
// block follow; without it, the block is that of the previous entry.
constexpr std::size_t kKeyEntryBytes = 3;
constexpr std::uint32_t kPlaceFollows = 1U << 23U;

std::uint32_t hash_of_folded(std::string_view folded) {
  return static_cast<std::uint32_t>(digest_of(folded).low) >> 1U;
}

std::string folded_table_name(std::string_view table) {
  return to_lower(table) + '\0';
}

}  // namespace

std::int64_t first_slot_of_run(std::uint64_t begin) {
  return static_cast<std::int64_t>(begin / kKeyRunBytes * kSlotsInKeyRun);
}

std::uint32_t hash_of_key(std::string_view table, const Row& key) {
  std::string bytes;
  for (const Value& part : key) value_bytes::put(bytes, part);
  RowImage parts;
  decode_image(bytes, key.size(), parts);
  std::string folded = folded_table_name(table);
  for (const ValueView& part : parts) append_folded_key_part(folded, part);
  return hash_of_folded(folded);
}

std::vector<std::uint32_t> key_hashes_in(std::string_view block) {
  using Record = HistoryBlockReader::Record;
  std::vector<std::uint32_t> hashes;
  const HistoryTable* table = nullptr;
  std::vector<std::size_t> key;
  std::string folded;
  std::size_t name_bytes = 0;
  RowImage row;
  HistoryBlockReader reader(block);
  for (Record record = reader.next(); record != Record::end && record != Record::malformed;
       record = reader.next()) {
    if (record != Record::row) continue;
    if (std::exchange(table, reader.table().get()) != reader.table().get()) {
      key = key_of(*table, {});
      folded = folded_table_name(table->name);
      name_bytes = folded.size();
    }
    for (const std::string_view image : {reader.before_bytes(), reader.after_bytes()}) {
      if (image.empty() || key.empty()) continue;
      decode_image(image, std::ranges::max(key) + 1, row);
      folded.resize(name_bytes);
      for (const std::size_t place : key) append_folded_key_part(folded, row[place]);
      const std::uint32_t hash = hash_of_folded(folded);
      if (hashes.empty() || hashes.back() != hash) hashes.push_back(hash);
    }
  }
  return hashes;
}

void KeySlots::add(const HistoryBlock& block) {
  for (const std::uint32_t hash : key_hashes_in(block.bytes)) {
    std::string& entries = entries_.at(hash % kSlotsInKeyRun);
    const bool is_new_place =
        std::exchange(places_.at(hash % kSlotsInKeyRun), block.place) != block.place;
    const std::uint32_t entry = hash / kSlotsInKeyRun + (is_new_place ? kPlaceFollows : 0);
    entries.append(reinterpret_cast<const char*>(&entry), kKeyEntryBytes);
    if (!is_new_place) continue;
    value_bytes::put_number(entries, block.place.index);
    value_bytes::put_number(entries, block.place.part);
  }
}

bool find_in_slot(std::string_view entries, std::uint32_t hash, std::vector<HistoryPlace>& places) {
  std::uint64_t index = 0;
  std::uint64_t part = 0;
  while (entries.size() >= kKeyEntryBytes) {
    std::uint32_t entry = 0;
    std::memcpy(&entry, entries.data(), kKeyEntryBytes);
    entries.remove_prefix(kKeyEntryBytes);
    if (entry >= kPlaceFollows &&
        !(value_bytes::take_number(entries, index) && value_bytes::take_number(entries, part)))
      return false;
    if (entry % kPlaceFollows == hash / kSlotsInKeyRun)
      places.push_back({.index = index, .part = static_cast<std::uint32_t>(part)});
  }
  return entries.empty();
}

}  // namespace quorate::pages
