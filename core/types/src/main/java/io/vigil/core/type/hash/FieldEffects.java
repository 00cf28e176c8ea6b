package io.vigil.core.type.hash;

import static io.vigil.core.command.data.Words.ascii;

import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.NewerCommand;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.NotifyClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a command has done to single fields, for events and for replicas.
 *
 * <p>Replicas may be a Redis 7.0, which knows no deadlines of fields and is told as {@link
 * NewerCommand} says. Values and deletions travel by themselves, so the data are right everywhere:
 *
 * <pre>
 *   HSETEX h EX 10 FIELDS 1 f v   -> HSET h f v
 *                                    EVAL "redis.pcall(unpack(ARGV))" 1 h HPEXPIREAT h 1700000000000 FIELDS 1 f
 *   10 s later                    -> HDEL h f
 * </pre>
 */
final class FieldEffects {
  private static final byte[] HPEXPIREAT = ascii("HPEXPIREAT");
  private static final byte[] HPERSIST = ascii("HPERSIST");
  private static final byte[] FIELDS = ascii("FIELDS");
  private static final byte[] HDEL = ascii("HDEL");

  /** A script can hand on some thousand words at most. */
  private static final int FIELDS_PER_SCRIPT = 1000;

  /** What a field takes beside its value, and what it takes at most to tell of its deadline. */
  private static final int ELEMENT_BYTES = 128;

  private static final int EFFECT_BYTES = 128;

  private final DataInvocation call;
  private final List<byte[]> removed = new ArrayList<>();
  private final List<byte[]> changed = new ArrayList<>();

  FieldEffects(DataInvocation call) {
    this.call = call;
  }

  /**
   * Refuses a command that gives fields a deadline, or takes it away, where there is no room for
   * that.
   *
   * @param record of the hash, 0 for none yet
   */
  static void requireRoom(DataInvocation call, long record, FieldArguments fields) {
    HashValues hashes = HashValues.of(call.database());
    long bytes = hashes.bytesForDeadlines(record);
    if (record != 0 && hashes.copiesForDeadlines(record)) {
      for (int i = fields.first(); i < fields.end(); i += fields.step()) {
        Item value = hashes.get(record, call.arguments(), i);
        bytes += value == null ? 0 : ELEMENT_BYTES + value.length();
      }
    }
    if (call.keepsEffects()) {
      bytes += (long) EFFECT_BYTES * fields.count();
    }
    call.requireRoom(bytes);
  }

  /** The field at argument {@code index} has been removed. */
  void removed(int index) {
    removed.add(call.arguments().copy(index));
  }

  /** The field at argument {@code index} has got the deadline, or lost its own. */
  void changed(int index) {
    changed.add(call.arguments().copy(index));
  }

  /**
   * Tells of all that has been done; nothing else of the command is propagated.
   *
   * @param deadlineMs the deadline from now on, or {@link Database#NO_DEADLINE}
   * @param isThere false when no field is left and the key is gone
   */
  void tell(long deadlineMs, boolean isThere) {
    call.preventPropagation();
    if (!removed.isEmpty()) {
      byte[][] words = new byte[2 + removed.size()][];
      words[0] = HDEL;
      words[1] = call.arguments().copy(1);
      for (int i = 0; i < removed.size(); i++) {
        words[2 + i] = removed.get(i);
      }
      call.alsoPropagate(words);
      HashCommands.changed(call, "hdel", removed.size());
    }
    if (!changed.isEmpty()) {
      propagateDeadline(call, changed, deadlineMs);
      String event = deadlineMs == Database.NO_DEADLINE ? "hpersist" : "hexpire";
      call.expiryChanged(1);
      call.event(NotifyClass.HASH, event, 1);
      call.dirty(changed.size());
    }
    if (!removed.isEmpty() && !isThere) {
      call.event(NotifyClass.GENERIC, "del", 1);
    }
  }

  /**
   * Replicas have been told of new values of fields, which have taken the deadlines away there:
   * they are told that these are still there.
   */
  static void propagateKept(DataInvocation call, long record, FieldArguments fields) {
    // Earliest first, so that a replica indexes the hash for only one of them.
    Map<Long, List<byte[]>> byDeadline = new TreeMap<>();
    for (int i = fields.first(); i < fields.end(); i += fields.step()) {
      long deadlineMs = HashValues.of(call.database()).deadlineMs(record, call.arguments(), i);
      if (deadlineMs >= 0) {
        byDeadline
            .computeIfAbsent(deadlineMs, unused -> new ArrayList<>())
            .add(call.arguments().copy(i));
      }
    }
    byDeadline.forEach((deadlineMs, names) -> propagateDeadline(call, names, deadlineMs));
  }

  /** Tells replicas that fields of the hash at the first key have this deadline from now on. */
  static void propagateDeadline(DataInvocation call, List<byte[]> fields, long deadlineMs) {
    if (!call.keepsEffects()) {
      return;
    }
    byte[] key = call.arguments().copy(1);
    for (int from = 0; from < fields.size(); from += FIELDS_PER_SCRIPT) {
      int to = Math.min(fields.size(), from + FIELDS_PER_SCRIPT);
      List<byte[]> words = new ArrayList<>();
      if (deadlineMs == Database.NO_DEADLINE) {
        words.addAll(List.of(HPERSIST, key));
      } else {
        words.addAll(List.of(HPEXPIREAT, key, Numbers.longBytes(deadlineMs)));
      }
      words.addAll(List.of(FIELDS, Numbers.longBytes(to - from)));
      words.addAll(fields.subList(from, to));
      NewerCommand.propagate(call, key, words);
    }
  }
}
