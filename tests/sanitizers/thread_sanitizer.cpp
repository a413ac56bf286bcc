// What quorate-fuse needs under ThreadSanitizer only.
#include <pthread.h>

// A process whose environment lacks the options of plugin.py has no file for its report. It must
// then fail, as it does with the other sanitizers.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming): TSan calls it.
extern "C" const char* __tsan_default_options() {
  return "halt_on_error=1";
}

// After an unmount, libfuse cancels its threads. TSan does not see the locks of a thread that is
// cancelled within read() or poll(), and reports races in its destructors. The threads also end
// without this call, since their next read fails.
extern "C" int pthread_cancel(pthread_t) {
  return 0;
}
