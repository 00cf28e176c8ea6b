package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.relay.CachedRead;
import io.vigil.core.relay.Frame;
import io.vigil.core.resp.ReplyScanner;
import io.vigil.core.session.Session;

/**
 * Sends a proxy the copy of a reply that it has asked for. The copy leaves at once, so it precedes
 * every invalidation of it. That is safe because only a visible value is offered.
 */
record CacheFills(Forwarding node, Keyspace keyspace) {
  /** A proxy uses four fifths of a lifetime, to allow for the drift of the clocks. */
  private static final long MAX_LIFETIME_MS = CachedRead.MAX_AGE_MS * 5 / 4;

  /** The command has just written its reply from {@code replyStart} on. */
  void offer(CacheHolder holder, RelayedConnection from, Arguments command, long replyStart) {
    Session session = from.session;
    CachedRead read = CachedRead.of(command, holder.prefixes);
    if (read == null || session.isBlocked() || session.isClosing() || session.inTransaction()) {
      return;
    }
    boolean wanted = false;
    for (int key = 1; key <= read.keyCount(command); key++) {
      wanted |= holder.takeWish(command.copy(key));
    }
    boolean offered =
        wanted
            && session.lastCommand().fullName().equalsIgnoreCase(read.name()) // See rename-command.
            && node.caches.mayOffer(holder, session.lastCommand(), command);
    byte[] reply = offered ? replyOf(from, replyStart) : null;
    if (reply == null) {
      return;
    }
    ByteString scope =
        CachedRead.scope(session.identity().name(), session.database(), session.protocol() == 3);
    ReplyScanner scanner = new ReplyScanner();
    int at = read == CachedRead.MGET ? ("*" + read.keyCount(command) + "\r\n").length() : 0;
    for (int key = 1; key <= read.keyCount(command) && holder.link.hasRoom(); key++) {
      int start = at;
      at = scanner.scan(reply, at, reply.length);
      byte[] name = command.copy(key);
      if (!node.services.tracking().hasRoomForCache(holder.id, name)) {
        break;
      }
      long lifetimeMs = lifetimeMs(keyspace.database(session.database()), name);
      node.caches.remember(holder, name, lifetimeMs);
      holder
          .link
          .begin()
          .number(from.number)
          .number(holder.wantedAt)
          .number(lifetimeMs)
          .bytes(scope.array())
          .bytes(read.id(scope, command, key).array())
          .bytes(name)
          .number(at - start + 1L);
      holder.link.send(Frame.CACHE_FILL, at - start);
      holder.link.output().write(reply, start, at - start);
    }
    node.services.tracking().limit();
  }

  /** Counts a proxy's hits of a key as reads, so that eviction spares it. */
  void countUse(CacheHolder holder, long database, byte[] key, int hits) {
    if (database < keyspace.databaseCount()
        && node.services.tracking().isCachedBy(holder.id, key)) {
      keyspace.database((int) database).usage().countCachedReads(key, hits);
    }
  }

  /** Null for an error, and where pushes may be mixed in. */
  private static byte[] replyOf(RelayedConnection from, long start) {
    OutputBuffer output = from.output();
    Session session = from.session;
    long length = output.writtenBytes() - start;
    if (length <= 0
        || length > CachedRead.MAX_BYTES
        || output.isOverflown()
        || session.isSubscribed()
        || session.isMonitor()
        || session.isImportSource()
        || session.cacheMode() != null) {
      return null;
    }
    byte[] reply = new byte[(int) length];
    output.peek(start - output.consumedBytes(), reply, 0, reply.length);
    return reply[0] == '-' || reply[0] == '>' ? null : reply;
  }

  private long lifetimeMs(Database database, byte[] key) {
    long record = database.peekStored(key, 0, key.length);
    long deadlineMs = record == 0 ? Long.MAX_VALUE : database.expiry().earliestDeadlineMs(record);
    return Arithmetic.clamp(
        deadlineMs - node.caches.wallMs() - NearCaches.CLOCK_STEP_MS, 0L, MAX_LIFETIME_MS);
  }
}
