#include "base/http/http_fetch.hpp"

#include <curl/curl.h>

#include <algorithm>
#include <array>
#include <memory>

#include "base/http/system_ca_file.hpp"
#include "base/http/watched_fetch.hpp"
#include "base/util/version.hpp"

namespace quorate {
namespace {

constexpr long kMaxKeptConnections = 5;

struct Received {
  std::string text;
  const FetchRequest& request;
  CURL* transfer;
};

// A shorter return value ends the transfer.
std::size_t receive(const char* data, std::size_t, std::size_t size, Received* received) {
  long status = 0;
  curl_easy_getinfo(received->transfer, CURLINFO_RESPONSE_CODE, &status);
  if (received->request.take_body && status == 200)
    return received->request.take_body({data, size}) ? size : 0;
  if (received->text.size() + size > received->request.max_bytes) return 0;
  received->text.append(data, size);
  return size;
}

struct Given {
  const FetchRequest& request;
  std::string_view rest = {};
};

std::size_t give(char* data, std::size_t, std::size_t room, Given* given) {
  if (given->rest.empty()) {
    const std::optional<std::string_view> piece = given->request.give_body();
    if (!piece) return CURL_READFUNC_ABORT;
    given->rest = *piece;
  }
  const std::size_t size = given->rest.copy(data, room);
  given->rest.remove_prefix(size);
  return size;
}

int check_cancelled(const std::atomic<bool>* is_cancelled, curl_off_t, curl_off_t, curl_off_t,
                    curl_off_t) {
  return *is_cancelled ? 1 : 0;
}

struct Free {
  void operator()(CURL* transfer) const { curl_easy_cleanup(transfer); }
  void operator()(curl_slist* list) const { curl_slist_free_all(list); }
};

int note_sending(FetchProgress* progress, char*, char*, int, int) {
  progress->is_sent = true;
  return CURL_PREREQFUNC_OK;
}

curl_off_t bytes_moved_by(CURL* transfer) {
  curl_off_t sent = 0;
  curl_off_t received = 0;
  curl_easy_getinfo(transfer, CURLINFO_SIZE_UPLOAD_T, &sent);
  curl_easy_getinfo(transfer, CURLINFO_SIZE_DOWNLOAD_T, &received);
  return sent + received;
}

// Like curl_easy_perform(), which would call back only once a second.
CURLcode perform_watched(CURL* transfer, const FetchWatch& watch, FetchProgress& progress) {
  thread_local const std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)> loop(curl_multi_init(),
                                                                                curl_multi_cleanup);
  curl_multi_setopt(loop.get(), CURLMOPT_MAXCONNECTS, kMaxKeptConnections);
  if (curl_multi_add_handle(loop.get(), transfer) != CURLM_OK) return CURLE_FAILED_INIT;
  CURLcode code = CURLE_ABORTED_BY_CALLBACK;
  curl_off_t moved = 0;
  for (bool is_wanted = watch.keeps_waiting(progress); is_wanted;) {
    int count = 0;
    if (curl_multi_perform(loop.get(), &count) != CURLM_OK) break;
    if (const CURLMsg* const ended = curl_multi_info_read(loop.get(), &count)) {
      code = ended->data.result;
      break;
    }
    if (const curl_off_t now = bytes_moved_by(transfer); now != moved) {
      moved = now;
      progress.moved_at = std::chrono::steady_clock::now();
    }
    is_wanted =
        watch.keeps_waiting(progress) &&
        curl_multi_poll(loop.get(), nullptr, 0, kFetchWatchPause.count(), nullptr) == CURLM_OK;
  }
  curl_multi_remove_handle(loop.get(), transfer);
  return code;
}

}  // namespace

Result<FetchedResponse> fetch(const FetchRequest& request) {
  return fetch_watched(request, {});
}

