// bin/quorate of the release's archive: a static program that starts the server with the dynamic
// loader and the libraries in ../LIBRARY_DIRECTORY.
//
// It maps the loader into its own process, as execve would (System V ABI, "Process
// Initialization"). After a real execve, /proc/self/exe would be the loader, and the server could
// not start copies of itself. This way the process also keeps its name, its command line and its
// environment.
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <unistd.h>

// As in a shell.
static const int kCannotRun = 127;

static _Noreturn void fail(const char* action, const char* path) {
  fprintf(stderr, "quorate: cannot %s %s: %s\n", action, path, strerror(errno));
  fprintf(stderr, "Unpack the whole archive, and link to bin/quorate instead of copying it.\n");
  exit(kCannotRun);
}

// Returns the path of a file among the libraries, in memory that is never freed.
static char* library_path(const char* name) {
  char self[PATH_MAX] = {0};
  // The link still names the directory after an upgrade has replaced this file.
  if (readlink("/proc/self/exe", self, sizeof self - 1) < 0) {
    const char* const started = (const char*)getauxval(AT_EXECFN);  // NOLINT(*-no-int-to-ptr)
    if (realpath(started, self) == NULL) fail("find", started);
  }
  char* const slash = strrchr(self, '/');
  if (slash != NULL) *slash = '\0';
  char* path = NULL;
  if (asprintf(&path, "%s/../%s/%s", self, LIBRARY_DIRECTORY, name) < 0) fail("find", name);
  return path;
}

static size_t round_up(size_t bytes, size_t page_bytes) {
  return (bytes + page_bytes - 1) / page_bytes * page_bytes;
}

// Returns 0, or -1 with errno. What a segment has beyond its bytes in the file must be zero.
static int map_segment(int file, const Elf64_Phdr* segment, char* base, size_t page_bytes) {
  const int protection = (segment->p_flags & PF_R ? PROT_READ : 0) |
                         (segment->p_flags & PF_W ? PROT_WRITE : 0) |
                         (segment->p_flags & PF_X ? PROT_EXEC : 0);
  const size_t lead = segment->p_vaddr % page_bytes;
  char* const start = base + segment->p_vaddr - lead;
  const size_t stored = lead + segment->p_filesz;
  const off_t offset = (off_t)(segment->p_offset - lead);
  if (mmap(start, stored, protection, MAP_PRIVATE | MAP_FIXED, file, offset) == MAP_FAILED)
    return -1;
  if (segment->p_memsz > segment->p_filesz)
    memset(start + stored, 0, round_up(stored, page_bytes) - stored);
  return mprotect(start, lead + segment->p_memsz, protection);
}

// Maps a shared object, and returns its header, which is at the start of its first segment.
static const Elf64_Ehdr* map_loader(const char* path) {
  const int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) fail("open", path);
  struct {
    Elf64_Ehdr header;
    Elf64_Phdr segments[32];
  } head;
  errno = ENOEXEC;
  if (read(file, &head, sizeof head) != sizeof head ||
      memcmp(head.header.e_ident, ELFMAG, SELFMAG) != 0 ||
      head.header.e_phoff != sizeof head.header ||
      head.header.e_phnum > sizeof head.segments / sizeof head.segments[0])
    fail("read", path);
  const Elf64_Phdr* const end = head.segments + head.header.e_phnum;
  size_t bytes = 0;
  for (const Elf64_Phdr* each = head.segments; each != end; ++each) {
    if (each->p_type == PT_LOAD) bytes = each->p_vaddr + each->p_memsz;
  }
  if (bytes == 0) fail("read", path);
  char* const base = mmap(NULL, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (base == MAP_FAILED) fail("map", path);
  for (const Elf64_Phdr* each = head.segments; each != end; ++each) {
    if (each->p_type == PT_LOAD && map_segment(file, each, base, getauxval(AT_PAGESZ)) != 0)
      fail("map", path);
  }
  close(file);
  return (const Elf64_Ehdr*)base;
}

// Returns what the kernel would have said, had it started the loader.
static uintptr_t auxiliary_value(const Elf64_auxv_t* entry, const Elf64_Ehdr* loader) {
  switch (entry->a_type) {
    case AT_PHDR: return (uintptr_t)loader + loader->e_phoff;
    case AT_PHNUM: return loader->e_phnum;
    case AT_ENTRY: return (uintptr_t)loader + loader->e_entry;
    default: return entry->a_un.a_val;
  }
}

static _Noreturn void jump(uintptr_t entry, const uintptr_t* stack) {
#if defined(__x86_64__)
  __asm__ volatile("mov %1, %%rsp; jmp *%0" : : "r"(entry), "r"(stack) : "memory");
#elif defined(__aarch64__)
  __asm__ volatile("mov sp, %1; br %0" : : "r"(entry), "r"(stack) : "memory");
#else
#error "The archive is for x86-64 and arm64."
#endif
  __builtin_unreachable();
}

int main(int argc, char** argv, char** environment) {
  if (argc < 1) return kCannotRun;
  const char* const loader_path = library_path("ld.so");
  const char* const program = library_path("quorate");
  const Elf64_Ehdr* const loader = map_loader(loader_path);
  const char* const options[] = {loader_path, "--inhibit-cache", "--library-path",
                                 "$ORIGIN",   "--preload",       "libisolation.so",
                                 "--argv0",   argv[0],           program};
  const size_t option_count = sizeof options / sizeof options[0];

  // The kernel has put the auxiliary vector behind the environment, which the C library shortens in
  // a privileged process.
  char** after = environment;
  while (*after != NULL) ++after;
  while (*after == NULL) ++after;
  const Elf64_auxv_t* const auxiliary = (const Elf64_auxv_t*)after;
  size_t entry_count = 1;
  while (auxiliary[entry_count - 1].a_type != AT_NULL) ++entry_count;

  // The start of the new stack. It is a part of this one, so that it can grow as usual.
  const size_t words = 1 + option_count + argc + (after - environment) + 2 * entry_count;
  uintptr_t* const stack = __builtin_alloca_with_align(words * sizeof(uintptr_t), 16UL * CHAR_BIT);
  uintptr_t* next = stack;
  *next++ = option_count + argc - 1;
  for (size_t i = 0; i < option_count; ++i) *next++ = (uintptr_t)options[i];
  for (int i = 1; i <= argc; ++i) *next++ = (uintptr_t)argv[i];
  for (char** variable = environment; *variable != NULL; ++variable) *next++ = (uintptr_t)*variable;
  *next++ = 0;
  for (size_t i = 0; i < entry_count; ++i) {
    *next++ = auxiliary[i].a_type;
    *next++ = auxiliary_value(&auxiliary[i], loader);
  }
  jump((uintptr_t)loader + loader->e_entry, stack);
}
