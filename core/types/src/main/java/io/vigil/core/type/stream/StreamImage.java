package io.vigil.core.type.stream;

import io.vigil.core.keyspace.IdRow;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemSink;
import io.vigil.core.structure.Listpack;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * A stream as it was at one moment, on its way into an RDB: told a node, or a chunk of pending
 * entries, at a time. What is small is remembered; rows of blocks are shared with the stream.
 *
 * <pre>
 *   [ID, node] ...  length, IDs, entries added   groups
 *     of each group: name, last ID, entries read, pending [ID, time, deliveries] ..., consumers
 *       of each consumer: name, seen at, active at, pending [ID] ...
 * </pre>
 *
 * <p>The number of nodes, which stands before all, is told by {@link #nodeCount}.
 */
final class StreamImage {
  private final Stream stream;
  private final IdRow.Shared nodes;
  private final long[] facts;
  private final List<GroupImage> groups = new ArrayList<>();
  private final boolean frozen;
  private final Item item = new Item();
  private boolean factsTold;
  private int group;
  private Iterator<ConsumerTimes> times;

  private record ConsumerImage(
      StreamConsumer consumer, long seenAtMs, long activeAtMs, ListImage pending) {}

  /**
   * @param frozen whether the stream preserves what this reads; if not, it must not change
   *     meanwhile
   */
  StreamImage(Stream stream, boolean frozen) {
    this.stream = stream;
    this.frozen = frozen;
    this.nodes = stream.nodes().share();
    this.facts =
        facts(
            stream.length(),
            stream.lastId(),
            stream.firstId(),
            stream.maxDeletedId(),
            stream.entriesAdded());
    stream.groups().forEach(each -> groups.add(new GroupImage(each)));
  }

  private static long[] facts(
      long length, StreamId last, StreamId first, StreamId maxDeleted, long entriesAdded) {
    return new long[] {
      length,
      last.ms(),
      last.seq(),
      first.ms(),
      first.seq(),
      maxDeleted.ms(),
      maxDeleted.seq(),
      entriesAdded
    };
  }

  /** Tells all of a small stream, which is the block of its node, copied to an array. */
  static void tellSmall(byte[] array, int block, ItemSink out) {
    ByteBuffer numbers = ByteBuffer.wrap(array).order(ByteOrder.LITTLE_ENDIAN);
    long ms = numbers.getLong(block + IdRow.MS_AT);
    long seq = numbers.getLong(block + IdRow.SEQ_AT);
    int node = block + IdRow.HEADER_BYTES;
    StreamNode.Cursor cursor = new StreamNode.Cursor();
    cursor.open(array, node, ms, seq, true);
    cursor.previous();
    long entries = StreamNode.live(array, node);
    StreamId last = new StreamId(cursor.ms(), cursor.seq());
    Item item = new Item();
    byte[] id = idBytes(ms, seq);
    out.length(1);
    out.string(item.text(id, 0, id.length));
    out.string(item.text(array, node, Listpack.bytes(array, node)));
    for (long fact : facts(entries, last, new StreamId(ms, seq), StreamId.MIN, entries)) {
      out.length(fact);
    }
    out.length(0);
  }

  long nodeCount() {
    return nodes.blockCount();
  }

  /** Tells some more; false once there is no more. */
  boolean tell(ItemSink out) {
    if (nodes.hasNext()) {
      long block = nodes.peek();
      id(out, stream.nodes().ms(block), stream.nodes().seq(block));
      out.string(stream.nodeItem(block, item));
      pass(nodes);
      return true;
    }
    if (!factsTold) {
      factsTold = true;
      for (long fact : facts) {
        out.length(fact);
      }
      out.length(groups.size());
      return true;
    }
    while (group < groups.size()) {
      if (groups.get(group).tell(out)) {
        return true;
      }
      group++;
    }
    return false;
  }

  /**
   * Emits the next note with an active time, which RDB version 10 lacks and replaces with the seen
   * time. Returns false if none was left.
   */
  boolean tellTimes(Consumer<byte[]> out) {
    if (times == null) {
      times =
          groups.stream()
              .flatMap(GroupImage::differingTimes)
              .filter(each -> each.fits(0))
              .iterator();
    }
    if (!times.hasNext()) {
      return false;
    }
    out.accept(times.next().note());
    return true;
  }

  private void pass(IdRow.Shared row) {
    if (frozen) {
      row.read();
    } else {
      row.advance();
    }
  }

  /** Gives back what has not been told and belongs to nobody else. */
  void abandon() {
    nodes.abandon();
    for (GroupImage each : groups) {
      each.pending.row.abandon();
      each.consumers.forEach(consumer -> consumer.pending.row.abandon());
    }
  }

  private void id(ItemSink out, long ms, long seq) {
    byte[] id = idBytes(ms, seq);
    out.string(item.text(id, 0, id.length));
  }

  static byte[] idBytes(long ms, long seq) {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(ms).putLong(seq).array();
  }

  private void name(ItemSink out, byte[] name) {
    out.string(item.text(name, 0, name.length));
  }

  /** A list of pending entries. */
  private final class ListImage {
    private final PendingList list;
    private final IdRow.Shared row;
    private final long count;
    private boolean begun;

    ListImage(PendingList list) {
      this.list = list;
      this.row = list.row().share();
      this.count = list.count();
    }

    boolean tell(ItemSink out, boolean withDelivery) {
      if (!begun) {
        begun = true;
        out.length(count);
      }
      if (!row.hasNext()) {
        return false;
      }
      list.visit(
          row.peek(),
          (ms, seq, deliveredAtMs, deliveries) -> {
            out.bytes(idBytes(ms, seq));
            if (withDelivery) {
              out.number(deliveredAtMs);
              out.length(deliveries);
            }
          });
      pass(row);
      return true;
    }
  }

  private final class GroupImage {
    private final byte[] groupName;
    private final StreamId lastId;
    private final long entriesRead;
    private final ListImage pending;
    private final List<ConsumerImage> consumers = new ArrayList<>();
    private boolean begun;
    private boolean pendingTold;
    private int next;
    private boolean nextBegun;

    GroupImage(StreamGroup group) {
      this.groupName = group.name();
      this.lastId = group.lastId();
      this.entriesRead = group.entriesRead();
      this.pending = new ListImage(group.pending);
      for (StreamConsumer consumer : group.consumers()) {
        consumers.add(
            new ConsumerImage(
                consumer,
                consumer.seenAtMs(),
                consumer.activeAtMs(),
                new ListImage(consumer.pending)));
      }
    }

    java.util.stream.Stream<ConsumerTimes> differingTimes() {
      return consumers.stream()
          .filter(each -> each.activeAtMs != each.seenAtMs)
          .map(
              each ->
                  new ConsumerTimes(
                      groupName, each.consumer.name(), each.seenAtMs, each.activeAtMs));
    }

    boolean tell(ItemSink out) {
      if (!begun) {
        begun = true;
        name(out, groupName);
        out.length(lastId.ms());
        out.length(lastId.seq());
        out.length(entriesRead);
      }
      if (!pendingTold) {
        if (pending.tell(out, true)) {
          return true;
        }
        pendingTold = true;
        out.length(consumers.size());
      }
      if (next == consumers.size()) {
        return false;
      }
      ConsumerImage consumer = consumers.get(next);
      if (!nextBegun) {
        nextBegun = true;
        name(out, consumer.consumer.name());
        out.number(consumer.seenAtMs);
        out.number(consumer.activeAtMs);
      }
      if (!consumer.pending.tell(out, false)) {
        next++;
        nextBegun = false;
      }
      return true;
    }
  }
}
