package io.vigil.core.relay;

import io.vigil.core.base.ByteString;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.session.CacheMode;
import io.vigil.core.session.ClientOutput.ReplyMode;
import io.vigil.core.session.Session;
import io.vigil.core.session.SubscriptionLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/**
 * What a client's commands have set on its connection, as a value that can move between nodes. The
 * commands of an open transaction are not part of it: they stay in the input.
 *
 * @param user null until the client has authenticated
 * @param subscriptions null for none
 * @param redirectId the client that receives its invalidations, or 0
 */
public record ConnectionState(
    String user,
    int database,
    int flags,
    ByteString name,
    ByteString libraryName,
    ByteString libraryVersion,
    SubscriptionLog subscriptions,
    long redirectId,
    List<ByteString> prefixes) {

  public static final int RESP3 = 1;
  public static final int NO_EVICT = 1 << 1;
  public static final int NO_TOUCH = 1 << 2;
  public static final int IMPORT_SOURCE = 1 << 3;
  public static final int REDIRECTS = 1 << 4;
  public static final int REPLY_OFF = 1 << 5;
  public static final int REPLY_SKIP = 1 << 6;
  public static final int MONITOR = 1 << 7;
  public static final int WATCHING = 1 << 8;
  public static final int IN_TRANSACTION = 1 << 9;
  public static final int TRANSACTION_FAILED = 1 << 10;
  public static final int TRACKING = 1 << 11;
  public static final int BROADCAST = 1 << 12;
  public static final int OPT_IN = 1 << 13;
  public static final int OPT_OUT = 1 << 14;
  public static final int NO_LOOP = 1 << 15;
  public static final int CACHING_CHOSEN = 1 << 16;

  /** The connection has more state than this value holds, and so cannot be continued elsewhere. */
  public static final int INCOMPLETE = 1 << 17;

  public static final int CLUSTER_CLIENT = 1 << 18;

  public static final int SILENT = REPLY_OFF | REPLY_SKIP;
  public static final ConnectionState INITIAL =
      new ConnectionState(null, 0, 0, null, null, null, null, 0, List.of());

  static final int MAX_BYTES = 8 << 20;

  private static final int ON_PRIMARY =
      SILENT | MONITOR | WATCHING | IN_TRANSACTION | TRACKING | INCOMPLETE;
  private static final int PREFIX_BYTES = 64;

  public boolean has(int anyOf) {
    return (flags & anyOf) != 0;
  }

  /** True if a primary need not keep anything for this connection between its commands. */
  public boolean isPlain() {
    return !has(ON_PRIMARY) && subscriptions == null;
  }

  public ReplyMode replyMode() {
    return has(REPLY_OFF) ? ReplyMode.OFF : has(REPLY_SKIP) ? ReplyMode.SKIP_NEXT : ReplyMode.ON;
  }

  public long heapBytes() {
    return (subscriptions == null ? 0 : subscriptions.heapBytes())
        + (long) PREFIX_BYTES * prefixes.size();
  }

  /** Of its user and its names, which {@link #heapBytes} leaves to the session. */
  public long nameBytes() {
    long bytes = user == null ? 0 : user.length();
    return bytes + length(name) + length(libraryName) + length(libraryVersion);
  }

  private static int length(ByteString text) {
    return text == null ? 0 : text.length();
  }

  /** The state of {@code session}: this very object if nothing differs. */
  public ConnectionState updatedFrom(Session session) {
    String nowUser = session.needsAuthentication() ? null : session.identity().name();
    int nowFlags = flagsOf(session);
    CacheMode cache = session.cacheMode();
    long nowRedirect = cache == null ? 0 : cache.redirectId();
    SubscriptionLog log = session.isSubscribed() ? session.subscriptions().log() : null;
    boolean samePrefixes = cache == null ? prefixes.isEmpty() : hasPrefixes(cache.prefixes());
    if (flags == nowFlags
        && database == session.database()
        && subscriptions == log
        && redirectId == nowRedirect
        && samePrefixes
        && Objects.equals(user, nowUser)
        && Objects.equals(name, session.name())
        && Objects.equals(libraryName, session.libraryName())
        && Objects.equals(libraryVersion, session.libraryVersion())) {
      return this;
    }
    return new ConnectionState(
        nowUser,
        session.database(),
        nowFlags,
        session.name(),
        session.libraryName(),
        session.libraryVersion(),
        log,
        nowRedirect,
        cache == null ? List.of() : List.copyOf(cache.prefixes()));
  }

  private boolean hasPrefixes(Collection<ByteString> others) {
    if (others.size() != prefixes.size()) {
      return false;
    }
    Iterator<ByteString> own = prefixes.iterator();
    return others.isEmpty() || others.stream().allMatch(each -> each.equals(own.next()));
  }

  private static int flagsOf(Session session) {
    ReplyMode mode = session.output().replyMode();
    int flags =
        flag(RESP3, session.protocol() == 3)
            | flag(NO_EVICT, session.isNoEvict())
            | flag(NO_TOUCH, session.isNoTouch())
            | flag(IMPORT_SOURCE, session.isImportSource())
            | flag(REDIRECTS, session.canBeRedirected())
            | flag(CLUSTER_CLIENT, session.isClusterClient())
            | flag(mode == ReplyMode.OFF ? REPLY_OFF : REPLY_SKIP, mode != ReplyMode.ON)
            | flag(MONITOR, session.isMonitor())
            | flag(WATCHING, session.isWatching() || session.isDirty())
            | flag(INCOMPLETE, session.hasFieldSets() || session.input().hasDialog());
    if (session.inTransaction()) {
      flags |= IN_TRANSACTION | flag(TRANSACTION_FAILED, session.transaction().failed());
    }
    CacheMode cache = session.cacheMode();
    return cache == null
        ? flags
        : flags
            | TRACKING
            | flag(BROADCAST, cache.isBroadcast())
            | flag(OPT_IN, cache.isOptIn())
            | flag(OPT_OUT, cache.isOptOut())
            | flag(NO_LOOP, cache.isNoLoop())
            | flag(CACHING_CHOSEN, cache.isChosen());
  }

  private static int flag(int flag, boolean set) {
    return set ? flag : 0;
  }

  /** Gives {@code session} the plain settings, which need no more than the session itself. */
  public void applySettings(Session session) {
    session.database(database);
    session.protocol(has(RESP3) ? 3 : 2);
    session.name(name);
    session.libraryName(libraryName);
    session.libraryVersion(libraryVersion);
    session.noEvict(has(NO_EVICT));
    session.noTouch(has(NO_TOUCH));
    session.importSource(has(IMPORT_SOURCE));
    session.canBeRedirected(has(REDIRECTS));
    session.clusterClient(has(CLUSTER_CLIENT));
  }

  /** {@code known} is a state that the receiver has, or null. */
  public byte[] encode(ConnectionState known) {
    ByteQueue out = new ByteQueue();
    out.text(user).number(database).number(flags);
    out.bytes(bytesOf(name)).bytes(bytesOf(libraryName)).bytes(bytesOf(libraryVersion));
    out.number(redirectId).number(prefixes.size());
    prefixes.forEach(prefix -> out.bytes(prefix.array()));
    SubscriptionLog base = known == null ? null : known.subscriptions;
    List<SubscriptionLog> changes = SubscriptionLog.since(subscriptions, base);
    boolean extendsBase =
        base != null && (changes.isEmpty() ? subscriptions : changes.get(0).previous()) == base;
    out.number(extendsBase ? 1 : 0);
    for (SubscriptionLog change : changes) {
      out.number(change.kind()).number(change.isAdded() ? 1 : 0).bytes(change.name().array());
    }
    return out.size() <= MAX_BYTES ? out.copy() : incomplete(user, database, flags).encode(null);
  }

  private static ConnectionState incomplete(String user, int database, int flags) {
    return new ConnectionState(
        user, database, flags | INCOMPLETE, null, null, null, null, 0, List.of());
  }

  private static byte[] bytesOf(ByteString text) {
    return text == null ? null : text.array();
  }

  /** {@code known} is the state that was last decoded for this connection, or null. */
  public static ConnectionState decode(byte[] bytes, ConnectionState known) throws Malformed {
    return decode(bytes, known, Long.MAX_VALUE);
  }

  /** The same, but {@link #INCOMPLETE} if its prefixes or subscriptions take more heap. */
  static ConnectionState decode(byte[] bytes, ConnectionState known, long maxHeapBytes)
      throws Malformed {
    Fields in = Fields.of(bytes);
    String user = in.textOrNull();
    int database = in.below(Integer.MAX_VALUE);
    int flags = in.below(Integer.MAX_VALUE);
    ByteString name = label(in);
    ByteString libraryName = label(in);
    ByteString libraryVersion = label(in);
    long redirectId = in.number();
    List<ByteString> prefixes = new ArrayList<>();
    long prefixCount = in.number();
    if (prefixCount > maxHeapBytes / PREFIX_BYTES) {
      return incomplete(user, database, flags);
    }
    for (long left = prefixCount; left > 0; left--) {
      prefixes.add(ByteString.wrap(in.bytes()));
    }
    boolean extendsBase = in.flag() && known != null;
    SubscriptionLog log = extendsBase ? known.subscriptions : null;
    if (extendsBase && log == null) {
      flags |= INCOMPLETE; // The earlier ones were too many to send.
    }
    while (in.remaining() > 0) {
      int kind = in.below(SubscriptionLog.KINDS);
      log = new SubscriptionLog(log, kind, in.flag(), ByteString.wrap(in.bytes()));
      if (log.heapBytes() > maxHeapBytes) {
        return incomplete(user, database, flags);
      }
    }
    return new ConnectionState(
        user, database, flags, name, libraryName, libraryVersion, log, redirectId, prefixes);
  }

  private static ByteString label(Fields in) throws Malformed {
    byte[] bytes = in.bytesOrNull();
    for (int i = 0; bytes != null && i < bytes.length; i++) {
      if (bytes[i] < '!' || bytes[i] > '~') {
        throw new Malformed("a name has special characters");
      }
    }
    return bytes == null ? null : ByteString.wrap(bytes);
  }
}
