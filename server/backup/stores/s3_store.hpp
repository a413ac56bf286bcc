// Backups in a bucket of an S3-compatible service. A request that fails for a transient reason is
// retried after a random pause that doubles, up to AWS_MAX_ATTEMPTS attempts in all.
#pragma once

#include <functional>

#include "base/http/http_fetch.hpp"
#include "server/backup/stores/aws/aws_credentials.hpp"
#include "server/backup/stores/aws/s3_address.hpp"
#include "server/backup/stores/backup_store.hpp"

namespace quorate {

class S3Store final : public BackupStore {
 public:
  // `place` is BUCKET or BUCKET/PREFIX. Sends no request. Errors: malformed_request, io_error.
  static Result<std::unique_ptr<BackupStore>> open(const std::string& place);

  struct Limits {
    int attempts = 0;
    // How many names one response of a listing has at most.
    int page_names = 0;
  };
  S3Store(S3Address address, AwsCredentials credentials, Limits limits)
      : address_(std::move(address)), credentials_(std::move(credentials)), limits_(limits) {}

  Result<void> put(const std::string& name, std::string_view bytes) override;
  Result<std::string> get(const std::string& name) override;
  Result<std::vector<std::string>> list(const std::string& prefix) override;
  Result<void> remove(const std::string& name) override;

 private:
  // Takes the body of a successful response. It may ask for a retry, with node_unavailable.
  using TakeBody = std::function<Result<void>(std::string body)>;

  std::string url_of(const std::string& name) const;
  Result<void> send(FetchRequest request, const TakeBody& take);
  Result<std::string> send_once(FetchRequest& request, const std::string& body_hash);
  // Returns false if the store is cancelled.
  bool pause_after(int attempt) const;

  const S3Address address_;
  AwsCredentials credentials_;
  const Limits limits_;
  // The secret key of the last request that succeeded.
  std::string accepted_secret_;
  // Until the service has responded once, its address may be wrong, and that is reported sooner.
  bool has_responded_ = false;
};

}  // namespace quorate
