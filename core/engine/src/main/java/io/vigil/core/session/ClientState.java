package io.vigil.core.session;

import io.vigil.core.base.ByteString;
import io.vigil.core.env.Connection;
import io.vigil.core.spec.Identity;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What commands have made of one client: whom it is known as, what it has set and queued, and what
 * it watches and subscribes to.
 *
 * <p>It is the base of a {@link Session} rather than a part of it, as there are thousands. What few
 * clients have is made on first use: an idle client costs little.
 */
public abstract class ClientState extends ClientMemory.Share {
  /** How the name of a connection of {@code vigil import} begins. */
  public static final ByteString IMPORT_NAME = ByteString.of("vigil-import-");

  private static final List<Watches.Watched> NONE_WATCHED = List.of();

  /** How Sentinels, stock ones too, name their connections. */
  static final Pattern SENTINEL_NAME = Pattern.compile("sentinel-[0-9a-f]{8}-(cmd|pubsub)");

  final Sessions sessions;

  private final long id;
  long createdMs;

  private Identity identity;
  private boolean authenticated;
  private ByteString name;
  private ByteString libraryName;
  private ByteString libraryVersion;

  private int database;
  private boolean monitor;
  private boolean sentinel;
  private boolean groupPeer;
  private boolean provedNode;
  private boolean sentReplicaOf;
  private boolean noEvict;
  private boolean noTouch;
  private boolean importSource;
  private boolean readOnly;
  private boolean collectsMetrics;
  boolean onReadPort;
  private boolean canBeRedirected;
  private boolean asking;
  private boolean clusterClient;

  private Transaction transaction;
  private boolean dirty;
  private List<Watches.Watched> watched = NONE_WATCHED;
  private Subscriptions subscriptions;
  private CacheMode cacheMode;
  private FieldSets fieldSets;

  ClientState(Sessions sessions, long id, long nowMs) {
    this.sessions = sessions;
    this.id = id;
    this.createdMs = nowMs;
    becomeDefault();
  }

  // ---- who it is

  public final long id() {
    return id;
  }

  /** Monotonic milliseconds at which the client connected. */
  public final long createdMs() {
    return createdMs;
  }

  /** The name given by CLIENT SETNAME or HELLO, or null. */
  public final ByteString name() {
    return name;
  }

  public final void name(ByteString value) {
    name = value;
    sentinel =
        value != null
            && SENTINEL_NAME
                .matcher(new String(value.array(), StandardCharsets.ISO_8859_1))
                .matches();
    if (isSentinel()) {
      sessions.reserve().sentinelSeen();
      connection().serveBetweenSlowCommands();
    }
  }

  /** True if the client says it is a Sentinel, and its user has a Sentinel's rights. */
  public final boolean isSentinel() {
    return sentinel && identity.mayActAsSentinel();
  }

  public abstract Connection connection();

  public final void markSentinel() {
    sentinel = true;
  }

  /** True for the connection on which another node of a self-managed group sends heartbeats. */
  public final boolean isGroupPeer() {
    return groupPeer;
  }

  /** True for any link on which a node of a self-managed group has logged in. */
  public final boolean isNodeLink() {
    return (provedNode || groupPeer) && identity.mayRun("psync");
  }

  public final void markProvedNode() {
    provedNode = true;
  }

  public final void markGroupPeer() {
    groupPeer = true;
  }

  /** True once it has sent REPLICAOF or SLAVEOF, and so knows what they were renamed to. */
  public final boolean hasSentReplicaOf() {
    return sentReplicaOf;
  }

  public final void markSentReplicaOf() {
    sentReplicaOf = true;
  }

  /** The client library in use, as CLIENT SETINFO told it, or null. */
  public final ByteString libraryName() {
    return libraryName;
  }

  public final void libraryName(ByteString value) {
    libraryName = value;
  }

  /** The version of {@link #libraryName}, or null. */
  public final ByteString libraryVersion() {
    return libraryVersion;
  }

  public final void libraryVersion(ByteString value) {
    libraryVersion = value;
  }

  /** Whom this client is known as. */
  public final Identity identity() {
    return identity;
  }

  /** The client has shown that it is {@code who}. */
  public final void authenticated(Identity who) {
    identity = who;
    authenticated = true;
  }

  /** The client is the default user, as when it connected. */
  public final void becomeDefault() {
    identity = sessions.defaultIdentity();
    authenticated = identity.hasNoPassword() && identity.isEnabled();
  }

  /** The client is nobody any more: as the default user it has to show who it is. */
  public final void disown() {
    identity = sessions.defaultIdentity();
    authenticated = false;
  }

  /** True unless the default user is open to all or this client has shown who it is. */
  public final boolean needsAuthentication() {
    Identity open = sessions.defaultIdentity();
    return !authenticated && !(open.hasNoPassword() && open.isEnabled());
  }

  // ---- what it has set

  public final int database() {
    return database;
  }

  public final void database(int index) {
    database = index;
  }

  public final boolean isMonitor() {
    return monitor;
  }

  public final void monitor(boolean value) {
    monitor = value;
  }

  public final boolean isNoEvict() {
    return noEvict;
  }

