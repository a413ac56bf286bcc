// Preloaded into a node, this stands for a bug in SQLite: acosh() of certain numbers crashes or
// cannot be interrupted. Each call adds a byte to the file "calls" in the current directory.
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

static int recurse(const volatile char* outer) {
  volatile char frame[1024] = {outer[0]};
  return outer[0] == 0 ? recurse(frame) + frame[1] : 0;
}

double acosh(double number) {
  const int calls = open("calls", O_WRONLY | O_APPEND | O_CREAT, 0600);
  if (write(calls, ".", 1) != 1) abort();
  close(calls);
  if (number == 1) return recurse("");
  if (number == 2) abort();
  if (number == 3) raise(SIGKILL);
  // Computes until the file "go" exists.
  while (access("go", F_OK) != 0) {
  }
  return 0;
}
