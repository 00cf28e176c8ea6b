package io.vigil.core.command.data;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.keyspace.BlockedKeys;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.session.Attachment;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import io.vigil.core.session.Waiter;
import io.vigil.core.spec.Command;
import java.util.ArrayList;
import java.util.List;

/**
 * Commands that wait for data in keys: BLPOP and its like.
 *
 * <pre>
 *   command finds nothing --> waits in the row of each of its keys
 *   a key comes to be     --> after the command that made it: those in its row try again, in order,
 *                             as long as the key is there; who finds nothing keeps its place
 * </pre>
 *
 * <p>To try again is to run the command's own handler on the words it was given, so that what is
 * answered and propagated is what it would have been at once.
 */
public final class BlockedCommands {
  private final BlockedKeys keys;
  private final Runner runner;

  /** Runs commands of clients that waited. */
  public interface Runner {
    /**
     * Runs a command again for its client and propagates its effects.
     *
     * @param key the one for whose sake
     * @return false if it found nothing and goes on waiting
     */
    boolean retry(Session session, Command command, Arguments words, ByteString key);
  }

  /** Says why a client waits for a key in vain. */
  @FunctionalInterface
  public interface Judge {
    /** The error that it is answered; null when it may go on waiting. */
    String objection(Session session, Command command, byte[] key);
  }

  private final class Waiting implements Waiter, BlockedKeys.Waiter {
    final Session session;
    final Command command;
    final Arguments words;
    final ValueType type;

    final BlockedKeys.Need need;

    final List<BlockedKeys.Key> waitsFor = new ArrayList<>();

    /** True if {@link #words} have an ID in place of a {@code $} or {@code +}. */
    boolean resolved;

    Waiting(
        Session session, Command command, Arguments words, ValueType type, BlockedKeys.Need need) {
      this.session = session;
      this.command = command;
      this.words = words;
      this.type = type;
      this.need = need;
    }

    @Override
    public BlockedKeys.Need need() {
      return need;
    }

    @Override
    public void timedOut() {
      forget();
      session.reply().nullArray();
    }

    @Override
    public void forget() {
      for (BlockedKeys.Key key : waitsFor) {
        keys.remove(key, this);
      }
      waitsFor.clear();
    }

    @Override
    public void retrySoon() {
      waitsFor.forEach(key -> keys.signal(key.database(), key.name().array()));
    }

    @Override
    public Arguments resolvedCommand() {
      return resolved ? words : null;
    }
  }

  BlockedCommands(BlockedKeys keys, Runner runner) {
    this.keys = keys;
    this.runner = runner;
  }

  /**
   * Makes the client of a command wait for keys among its words.
   *
   * @param words with which it is run again; they own their bytes
   * @param need when it is run again
   */
  void block(
      DataInvocation call,
      Arguments words,
      int firstKey,
      int count,
      ValueType type,
      long timeoutMs,
      BlockedKeys.Need need) {
    Waiting waiting = new Waiting(call.session(), call.command(), words, type, need);
    waiting.resolved = refersToEnd(call.arguments(), firstKey + count);
    for (int i = firstKey; i < firstKey + count; i++) {
      ByteString name = ByteString.wrap(words.array(i)); // It may be large: no second copy.
      BlockedKeys.Key key = new BlockedKeys.Key(call.databaseIndex(), name);
      waiting.waitsFor.add(key);
      keys.add(key, waiting);
    }
    call.session().block(BlockedReason.KEYS, timeoutMs, waiting);
  }

  /** True if an argument stands for the end of a stream, as it is when the command begins. */
  private static boolean refersToEnd(Arguments sent, int from) {
    for (int i = from; i < sent.count(); i++) {
      if (sent.is(i, "$") || sent.is(i, "+")) {
        return true;
      }
    }
    return false;
  }

  /** Unblocks those whom {@code judge} objects to. To be called between commands. */
  void review(Judge judge) {
    for (BlockedKeys.Key key : keys.all()) {
      for (BlockedKeys.Waiter each : keys.waitersFor(key)) {
        Waiting waiting = (Waiting) each;
        String objection = judge.objection(waiting.session, waiting.command, key.name().array());
        if (objection != null) {
          waiting.session.unblockWithError(objection);
        }
      }
    }
  }

  /** Serves who waits for keys that have come to be. To be called between commands. */
  public void serve(DataInvocation call) {
    while (keys.hasReady()) {
      BlockedKeys.Key key = keys.nextReady();
      Database database = call.database(key.database());
      if (!database.slotKeys().isServed(key.name().array())) {
        continue; // It is signalled again if its slot stays.
      }
      ValueType type = storedType(database, key);
      for (BlockedKeys.Waiter each : keys.waitersFor(key)) {
        Waiting waiting = (Waiting) each;
        if (waiting.type == type || waiting.need == BlockedKeys.Need.KEY_OR_ITS_END) {
          serve(waiting, key.name());
          type = storedType(database, key);
        }
      }
    }
  }

  /**
   * The type of what is at a key, null for nothing. What is due counts as there: it is the command
   * that tries again which deletes it.
   */
  private static ValueType storedType(Database database, BlockedKeys.Key key) {
    byte[] name = key.name().array();
    long record = database.peekStored(name, 0, name.length);
    return record == 0 ? null : database.type(record);
  }

  private void serve(Waiting waiting, ByteString key) {
    // Whom an earlier one's command has unblocked, or closed, waits no longer.
    if (waiting.waitsFor.isEmpty()) {
      return;
    }
    Attachment attachment = waiting.session.attachment();
    if (attachment != null && !attachment.mayBeServed()) {
      return;
    }
    if (runner.retry(waiting.session, waiting.command, waiting.words, key)) {
      waiting.forget();
      waiting.session.unblock();
      waiting.session.flush();
    }
  }
}
