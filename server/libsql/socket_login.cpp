#include "server/libsql/socket_login.hpp"

#include <utility>

#include "server/api/router.hpp"
#include "server/api/served_database.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

std::unexpected<Error> error_of_refusal(const HttpResponse& refusal) {
  if (refusal.problem->reason == ErrorReason::unknown_database)
    return fail(ErrorCode::not_found, ErrorReason::unknown_database, refusal.problem->detail);
  const bool is_final = refusal.status == 401 || refusal.status == 403;
  return fail(is_final ? ErrorCode::not_permitted : ErrorCode::overloaded, refusal.problem->detail);
}

std::chrono::microseconds time_since(std::chrono::steady_clock::time_point began) {
  return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() -
                                                               began);
}

}  // namespace

awaitable<Result<void>> SocketLogin::hello(const std::string* token) {
  HttpRequest model = handshake_;
  model.method = HttpMethod::post;
  model.target = model.path = "/v3/pipeline";
  model.context = {.id = handshake_.context.id, .is_abandoned = is_abandoned_};
  application_.route(model);
  if (token != nullptr && !token->empty()) {
    model.headers.remove("Authorization");
    model.headers.add("Authorization", "Bearer " + *token);
  }
  const auto identity = co_await authenticator_.identify(model, model.route->needs);
  if (!identity) co_return error_of_refusal(identity.error());
  if (model.database->is_deleted()) co_return fail(unknown_database(model.database_name));
  // The open streams belong to the first one.
  if (model_ && identity->user != user_)
    co_return fail(ErrorCode::not_permitted, "Another user needs a connection of their own.");
  user_ = identity->user;
  model_ = std::move(model);
  co_return Result<void>();
}

awaitable<Result<void>> SocketLogin::admit(HttpRequest& request) {
  const auto began = std::chrono::steady_clock::now();
  request = *model_;
  const std::optional<HttpResponse> refusal = co_await application_.admit_message(request);
  model_->login = request.login;
  if (!refusal) co_return Result<void>();
  application_.note({.request = request, .response = *refusal, .duration = time_since(began)});
  co_return error_of_refusal(*refusal);
}

// The client may have renewed its token since.
awaitable<Result<void>> SocketLogin::check_again(const HttpRequest& admitted) {
  const HttpRequest request = *model_;
  const auto identity = co_await authenticator_.identify(request, request.route->needs);
  model_->login = request.login;
  if (!identity) co_return error_of_refusal(identity.error());
  if (identity->rights == admitted.context.rights) co_return Result<void>();
  co_return fail(ErrorCode::not_permitted, "Your rights have changed meanwhile.");
}

void SocketLogin::note(const HttpRequest& request,
                       std::chrono::steady_clock::time_point began) const {
  const HttpResponse served;
  application_.note({.request = request, .response = served, .duration = time_since(began)});
}

}  // namespace quorate
