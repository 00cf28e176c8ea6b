package io.vigil.core.spec;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Where a command runs: on which shards (ADR 32), and on which node of a group (ADR 16). Replicas,
 * proxies, routers and shards all read this one declaration.
 */
public final class Routing {
  /** Runs on the primary that owns its keys, which must share a slot. */
  public static final Routing ONE_SLOT = of(Kind.KEYED);

  /** Concerns what the first group keeps for all shards. */
  public static final Routing FIRST_GROUP = of(Kind.FIRST);

  /** Changes users, scripts, functions or settings. */
  public static final Routing SHARED_STATE = of(Kind.SHARED).withEffect(Effect.RECORDED);

  /** Finds its keys in an index, so it needs a database that is not spread. */
  public static final Routing QUERY = FIRST_GROUP.spanningSlotsIf(arguments -> true);

  /** Concerns only the node that receives it. */
  public static final Routing THIS_NODE = of(Kind.NODE).on(Node.RECEIVER);

  /** The same, and a proxy must not repeat it on the next primary. */
  public static final Routing THIS_NODE_ONCE = THIS_NODE.withEffect(Effect.UNRECORDED);

  /** Reports on the commands that have run, so it goes where they do. */
  public static final Routing DIAGNOSTIC = of(Kind.DIAGNOSTIC).on(Node.BY_VIEW);

  /** Reads what all shards share. */
  public static final Routing OWN_SHARD = of(Kind.NODE).on(Node.PRIMARY_IF_ANY);

  /** Changes the connection's state. */
  public static final Routing CONNECTION = of(Kind.STATE).on(Node.PRIMARY_IF_ANY);

  /** Makes the connection a replication link. */
  public static final Routing LINK = of(Kind.LINK).on(Node.RECEIVER_ONLY);

  /** Which shards get the command, and how their replies become one. */
  public enum Kind {
    /** Goes to the owner of its first key's slot. */
    KEYED(Order.SLOT),
    EVAL(Order.SLOT),
    BLOCKING(Order.LANE),
    MGET(Order.SLOT),
    MSET(Order.SLOT),
    /** DEL, UNLINK, EXISTS and TOUCH. */
    COUNTING(Order.SLOT),
    SCAN(Order.LANE),
    KEYS(Order.ALONE),
    DBSIZE(Order.ALONE),
    RANDOMKEY(Order.ALONE),
    FLUSHDB(Order.ALONE),
    FLUSHALL(Order.ALONE),
    /** Goes to the first group. */
    FIRST(Order.LANE),
    /** Changes users, scripts, functions or settings. */
    SHARED(Order.ALONE),
    /** Concerns this node; a proxy sends it to the first group. */
    NODE(Order.LANE),
    /** Any shard can answer it. */
    ANY(Order.SLOT),
    WAIT(Order.ALONE),
    /** CLIENT UNBLOCK, SCRIPT KILL and FUNCTION KILL, whose subject may be on any shard. */
    INTERRUPT(Order.ALONE),
    /** SLOWLOG, COMMANDLOG and HOTKEYS, which cover the shards that have a primary. */
    DIAGNOSTIC(Order.ALONE),
    MULTI(Order.SLOT),
    EXEC(Order.SLOT),
    DISCARD(Order.SLOT),
    /** An earlier EXEC that a move sends to the same lane would end the watch. */
    WATCH(Order.ALONE),
    UNWATCH(Order.SLOT),
    CACHING(Order.SLOT),
    SCRIPT_DEBUG(Order.SLOT),
    /** Changes the connection's state. */
    STATE(Order.STATE),
    LOGIN(Order.STATE),
    TRACKING(Order.STATE),
    CLIENT_ID(Order.STATE),
    RESET(Order.STATE),
    REPLY(Order.STATE),
    SUBSCRIPTION(Order.STATE),
    MONITOR(Order.STATE),
    QUIT(Order.STATE),
    /** Shows that the connection is no client. */
    LINK(Order.STATE);

    /** What may be unanswered along with a command. */
    public enum Order {
      /** Anything, because the commands for one slot share a lane. */
      SLOT,
      /** Only commands in its own lane. */
      LANE,
      /** Nothing. */
      ALONE,
      /** Nothing, and the next command is not even read, unless both are a subscriber's. */
      STATE
    }

    public final Order order;

    Kind(Order order) {
      this.order = order;
    }

    /** True if its keys may be on several shards, each of which gets a part. */
    public boolean splitsByKey() {
      return this == MGET || this == MSET || this == COUNTING;
    }

    /** True if it concerns all keys of a database. */
    public boolean coversKeyspace() {
      return switch (this) {
        case SCAN, KEYS, DBSIZE, RANDOMKEY, FLUSHDB, FLUSHALL -> true;
        default -> false;
      };
    }
  }

