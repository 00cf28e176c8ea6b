/*
 * A load generator that costs little more than its system calls, for RESP servers and etcd.
 *
 *   load WORK PORT CLIENTS KEYS SECONDS RATE [DEPTH [SLOTS]]
 *
 * WORK   set       SET of a random key to 100 bytes
 *        waitaof   the same with WAITAOF 1 1 0 in the same packet
 *        etcd      the same as a gRPC Put, on one HTTP/2 connection per client
 *        cache     GET, and SET with a TTL of a minute to an hour, in equal parts
 *        get       GET of a random key
 *        reads     nine GETs to one SET
 *        large     SET of a random key to 8,192 bytes
 *        fill      SET of every key, pipelined; ignores CLIENTS, SECONDS and RATE
 *        fill-ttl  the same with such TTLs
 * RATE   0: each client waits for its reply. Otherwise requests per second on a fixed schedule,
 *        with latency counted from the scheduled time, so that a pause delays all that fall into it.
 * DEPTH  requests that a client sends at once, without a RATE; 1 by default
 * SLOTS  random keys are of the hash slots below this; 16384 by default
 *
 * Prints requests per second, the p99, p99.9, worst and median latency in milliseconds, the number of replies,
 * the p99 of the GETs and of the other requests, and the median of the latter.
 * Any error reply ends it with status 1.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <time.h>

enum { VALUE_BYTES = 100, KEY_BYTES = 16, MAX_REQUEST_BYTES = 512, FILL_BATCH = 500, MAX_DEPTH = 64, PATIENCE_S = 60 };
enum { LARGE_BYTES = 8192, SLOTS = 16384, BUCKET_BITS = 8, BUCKETS = 64 << BUCKET_BITS };
enum { DATA = 0, HEADERS = 1, RESET = 3, SETTINGS = 4, PING = 6, GOAWAY = 7, WINDOW_UPDATE = 8 };
enum { END_STREAM = 1, ACK = 1, END_HEADERS = 4, FRAME_HEADER_BYTES = 9 };

static const int64_t SECOND = 1000000000;
static const char *const WORK_NAMES[] = {"set", "waitaof", "etcd", "cache", "get", "reads", "large", "fill", "fill-ttl"};
static enum work { SET, WAITAOF, ETCD, CACHE, GET, READS, LARGE, FILL, FILL_TTL, WORKS } work;

static long *chosen; /* the keys that may be used; NULL for all */

struct client {
  int socket, index;
  int64_t sent, answered, sent_at;
  bool has_response; /* to the current gRPC call: a failed one has only trailers */
  size_t length;
  char input[16384];
};

static long clients, keys, rate, depth;
static char value[VALUE_BYTES + 1];
static int64_t started;
static struct latencies {
  int64_t count, histogram[BUCKETS];
} replies, lookups, writes;

static void fail(const char *what, const char *detail, size_t length) {
  fprintf(stderr, "load: %s%.*s\n", what, (int)length, detail);
  exit(1);
}

static void require(bool succeeded, const char *what) {
  if (!succeeded) {
    perror(what);
    exit(1);
  }
}

static int64_t now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

/* When the request with this number is to be sent. Client c sends those with number % clients == c. */
static int64_t due(int64_t number) { return started + (int64_t)((double)number * SECOND / rate); }

/* ---- latencies, to within 0.4% */

static void record(struct latencies *kind, int64_t nanos) {
  int shift = 63 - BUCKET_BITS - __builtin_clzll(nanos | 1 << BUCKET_BITS);
  kind->histogram[(shift << BUCKET_BITS) + (nanos >> shift)]++;
  kind->count++;
}

static double percentile_ms(const struct latencies *kind, double fraction) {
  int bucket = 0;
  for (int64_t seen = kind->histogram[0]; seen < fraction * kind->count;) seen += kind->histogram[++bucket];
  int shift = bucket < 1 << BUCKET_BITS ? 0 : (bucket >> BUCKET_BITS) - 1;
  return ((int64_t)(bucket - (shift << BUCKET_BITS)) << shift) / 1e6;
}

