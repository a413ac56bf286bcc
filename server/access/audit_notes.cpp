// What the authenticator tells the audit log. Somebody who is refused again and again is counted,
// so that nobody can fill the disk.
#include <algorithm>

#include "server/access/authenticator.hpp"

namespace quorate {
namespace {

// The same login is not logged again for this long.
constexpr std::chrono::hours kLoginTime{1};
// Failures within this time are counted together.
constexpr std::chrono::minutes kFailureTime{1};

}  // namespace

void Authenticator::note_change(const HttpRequest& request, const HttpResponse& response) {
  constexpr std::size_t kLongestPath = 200;
  constexpr std::size_t kLongestAnswer = 2'000;
  const unsigned status = response.status;
  const bool is_told = status < 300 && (response.body.size() <= kLongestAnswer ||
                                        request.path.starts_with("/v1/settings/"));
  const bool is_refused = status == 401 || status == 403 || status == 429;
  // A standby asks for ownership several times a second, for as long as the owner lives.
  const bool is_failed_takeover = request.method == HttpMethod::put &&
                                  request.path == "/v1/owner" && response.problem &&
                                  response.problem->outcome == Outcome::not_applied;
  if (is_failed_takeover && !is_refused) return;
  const unsigned times =
      is_refused
          ? events_.note("refused\n" + request.context.user + '\n' + request.client, kFailureTime)
          : 1;
  if (times == 0) return;
  audit_.record({.what = std::string(to_string(request.method)) + " " +
                         request.path_prefix.substr(0, kLongestPath) +
                         request.path.substr(0, kLongestPath),
                 .user = request.context.user,
                 .address = request.client,
                 .request_id = request.context.id,
                 .status = status,
                 .times = times,
                 .answer = is_told ? std::string_view(response.body) : std::string_view()});
}

void Authenticator::note_login(const HttpRequest& request, std::string_view user,
                               std::string_view credential, std::string_view role) {
  std::string what = "login";
  for (const std::string_view part : {user, credential, role, std::string_view(request.client)})
    what.append(1, '\n').append(part);
  if (events_.note(what, kLoginTime) != 1) return;
  audit_.record({.what = "login",
                 .user = user,
                 .address = request.client,
                 .request_id = request.context.id,
                 .rights_of = role});
}

// Somebody who guesses must not fill the disk, but it must show how often they have tried.
void Authenticator::note_failure(const HttpRequest& request, std::string_view user) {
  if (!is_user_name(user)) user = "";
  std::string what = "login_failed\n";
  what.append(user).append(1, '\n').append(request.client);
  const unsigned times = events_.note(what, kFailureTime);
  if (times == 0) return;
  audit_.record({.what = "login_failed",
                 .user = user,
                 .address = request.client,
                 .request_id = request.context.id,
                 .times = times});
}

}  // namespace quorate