  public final void noEvict(boolean value) {
    noEvict = value;
  }

  /** True when keys do not count as used by what this client does with them. */
  public final boolean isNoTouch() {
    return noTouch;
  }

  public final void noTouch(boolean value) {
    noTouch = value;
  }

  /** True when this client brings data from another server, which says what has expired. */
  public final boolean isImportSource() {
    return importSource;
  }

  /** True for a connection of {@code vigil import}. */
  public final boolean isImportRun() {
    return importSource && name() != null && name().startsWith(IMPORT_NAME);
  }

  public final void importSource(boolean value) {
    importSource = value;
  }

  /** True when a replica shall send this client to the primary: CLIENT CAPA redirect. */
  public final boolean canBeRedirected() {
    return canBeRedirected;
  }

  public final void canBeRedirected(boolean value) {
    canBeRedirected = value;
  }

  /** READONLY: it reads from a replica rather than being sent on. */
  public final boolean isReadOnly() {
    return readOnly;
  }

  public final void readOnly(boolean value) {
    readOnly = value;
  }

  /** True once it has sent INFO ALL, as an agent does that monitors each node by itself. */
  public final boolean collectsMetrics() {
    return collectsMetrics;
  }

  public final void collectsMetrics(boolean value) {
    collectsMetrics = value;
  }

  /** Returns to the mode in which the connection began. */
  public final void resetReadOnly() {
    readOnly = onReadPort;
    collectsMetrics = false;
  }

  /** True if it has connected to the {@code vigil-group-read-port}. */
  public final boolean isOnReadPort() {
    return onReadPort;
  }

  /** True if it has connected to a {@code vigil-shards-cluster-port}. */
  public final boolean isClusterClient() {
    return clusterClient;
  }

  public final void clusterClient(boolean value) {
    clusterClient = value;
  }

  /** ASKING: its next command may use a slot whose keys are on their way here. */
  public final boolean isAsking() {
    return asking;
  }

  public final void asking(boolean value) {
    asking = value;
  }

  /** The rows of fields that it has named. */
  public final FieldSets fieldSets() {
    if (fieldSets == null) {
      fieldSets = new FieldSets();
    }
    return fieldSets;
  }

  public final boolean hasFieldSets() {
    return fieldSets != null && fieldSets.memoryBytes() > 0;
  }

  /** Forgets what {@link #fieldSets} has. */
  public final void forgetFieldSets() {
    fieldSets = null;
  }

  // ---- transactions

  public final boolean inTransaction() {
    return transaction != null;
  }

  /** What was queued since MULTI, or null outside a transaction. */
  public final Transaction transaction() {
    return transaction;
  }

  /** MULTI. */
  public final void beginTransaction() {
    transaction = new Transaction();
  }

  /** EXEC will abort; no effect outside a transaction. */
  public final void failTransaction() {
    if (transaction != null) {
      transaction.fail();
    }
  }

  /** Ends the transaction, keys watched included. */
  public final void endTransaction() {
    transaction = null;
    dirty = false;
    sessions.watches().unwatchAll(this);
  }

  /** True when a watched key was changed. */
  public final boolean isDirty() {
    return dirty;
  }

  /** A watched key was changed: EXEC will answer null. */
  public final void markDirty() {
    dirty = true;
  }

  /** UNWATCH. */
  public final void unwatch() {
    sessions.watches().unwatchAll(this);
    dirty = false;
  }

  public final boolean isWatching() {
    return !watched.isEmpty();
  }

  final List<Watches.Watched> watched() {
    if (watched == NONE_WATCHED) {
      watched = new ArrayList<>(2);
    }
    return watched;
  }

  // ---- what it is told of

  /** What the client wants to hear of its copies of values; null as long as nothing. */
  public final CacheMode cacheMode() {
    return cacheMode;
  }

  public final void cacheMode(CacheMode value) {
    cacheMode = value;
  }

  /** True while the client has any subscription. */
  public final boolean isSubscribed() {
    return subscriptions != null && !subscriptions.isEmpty();
  }

  public final Subscriptions subscriptions() {
    if (subscriptions == null) {
      subscriptions = new Subscriptions();
    }
    return subscriptions;
  }

  /**
   * {@code count} of one kind of subscription, without making the sets: 0 channels, 1 patterns, 2
   * shard channels.
   */
  public final int subscriptionCount(int kind) {
    if (subscriptions == null) {
      return 0;
    }
    return switch (kind) {
      case 0 -> subscriptions.channels().size();
      case 1 -> subscriptions.patterns().size();
      default -> subscriptions.shardChannels().size();
    };
  }

  /** Bytes of memory that what it has set and queued, watches and subscribes to takes. */
  final long stateBytes() {
    long bytes = Watches.memoryBytes(watched);
    if (transaction != null) {
      bytes += transaction.argumentBytes();
    }
    if (subscriptions != null) {
      bytes += subscriptions.memoryBytes();
    }
    if (cacheMode != null) {
      bytes += cacheMode.memoryBytes();
    }
    if (fieldSets != null) {
      bytes += fieldSets.memoryBytes();
    }
    return bytes;
  }
}
