package io.vigil.backup.importer;

import static io.vigil.backup.importer.KeyByCommands.PAGE_ELEMENTS;
import static io.vigil.backup.importer.KeyByCommands.number;

import io.vigil.core.base.Numbers;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.resp.Reply;
import io.vigil.core.structure.Listpack;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The part of {@link KeyByCommands} that writes a stream, in the encoding of Redis 7.2. */
record StreamByCommands(KeyByCommands source, byte[] key, RdbEncoder out) {
  private static final int TYPE_STREAM = 21;
  private static final int NODE_ENTRIES = PAGE_ELEMENTS / 2;
  private static final long UNKNOWN_READ_COUNT = -1;

  private record Id(long ms, long sequence) {
    static Id of(Reply reply) {
      String[] parts = reply.asText().split("-", 2);
      return new Id(Long.parseUnsignedLong(parts[0]), Long.parseUnsignedLong(parts[1]));
    }

    byte[] bytes() {
      return ByteBuffer.allocate(2 * Long.BYTES).putLong(ms).putLong(sequence).array();
    }
  }

  void write() throws IOException {
    // One COUNT limits both the entries and each list of pending ones.
    long mostPending = 1;
    for (Reply group : source.call("XINFO", "GROUPS", key).elements()) {
      mostPending = Math.max(mostPending, number(fields(group).get("pending")));
    }
    Map<String, Reply> stream =
        fields(source.call("XINFO", "STREAM", key, "FULL", "COUNT", mostPending));
    out.octet(TYPE_STREAM);
    nodes();
    out.length(number(stream.get("length")));
    for (String name :
        List.of("last-generated-id", "recorded-first-entry-id", "max-deleted-entry-id")) {
      id(stream.get(name));
    }
    out.length(number(stream.get("entries-added")));
    for (Reply group : counted(stream.get("groups"))) {
      group(fields(group));
    }
  }

  private void nodes() throws IOException {
    RdbEncoder nodes = new RdbEncoder(false);
    long count = 0;
    String from = "-";
    while (true) {
      List<Reply> page = source.call("XRANGE", key, from, "+", "COUNT", NODE_ENTRIES).elements();
      if (!page.isEmpty()) {
        node(page, nodes);
        count++;
        from = "(" + page.getLast().elements().getFirst().asText();
      }
      if (page.size() < NODE_ENTRIES) {
        break;
      }
    }
    out.length(count);
    out.raw(nodes.array(), 0, nodes.size());
  }

  /** The layout is described in {@code StreamNode}. */
  private static void node(List<Reply> entries, RdbEncoder nodes) {
    Id first = Id.of(entries.getFirst().elements().getFirst());
    List<byte[]> items = new ArrayList<>();
    List<Reply> head = entries.getFirst().elements().get(1).elements();
    add(items, entries.size(), 0, head.size() / 2);
    for (int i = 0; i < head.size(); i += 2) {
      items.add(head.get(i).bytes());
    }
    add(items, 0);
    for (Reply entry : entries) {
      Id id = Id.of(entry.elements().getFirst());
      List<Reply> pairs = entry.elements().get(1).elements();
      add(items, 0, id.ms - first.ms, id.sequence - first.sequence, pairs.size() / 2);
      pairs.forEach(each -> items.add(each.bytes()));
      add(items, pairs.size() + 4L);
    }
    byte[] listpack = Listpack.of(items);
    nodes.string(first.bytes(), 0, 2 * Long.BYTES);
    nodes.string(listpack, 0, listpack.length);
  }

  private static void add(List<byte[]> items, long... numbers) {
    for (long number : numbers) {
      items.add(Numbers.longBytes(number));
    }
  }

  private void group(Map<String, Reply> group) throws IOException {
    name(group);
    id(group.get("last-delivered-id"));
    out.length(
        group.get("entries-read") instanceof Reply.Int(long read) ? read : UNKNOWN_READ_COUNT);
    List<Reply> pending = counted(group.get("pending"));
    for (Reply entry : pending) {
      rawId(entry);
      out.milliseconds(number(entry.elements().get(2)));
      out.length(number(entry.elements().get(3)));
    }
    long owned = 0;
    for (Reply each : counted(group.get("consumers"))) {
      Map<String, Reply> consumer = fields(each);
      name(consumer);
      out.milliseconds(number(consumer.get("seen-time")));
      out.milliseconds(number(consumer.getOrDefault("active-time", consumer.get("seen-time"))));
      for (Reply entry : counted(consumer.get("pending"))) {
        rawId(entry);
        owned++;
      }
    }
    if (owned != pending.size()) {
      throw source.cannotCopy("has pending entries that XNACK has released. Claim them first");
    }
  }

  private List<Reply> counted(Reply list) {
    out.length(list.elements().size());
    return list.elements();
  }

  private void name(Map<String, Reply> fields) {
    byte[] name = fields.get("name").bytes();
    out.string(name, 0, name.length);
  }

  private void id(Reply text) {
    Id id = Id.of(text);
    out.length(id.ms);
    out.length(id.sequence);
  }

  private void rawId(Reply pendingEntry) {
    out.raw(Id.of(pendingEntry.elements().getFirst()).bytes(), 0, 2 * Long.BYTES);
  }

  private static Map<String, Reply> fields(Reply reply) {
    Map<String, Reply> fields = new HashMap<>();
    List<Reply> elements = reply.elements();
    for (int i = 0; i + 1 < elements.size(); i += 2) {
      fields.put(elements.get(i).asText(), elements.get(i + 1));
    }
    return fields;
  }
}