/* ---- requests */

static void send_all(struct client *client, const char *bytes, size_t length) {
  while (length > 0) {
    ssize_t count = send(client->socket, bytes, length, MSG_NOSIGNAL);
    require(count > 0, "load: send");
    bytes += count;
    length -= count;
  }
}

static char *put_resp(char *at, long key) {
  bool reads = work == GET || (work == CACHE && random() % 2) || (work == READS && random() % 10);
  if (reads) return at + sprintf(at, "*2\r\n$3\r\nGET\r\n$16\r\nkey:%012ld\r\n", key);
  if (work == LARGE) {
    at += sprintf(at, "*3\r\n$3\r\nSET\r\n$16\r\nkey:%012ld\r\n$%d\r\n", key, LARGE_BYTES);
    memset(at, 'x', LARGE_BYTES);
    return stpcpy(at + LARGE_BYTES, "\r\n");
  }
  bool expires = work == CACHE || work == FILL_TTL;
  at += sprintf(at, "*%d\r\n$3\r\nSET\r\n$16\r\nkey:%012ld\r\n$100\r\n%s\r\n", expires ? 5 : 3, key, value);
  if (expires) {
    long seconds = 60 + random() % 3540;
    at += sprintf(at, "$2\r\nEX\r\n$%d\r\n%ld\r\n", 2 + (seconds > 99) + (seconds > 999), seconds);
  }
  return work == WAITAOF ? stpcpy(at, "*4\r\n$7\r\nWAITAOF\r\n$1\r\n1\r\n$1\r\n1\r\n$1\r\n0\r\n") : at;
}

static char *put_frame(char *at, int type, int flags, uint32_t stream, const void *payload, size_t length) {
  uint32_t head[] = {htonl(length << 8 | type), htonl(stream)};
  at = mempcpy(at, &head[0], 4);
  *at++ = flags;
  return mempcpy(mempcpy(at, &head[1], 4), payload, length);
}

static char *put_grpc(char *at, long key, int64_t earlier_calls) {
  /* HPACK: POST and http, then four fields that the first call adds to the table and later ones refer to. */
  static const char first[] = "\x83\x86\x44\x14/etcdserverpb.KV/Put\x41\x09localhost\x5f\x10"
                              "application/grpc\x40\x02te\x08trailers";
  static const char later[] = "\x83\x86\xc1\xc0\xbf\xbe";
  uint32_t stream = 2 * earlier_calls + 1;
  const char *headers = earlier_calls ? later : first;
  at = put_frame(at, HEADERS, END_HEADERS, stream, headers, strlen(headers));
  /* gRPC's prefix, then a PutRequest: field 1 is the key and field 2 the value. */
  char message[MAX_REQUEST_BYTES] = {0, 0, 0, 0, 4 + KEY_BYTES + VALUE_BYTES};
  int length = 5 + sprintf(message + 5, "\x0a%ckey:%012ld\x12%c%s", KEY_BYTES, key, VALUE_BYTES, value);
  return put_frame(at, DATA, END_STREAM, stream, message, length);
}

static void send_request(struct client *client) {
  static char request[MAX_DEPTH * (MAX_REQUEST_BYTES + LARGE_BYTES)];
  char *end = request;
  for (int i = 0; i < depth; i++, client->sent++) {
    long key = chosen ? chosen[random() % keys] : random() % keys;
    end = work == ETCD ? put_grpc(end, key, client->sent) : put_resp(end, key);
  }
  client->sent_at = now();
  send_all(client, request, end - request);
}

/* ---- replies. A parser returns the bytes that it has used, or 0 if it needs more. */

static void completed(struct client *client, struct latencies *kind) {
  int64_t nanos = now() - (rate ? due(client->answered * clients + client->index) : client->sent_at);
  record(&replies, nanos);
  record(kind, nanos);
  client->answered++;
}

