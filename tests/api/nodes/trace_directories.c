// A library for LD_PRELOAD that appends "mkdir PATH" or "fsync PATH" to the file that TRACE_FILE
// names, for each such call that succeeds.
#define _GNU_SOURCE  // NOLINT(bugprone-reserved-identifier)
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static void trace(const char* call, const char* path) {
  char resolved[PATH_MAX];
  const char* name = getenv("TRACE_FILE");
  if (name == NULL || realpath(path, resolved) == NULL) return;
  const int file = open(name, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0) return;
  dprintf(file, "%s %s\n", call, resolved);
  close(file);
}

int mkdir(const char* path, mode_t mode) {
  const int result = ((int (*)(const char*, mode_t))dlsym(RTLD_NEXT, "mkdir"))(path, mode);
  if (result == 0) trace("mkdir", path);
  return result;
}

int fsync(int file) {
  char link[64];
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  const int result = ((int (*)(int))dlsym(RTLD_NEXT, "fsync"))(file);
  if (result == 0) trace("fsync", link);
  return result;
}
