#include "protocol/volumes/volume_query.hpp"

#include "protocol/volumes/volume_bytes.hpp"

namespace quorate::volume {
namespace {

constexpr std::size_t kPlaceBytes = sizeof(InodeId) + sizeof(std::uint32_t);

void put_subject(Encoder& /*out*/, const StateQuery& /*query*/) {}

void put_subject(Encoder& out, const ChangesQuery& query) {
  put_all(out, query.after, query.with_blocks, query.removals_after);
}

void put_subject(Encoder& out, const ChecksumsQuery& query) {
  put_place(out, query.from);
}

void put_subject(Encoder& out, const BlocksQuery& query) {
  out.put(static_cast<std::uint32_t>(query.wanted.size()));
  for (const BlockPlace& place : query.wanted) put_place(out, place);
}

void put_subject(Encoder& out, const DirectoryQuery& query) {
  put_all(out, query.directory, std::string_view(query.from));
}

BlockPlace get_block_place(Decoder& in) {
  const BlockPlace place = get_place(in);
  if (!is_well_formed(BlockRow{.place = place, .bytes = {}})) in.refuse();
  return place;
}

BlocksQuery get_blocks_query(Decoder& in) {
  BlocksQuery query;
  const std::uint32_t count = in.get_count(kPlaceBytes);
  if (count > kMaxWantedBlocks) in.refuse();
  while (query.wanted.size() < count && !in.failed()) query.wanted.push_back(get_block_place(in));
  return query;
}

VolumeQuery get_volume_query(Decoder& in) {
  switch (in.get<std::uint8_t>()) {
    case 0: return {StateQuery{}};
    case 1:
      return {ChangesQuery{.after = in.get<std::uint64_t>(),
                           .with_blocks = in.get_bool(),
                           .removals_after = in.get<std::uint64_t>()}};
    case 2: return {ChecksumsQuery{.from = get_place(in)}};
    case 3: return {get_blocks_query(in)};
    case 4: return {DirectoryQuery{.directory = in.get<InodeId>(), .from = in.get_string()}};
    default: in.refuse(); return {};
  }
}

std::vector<BlockChecksum> get_block_checksums(Decoder& in) {
  std::vector<BlockChecksum> checksums(in.get_count(kPlaceBytes + sizeof(std::uint64_t)));
  for (BlockChecksum& each : checksums)
    each = {.place = get_block_place(in), .checksum = in.get<std::uint64_t>()};
  return checksums;
}

}  // namespace

std::string encode(const VolumeQuery& query) {
  Encoder out;
  out.put(static_cast<std::uint8_t>(query.subject.index()));
  std::visit([&out](const auto& subject) { put_subject(out, subject); }, query.subject);
  return out.take();
}

Result<VolumeQuery> decode_volume_query(std::string_view bytes) {
  Decoder in(bytes);
  VolumeQuery query = get_volume_query(in);
  if (!in.failed() && in.at_end()) return query;
  return fail(ErrorCode::malformed_request, "The body is not a query for a volume.");
}

std::string encode(const VolumeReply& reply) {
  Encoder out;
  put_state(out, reply.state);
  put_changes(out, reply.changes);
  out.put(static_cast<std::uint32_t>(reply.checksums.size()));
  for (const BlockChecksum& each : reply.checksums) {
    put_place(out, each.place);
    out.put(each.checksum);
  }
  put_all(out, reply.is_complete, reply.next_after);
  put_place(out, reply.next_place);
  out.put(std::string_view(reply.next_name));
  return out.take();
}

Result<VolumeReply> decode_volume_reply(std::string_view bytes) {
  // Far more than a node sends.
  constexpr std::size_t kMaxReplyBytes = 16UL * 1024 * 1024;
  Decoder in(bytes);
  VolumeReply reply{.state = get_state(in),
                    .changes = get_changes(in, kMaxReplyBytes),
                    .checksums = get_block_checksums(in),
                    .is_complete = in.get_bool(),
                    .next_after = in.get<std::uint64_t>(),
                    .next_place = get_place(in),
                    .next_name = in.get_string()};
  if (!in.failed() && in.at_end()) return reply;
  return fail(ErrorCode::io_error, "The response does not have the rows of a volume.");
}

}  // namespace quorate::volume