static size_t parse_resp(struct client *client, const char *at, size_t length) {
  const char *line_end = memchr(at, '\n', length);
  if (!line_end) return 0;
  size_t used = line_end + 1 - at;
  if (*at == '-') fail("the server replied ", at, used);
  if (*at == '$' && at[1] != '-') used += atol(at + 1) + 2;
  if (*at == '*') used += strlen(":1\r\n:1\r\n"); /* WAITAOF without a timeout returns only with its counts */
  if (used > length) return 0;
  if (work != WAITAOF || *at == '*') completed(client, *at == '$' ? &lookups : &writes);
  return used;
}

static size_t parse_frame(struct client *client, const char *at, size_t length) {
  if (length < FRAME_HEADER_BYTES) return 0;
  const unsigned char *head = (const unsigned char *)at;
  size_t payload = head[0] << 16 | head[1] << 8 | head[2];
  if (FRAME_HEADER_BYTES + payload > length) return 0;
  int type = head[3], flags = head[4];
  at += FRAME_HEADER_BYTES;
  if (type == RESET || type == GOAWAY) fail("etcd ended a call or the connection", "", 0);
  if ((type == SETTINGS || type == PING) && !(flags & ACK)) {
    char reply[FRAME_HEADER_BYTES + 8];
    send_all(client, reply, put_frame(reply, type, ACK, 0, at, type == PING ? 8 : 0) - reply);
  }
  client->has_response |= type == DATA;
  if (type == HEADERS && flags & END_STREAM) {
    if (!client->has_response) fail("etcd refused a Put", "", 0);
    client->has_response = false;
    completed(client, &writes);
  }
  return FRAME_HEADER_BYTES + payload;
}

static void receive(struct client *client) {
  ssize_t count = recv(client->socket, client->input + client->length, sizeof client->input - client->length, 0);
  if (count == 0) fail("the server closed a connection", "", 0);
  require(count > 0, "load: recv");
  char *at = client->input, *end = at + client->length + count;
  for (size_t used = 1; used > 0; at += used) used = (work == ETCD ? parse_frame : parse_resp)(client, at, end - at);
  client->length = end - at;
  memmove(client->input, at, client->length);
}

/* ---- runs */

