// A library for LD_PRELOAD that records what a disk has promised to keep: each file as of its last
// flush, and each directory's names as of its own. power_cut.py makes the files of a power cut from
// that.
//
// POWER_DATA_DIR     files below this directory are recorded
// POWER_DURABLE_DIR  gets a file for each inode, named after its number
// POWER_CUT_AT       the process is killed just before the flush with this number; 0: never
// POWER_FORGETS      flushes of files whose names end like this are not recorded; may be empty
#define _GNU_SOURCE  // NOLINT(bugprone-reserved-identifier)
#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static void require(int condition) {
  if (!condition) abort();
}

static const char* setting(const char* name) {
  const char* value = getenv(name);
  return value == NULL ? "" : value;
}

static void name_record(ino_t inode, char* record) {
  snprintf(record, PATH_MAX, "%s/%lu", setting("POWER_DURABLE_DIR"), (unsigned long)inode);
}

// Returns the inode, or 0 if the file is gone. The first time, the file is left open, so that no
// other one gets its number. O_PATH does not touch the process's locks.
static ino_t hold(int directory, const char* name, struct stat* status) {
  const int file = openat(directory, name, O_PATH | O_CLOEXEC);
  if (file < 0) return 0;
  require(fstat(file, status) == 0);
  char record[PATH_MAX];
  name_record(status->st_ino, record);
  const int created = open(record, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  close(created < 0 ? file : created);
  return status->st_ino;
}

static void copy_names(const char* link, FILE* out) {
  DIR* directory = opendir(link);
  const int descriptor = directory == NULL ? -1 : dirfd(directory);
  if (descriptor < 0) abort();
  for (struct dirent* entry = readdir(directory); entry != NULL; entry = readdir(directory)) {
    struct stat status;
    if (entry->d_name[0] == '.' || hold(descriptor, entry->d_name, &status) == 0) continue;
    fprintf(out, "%c %lu %s\n", S_ISDIR(status.st_mode) ? 'd' : 'f', (unsigned long)status.st_ino,
            entry->d_name);
  }
  closedir(directory);
}

// Closing a second descriptor would release the file's locks, so it is used only where it must be.
static void copy_content(int file, const char* link, FILE* out) {
  static char bytes[1 << 16];
  const int is_readable = (fcntl(file, F_GETFL) & O_ACCMODE) != O_WRONLY;
  const int in = is_readable ? file : open(link, O_RDONLY | O_CLOEXEC);
  off_t at = 0;
  for (ssize_t size; (size = pread(in, bytes, sizeof bytes, at)) != 0; at += size)
    require(size > 0 && fwrite(bytes, size, 1, out) == 1);
  if (!is_readable) close(in);
}

static void record_file(int file, const char* link) {
  char record[PATH_MAX];
  char partial[PATH_MAX];
  struct stat status;
  if (hold(AT_FDCWD, link, &status) == 0) abort();
  name_record(status.st_ino, record);
  name_record(0, partial);
  FILE* out = fopen(partial, "we");
  if (out == NULL) abort();
  S_ISDIR(status.st_mode) ? copy_names(link, out) : copy_content(file, link, out);
  require(fclose(out) == 0 && rename(partial, record) == 0);
}

// The real disk is not asked: the record is all that the test keeps.
int fsync(int file) {
  static int flushes;
  const char* data = setting("POWER_DATA_DIR");
  const char* forgotten = setting("POWER_FORGETS");
  char link[64];
  char path[PATH_MAX] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  if (readlink(link, path, sizeof path - 1) < 0) return -1;
  if (strncmp(path, data, strlen(data)) != 0) return 0;
  if (*forgotten != '\0' && strcmp(path + strlen(path) - strlen(forgotten), forgotten) == 0)
    return 0;
  pthread_mutex_lock(&mutex);
  if (++flushes == atoi(setting("POWER_CUT_AT"))) kill(getpid(), SIGKILL);
  record_file(file, link);
  pthread_mutex_unlock(&mutex);
  return 0;
}

int fdatasync(int file) {
  return fsync(file);
}
