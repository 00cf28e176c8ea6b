package io.vigil.core.type.stream;

import io.vigil.core.base.Sequences;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.CommandWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands that make one stream.
 *
 * <pre>
 *   XADD key ID field value ...         an empty stream: XADD key MAXLEN 0 0-1 x y
 *   XSETID key last ENTRIESADDED n MAXDELETEDID ID
 *   XGROUP CREATE key group last ENTRIESREAD n
 *   XCLAIM ... JUSTID FORCE             for each pending entry, which makes its consumer as well
 *   XGROUP CREATECONSUMER               for a consumer without any
 *   PING vigil-note:...                 the {@link ConsumerTimes} of each consumer
 * </pre>
 */
final class StreamAsCommands implements ValueVisitor {
  private final CommandWriter commands;
  private final StreamNode.Cursor cursor = new StreamNode.Cursor();
  private final PendingEntries pending = new PendingEntries();
  private byte[] group;

  /** The consumer told last, or null once something of it has been written. */
  private byte[] idleConsumer;

  private byte[] consumer;

  /** They follow the consumer's claims, which change them. Null once they are written. */
  private ConsumerTimes times;

  StreamAsCommands(CommandWriter commands) {
    this.commands = commands;
  }

  @Override
  public void part(Part part) throws RdbException {
    switch ((StreamPart) part) {
      case StreamPart.Node node -> entries(node);
      case StreamPart.Facts facts ->
          facts(facts.length(), facts.last(), facts.entriesAdded(), facts.maxDeleted());
      case StreamPart.OldFacts facts ->
          facts(facts.length(), facts.last(), facts.length(), StreamId.MIN);
      case StreamPart.Group told -> group(told.name(), told.last(), told.entriesRead());
      case StreamPart.OldGroup told -> group(told.name(), told.last(), -1);
      case StreamPart.Pending entry -> {
        pending.add(entry);
        commands.holding(pending.bytes());
      }
      case StreamPart.Consumer told -> {
        consumerEnds();
        consumer = told.name();
        idleConsumer = consumer;
        times = new ConsumerTimes(group, consumer, told.seenAtMs(), told.activeAtMs());
      }
      case StreamPart.Owned owned -> claim(owned.id());
      case StreamPart.Ownerless entry -> {
        consumerEnds();
        consumer = StreamConsumer.NOBODY;
        claim(entry.id());
      }
      case StreamPart.GroupEnd end -> {
        consumerEnds();
        pending.clear();
        commands.holding(0);
      }
    }
  }

  private void entries(StreamPart.Node node) {
    byte[] array = node.listpack();
    StreamId id = node.id();
    cursor.open(array, 0, id.ms(), id.seq(), false);
    while (cursor.next()) {
      if (cursor.isDeleted()) {
        continue;
      }
      ReplyWriter out = commands.command(1 + 2L * cursor.fields(), "XADD");
      out.bulk(new StreamId(cursor.ms(), cursor.seq()).toString());
      while (cursor.nextField()) {
        out.bulk(Listpack.element(array, cursor.field()));
        out.bulk(Listpack.element(array, cursor.value()));
      }
    }
  }

  private void facts(long length, StreamId last, long entriesAdded, StreamId maxDeleted) {
    if (length == 0) {
      List.of("MAXLEN", "0", "0-1", "x", "y").forEach(commands.command(5, "XADD")::bulk);
    }
    ReplyWriter out = commands.command(5, "XSETID");
    out.bulk(last.toString());
    out.bulk("ENTRIESADDED");
    out.bulkInteger(entriesAdded);
    out.bulk("MAXDELETEDID");
    out.bulk((maxDeleted.compareTo(last) > 0 ? last : maxDeleted).toString()); // XSETID insists.
  }

  private void group(byte[] name, StreamId last, long entriesRead) {
    group = name;
    ReplyWriter out = commands.command(4, "XGROUP", "CREATE");
    out.bulk(group);
    out.bulk(last.toString());
    out.bulk("ENTRIESREAD");
    out.bulkInteger(entriesRead);
  }

  private void consumerEnds() {
    if (idleConsumer != null) {
      ReplyWriter out = commands.command(2, "XGROUP", "CREATECONSUMER");
      out.bulk(group);
      out.bulk(idleConsumer);
      idleConsumer = null;
    }
    if (times != null && times.fits(0)) {
      commands.note(times.note());
    }
    times = null;
  }

  private void claim(StreamId id) throws RdbException {
    idleConsumer = null;
    int at = pending.find(id);
    ReplyWriter out = commands.command(10, "XCLAIM");
    out.bulk(group);
    out.bulk(consumer);
    out.bulk("0");
    out.bulk(id.toString());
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
    private static final int CHUNK_ENTRIES = 256;

    private final List<long[]> chunks = new ArrayList<>();
    private int count;

    void clear() {
      chunks.clear();
      count = 0;
    }

    long bytes() {
      return (long) count * NUMBERS * Long.BYTES;
    }

    void add(StreamPart.Pending entry) {
      int at = count++ % CHUNK_ENTRIES * NUMBERS;
      if (at == 0) {
        chunks.add(new long[CHUNK_ENTRIES * NUMBERS]);
      }
      long[] numbers = Sequences.last(chunks);
      numbers[at] = entry.id().ms();
      numbers[at + 1] = entry.id().seq();
      numbers[at + 2] = entry.deliveredAtMs();
      numbers[at + 3] = entry.deliveries();
    }

    private long number(int entry, int index) {
      return chunks.get(entry / CHUNK_ENTRIES)[entry % CHUNK_ENTRIES * NUMBERS + index];
    }

    int find(StreamId id) throws RdbException {
      int low = 0;
      int high = count - 1;
      while (low <= high) {
        int middle = (low + high) >>> 1;
        int order = StreamId.compare(number(middle, 0), number(middle, 1), id.ms(), id.seq());
        if (order == 0) {
          return middle;
        } else if (order < 0) {
          low = middle + 1;
        } else {
          high = middle - 1;
        }
      }
      throw RdbException.corrupt("Consumer entry not found in group global PEL");
    }

    long deliveredAtMs(int entry) {
      return number(entry, 2);
    }

    long deliveries(int entry) {
      return number(entry, 3);
    }
  }
}
