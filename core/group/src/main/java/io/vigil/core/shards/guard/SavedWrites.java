package io.vigil.core.shards.guard;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.replication.backlog.TailCommands;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandTable;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Rewrites the commands that a shard's node discards, so that a client can replay them through any
 * node. Forwarding wraps unrelated commands in one transaction, which is split by slot here; a
 * client's own transaction has one slot, and so stays whole. Commands that would change the keys of
 * other shards are left out.
 */
public final class SavedWrites {
  private final CommandTable table;
  private final Placement placement;
  private final BitSet owned;
  private final BitSet leaving;
  private final boolean isFirstGroup;

  /** A command in the input. Those of one transaction have the same {@code unit}. */
  private record Write(int offset, int length, int database, int place, int unit) {
    boolean isAtomicWith(Write other) {
      return unit == other.unit && place == other.place && (place >= 0 || place == Placement.WHOLE);
    }
  }

  /** {@code ledger} is the one at the end of the commands. */
  public SavedWrites(
      CommandTable table, int spread, int databases, SlotLedger ledger, boolean isFirstGroup) {
    this.table = table;
    this.placement = new Placement(spread, databases);
    this.owned = (BitSet) ledger.owned().clone();
    this.leaving = ledger.moving(false);
    this.isFirstGroup = isFirstGroup;
  }

  /** May run on any thread. */
  public byte[] rewrite(byte[] commands) {
    List<Write> writes = parse(commands);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int selected = -1;
    boolean open = false;
    for (int i = 0; i < writes.size(); i++) {
      Write write = writes.get(i);
      boolean continues = i + 1 < writes.size() && write.isAtomicWith(writes.get(i + 1));
      if (write.database != selected) {
        selected = write.database;
        out.writeBytes(TailCommands.select(selected));
      }
      if (continues && !open) {
        out.writeBytes(Ascii.bytes("*1\r\n$5\r\nMULTI\r\n"));
      }
      out.write(commands, write.offset, write.length);
      if (open && !continues) {
        out.writeBytes(Ascii.bytes("*1\r\n$4\r\nEXEC\r\n"));
      }
      open = continues;
    }
    return out.toByteArray();
  }

  private List<Write> parse(byte[] commands) {
    RequestParser parser = new RequestParser();
    parser.fromPrimary(true);
    parser.feed(commands, 0, commands.length);
    Arguments words = new Arguments();
    List<Write> writes = new ArrayList<>();
    int database = 0;
    int unit = 0;
    boolean inTransaction = false;
    while (parser.next(words) == RequestParser.Outcome.COMMAND) {
      unit += inTransaction ? 0 : 1;
      if (words.is(0, "SELECT")) {
        database = Integer.parseInt(words.text(1));
      } else if (words.is(0, "MULTI") || words.is(0, "EXEC")) {
        inTransaction = words.is(0, "MULTI");
      } else {
        Command command = table.find(words, 0);
        int place =
            command == null ? Placement.SEVERAL_SLOTS : placement.of(command, words, database);
        if (place == Placement.ALL_SLOTS) {
          // A replayed flush would also delete what the other shards' files have restored.
          int flushed = database;
          writes.removeIf(
              each ->
                  each.place != Placement.NOWHERE
                      && (each.database == flushed || words.is(0, "FLUSHALL")));
        } else if (isClientsWrite(words, place)) {
          writes.add(
              new Write(parser.commandOffset(), parser.commandLength(), database, place, unit));
        }
      }
    }
    return writes;
  }

  /** A move copies writes to its target, and later deletes keys that live on in the other shard. */
  private boolean isClientsWrite(Arguments words, int place) {
    if (words.is(0, "PUBLISH") || words.is(0, "SPUBLISH")) {
      return false;
    }
    if (place < 0) {
      return isFirstGroup || !words.is(0, "FUNCTION");
    }
    return owned.get(place)
        || (leaving.get(place) && !words.is(0, "DEL") && !words.is(0, "UNLINK"));
  }
}
