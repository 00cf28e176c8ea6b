// Preloaded by ./run. It hides Linux's own file systems from Java's file APIs, shells and Python.
// fopen and opendir still see them: the JDK uses those for services that it also has on a Mac.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <string.h>
#include <sys/utsname.h>

static int is_hidden(const char *path) {
  // On a Mac too, the JDK finds a process's executable, and ps works.
  if (!path || strstr(path, "/exe") || !strcmp(program_invocation_short_name, "ps")) {
    return 0;
  }
  return !strncmp(path, "/proc/", 6) || !strncmp(path, "/sys/", 5) || !strncmp(path, "/dev/shm", 8);
}

// Each function takes at most five arguments, all in registers.
#define HIDE(function, path)                                                                       \
  long function(long first, long second, long third, long fourth, long fifth) {                    \
    static long (*real)(long, long, long, long, long);                                             \
    if (is_hidden((const char *)path)) {                                                           \
      errno = ENOENT;                                                                              \
      return -1;                                                                                   \
    }                                                                                              \
    if (!real) {                                                                                   \
      real = dlsym(RTLD_NEXT, #function);                                                          \
    }                                                                                              \
    return real(first, second, third, fourth, fifth);                                              \
  }

HIDE(open, first)
HIDE(open64, first)
HIDE(access, first)
HIDE(readlink, first)
HIDE(openat, second)
HIDE(openat64, second)
HIDE(faccessat, second)
HIDE(statx, second)

// Java's os.name.
int uname(struct utsname *name) {
  int (*real)(struct utsname *) = dlsym(RTLD_NEXT, "uname");
  int result = real(name);
  strcpy(name->sysname, "Mac OS X");
  return result;
}
