/* Preloaded into Redis while recording: the wall clock is the milliseconds in the file `clock`. */
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>

int gettimeofday(struct timeval *now, void *zone) {
  static const char *text;
  if (!text) text = mmap(NULL, 20, PROT_READ, MAP_SHARED, open("clock", O_RDONLY), 0);
  long long ms = atoll(text);
  now->tv_sec = ms / 1000;
  now->tv_usec = ms % 1000 * 1000;
  return 0;
}
