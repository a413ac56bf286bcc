// GET /v1/events
#include "server/api/handler_tools.hpp"
#include "server/events/event_handlers.hpp"
#include "server/events/event_json.hpp"
#include "server/events/event_watch.hpp"

namespace quorate {

HandlerResult get_events(const ClusterServices& services, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {}); !known) co_return fail(known);
  const Result<EventJournal> journal =
      co_await read_event_journal(services, deadline_after(services.limits.core.default_timeout));
  if (!journal) co_return fail(journal);
  const std::optional<ClusterEvent> unsent = journal->next_to_send();
  JsonTree events = JsonTree::array();
  for (const ClusterEvent& each : journal->events()) {
    JsonTree json = to_json(each);
    json["is_pending"] = unsent && each.id >= unsent->id && !each.is_quiet;
    events.insert(events.begin(), std::move(json));
  }
  co_return HttpResponse{.body = to_text(JsonTree{{"events", std::move(events)}})};
}

}  // namespace quorate
