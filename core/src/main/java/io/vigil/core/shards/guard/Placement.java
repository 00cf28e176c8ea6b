package io.vigil.core.shards.guard;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Numbers;
import io.vigil.core.session.Session;
import io.vigil.core.session.Transaction;
import io.vigil.core.session.Watches;
import io.vigil.core.sort.SortCommands;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.KeyPositions;
import java.util.BitSet;

/** Finds the place of a command's data: a slot of the spread database, or one of the constants. */
final class Placement {
  /** It needs no data, and runs on any shard. */
  static final int NOWHERE = -1;

  /** In the databases that are not spread. */
  static final int WHOLE = -2;

  // No shard can serve these atomically.
  static final int SEVERAL_SLOTS = -3;
  static final int ALL_SLOTS = -4;
  static final int SEVERAL_DATABASES = -5;

  /** How a command's place is found. */
  enum Kind {
    KEYLESS,
    ONE_KEY,
    KEYS,
    /** Need not be atomic, so a router splits it. */
    SPLIT,
    KEYSPACE,
    FLUSHALL,
    /** Finds its keys in an index of the database. */
    QUERY,
    SCRIPT,
    SORT,
    MOVE,
    COPY,
    SWAPDB,
    WATCH,
    EXEC,
    SUBSCRIBE,
    SHARD_CHANNELS
  }

  private final CommandTable table;
  private final int spread;
  private final int databases;
  private final KeyPositions positions = new KeyPositions();
  private Kind[] kinds;

  Placement(CommandTable table, int spreadDatabase, int databases) {
    this.databases = databases;
    this.table = table;
    this.spread = spreadDatabase;
  }

  static boolean isCrossSlot(int place) {
    return place <= SEVERAL_SLOTS;
  }

  /** The place of two commands that must run atomically. */
  static int join(int one, int other) {
    if (one == NOWHERE || isCrossSlot(other)) {
      return other;
    }
    if (other == NOWHERE || one == other || isCrossSlot(one)) {
      return one;
    }
    return one == WHOLE || other == WHOLE ? SEVERAL_DATABASES : SEVERAL_SLOTS;
  }

  /** The table is complete only after this object has been made. */
  Kind kind(Command command) {
    if (kinds == null) {
      kinds = table.all().stream().map(Placement::classify).toArray(Kind[]::new);
    }
    return kinds[command.id()];
  }

  private static Kind classify(Command command) {
    return switch (command.fullName()) {
      case "mget", "mset", "del", "unlink", "exists", "touch" -> Kind.SPLIT;
      case "keys", "dbsize", "randomkey", "scan", "flushdb" -> Kind.KEYSPACE;
      case "flushall" -> Kind.FLUSHALL;
      case "sort", "sort_ro" -> Kind.SORT;
      case "ft._list", "ft.info" -> Kind.KEYLESS;
      case "move" -> Kind.MOVE;
      case "copy" -> Kind.COPY;
      case "swapdb" -> Kind.SWAPDB;
      case "watch" -> Kind.WATCH;
      case "exec" -> Kind.EXEC;
      case "subscribe", "psubscribe" -> Kind.SUBSCRIBE;
      case "ssubscribe", "spublish" -> Kind.SHARD_CHANNELS;
      default -> classify(command.spec());
    };
  }

  private static Kind classify(CommandSpec spec) {
    if (spec.has(CommandFlag.RUNS_SCRIPT)) {
      return Kind.SCRIPT;
    }
    if (spec.namesKeys()) {
      return spec.hasOneKey() ? Kind.ONE_KEY : Kind.KEYS;
    }
    return spec.module() != null && spec.has(CommandFlag.READONLY) ? Kind.QUERY : Kind.KEYLESS;
  }

  /** Of a command that runs in {@code database}. */
  int of(Command command, Arguments arguments, int database) {
    boolean whole = database != spread;
    return switch (kind(command)) {
      case KEYLESS, EXEC, SUBSCRIBE, SHARD_CHANNELS -> NOWHERE;
      case ONE_KEY -> whole ? WHOLE : KeySlot.of(arguments, command.spec().keyRange().first());
      case KEYS, SPLIT, SCRIPT, WATCH -> whole ? WHOLE : ofKeys(command, arguments);
      case KEYSPACE -> whole ? WHOLE : ALL_SLOTS;
      case FLUSHALL -> ALL_SLOTS;
      case QUERY -> whole ? WHOLE : SEVERAL_SLOTS;
      case SORT ->
          whole
              ? WHOLE
              : SortCommands.staysInSlot(arguments) ? ofKeys(command, arguments) : SEVERAL_SLOTS;
      case MOVE -> between(command, arguments, database, number(arguments, 2, database));
      case COPY -> between(command, arguments, database, copyTarget(arguments, database));
      case SWAPDB ->
          between(command, arguments, number(arguments, 1, -1), number(arguments, 2, -1));
    };
  }

  private int between(Command command, Arguments arguments, long one, long other) {
    if ((one == spread) != (other == spread)) {
      return SEVERAL_DATABASES;
    }
    return one == spread ? ofKeys(command, arguments) : WHOLE;
  }

  private static long copyTarget(Arguments arguments, int database) {
    long target = database;
    for (int i = 3; i + 1 < arguments.count(); i++) {
      target = arguments.is(i, "DB") ? number(arguments, i + 1, target) : target;
    }
    return target;
  }

  private static long number(Arguments arguments, int index, long otherwise) {
    return Numbers.parseLong(
        arguments.array(index), arguments.offset(index), arguments.length(index), otherwise);
  }

  /** Of its keys or shard channels; {@link #NOWHERE} if the handler will refuse its syntax. */
  int ofKeys(Command command, Arguments arguments) {
    int place = NOWHERE;
    if (command.findPlacedKeys(arguments, 0, positions)) {
      for (int i = 0; i < positions.count(); i++) {
        place = join(place, KeySlot.of(arguments, positions.position(i)));
      }
    }
    return place;
  }

  /** The slot of a key of the command that is in {@code slots}, or else {@link #NOWHERE}. */
  int anyIn(BitSet slots, Command command, Arguments arguments) {
    command.findPlacedKeys(arguments, 0, positions);
    for (int i = 0; i < positions.count(); i++) {
      int slot = KeySlot.of(arguments, positions.position(i));
      if (slots.get(slot)) {
        return slot;
      }
    }
    return NOWHERE;
  }

  /** Of the queued commands. */
  int ofTransaction(Session session) {
    int place = NOWHERE;
    int database = session.database();
    for (Transaction.Queued queued : session.transaction().commands()) {
      if (queued.command().fullName().equals("select")) {
        long selected = number(queued.arguments(), 1, -1);
        database = selected >= 0 && selected < databases ? (int) selected : database;
      }
      place = join(place, of(queued.command(), queued.arguments(), database));
    }
    return place;
  }

  int ofWatched(Session session) {
    if (!session.isWatching()) {
      return NOWHERE;
    }
    int[] place = {NOWHERE};
    Watches.forEach(
        session,
        (key, database) ->
            place[0] =
                join(
                    place[0],
                    database == spread ? KeySlot.of(key.array(), 0, key.length()) : WHOLE));
    return place[0];
  }
}
