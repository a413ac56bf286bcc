// POST /v1/undo/rows
#include <utility>

#include "core/util/random_number.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/api/served_database.hpp"
#include "server/history/undo/staged_undo.hpp"
#include "server/history/undo/undo_handlers.hpp"
#include "server/history/undo/undo_response.hpp"
#include "server/scripts/long_script.hpp"

namespace quorate {
namespace {

Result<UndoRequest> decode_undo_parameters(const HttpRequest& request) {
  if (auto known =
          check_query_parameters(request, {"dry_run", "skip_conflicts", "trust_keys", "integers"});
      !known)
    return fail(known);
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) return fail(integers);
  UndoRequest undo{.integers = *integers};
  for (const auto& [name, value] : request.query) {
    if (name == "integers") continue;
    if (value != "true" && value != "false")
      return fail(ErrorCode::malformed_request, "?" + name + " must be true or false.");
    if (name == "dry_run") undo.options.is_dry_run = value == "true";
    if (name == "skip_conflicts") undo.options.skips_conflicts = value == "true";
    if (name == "trust_keys") undo.options.trusts_keys = value == "true";
  }
  return undo;
}

// Nothing runs until all of it is here, so that a slow client keeps nobody from writing.
boost::asio::awaitable<Result<ScriptFile>> receive_blocks(const UploadPlace& uploads,
                                                          const HttpRequest& request) {
  Result<ScriptFile> file = ScriptFile::create(directory_of(uploads.log));
  while (file) {
    const Result<std::string> chunk = co_await request.upload->next();
    if (!chunk) co_return fail(chunk);
    if (chunk->empty()) break;
    const Result<void> written = file->append(*chunk);
    if (!written && written.error().code == ErrorCode::disk_full)
      co_return fail(ErrorCode::disk_full,
                     "The server's disk has no room for the rows. Free some disk space.");
    if (!written) co_return fail(written);
  }
  co_return file;
}

// Even without the client's key, the commit must be safe to send again to a new leader.
IdempotencyKey key_of_upload(const CoreLimits& limits, std::optional<std::string> key,
                             const ScriptFile& file, const UndoOptions& options) {
  return {.key = key ? std::move(*key)
                     : "undo-" + to_string(Digest{.high = random_number(), .low = random_number()}),
          .request = chain(file.digest(), Digest{.high = options.trusts_keys ? 1U : 0U,
                                                 .low = options.skips_conflicts ? 2U : 1U}),
          .keep_us = std::chrono::microseconds(*limits.key_retention).count()};
}

}  // namespace

HandlerResult post_undo_rows(const ServedDatabase& served, const HttpRequest& request) {
  const Result<UndoRequest> undo = decode_undo_parameters(request);
  if (!undo) co_return fail(undo);
  Result<std::optional<std::string>> key = idempotency_key_of(request);
  if (!key) co_return fail(key);
  if (auto supported = check_history_engine(served.access.dialect); !supported)
    co_return fail(supported);
  const SharedSlots::Slot slot =
      served.process.ingests.take(client_name(request), served.limits.http.ingests);
  if (!slot) co_return fail(too_many_scripts());
  Result<ScriptFile> file = co_await receive_blocks(served.process.uploads, request);
  if (!file) co_return fail(file);
  const Result<void> permitted =
      co_await check_still_permitted(served.process.authenticator, request);
  if (!permitted) co_return fail(permitted);
  IdempotencyKey full_key =
      key_of_upload(served.limits.core, std::move(*key), *file, undo->options);
  StagedUndo staged(served.access, request.context, std::move(*file), std::move(full_key));
  const UndoAttempt attempt = [&staged](UndoOptions options) { return staged.run(options); };
  co_return co_await answer_undo(*undo, attempt, request.context.id);
}

}  // namespace quorate
