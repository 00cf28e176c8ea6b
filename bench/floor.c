/*
 * The least that three nodes can do for load.c's "reads" if a majority must fsync each SET: no keyspace, parser or election.
 *
 *   floor PORT PRIMARY_PORT FILE
 *
 * The replicas have the two ports after the primary's. The primary fsyncs on a second thread, and a replica on its only one.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

enum { RECORD_BYTES = 170, MAX_HELD = 1 << 16, MAX_DESCRIPTORS = 1024, REPLICAS = 2, MAJORITY = 2 };

static char records[MAX_HELD * RECORD_BYTES], value[] = "$100\r\n" "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
                                                        "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\r\n";
static int file, sync_wanted, sync_done;
static _Atomic long written, synced; /* in records */

/* Replies that wait, in order: each until a majority has so many records. A GET waits only behind its client's SET. */
static struct held {
  int client;
  bool is_set;
  long records;
} held[MAX_HELD];
static long first_held, end_held, held_of[MAX_DESCRIPTORS];

static void require(bool succeeded, const char *what) {
  if (!succeeded) {
    perror(what);
    exit(1);
  }
}

static void put(int descriptor, const void *bytes, long length) { require(write(descriptor, bytes, length) == length, "floor: write"); }

static struct sockaddr_in address(int port) {
  return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

static int without_delay(int socket) {
  require(socket >= 0 && socket < MAX_DESCRIPTORS, "floor: socket");
  setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  return socket;
}

static int watch(int epoll, int descriptor) {
  require(epoll_ctl(epoll, EPOLL_CTL_ADD, descriptor, &(struct epoll_event){EPOLLIN, {.fd = descriptor}}) == 0, "floor: epoll");
  return descriptor;
}

static int dial(int port) {
  struct sockaddr_in to = address(port);
  for (int link; true; close(link), usleep(50000)) {
    link = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(link, (struct sockaddr *)&to, sizeof to) == 0) return without_delay(link);
  }
}

static void store(long bytes) {
  put(file, records, bytes);
  require(fdatasync(file) == 0, "floor: fsync");
}

static void *sync_file(void *unused) {
  for (eventfd_t count; eventfd_read(sync_wanted, &count) == 0;) {
    long target = written;
    if (target == synced) continue;
    store((target - synced) * RECORD_BYTES);
    synced = target;
    eventfd_write(sync_done, 1);
  }
  return unused;
}

static void replica(int link) {
  for (long total = 0, length; (length = read(link, records, sizeof records)) > 0;) {
    store(length);
    total += length;
    put(link, &(long){total / RECORD_BYTES}, sizeof(long));
  }
}

/* The client may have left, which is no error. */
static void reply(int client, bool is_set) { send(client, is_set ? "+OK\r\n" : value, is_set ? 5 : sizeof value - 1, MSG_NOSIGNAL); }

/* In these requests, only "GET" has a G and only "SET" an S. */
static void serve(int client, const char *input, long length) {
  for (const char *at = input; at < input + length; at++) {
    if (*at == 'G' && held_of[client] == 0) {
      reply(client, false);
    } else if (*at == 'G' || *at == 'S') {
      require(end_held - first_held < MAX_HELD, "floor: too many requests wait");
      written += *at == 'S';
      held[end_held++ % MAX_HELD] = (struct held){client, *at == 'S', written};
      held_of[client]++;
    }
  }
}

static void release(const long *acknowledged) {
  for (; first_held < end_held; first_held++) {
    struct held next = held[first_held % MAX_HELD];
    if ((synced >= next.records) + (acknowledged[0] >= next.records) + (acknowledged[1] >= next.records) < MAJORITY) return;
    reply(next.client, next.is_set);
    held_of[next.client]--;
  }
}

static void primary(int listener, int port) {
  int epoll = epoll_create1(0), links[REPLICAS];
  long sent = 0, acknowledged[REPLICAS] = {0};
  for (int i = 0; i < REPLICAS; i++) links[i] = watch(epoll, dial(port + 1 + i));
  sync_wanted = eventfd(0, 0);
  sync_done = watch(epoll, eventfd(0, 0));
  watch(epoll, listener);
  require(pthread_create(&(pthread_t){0}, NULL, sync_file, NULL) == 0, "floor: thread");
  for (struct epoll_event events[64]; true; release(acknowledged)) {
    for (int i = 0, count = epoll_wait(epoll, events, 64, -1); i < count; i++) {
      char input[4096];
      int ready = events[i].data.fd;
      long length = ready == listener ? 0 : read(ready, input, sizeof input);
      if (ready == listener) watch(epoll, without_delay(accept(listener, NULL, NULL)));
      else if (length <= 0) close(ready);
      else if (ready == links[0] || ready == links[1]) memcpy(&acknowledged[ready == links[1]], input + length - sizeof(long), sizeof(long));
      else if (ready != sync_done) serve(ready, input, length);
    }
    if (sent < written) {
      for (int i = 0; i < REPLICAS; i++) put(links[i], records, (written - sent) * RECORD_BYTES);
      sent = written;
      eventfd_write(sync_wanted, 1);
    }
  }
}

int main(int count, char **arguments) {
  if (count != 4) {
    fputs("usage: floor PORT PRIMARY_PORT FILE\n", stderr);
    return 1;
  }
  int port = atoi(arguments[1]), listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in at = address(port);
  file = open(arguments[3], O_CREAT | O_WRONLY | O_APPEND, 0600);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  require(file >= 0 && bind(listener, (struct sockaddr *)&at, sizeof at) == 0 && listen(listener, 128) == 0, "floor");
  if (port == atoi(arguments[2])) primary(listener, port);
  else replica(without_delay(accept(listener, NULL, NULL)));
}
