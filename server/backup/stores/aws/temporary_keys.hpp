// The services that hand out the temporary keys of a role. Each function checks its settings, and
// returns what fetches the keys. Error: malformed_request.
#pragma once

#include "server/backup/stores/aws/aws_credentials.hpp"

namespace quorate {

// Trades the token in a file for keys (STS, AssumeRoleWithWebIdentity).
Result<AwsCredentials::Load> web_identity_keys(const AwsProfile& profile);
// Asks the agent at AWS_CONTAINER_CREDENTIALS_FULL_URI.
Result<AwsCredentials::Load> container_keys();
// Asks the service at AWS_EC2_METADATA_SERVICE_ENDPOINT (IMDSv2).
Result<AwsCredentials::Load> instance_keys();

}  // namespace quorate
