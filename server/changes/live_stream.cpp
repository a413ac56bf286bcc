#include "server/changes/live_stream.hpp"

#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/services.hpp"
#include "server/changes/change_hub.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

// A subscriber copies this much of a shared result at a time, and less if memory is used up.
constexpr std::size_t kLiveSliceBytes = 32UL * 1024;
constexpr std::size_t kSmallLiveSliceBytes = 1024;

}  // namespace

LiveStream::LiveStream(const Services& services, const HttpRequest& request,
                       std::unique_ptr<Subscription> subscription)
    : CountedBody(services, request, std::move(subscription)) {}

LiveStream::~LiveStream() {
  if (query_) services().changes->live().leave(query_, subscription()->signal());
}

awaitable<Result<void>> LiveStream::join(LiveDefinition definition, std::uint64_t index) {
  LiveQueries& live = services().changes->live();
  if (query_) live.leave(std::exchange(query_, nullptr), subscription()->signal());
  query_ = live.join(std::move(definition), subscription()->signal());
  const LiveQueries::State state = live.state_of(*query_);
  if (state.result && *state.result && state.index >= index) co_return Result<void>();
  const LiveDefinition& shared = LiveQueries::definition_of(*query_);
  const Deadline began = std::chrono::steady_clock::now();
  ReadOptions options{.consistency = ReadConsistency::local,
                      .min_index = index,
                      .deadline = began + shared.request.timeout,
                      .node = shared.request.node,
                      .context = request().context};
  // Others may get this result, so it must be made with exactly these rights.
  options.context.rights = shared.rights;
  options.context.login = {};
  const Result<QueryResponse> response =
      co_await query_database(services(), shared.request.query, std::move(options));
  if (!response) co_return fail(response);
  co_return live.offer(query_, *response, std::chrono::steady_clock::now() - began);
}

// Returns the latest result that the client may see.
awaitable<OrProblem<LiveQueries::State>> LiveStream::look() {
  ChangeHub& hub = *services().changes;
  while (true) {
    if (const Result<void> healthy = hub.check_health(); !healthy)
      co_return problem_of(healthy.error(), request());
    LiveQueries::State state = hub.live().state_of(*query_);
    OrProblem<SharedValue<Rights>> rights = co_await current_rights(services(), request());
    if (!rights) co_return std::unexpected(std::move(rights.error()));
    if (*rights == LiveQueries::definition_of(*query_).rights) {
      if (!state.result) co_return problem_of(state.result.error(), request());
      co_return state;
    }
    LiveDefinition definition = LiveQueries::definition_of(*query_);
    definition.rights = std::move(*rights);
    const Result<void> joined = co_await join(std::move(definition), state.index);
    if (!joined) co_return problem_of(joined.error(), request());
  }
}

awaitable<BodyStream::Progress> LiveStream::produce(std::string& out) {
  if (!std::exchange(has_begun_, true)) out += kEventStreamStart;
  if (sending_) {
    co_await boost::asio::post(boost::asio::use_awaitable);
    append_slice(out);
    co_return Progress::more;
  }
  if (std::exchange(must_wait_, false)) co_await subscription()->wait(progress_at_);
  const OrProblem<LiveQueries::State> state = co_await look();
  if (!state) {
    append_error_event(out, state.error());
    co_return Progress::end;
  }
  must_wait_ = true;
  if (const std::shared_ptr<const LiveResult>& result = *state->result; result->digest != digest_) {
    digest_ = result->digest;
    sending_ = result;
    append_slice(out);
  } else if (std::chrono::steady_clock::now() >= progress_at_) {
    append_progress_event(out, FeedPosition::after(state->index));
    progress_at_ = deadline_after(services().history.progress_every);
  }
  co_return Progress::more;
}

void LiveStream::append_slice(std::string& out) {
  const bool has_room = services().changes->sending().has_room();
  const std::size_t bytes = has_room ? kLiveSliceBytes : kSmallLiveSliceBytes;
  out.append(sending_->event, sent_bytes_, bytes);
  sent_bytes_ += bytes;
  if (sent_bytes_ < sending_->event.size()) return;
  sending_.reset();
  sent_bytes_ = 0;
  progress_at_ = deadline_after(services().history.progress_every);
}

}  // namespace quorate
