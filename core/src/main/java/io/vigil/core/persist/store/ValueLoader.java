package io.vigil.core.persist.store;

import io.vigil.core.keyspace.Database;
import io.vigil.core.persist.rdb.RdbException;
import io.vigil.core.persist.rdb.RdbException.Kind;
import io.vigil.core.persist.rdb.RdbValue;
import io.vigil.core.persist.rdb.ValueVisitor;
import io.vigil.core.type.CollectionBuilder;
import io.vigil.core.type.PackedElements;
import io.vigil.core.type.array.ArrayBuilder;
import io.vigil.core.type.stream.StreamBuilder;
import io.vigil.core.type.stream.StreamPart;
import java.util.function.LongPredicate;

/**
 * From a value as it stands in an RDB to a value of a key, one at a time: {@link #begin}, elements
 * if there are any, {@link #attach}. Whatever encoding a collection comes in, it is checked whole
 * and then built of its elements, so that nothing from outside reaches the data set unchecked.
 */
final class ValueLoader implements ValueVisitor {
  /** What an element takes beside its bytes, for the question whether there is room. */
  private static final int ELEMENT_BYTES = 64;

  private Database database;
  private LongPredicate hasRoom = bytes -> true;
  private CollectionBuilder builder;
  private RdbValue.Text view;

  /** Begins a value; a packed one is whole with this. */
  void begin(Database target, RdbValue value) throws RdbException {
    if (database != target) {
      database = target;
    }
    builder = null;
    switch (value) {
      case RdbValue.Text string -> {
        if (view != string) {
          view = string;
        }
      }
      case RdbValue.Packed packed -> {
        builder = database.builder(ValueTypes.of(packed.type()));
        PackedElements.tell(packed, this);
      }
      case RdbValue.Elements elements -> builder = database.builder(ValueTypes.of(elements.type()));
    }
  }

  @Override
  public void fieldDeadline(long deadlineMs) {
    builder.fieldDeadline(deadlineMs);
  }

  @Override
  public void element(byte[] array, int offset, int length) throws RdbException {
    requireRoom(length);
    if (!builder.add(array, offset, length)) {
      throw corrupt("Duplicate elements detected");
    }
  }

  /** Adds a test of whether so many more bytes may be stored. */
  void limit(LongPredicate test) {
    hasRoom = test;
  }

  private void requireRoom(int length) throws RdbException {
    if (!database.keyspace().canTake(database, (long) length + ELEMENT_BYTES)
        || !hasRoom.test(length)) {
      throw new RdbException(
          Kind.NO_ROOM,
          0,
          "not enough memory for the data: the limit is "
              + database.keyspace().memory().limitBytes()
              + " bytes");
    }
  }

  @Override
  public void score(double score) throws RdbException {
    if (!builder.score(score)) {
      throw corrupt("Duplicate zset fields detected");
    }
  }

  @Override
  public void node(int type, byte[] array, int offset, int length) throws RdbException {
    PackedElements.tellNode(type, array, offset, length, this);
  }

  @Override
  public void stream(StreamPart part) throws RdbException {
    StreamBuilder stream = (StreamBuilder) builder;
    requireRoom(0);
    switch (part) {
      case StreamPart.Node node -> {
        requireRoom(node.listpack().length);
        require(stream.node(node.id(), node.listpack()), "Stream listpack integrity check failed.");
      }
      case StreamPart.Facts facts ->
          require(
              stream.facts(facts.length(), facts.last(), facts.maxDeleted(), facts.entriesAdded()),
              "Stream length inconsistent with rax entries");
      case StreamPart.OldFacts facts ->
          require(
              stream.facts(facts.length(), facts.last()),
              "Stream length inconsistent with rax entries");
      case StreamPart.Group group ->
          require(
              stream.group(group.name(), group.last(), group.entriesRead()),
              "Duplicated consumer group name");
      case StreamPart.OldGroup group ->
          require(stream.group(group.name(), group.last()), "Duplicated consumer group name");
      case StreamPart.Pending pending -> {
        require(
            stream.pending(pending.id(), pending.deliveredAtMs(), pending.deliveries()),
            "Duplicated global PEL entry loading stream consumer group");
      }
      case StreamPart.Consumer consumer ->
          require(
              stream.consumer(consumer.name(), consumer.seenAtMs(), consumer.activeAtMs()),
              "Duplicate stream consumer detected.");
      case StreamPart.Owned owned -> {
        require(stream.owned(owned.id()), "Consumer entry not found in group global PEL, or owned");
      }
      case StreamPart.Ownerless entry -> {
        require(
            stream.ownerless(entry.id()), "NACKed entry not found in group global PEL, or owned");
      }
      case StreamPart.GroupEnd end ->
          require(stream.groupIsWhole(), "Stream CG PEL entry without consumer");
    }
  }

  @Override
  public void arrayNext(long index) {
    ((ArrayBuilder) builder).next(index);
  }

  @Override
  public void arrayElement(long index, byte[] array, int offset, int length) throws RdbException {
    requireRoom(length);
    ((ArrayBuilder) builder).set(index, array, offset, length);
  }

  private static void require(boolean sound, String reason) throws RdbException {
    if (!sound) {
      throw corrupt(reason);
    }
  }

  /** True when the value is a collection without elements, which no key may have. */
  boolean isEmpty() {
    return builder != null && builder.count() == 0;
  }

  /** Makes the value that of a key; what was there is gone. */
  void attach(byte[] key, int offset, int length, long deadlineMs) {
    if (builder != null) {
      builder.attach(key, offset, length, deadlineMs);
      builder = null;
    } else {
      database
          .strings()
          .set(key, offset, length, view.array(), view.offset(), view.length(), deadlineMs);
    }
  }

  /**
   * As {@link #attach}, of a key that {@link Database#peekStored} has just found missing, with
   * nothing changed since.
   */
  void attachNew(byte[] key, int offset, int length, long deadlineMs) {
    if (builder != null) {
      attach(key, offset, length, deadlineMs);
    } else {
      database
          .strings()
          .setIfAbsent(key, offset, length, view.array(), view.offset(), view.length(), deadlineMs);
    }
  }

  /** Forgets the value. */
  void abandon() {
    if (builder != null) {
      builder.abandon();
      builder = null;
    }
  }

  private static RdbException corrupt(String reason) {
    return new RdbException(Kind.CORRUPT, 0, reason);
  }
}