  /** Which node of a group runs a command that a replica receives. */
  public enum Node {
    PRIMARY,
    /** The receiver while there is no primary. */
    PRIMARY_IF_ANY,
    /** The receiver until the client has used the primary; then as {@link #PRIMARY_IF_ANY}. */
    PRIMARY_ONCE_USED,
    /** The receiver if the TYPE option names replication links. */
    PRIMARY_FOR_CLIENTS,
    /** The receiver, unless all the directives that it names are group-wide. */
    BY_DIRECTIVE,
    /** The receiver, unless the client's library would refuse a replica. */
    BY_LIBRARY,
    /** As {@link #PRIMARY_IF_ANY}, unless the client wants the receiver's own view. */
    BY_VIEW,
    /** For a proxy's client, that is the primary. */
    RECEIVER,
    /** A proxy's client gets an error. */
    RECEIVER_ONLY
  }

  /** What a failover means for a command that has been sent. */
  public enum Effect {
    NONE,
    /** The reply table keeps it from running twice. */
    RECORDED,
    /** No record covers it, so it is never sent twice. */
    UNRECORDED
  }

  /** Finds a database in arguments that have not been validated. */
  @FunctionalInterface
  public interface DatabaseFinder {
    DatabaseFinder SELECTED = (arguments, selected) -> selected;

    long find(Arguments arguments, long selected);

    static DatabaseFinder at(int index) {
      return (arguments, selected) ->
          Numbers.parseLong(
              arguments.array(index), arguments.offset(index), arguments.length(index), selected);
    }
  }

  /** The two databases of a command that moves data between them. */
  public record Databases(DatabaseFinder one, DatabaseFinder other) {}

  /** A blocking command's timeout; {@code index} is negative if the arguments have none. */
  public record Timeout(ToIntFunction<Arguments> index, boolean inMs) {
    /** 0 if the command waits forever, or has no valid timeout. */
    public long millis(Arguments arguments) {
      int at = index.applyAsInt(arguments);
      double value =
          at < 0
              ? 0
              : Numbers.parseDouble(
                  arguments.array(at), arguments.offset(at), arguments.length(at));
      return value > 0 && value < Integer.MAX_VALUE
          ? (long) Math.ceil(inMs ? value : 1000 * value)
          : 0;
    }
  }

  private final Kind kind;
  private Node node = Node.PRIMARY;
  private Effect effect = Effect.NONE;
  private boolean localIfReadOnly;
  private Predicate<Arguments> spansSlots;
  private Databases databases;
  private Timeout timeout;

  private Routing(Kind kind) {
    this.kind = kind;
  }

  /** Runs on primaries. */
  public static Routing of(Kind kind) {
    return new Routing(kind);
  }

  /** Blocks for the seconds at {@code index}; -1 is the last argument. */
  public static Routing blocking(int index) {
    return blocking(new Timeout(arguments -> Math.floorMod(index, arguments.count()), false));
  }

  public static Routing blocking(Timeout timeout) {
    Routing routing = of(Kind.BLOCKING);
    routing.timeout = timeout;
    return routing;
  }

  private Routing copy() {
    Routing copy = of(kind);
    copy.node = node;
    copy.effect = effect;
    copy.localIfReadOnly = localIfReadOnly;
    copy.spansSlots = spansSlots;
    copy.databases = databases;
    copy.timeout = timeout;
    return copy;
  }

  public Routing on(Node value) {
    Routing copy = copy();
    copy.node = value;
    return copy;
  }

  /** For an effect that the command's flags do not show. */
  public Routing withEffect(Effect value) {
    Routing copy = copy();
    copy.effect = value;
    return copy;
  }

  /** After READONLY a replica runs it itself, as it does the reads of keys. */
  public Routing localIfReadOnly() {
    Routing copy = copy();
    copy.localIfReadOnly = true;
    return copy;
  }

  /** For a command that may use keys which it does not name. */
  public Routing spanningSlotsIf(Predicate<Arguments> condition) {
    Routing copy = copy();
    copy.spansSlots = condition;
    return copy;
  }

  public Routing between(DatabaseFinder one, DatabaseFinder other) {
    Routing copy = copy();
    copy.databases = new Databases(one, other);
    return copy;
  }

  public Kind kind() {
    return kind;
  }

  public Node node() {
    return node;
  }

  Effect effect() {
    return effect;
  }

  public boolean isLocalIfReadOnly() {
    return localIfReadOnly;
  }

  public boolean spansSlots(Arguments arguments) {
    return spansSlots != null && spansSlots.test(arguments);
  }

  /** Null if it uses only the selected database. */
  public Databases databases() {
    return databases;
  }

  /** Null unless its kind is {@link Kind#BLOCKING}. */
  public Timeout timeout() {
    return timeout;
  }
}
