// A library for LD_PRELOAD that stops a process right after one of SQLite's system calls. It then
// sends a line on a socket, and continues when it gets a byte.
#define _GNU_SOURCE  // NOLINT(bugprone-reserved-identifier): the C library asks for it
#include <dlfcn.h>
#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/types.h>

// As `Calls` in wal_processes.py. The last is the write that completes a WAL's commit frame.
enum { is_write = 1, is_truncation = 2, is_sync = 4, is_lock = 8, is_unlink = 16, is_commit = 32 };
enum { frame_header_bytes = 24, commit_mark_field = 4 };

static int channel, wanted_kinds, calls_left, follows_commit_mark;

void stop_after(int socket, int kinds, int count) {
  channel = socket;
  wanted_kinds = kinds;
  calls_left = count;
}

static long after(int kinds, long result) {
  static const char line[] = "\"stopped\"\n";
  if ((kinds & wanted_kinds) == 0 || calls_left == 0) return result;
  if (--calls_left > 0) return result;
  const int error = errno;
  char byte = 0;
  if (send(channel, line, strlen(line), 0) < 0 || recv(channel, &byte, 1, 0) != 1) _Exit(1);
  errno = error;
  return result;
}

ssize_t pwrite64(int file, const void* bytes, size_t size, int64_t offset) {
  const int kinds = follows_commit_mark ? is_write | is_commit : is_write;
  follows_commit_mark = size == frame_header_bytes &&
                        memcmp((const char*)bytes + commit_mark_field, "\0\0\0", 4) != 0;
  ssize_t (*real)(int, const void*, size_t, int64_t) = dlsym(RTLD_NEXT, "pwrite64");
  return after(kinds, real(file, bytes, size, offset));
}

int ftruncate64(int file, int64_t size) {
  int (*real)(int, int64_t) = dlsym(RTLD_NEXT, "ftruncate64");
  return (int)after(is_truncation, real(file, size));
}

int fsync(int file) {
  int (*real)(int) = dlsym(RTLD_NEXT, "fsync");
  return (int)after(is_sync, real(file));
}

int fdatasync(int file) {
  int (*real)(int) = dlsym(RTLD_NEXT, "fdatasync");
  return (int)after(is_sync, real(file));
}

int fcntl64(int file, int command, void* argument) {
  int (*real)(int, int, ...) = dlsym(RTLD_NEXT, "fcntl64");
  return (int)after(is_lock, real(file, command, argument));
}

int unlink(const char* path) {
  int (*real)(const char*) = dlsym(RTLD_NEXT, "unlink");
  return (int)after(is_unlink, real(path));
}
