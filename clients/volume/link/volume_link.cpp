#include "clients/volume/link/volume_link.hpp"

#include "base/util/error_reason.hpp"

namespace quorate::volume {

bool is_final(const Error& error) {
  switch (error.code) {
    case ErrorCode::malformed_request:
    case ErrorCode::limit_exceeded:
    case ErrorCode::sql_error:
    case ErrorCode::constraint_failed:
    case ErrorCode::not_permitted:
    case ErrorCode::not_found:
    case ErrorCode::precondition_failed:
    case ErrorCode::not_supported: return true;
    default: return error.reason == ErrorReason::cancelled;
  }
}

}  // namespace quorate::volume
