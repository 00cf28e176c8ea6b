package io.vigil.core.shards.guard;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.session.Session;
import io.vigil.core.session.Transaction;
import io.vigil.core.session.Watches;
import io.vigil.core.spec.ChannelUse;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.Routing;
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

  private static final Routing.DatabaseFinder SELECTED = Routing.DatabaseFinder.at(1);

  private final int spread;
  private final int databases;
  private final KeyPositions positions = new KeyPositions();

  Placement(int spreadDatabase, int databases) {
    this.databases = databases;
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

  /** Of a command that runs in {@code database}. */
  int of(Command command, Arguments arguments, int database) {
    boolean whole = database != spread;
    Routing routing = command.routing();
    CommandSpec spec = command.spec();
    if (routing.databases() != null) {
      long one = routing.databases().one().find(arguments, database);
      return between(
          command, arguments, one, routing.databases().other().find(arguments, database));
    }
    if (routing.spansSlots(arguments)) {
      return whole ? WHOLE : SEVERAL_SLOTS;
    }
    if (spec.hasOneKey() && spec.namesKeys()) {
      return whole ? WHOLE : KeySlot.of(arguments, spec.keyRange().first());
    }
    if (spec.namesKeys()) {
      return whole ? WHOLE : ofKeys(command, arguments);
    }
    if (routing.kind().coversKeyspace()) {
      return whole && routing.kind() != Routing.Kind.FLUSHALL ? WHOLE : ALL_SLOTS;
    }
    return NOWHERE;
  }

  private int between(Command command, Arguments arguments, long one, long other) {
    if ((one == spread) != (other == spread)) {
      return SEVERAL_DATABASES;
    }
    return one == spread ? ofKeys(command, arguments) : WHOLE;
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

  /** True for a SELECT of a number that is out of range. */
  boolean selectsNoDatabase(Command command, Arguments arguments) {
    long selected = command.fullName().equals("select") ? SELECTED.find(arguments, 0) : 0;
    return selected < 0 || selected >= databases;
  }

  /** Of the queued commands. */
  int ofTransaction(Session session) {
    int place = NOWHERE;
    int database = session.database();
    for (Transaction.Queued queued : session.transaction().commands()) {
      if (queued.command().fullName().equals("select")) {
        long selected = SELECTED.find(queued.arguments(), database);
        database = selected >= 0 && selected < databases ? (int) selected : database;
      }
      place = join(place, of(queued.command(), queued.arguments(), database));
      if (database == spread && queued.command().spec().channels() == ChannelUse.PUBLISH) {
        // A router sends SPUBLISH to its channel's slot, where cluster clients subscribe.
        place = join(place, ofKeys(queued.command(), queued.arguments()));
      }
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
