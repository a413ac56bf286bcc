// A library for LD_PRELOAD that lets a node's disk fail to flush, or hang, and its wall clock jump. It also kills it.
//
// CHAOS_DATA_DIR     files below this directory are watched
// CHAOS_FSYNC_FILE   while this file exists, flushing them fails with EIO. If it has content, that is a path, and only
//                    files below that path fail
// CHAOS_HANG_FILE    while this file exists, writing and flushing them waits. Content as above, except that the path
//                    may also be the beginning of a file's name
// CHAOS_CRAWL_FILE   the same, but each call waits only for 50 ms
// CHAOS_KILL_FILE    while this file exists, writes to them are counted. Its content is the number of the write before
//                    which the process is killed
// CHAOS_CLOCK_FILE   8 bytes: how many nanoseconds the wall clock is ahead, as a native int64. Another may follow: the
//                    time at which that clock has stopped. The monotonic clock is never changed
//
// Each may be missing, and then has no effect.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

static const int64_t kNanosecondsPerSecond = 1000000000;
static const volatile int64_t* clock_offset_ns;

__attribute__((constructor)) static void map_clock_file(void) {
  const char* path = getenv("CHAOS_CLOCK_FILE");
  int file = path == NULL ? -1 : open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return;
  void* page = mmap(NULL, 2 * sizeof(int64_t), PROT_READ, MAP_SHARED, file, 0);
  close(file);
  if (page != MAP_FAILED) clock_offset_ns = page;
}

// --- Flushing ---

static int is_below(const char* path, const char* directory) {
  size_t length = strlen(directory);
  return length > 0 && strncmp(path, directory, length) == 0 && (path[length] == '/' || path[length] == '\0');
}

// Reads what the control file says. Returns 0 when there is none.
static int read_control(const char* control, char* directory, size_t size) {
  int file = control == NULL ? -1 : open(control, O_RDONLY | O_CLOEXEC);
  if (file < 0) return 0;
  ssize_t length = read(file, directory, size - 1);
  close(file);
  directory[length < 0 ? 0 : length] = '\0';
  directory[strcspn(directory, "\n")] = '\0';
  return 1;
}

// Also puts the file's path into `path`, which has PATH_MAX bytes.
static int is_watched(int file, char* path) {
  const char* data = getenv("CHAOS_DATA_DIR");
  char link[64];
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  ssize_t length = readlink(link, path, PATH_MAX - 1);
  if (data == NULL || length <= 0) return 0;
  path[length] = '\0';
  return is_below(path, data);
}

// Whether the control file exists and means this file.
static int is_chosen(const char* control, int file, int by_prefix) {
  char only[PATH_MAX], path[PATH_MAX];
  int saved = errno;
  int chosen = 0;
  if (read_control(getenv(control), only, sizeof only) && is_watched(file, path)) {
    int is_named = by_prefix ? strncmp(path, only, strlen(only)) == 0 : is_below(path, only);
    chosen = only[0] == '\0' || is_named;
  }
  errno = saved;
  return chosen;
}

static void hang_if_told(int file) {
  while (is_chosen("CHAOS_HANG_FILE", file, 1)) usleep(10000);
  if (is_chosen("CHAOS_CRAWL_FILE", file, 1)) usleep(50000);
}

static int flush_or_fail(int file, const char* name) {
  hang_if_told(file);
  if (is_chosen("CHAOS_FSYNC_FILE", file, 0)) {
    errno = EIO;
    return -1;
  }
  int (*real)(int) = (int (*)(int))dlsym(RTLD_NEXT, name);
  return real(file);
}

int fsync(int file) { return flush_or_fail(file, "fsync"); }
int fdatasync(int file) { return flush_or_fail(file, "fdatasync"); }

// --- Writing ---

typedef ssize_t (*write_at)(int, const void*, size_t, off_t);

static void kill_if_told(int file) {
  static atomic_long writes;
  char number[32], path[PATH_MAX];
  int saved = errno;
  if (read_control(getenv("CHAOS_KILL_FILE"), number, sizeof number) && is_watched(file, path) &&
      ++writes >= strtol(number, NULL, 10)) {
    kill(getpid(), SIGKILL);
    pause();
  }
  errno = saved;
}

ssize_t pwrite(int file, const void* bytes, size_t size, off_t at) {
  kill_if_told(file);
  hang_if_told(file);
  return ((write_at)dlsym(RTLD_NEXT, "pwrite"))(file, bytes, size, at);
}
ssize_t pwrite64(int file, const void* bytes, size_t size, off_t at) { return pwrite(file, bytes, size, at); }

typedef ssize_t (*write_parts_at)(int, const struct iovec*, int, off_t);

ssize_t pwritev(int file, const struct iovec* parts, int count, off_t at) {
  kill_if_told(file);
  return ((write_parts_at)dlsym(RTLD_NEXT, "pwritev"))(file, parts, count, at);
}

// --- The wall clock ---

// A sanitizer's allocator reads the clock, and dlsym() allocates.
static int (*real_clock)(clockid_t, struct timespec*);

__attribute__((constructor)) static void find_real_clock(void) {
  real_clock = (int (*)(clockid_t, struct timespec*))dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec* now) {
  int result = real_clock != NULL ? real_clock(clock, now) : (int)syscall(SYS_clock_gettime, clock, now);
  if (result != 0 || clock_offset_ns == NULL) return result;
  if (clock != CLOCK_REALTIME && clock != CLOCK_REALTIME_COARSE) return result;
  int64_t total = (int64_t)now->tv_sec * kNanosecondsPerSecond + now->tv_nsec + clock_offset_ns[0];
  if (clock_offset_ns[1] != 0) total = clock_offset_ns[1] + clock_offset_ns[0];
  now->tv_sec = total / kNanosecondsPerSecond;
  now->tv_nsec = total % kNanosecondsPerSecond;
  return result;
}

int gettimeofday(struct timeval* restrict now, void* restrict zone) {
  struct timespec precise;
  (void)zone;
  int result = clock_gettime(CLOCK_REALTIME, &precise);
  now->tv_sec = precise.tv_sec;
  now->tv_usec = precise.tv_nsec / 1000;
  return result;
}

time_t time(time_t* out) {
  struct timespec precise;
  clock_gettime(CLOCK_REALTIME, &precise);
  if (out != NULL) *out = precise.tv_sec;
  return precise.tv_sec;
}
