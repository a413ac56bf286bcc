// Encodes the parts that a volume's messages and tables share. Each get function makes the decoder
// fail if what it reads is out of bounds.
#pragma once

#include <vector>

#include "base/data/bytes.hpp"
#include "protocol/volumes/volume_state.hpp"

namespace quorate::volume {

template <typename... Field>
void put_all(Encoder& out, const Field&... fields) {
  (out.put(fields), ...);
}

// Whether its numbers, names and sizes are as volume_rows.hpp describes them.
bool is_well_formed(const Change& change);

void put_change(Encoder& out, const Change& change);
Change get_change(Decoder& in);
void put_changes(Encoder& out, const std::vector<Change>& changes);
// Also fails if they have more than `max_bytes` together, by change_bytes(), or too many edits.
std::vector<Change> get_changes(Decoder& in, std::size_t max_bytes, std::size_t max_edits = 0);

void put_attributes(Encoder& out, const std::map<std::string, std::string>& attributes);
std::map<std::string, std::string> get_attributes(Decoder& in);

void put_place(Encoder& out, const BlockPlace& place);
BlockPlace get_place(Decoder& in);

void put_state(Encoder& out, const VolumeState& state);
VolumeState get_state(Decoder& in);

}  // namespace quorate::volume
