// Keeps the archive's C library and OpenSSL from loading the host's modules, which are built for
// other versions of them, and points them to the archive's own. The launcher preloads it.
//
// The C library takes such paths only from variables. They are set just while it reads them,
// because they would mislead the programs that Quorate starts.
#include <dlfcn.h>
#include <iconv.h>
#include <limits.h>
#include <locale.h>
#include <nss.h>
#include <openssl/crypto.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char kInThisLibrary = 0;

// Sets the variable to a directory beside this library. Returns a copy of its former value, or
// NULL.
static char* point_to(const char* variable, const char* directory) {
  const char* const value = getenv(variable);
  char* const former = value == NULL ? NULL : strdup(value);
  Dl_info library;
  if (dladdr(&kInThisLibrary, &library) == 0) abort();
  const int length = (int)(strrchr(library.dli_fname, '/') - library.dli_fname);
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%.*s/%s", length, library.dli_fname, directory);
  setenv(variable, path, 1);
  return former;
}

static void restore(const char* variable, char* former) {
  if (former == NULL) {
    unsetenv(variable);
  } else {
    setenv(variable, former, 1);
  }
  free(former);
}

// The shell asks for C.UTF-8, which not every host has.
char* setlocale(int category, const char* locale) {
  char* (*set)(int, const char*) = NULL;
  *(void**)&set = dlsym(RTLD_NEXT, "setlocale");
  if (locale == NULL || strcmp(locale, "C.UTF-8") != 0) return set(category, locale);
  char* const former = point_to("LOCPATH", "locale");
  char* const name = set(category, locale);
  restore("LOCPATH", former);
  return name;
}

__attribute__((constructor)) static void isolate(void) {
  // These services are built into the C library.
  __nss_configure_lookup("hosts", "files dns");
  __nss_configure_lookup("passwd", "files");
  __nss_configure_lookup("group", "files");
  __nss_configure_lookup("services", "files");

  // The first converter makes the C library read its list of modules, once.
  char* const former = point_to("GCONV_PATH", "gconv");
  iconv_close(iconv_open("UTF-8", "ASCII"));
  restore("GCONV_PATH", former);

  // The host's openssl.cnf may name providers.
  if (getenv("OPENSSL_CONF") == NULL) OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, NULL);
}
