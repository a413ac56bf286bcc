// A library for LD_PRELOAD that kills the process just before the write or unlink that DIE_AT_CHANGE counts, from the
// time at which the program sets that variable.
#define _GNU_SOURCE  // NOLINT(bugprone-reserved-identifier): the C library asks for it
#include <dlfcn.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

static void count_change(void) {
  static int changes;
  const char* fatal = getenv("DIE_AT_CHANGE");
  if (fatal != NULL && ++changes == strtol(fatal, NULL, 10)) kill(getpid(), SIGKILL);
}

ssize_t pwrite64(int file, const void* bytes, size_t size, off64_t offset) {
  count_change();
  return ((ssize_t (*)(int, const void*, size_t, off64_t))dlsym(RTLD_NEXT, "pwrite64"))(file, bytes, size, offset);
}

int unlink(const char* path) {
  count_change();
  return ((int (*)(const char*))dlsym(RTLD_NEXT, "unlink"))(path);
}
