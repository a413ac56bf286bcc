#include "protocol/pages/page_step.hpp"

#include <utility>

namespace quorate {
namespace {

Digest get_progress(Decoder& in) {
  return {.high = in.get<std::uint64_t>(), .low = in.get<std::uint64_t>()};
}

void put_step_head(Encoder& out, const PageStepHead& head) {
  out.put(static_cast<std::uint8_t>(head.action));
  out.put(head.epoch);
  out.put(head.mount);
  out.put(head.is_owner);
  out.put(head.sequence);
  out.put(head.lock);
  out.put(head.has_held_lock);
  out.put(head.keeps_lock);
  out.put(head.progress.has_value());
  if (head.progress) {
    out.put(head.progress->high);
    out.put(head.progress->low);
  }
  out.put(head.digest_before);
  out.put(head.digest_after);
  if (head.action == PageAction::own) put_owner(out, head.new_owner);
}

PageStepHead get_step_head(Decoder& in) {
  PageStepHead head{.action = static_cast<PageAction>(in.get<std::uint8_t>()),
                    .epoch = in.get<std::uint64_t>(),
                    .mount = in.get<MountId>(),
                    .is_owner = in.get_bool(),
                    .sequence = in.get<std::uint64_t>(),
                    .lock = in.get<std::uint64_t>(),
                    .has_held_lock = in.get_bool(),
                    .keeps_lock = in.get_bool()};
  if (head.action > PageAction::own) in.refuse();
  if (in.get_bool()) head.progress = get_progress(in);
  head.digest_before = in.get<std::uint64_t>();
  head.digest_after = in.get<std::uint64_t>();
  if (head.action == PageAction::own) head.new_owner = get_owner(in);
  return head;
}

std::string_view first_blob_in(const std::vector<Value>& values) {
  const auto* const blob = values.empty() ? nullptr : std::get_if<Blob>(&values.front());
  return blob == nullptr ? std::string_view() : blob->bytes;
}

}  // namespace

void put_owner(Encoder& out, const PageOwner& owner) {
  out.put(owner.mount);
  out.put(owner.lease_ms);
  out.put(std::string_view(owner.host));
}

PageOwner get_owner(Decoder& in) {
  return {.mount = in.get<MountId>(), .lease_ms = in.get<std::uint32_t>(), .host = in.get_string()};
}

std::string encode(const PageOwner& owner) {
  Encoder out;
  put_owner(out, owner);
  return out.take();
}

std::optional<PageOwner> decode_page_owner(std::string_view bytes) {
  Decoder in(bytes);
  PageOwner owner = get_owner(in);
  return in.failed() ? std::nullopt : std::optional(std::move(owner));
}

void put_page_step(Encoder& out, const PageStep& step) {
  put_step_head(out, step.head);
  put_pages(out, step.pages);
}

std::size_t page_step_bytes(const PageStep& step) {
  Encoder head;
  put_step_head(head, step.head);
  return head.take().size() + page_list_bytes(step.pages);
}

std::string encode(const PageStep& step) {
  Encoder out;
  put_page_step(out, step);
  return out.take();
}

Error malformed_page_step() {
  return {.code = ErrorCode::malformed_request,
          .message = "The body is not a step of a commit of pages."};
}

Result<PageStep> decode_page_step(std::string_view bytes) {
  Decoder in(bytes);
  PageStep step{.head = get_step_head(in), .pages = get_pages(in)};
  const PageStepHead& head = step.head;
  const bool has_pages = head.action == PageAction::part || head.action == PageAction::commit;
  const bool is_sound = has_pages || (step.pages.empty() && !head.progress && !head.keeps_lock);
  if (in.failed() || !in.at_end() || head.lock == 0 || !is_sound)
    return fail(malformed_page_step());
  return step;
}

std::string encode(const PageOutcome& outcome) {
  Encoder out;
  out.put(outcome.is_committed);
  out.put(outcome.digest);
  put_owner(out, outcome.owner);
  out.put(outcome.progress.high);
  out.put(outcome.progress.low);
  return out.take();
}

Result<PageOutcome> decode_page_outcome(std::string_view bytes) {
  Decoder in(bytes);
  PageOutcome outcome{.is_committed = in.get_bool(),
                      .digest = in.get<std::uint64_t>(),
                      .owner = get_owner(in),
                      .progress = get_progress(in)};
  if (in.failed() || !in.at_end())
    return fail(ErrorCode::io_error, "The response is no outcome of a commit.", Outcome::unknown);
  return outcome;
}

StatementResult to_result(const PageOutcome& outcome) {
  StatementResult result;
  result.columns = {"outcome"};
  result.rows.emplace_back().emplace_back(Blob{encode(outcome)});
  return result;
}

Result<PageOutcome> page_outcome_in(const TransactionResult& result) {
  const bool has_row = !result.statements.empty() && !result.statements.back().rows.empty();
  return decode_page_outcome(has_row ? first_blob_in(result.statements.back().rows.front())
                                     : std::string_view());
}

}  // namespace quorate
