// Decodes any bytes as users and tokens. What is accepted must be the same after encoding it again.
#include <cstdint>
#include <cstdlib>

#include "core/cluster/accounts.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto accounts =
      quorate::decode_accounts_change({reinterpret_cast<const char*>(data), size});
  if (accounts && quorate::decode_accounts_change(quorate::encode(*accounts)).value() != *accounts)
    std::abort();
  if (!accounts && accounts.error().code != quorate::ErrorCode::corrupt) std::abort();
  return 0;
}
