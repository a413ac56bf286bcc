// What a failed request to one of Amazon's services means ("Error responses" in the S3 API
// Reference). An Error with the code node_unavailable is worth a retry.
#pragma once

#include <string>

#include "base/http/http_fetch.hpp"
#include "server/backup/stores/aws/s3_address.hpp"

namespace quorate {

// A response with an error. All texts may be empty.
struct AwsRefusal {
  long status = 0;
  std::string code = {};
  std::string message = {};
  // The region or endpoint that the bucket is in.
  std::string region = {};
  std::string endpoint = {};
  // An earlier request with the same secret key has succeeded.
  bool was_secret_accepted = false;

  bool is_transient() const;
  // Whether other keys might be accepted.
  bool concerns_keys() const;
  // Returns "answered with status 403 (AccessDenied): Access Denied."
  std::string text() const;
};

AwsRefusal read_refusal(const FetchedResponse& response);

// Returns the error for a request that got no response. Codes: node_unavailable, io_error.
Error unanswered(const std::string& url, const Error& why);

// Returns an error that names the setting to correct. `source` is that of the keys. Codes:
// node_unavailable, not_found (the object, not the bucket), io_error.
Error explain_refusal(const AwsRefusal& refusal, const std::string& url, const S3Address& address,
                      const std::string& source);

}  // namespace quorate
