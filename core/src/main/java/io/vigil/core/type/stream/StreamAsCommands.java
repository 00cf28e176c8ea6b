package io.vigil.core.type.stream;

import io.vigil.core.persist.rdb.RdbException;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.structure.Listpack;
import java.util.Arrays;

/**
 * The commands that make one stream.
 *
 * <pre>
 *   XADD key ID field value ...         an empty stream: XADD key MAXLEN 0 0-1 x y
 *   XSETID key last ENTRIESADDED n MAXDELETEDID ID
 *   XGROUP CREATE key group last ENTRIESREAD n
 *   XCLAIM ... JUSTID FORCE             for each pending entry, which makes its consumer as well
 *   XGROUP CREATECONSUMER               for a consumer without any
 * </pre>
 */
public final class StreamAsCommands {
  private final ReplyWriter out;
  private final byte[] key;
  private final StreamNode.Cursor cursor = new StreamNode.Cursor();
  private final PendingEntries pending = new PendingEntries();
  private byte[] group;

  /** The consumer told last, or null once something of it has been written. */
  private byte[] idleConsumer;

  private byte[] consumer;

  public StreamAsCommands(ReplyWriter out, byte[] key) {
    this.out = out;
    this.key = key;
  }

  public void part(StreamPart part) throws RdbException {
    switch (part) {
      case StreamPart.Node node -> entries(node);
      case StreamPart.Facts facts ->
          facts(facts.length(), facts.last(), facts.entriesAdded(), facts.maxDeleted());
      case StreamPart.OldFacts facts ->
          facts(facts.length(), facts.last(), facts.length(), StreamId.MIN);
      case StreamPart.Group told -> group(told.name(), told.last(), told.entriesRead());
      case StreamPart.OldGroup told -> group(told.name(), told.last(), -1);
      case StreamPart.Pending entry -> pending.add(entry);
      case StreamPart.Consumer told -> {
        consumerEnds();
        consumer = told.name();
        idleConsumer = consumer;
      }
      case StreamPart.Owned owned -> claim(owned.id());
      case StreamPart.Ownerless entry -> {
        consumerEnds();
        consumer = StreamConsumer.NOBODY;
        claim(entry.id());
      }
      case StreamPart.GroupEnd end -> consumerEnds();
    }
  }

  private void entries(StreamPart.Node node) throws RdbException {
    byte[] array = node.listpack();
    StreamId id = node.id();
    if (!StreamNode.isIntact(array, 0, array.length, id.ms(), id.seq())) {
      throw new RdbException(
          RdbException.Kind.CORRUPT, 0, "Stream listpack integrity check failed.");
    }
    cursor.open(array, 0, id.ms(), id.seq(), false);
    while (cursor.next()) {
      if (cursor.isDeleted()) {
        continue;
      }
      out.array(3 + 2L * cursor.fields());
      out.bulk("XADD");
      out.bulk(key);
      id(new StreamId(cursor.ms(), cursor.seq()));
      while (cursor.nextField()) {
        out.bulk(Listpack.element(array, cursor.field()));
        out.bulk(Listpack.element(array, cursor.value()));
      }
    }
  }

  private void id(StreamId id) {
    out.bulk(id.toString());
  }

  private void facts(long length, StreamId last, long entriesAdded, StreamId maxDeleted) {
    if (length == 0) {
      words("XADD", key, "MAXLEN", "0", "0-1", "x", "y");
    }
    out.array(7);
    out.bulk("XSETID");
    out.bulk(key);
    id(last);
    out.bulk("ENTRIESADDED");
    out.bulkInteger(entriesAdded);
    out.bulk("MAXDELETEDID");
    id(maxDeleted);
  }

  private void words(String name, byte[] second, String... more) {
    out.array(2L + more.length);
    out.bulk(name);
    out.bulk(second);
    for (String word : more) {
      out.bulk(word);
    }
  }

  private void group(byte[] name, StreamId last, long entriesRead) {
    group = name;
    pending.clear();
    out.array(7);
    out.bulk("XGROUP");
    out.bulk("CREATE");
    out.bulk(key);
    out.bulk(group);
    id(last);
    out.bulk("ENTRIESREAD");
    out.bulkInteger(entriesRead);
  }

  private void consumerEnds() {
    if (idleConsumer != null) {
      out.array(5);
      out.bulk("XGROUP");
      out.bulk("CREATECONSUMER");
      out.bulk(key);
      out.bulk(group);
      out.bulk(idleConsumer);
      idleConsumer = null;
    }
  }

  private void claim(StreamId id) throws RdbException {
    idleConsumer = null;
    int at = pending.find(id);
    out.array(12);
    out.bulk("XCLAIM");
    out.bulk(key);
    out.bulk(group);
    out.bulk(consumer);
    out.bulk("0");
    id(id);
    out.bulk("TIME");
    out.bulkInteger(pending.deliveredAtMs(at));
    out.bulk("RETRYCOUNT");
    out.bulkInteger(pending.deliveries(at));
    out.bulk("JUSTID");
    out.bulk("FORCE");
  }

  /**
   * The pending entries of a group in the order of their IDs, four numbers each: there may be
   * millions.
   */
  private static final class PendingEntries {
    private static final int NUMBERS = 4;

    private long[] numbers = new long[16 * NUMBERS];
    private int count;

    void clear() {
      count = 0;
    }

    void add(StreamPart.Pending entry) {
      int at = count * NUMBERS;
      if (at == numbers.length) {
        numbers = Arrays.copyOf(numbers, 2 * at);
      }
      numbers[at] = entry.id().ms();
      numbers[at + 1] = entry.id().seq();
      numbers[at + 2] = entry.deliveredAtMs();
      numbers[at + 3] = entry.deliveries();
      count++;
    }

    int find(StreamId id) throws RdbException {
      int low = 0;
      int high = count - 1;
      while (low <= high) {
        int middle = (low + high) >>> 1;
        int at = middle * NUMBERS;
        int order = StreamId.compare(numbers[at], numbers[at + 1], id.ms(), id.seq());
        if (order == 0) {
          return at;
        } else if (order < 0) {
          low = middle + 1;
        } else {
          high = middle - 1;
        }
      }
      throw new RdbException(
          RdbException.Kind.CORRUPT, 0, "Consumer entry not found in group global PEL");
    }

    long deliveredAtMs(int at) {
      return numbers[at + 2];
    }

    long deliveries(int at) {
      return numbers[at + 3];
    }
  }
}
