// A preloaded library with which a password's hash takes its usual time, but hardly any of the
// processor's. The hashes are still libsodium's Argon2id, at its lowest cost.
#define _GNU_SOURCE  // NOLINT(bugprone-reserved-identifier)
#include <dlfcn.h>
#include <stddef.h>
#include <unistd.h>

static const useconds_t kHashTimeUs = 100000;
static const unsigned long long kLeastPasses = 1;
static const size_t kLeastMemoryBytes = 8192;

typedef int Hash(char*, const char*, unsigned long long, unsigned long long, size_t);
typedef int Verify(const char*, const char*, unsigned long long);

int crypto_pwhash_str(char* hash, const char* password, unsigned long long size,
                      unsigned long long passes, size_t memory_bytes) {
  (void)passes;
  (void)memory_bytes;
  usleep(kHashTimeUs);
  Hash* real = (Hash*)dlsym(RTLD_NEXT, "crypto_pwhash_str");
  return real(hash, password, size, kLeastPasses, kLeastMemoryBytes);
}

// The cost comes from the hash.
int crypto_pwhash_str_verify(const char* hash, const char* password, unsigned long long size) {
  usleep(kHashTimeUs);
  Verify* real = (Verify*)dlsym(RTLD_NEXT, "crypto_pwhash_str_verify");
  return real(hash, password, size);
}