Result<FetchedResponse> fetch_watched(const FetchRequest& request, const FetchWatch& watch) {
  thread_local const std::unique_ptr<CURL, Free> transfer(curl_easy_init());
  // Keeps the connection.
  curl_easy_reset(transfer.get());
  std::unique_ptr<curl_slist, Free> headers;
  const auto add_header = [&headers](const std::string& header) {
    curl_slist* const all = curl_slist_append(headers.get(), header.c_str());
    [[maybe_unused]] auto* const same = headers.release();
    headers.reset(all);
  };
  for (const std::string& header : request.headers) add_header(header);
  std::array<char, CURL_ERROR_SIZE> why{};
  Received received{.text = {}, .request = request, .transfer = transfer.get()};
  const auto set = [](CURLoption option, auto value) {
    curl_easy_setopt(transfer.get(), option, value);
  };
  set(CURLOPT_URL, request.url.c_str());
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  // Some firewalls refuse requests without one.
  set(CURLOPT_USERAGENT, ("quorate/" + std::string(kVersion)).c_str());
  set(CURLOPT_CUSTOMREQUEST, request.method.c_str());
  set(CURLOPT_HTTPHEADER, headers.get());
  // An empty PUT needs its Content-Length, too.
  if (!request.body.empty() || (request.method == "PUT" && !request.give_body)) {
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
    set(CURLOPT_POSTFIELDS, request.body.data());
  }
  Given given{.request = request};
  if (request.give_body) {
    set(CURLOPT_UPLOAD, 1L);
    set(CURLOPT_READFUNCTION, give);
    set(CURLOPT_READDATA, &given);
  }
  if (!request.authorities.empty()) {
    set(CURLOPT_CAINFO, request.authorities.c_str());
    // Else those that the system trusts would count as well.
    set(CURLOPT_CAPATH, nullptr);
  } else if (const char* const file = system_ca_file()) {
    set(CURLOPT_CAINFO, file);
  }
  if (!request.client_certificate.empty()) set(CURLOPT_SSLCERT, request.client_certificate.c_str());
  if (!request.client_key.empty()) set(CURLOPT_SSLKEY, request.client_key.c_str());
  if (request.trusts_any_certificate) {
    set(CURLOPT_SSL_VERIFYPEER, 0L);
    set(CURLOPT_SSL_VERIFYHOST, 0L);
  }
  if (!request.unix_socket.empty()) set(CURLOPT_UNIX_SOCKET_PATH, request.unix_socket.c_str());
  if (!request.uses_proxy) set(CURLOPT_NOPROXY, "*");
  if (!request.is_repeatable) {
    set(CURLOPT_FRESH_CONNECT, 1L);
    set(CURLOPT_FORBID_REUSE, 1L);
  }
  if (request.is_cancelled != nullptr) {
    set(CURLOPT_NOPROGRESS, 0L);
    set(CURLOPT_XFERINFOFUNCTION, check_cancelled);
    set(CURLOPT_XFERINFODATA, request.is_cancelled);
  }
  set(CURLOPT_TIMEOUT_MS, static_cast<long>(request.time.count()));
  if (const auto silence = static_cast<long>(request.silence.count()); silence != 0) {
    set(CURLOPT_CONNECTTIMEOUT, silence);
    set(CURLOPT_LOW_SPEED_LIMIT, 1L);
    set(CURLOPT_LOW_SPEED_TIME, silence);
  }
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_ERRORBUFFER, why.data());
  set(CURLOPT_WRITEFUNCTION, receive);
  set(CURLOPT_WRITEDATA, &received);
  const std::unique_ptr<curl_slist, Free> addresses(
      watch.addresses.empty() ? nullptr : curl_slist_append(nullptr, watch.addresses.c_str()));
  set(CURLOPT_RESOLVE, addresses.get());
  FetchProgress progress{.moved_at = std::chrono::steady_clock::now()};
  if (watch.keeps_waiting) {
    set(CURLOPT_PREREQFUNCTION, note_sending);
    set(CURLOPT_PREREQDATA, &progress);
    // Otherwise, giving up would wait for a DNS lookup that is under way.
    set(CURLOPT_QUICK_EXIT, 1L);
  }
  const CURLcode code = watch.keeps_waiting ? perform_watched(transfer.get(), watch, progress)
                                            : curl_easy_perform(transfer.get());
  if (code != CURLE_OK) {
    return fail(code == CURLE_COULDNT_CONNECT            ? ErrorCode::node_unavailable
                : code == CURLE_PEER_FAILED_VERIFICATION ? ErrorCode::identity_mismatch
                                                         : ErrorCode::io_error,
                why.front() == '\0' ? curl_easy_strerror(code) : why.data(),
                progress.is_sent ? Outcome::unknown : Outcome::not_applied);
  }
  FetchedResponse response{.body = std::move(received.text)};
  curl_easy_getinfo(transfer.get(), CURLINFO_RESPONSE_CODE, &response.status);
  curl_off_t retry_after_s = 0;
  curl_easy_getinfo(transfer.get(), CURLINFO_RETRY_AFTER, &retry_after_s);
  response.retry_after = std::chrono::seconds(std::max<curl_off_t>(retry_after_s, 0));
  return response;
}

}  // namespace quorate