static void dial(struct client *client, int port) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
  struct timeval patience = {PATIENCE_S, 0};
  int on = 1;
  client->socket = socket(AF_INET, SOCK_STREAM, 0);
  require(connect(client->socket, (struct sockaddr *)&address, sizeof address) == 0, "load: connect");
  setsockopt(client->socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  setsockopt(client->socket, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  setsockopt(client->socket, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
  if (work == ETCD) {
    char preface[MAX_REQUEST_BYTES], *at = stpcpy(preface, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    at = put_frame(at, SETTINGS, 0, 0, "", 0);
    send_all(client, preface, put_frame(at, WINDOW_UPDATE, 0, 0, "\x7f\x00\x00\x00", 4) - preface);
  }
}

static void fill(struct client *client) {
  static char batch[FILL_BATCH * MAX_REQUEST_BYTES];
  while (client->answered < keys) {
    if (client->sent < keys && client->sent - client->answered <= FILL_BATCH) {
      char *at = batch;
      for (int i = 0; i < FILL_BATCH && client->sent < keys; i++) at = put_resp(at, client->sent++);
      client->sent_at = now();
      send_all(client, batch, at - batch);
    } else {
      receive(client);
    }
  }
}

static void run(struct client *all, int epoll, int64_t end) {
  int64_t sent = 0;
  while (!rate && sent < clients) send_request(&all[sent++]);
  /* A closed loop does not wait for the last replies: without other writers, WAITAOF takes up to a second. */
  while (rate ? replies.count < sent || due(sent) < end : now() < end || replies.count == 0) {
    for (int64_t time = now(); rate && due(sent) <= time && due(sent) < end;) send_request(&all[sent++ % clients]);
    struct epoll_event events[256];
    bool more = rate && due(sent) < end;
    int count = epoll_wait(epoll, events, 256, more ? 0 : PATIENCE_S * 1000);
    if (count == 0 && !more) fail("the server does not reply", "", 0);
    int64_t idle = count == 0 ? due(sent) - now() : 0;
    if (idle > 0) ppoll(&(struct pollfd){epoll, POLLIN, 0}, 1, &(struct timespec){idle / SECOND, idle % SECOND}, NULL);
    for (int i = 0; i < count; i++) {
      struct client *client = events[i].data.ptr;
      receive(client);
      if (!rate && client->answered == client->sent) send_request(client);
    }
  }
}

static void choose_keys(int slots) {
  long count = 0;
  chosen = malloc(keys * sizeof *chosen);
  require(chosen != NULL, "load");
  for (long key = 0; key < keys; key++) {
    char name[MAX_REQUEST_BYTES];
    uint16_t crc = 0;
    sprintf(name, "key:%012ld", key);
    for (int i = 0; i < KEY_BYTES; i++) {
      crc ^= name[i] << 8;
      for (int bit = 0; bit < 8; bit++) crc = crc << 1 ^ (crc & 0x8000 ? 0x1021 : 0);
    }
    if (crc % SLOTS < slots) chosen[count++] = key;
  }
  if (count == 0) fail("no key is in these SLOTS", "", 0);
  keys = count;
}

int main(int count, char **arguments) {
  bool complete = count >= 7 && count <= 9;
  while (complete && work < WORKS && strcmp(arguments[1], WORK_NAMES[work]) != 0) work++;
  if (!complete || work == WORKS) fail("usage: load WORK PORT CLIENTS KEYS SECONDS RATE [DEPTH [SLOTS]]", "", 0);
  clients = work >= FILL ? 1 : atol(arguments[3]);
  keys = atol(arguments[4]);
  rate = work >= FILL ? 0 : atol(arguments[6]);
  if (clients < 1 || keys < 1 || rate < 0) fail("CLIENTS and KEYS must be positive, and RATE at least 0", "", 0);
  depth = count >= 8 ? atol(arguments[7]) : 1;
  if (depth < 1 || depth > (rate ? 1 : MAX_DEPTH)) fail("DEPTH must be 1 to 64, and 1 with a RATE", "", 0);
  if (rate && work == ETCD) fail("etcd takes no RATE: its calls may end out of order", "", 0);
  if (count == 9 && work < FILL && atoi(arguments[8]) < SLOTS) choose_keys(atoi(arguments[8]));
  memset(value, 'x', VALUE_BYTES);
  srandom(now());
  prctl(PR_SET_TIMERSLACK, 10000);
  struct client *all = calloc(clients, sizeof *all);
  int epoll = epoll_create1(0);
  require(all && epoll >= 0, "load");
  for (int i = 0; i < clients; i++) {
    all[i].index = i;
    dial(&all[i], atoi(arguments[2]));
    struct epoll_event event = {EPOLLIN, {.ptr = &all[i]}};
    require(epoll_ctl(epoll, EPOLL_CTL_ADD, all[i].socket, &event) == 0, "load: epoll");
  }
  started = now();
  if (work >= FILL) fill(all);
  else run(all, epoll, started + (int64_t)(atof(arguments[5]) * SECOND));
  printf("%f %f %f %f %f %ld %f %f %f\n", 1e9 * replies.count / (now() - started), percentile_ms(&replies, 0.99),
         percentile_ms(&replies, 0.999), percentile_ms(&replies, 1), percentile_ms(&replies, 0.5), (long)replies.count,
         percentile_ms(&lookups, 0.99), percentile_ms(&writes, 0.99), percentile_ms(&writes, 0.5));
}
