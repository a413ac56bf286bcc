// Where the requests for s3://BUCKET/PREFIX go.
#pragma once

#include <string>

#include "server/backup/stores/aws/aws_profile.hpp"

namespace quorate {

struct S3Address {
  std::string bucket;
  // Empty, or ends with a slash.
  std::string prefix = {};
  std::string region = {};
  // https://BUCKET.HOST or https://HOST/BUCKET
  std::string url = {};
  // The file of the authorities that certify the service. Empty: those that the system trusts.
  std::string authorities = {};
};

// `place` is BUCKET or BUCKET/PREFIX. Errors: malformed_request, io_error (AWS_CA_BUNDLE).
Result<S3Address> find_s3_address(const std::string& place, const AwsProfile& profile);

// Returns SCHEME://HOST of a service such as "sts": what the variable or the profile names, or else
// Amazon's own in the profile's region. Error: malformed_request.
Result<std::string> find_aws_endpoint(const std::string& service, const AwsProfile& profile);

}  // namespace quorate
