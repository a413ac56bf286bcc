// A library for LD_PRELOAD that kills the process just before the call of fsync, fdatasync or rename that
// DIE_AT_CALL counts. So a crash can be placed between any two steps that a disk sees.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

static void count_call(void) {
  static atomic_int calls;
  const char* fatal = getenv("DIE_AT_CALL");
  if (fatal != NULL && atomic_fetch_add(&calls, 1) + 1 == atoi(fatal)) kill(getpid(), SIGKILL);
}

int fsync(int file) {
  count_call();
  return ((int (*)(int))dlsym(RTLD_NEXT, "fsync"))(file);
}

int fdatasync(int file) {
  count_call();
  return ((int (*)(int))dlsym(RTLD_NEXT, "fdatasync"))(file);
}

int rename(const char* from, const char* to) {
  count_call();
  return ((int (*)(const char*, const char*))dlsym(RTLD_NEXT, "rename"))(from, to);
}
