package io.vigil.core.type.zset;

import static io.vigil.core.command.data.Words.ascii;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.type.CollectionBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** What the commands of sorted sets have in common. */
public final class Zsets {
  /** What an element takes beside its member, about. */
  private static final int OBJECT_BYTES = 100;

  private static final int ELEMENTS_PER_EFFECT = 1024;

  private static final byte[] DEL = ascii("DEL");
  private static final byte[] ZADD = ascii("ZADD");

  private Zsets() {}

  static ZsetValues values(DataInvocation call) {
    return ZsetValues.of(call.database());
  }

  /** The sorted set at the key at argument {@code index} for reading, 0 for none. */
  public static long lookup(DataInvocation call, int index) {
    return call.require(call.database().lookupRead(call.arguments(), index), ZsetValues.TYPE);
  }

  /** The sorted set at the key at argument {@code index} for a change, 0 for none. */
  static long lookupWrite(DataInvocation call, int index) {
    return call.require(call.database().lookupWrite(call.arguments(), index), ZsetValues.TYPE);
  }

  /** Tells of members removed from the key at argument {@code index}, which is gone if empty. */
  static void removed(DataInvocation call, int index, String event, long changes) {
    call.modified(index);
    call.event(NotifyClass.ZSET, event, index);
    if (values(call).record() == 0) {
      call.event(NotifyClass.GENERIC, "del", index);
    }
    call.dirty(changes);
  }

  /** Answers that so many elements follow. */
  static void header(DataInvocation call, long count, boolean withScores) {
    boolean flat = withScores && call.reply().protocol() == 2;
    call.reply().array(flat ? 2 * count : count);
  }

  /** Answers with one element. */
  static void element(DataInvocation call, Item member, double score, boolean withScores) {
    if (withScores && call.reply().protocol() > 2) {
      call.reply().array(2);
    }
    member.writeTo(call.reply());
    if (withScores) {
      replyScore(call, score);
    }
  }

  /**
   * Puts elements together that are copied out of the data first: a command that finds no room for
   * them is refused.
   */
  static CollectionBuilder builder(DataInvocation call, Supplier<List<ScoredMember>> copies) {
    return builder(call, call.beside(copies));
  }

  /**
   * The same for a command that a Redis 7.0 does not know: replicas are told which elements will be
   * stored at the key at argument {@code index}.
   */
  static CollectionBuilder toldBuilder(
      DataInvocation call, int index, Supplier<List<ScoredMember>> copies) {
    List<ScoredMember> elements = call.beside(copies);
    CollectionBuilder builder = builder(call, elements);
    call.preventPropagation();
    byte[] key = call.arguments().copy(index);
    // One that is due is deleted by this, and they are told.
    if (call.database().lookupWrite(call.arguments(), index) != 0) {
      call.alsoPropagate(DEL, key);
    }
    for (int from = 0; from < elements.size(); from += ELEMENTS_PER_EFFECT) {
      int to = Math.min(elements.size(), from + ELEMENTS_PER_EFFECT);
      List<byte[]> words = new ArrayList<>(List.of(ZADD, key));
      for (ScoredMember each : elements.subList(from, to)) {
        words.add(ascii(Numbers.storedDoubleText(each.score())));
        words.add(each.member());
      }
      call.alsoPropagate(words.toArray(byte[][]::new));
    }
    return builder;
  }

  private static CollectionBuilder builder(DataInvocation call, List<ScoredMember> elements) {
    // They lie on the heap as well until they are stored.
    long bytes = elements.size() * 2L * OBJECT_BYTES;
    for (ScoredMember each : elements) {
      bytes += 2L * each.member().length;
    }
    call.requireRoom(bytes);
    ZsetBuilder builder = new ZsetBuilder(call.database());
    builder.fill(elements);
    return builder;
  }

  /**
   * Makes what was put together the value of the key at argument {@code index}, or deletes the key
   * when it is empty; answers with the number of elements.
   */
  public static void store(
      DataInvocation call, int index, CollectionBuilder builder, String event) {
    Arguments words = call.arguments();
    long count = builder.count();
    if (count > 0) {
      builder.attach(
          words.array(index), words.offset(index), words.length(index), Database.NO_DEADLINE);
      call.changed(index, NotifyClass.ZSET, event, 1);
    } else if (call.database().delete(words, index)) {
      call.changed(index, NotifyClass.GENERIC, "del", 1);
    }
    call.reply().integer(count);
  }

  static void replyScore(DataInvocation call, double score) {
    call.reply().doubleValue(score, call.redisVersion());
  }
}
