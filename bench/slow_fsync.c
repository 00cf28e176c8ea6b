/*
 * For LD_PRELOAD: while the file that SLOW_FSYNC_SWITCH names exists, each fsync takes DELAY_US longer, as on a network disk.
 * The switch lets one process, with the same compiled code, be measured both ways.
 */
#define _GNU_SOURCE
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

#ifndef DELAY_US
#define DELAY_US 5000
#endif

static int delayed(long call, int descriptor) {
  const char *path = getenv("SLOW_FSYNC_SWITCH");
  if (path && access(path, F_OK) == 0) usleep(DELAY_US);
  return syscall(call, descriptor);
}

int fsync(int descriptor) { return delayed(SYS_fsync, descriptor); }

int fdatasync(int descriptor) { return delayed(SYS_fdatasync, descriptor); }
