// Says which database a thread works for, so that shared resources can be divided among databases.
#pragma once

#include <cstdint>
#include <limits>
#include <utility>

namespace quorate {

// The DatabaseId of a database that competes with others.
using Tenant = std::uint64_t;

// For work of the node itself, or of a request whose database is not known yet.
inline constexpr Tenant kNoTenant = std::numeric_limits<Tenant>::max();

inline thread_local Tenant current_tenant = kNoTenant;

// Sets current_tenant while it exists. It must not live across a co_await.
class TenantScope {
 public:
  explicit TenantScope(Tenant tenant) : outer_(std::exchange(current_tenant, tenant)) {}
  ~TenantScope() { current_tenant = outer_; }
  TenantScope(const TenantScope&) = delete;
  TenantScope& operator=(const TenantScope&) = delete;

 private:
  const Tenant outer_;
};

}  // namespace quorate
