package io.vigil.core.session;

import io.vigil.core.base.ByteString;

/**
 * The line that CLIENT LIST, CLIENT INFO and the log show of a client; fields and order of Redis
 * 7.2.
 */
public final class ClientLine {
  /** All letters of {@link #flags}. */
  public static final String FLAG_LETTERS = "OSMPxbtRBdcAUreTIN";

  private ClientLine() {}

  /** The line, without a line end; {@code nowMs} is monotonic. */
  public static String of(Session session, long nowMs) {
    Peer peer = session.peer();
    long queued = session.inTransaction() ? session.transaction().argumentBytes() : 0;
    int queryBytes = session.parser().queryBytes();
    long awaitedBytes = session.parser().awaitedBytes();
    long queryFree = session.input().inputBytes(nowMs) - queryBytes + awaitedBytes;
    long output = session.connection().written().heldBytes();
    int blocks = session.connection().written().blockCount();
    long peerBytes = peer == null ? 0 : peer.heldBytes();
    return "id="
        + session.id()
        + " addr="
        + Sessions.shownAddress(session.connection())
        + " laddr="
        + session.connection().localAddress()
        + " fd="
        + session.connection().descriptor()
        + " name="
        + orNothing(session.name())
        + " age="
        + (nowMs - session.createdMs()) / 1000
        + " idle="
        + (nowMs - session.lastInteractionMs()) / 1000
        + " flags="
        + flags(session)
        + " db="
        + session.database()
        + " sub="
        + session.subscriptionCount(0)
        + " psub="
        + session.subscriptionCount(1)
        + " ssub="
        + session.subscriptionCount(2)
        + " multi="
        + (session.inTransaction() ? session.transaction().commands().size() : -1)
        + " qbuf="
        + queryBytes
        + " qbuf-free="
        + queryFree
        + " argv-mem="
        + session.input().argumentBytes()
        + " multi-mem="
        + queued
        + " rbs="
        + 0
        + " rbp=0 obl=0 oll="
        + (blocks + (peer == null ? 0 : peer.heldBlocks()))
        + " omem="
        + (output + peerBytes)
        + " tot-mem="
        + (ClientMemory.heldBytes(session) + awaitedBytes + peerBytes)
        + " events="
        + (output > 0 ? "rw" : "r")
        + " cmd="
        + (session.lastCommand() == null ? "NULL" : session.lastCommand().fullName())
        + " user="
        + (session.isPrimary() ? "(superuser)" : session.identity().name())
        + " redir="
        + (session.cacheMode() == null ? -1 : session.cacheMode().redirectId())
        + " resp="
        + session.protocol()
        + " lib-name="
        + orNothing(session.libraryName())
        + " lib-ver="
        + orNothing(session.libraryVersion())
        + newerFields(session);
  }

  /** Last in the line, since programs may read the older fields by position. */
  private static String newerFields(Session session) {
    return " watch="
        + (session.isWatching() ? session.watched().size() : 0)
        + " capa="
        + (session.canBeRedirected() ? "r" : "")
        + totals(session);
  }

  /** A lane has seen only a part of its client's commands. */
  private static String totals(Session session) {
    Session whole = session.client == null ? session : session.client;
    int unfinished = whole != session && session.input().argumentBytes() > 0 ? 1 : 0;
    return " tot-net-in="
        + whole.input().receivedBytes
        + " tot-net-out="
        + whole.connection().written().consumedBytes()
        + " tot-cmds="
        + Math.max(0, whole.input().commandCount - unfinished);
  }

  private static String orNothing(ByteString label) {
    return label == null ? "" : label.toString();
  }

  /** What a client is and does, a letter each; {@code N} for nothing special. */
  public static String flags(Session session) {
    StringBuilder flags = new StringBuilder(8);
    if (session.isMonitor()) {
      flags.append('O');
    } else if (session.type() == ClientType.REPLICA) {
      flags.append('S');
    }
    append(flags, session.isPrimary(), 'M');
    append(flags, session.isSubscribed(), 'P');
    append(flags, session.inTransaction(), 'x');
    append(flags, session.isBlocked(), 'b');
    CacheMode mode = session.cacheMode();
    append(flags, mode != null, 't');
    append(flags, mode != null && mode.isRedirectBroken(), 'R');
    append(flags, mode != null && mode.isBroadcast(), 'B');
    append(flags, session.isDirty(), 'd');
    append(flags, session.isClosingAfterReply(), 'c');
    append(flags, session.isClosing(), 'A');
    append(flags, session.connection().isUnixSocket(), 'U');
    append(flags, session.isReadOnly(), 'r');
    append(flags, session.isNoEvict(), 'e');
    append(flags, session.isNoTouch(), 'T');
    append(flags, session.isImportSource(), 'I');
    return flags.isEmpty() ? "N" : flags.toString();
  }

  private static void append(StringBuilder flags, boolean condition, char letter) {
    if (condition) {
      flags.append(letter);
    }
  }
}
