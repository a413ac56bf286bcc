#include "core/legacy/base_sender.hpp"

#include <algorithm>
#include <utility>

namespace quorate {
namespace {

constexpr std::size_t kChunkBytes = 1024UL * 1024;

}  // namespace

void BaseSender::begin(Index last_write) {
  is_making_ = is_wanted_ = true;
  last_write_ = last_write;
  sent_.reset();
  node_.readers().post([this] {
    auto made = store_.make_base(files_);
    node_.post([this, made = std::move(made)] {
      is_making_ = false;
      if (!is_wanted_) return store_.drop_base();
      made ? send_next() : give_up(made.error());
    });
  });
}

void BaseSender::cancel() {
  ++attempt_;
  if (std::exchange(is_wanted_, false) && !is_making_) store_.drop_base();
}

void BaseSender::send_next() {
  const std::uint64_t offset = sent_.size();
  auto bytes = store_.read_base(offset, std::min(kChunkBytes, part_bytes_));
  if (!bytes) return give_up(bytes.error());
  if (!bytes->empty()) {
    sent_.add(bytes->data(), bytes->size());
    return send({.offset = offset, .bytes = std::move(*bytes)});
  }
  // The last step needs its space.
  store_.drop_base();
  send({.end = RestoreEnd{.token = {node_.writer().random(), node_.writer().random()},
                          .total_bytes = offset,
                          .digest = sent_.digest(),
                          .is_base = true,
                          .is_switch = true,
                          .last_write = last_write_}});
}

void BaseSender::send(RestoreRecord record) {
  auto go_on = [this, attempt = attempt_,
                is_chunk = !record.bytes.empty()](Result<WriteReceipt> receipt) {
    if (node_.is_stopped()) return;
    node_.post([this, attempt, is_chunk, receipt = std::move(receipt)] {
      if (attempt != attempt_) return;
      if (!receipt) return give_up(receipt.error());
      if (is_chunk) send_next();
    });
  };
  propose_({.kind = EntryKind::restore,
            .restore = std::move(record),
            .deadline_us = node_.now_us() + to_us(node_.limits().max_timeout),
            .done = std::move(go_on)});
}

void BaseSender::give_up(const Error& error) {
  // Has all nodes delete what they have received. The attempt ends, so the answer is ignored.
  if (sent_.size() != 0) send({});
  cancel();
  on_failure_(error);
}

}  // namespace quorate
