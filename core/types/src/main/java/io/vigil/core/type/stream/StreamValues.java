package io.vigil.core.type.stream;

import io.vigil.core.base.Arguments;
import io.vigil.core.keyspace.BlockedKeys;
import io.vigil.core.keyspace.CollectionHandler;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Digest;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.IdRow;
import io.vigil.core.keyspace.ItemSink;
import io.vigil.core.keyspace.Records;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.memory.Pages;
import io.vigil.core.structure.Listpack;
import java.util.List;

/**
 * Streams of one database. One that has a single node, no group, and was only ever added to lies in
 * its record: whatever else there is to know of it follows from the node.
 *
 * <pre>
 *   small   [0: 8][ID of the first entry: 16][node]      a block as it stands in an {@link IdRow}
 *   big     a {@link Stream}
 * </pre>
 *
 * <p>For readers a small one is shown as a {@link Stream} too. Adding an entry changes it where it
 * is; before any other change it becomes a big one, and stays one.
 */
public final class StreamValues extends CollectionValues {
  public static final ValueType TYPE =
      new ValueType(
          6, "stream", null, true, new CollectionHandler(IdRow.HEADER_BYTES, 1), StreamValues::new);

  private final StreamNode.Cursor cursor = new StreamNode.Cursor();
  private final StreamNode.Addition addition = new StreamNode.Addition();

  private StreamValues(Database database) {
    super(database, TYPE);
  }

  public static StreamValues of(Database database) {
    return (StreamValues) database.collections(TYPE);
  }

  @Override
  protected void dropViews() {
    super.dropViews();
    cursor.close();
  }

  // ---- Reading ----

  /** The stream in a record, for reading; good as long as the key is there and does not change. */
  public Stream get(long address) {
    return isBig(address)
        ? (Stream) structure(address)
        : Stream.ofNode(database.contents(), records().value(address));
  }

  /** The greatest ID there ever was in a stream. */
  public StreamId lastId(long address) {
    if (isBig(address)) {
      return get(address).lastId();
    }
    long block = records().value(address);
    Pages pages = records().pages;
    long ms = pages.getLong(block + IdRow.MS_AT);
    long seq = pages.getLong(block + IdRow.SEQ_AT);
    cursor.open(array(address), nodeStart(address), ms, seq, true);
    cursor.previous();
    return new StreamId(cursor.ms(), cursor.seq());
  }

  private int nodeStart(long address) {
    return start(address) + IdRow.HEADER_BYTES;
  }

  @Override
  public long count(long address) {
    return get(address).count();
  }

  @Override
  public long parts(long address) {
    return get(address).nodeCount();
  }

  @Override
  public void tell(long address, ItemSink parts) {
    StreamImage image = new StreamImage(get(address), false);
    while (image.tell(parts)) {
      // Each call tells a part.
    }
  }

  // ---- Writing ----

  /** The stream in a record, for any change; {@link #record} says where the record is now. */
  public Stream change(long address) {
    Stream stream = get(address);
    at(address);
    if (!isBig(address)) {
      stream = stream.copyTo(database.contents());
      moveToStructure(address, Encoding.STREAM, stream);
    }
    return stream;
  }

  @Override
  public List<byte[]> notes(long address) {
    StreamProducers producers = get(address).producers();
    return producers == null ? List.of() : producers.notes();
  }

  @Override
  protected boolean applyNote(long address, byte[] content) {
    ConsumerTimes times = ConsumerTimes.parse(content);
    if (times != null) {
      return times.applyTo(get(address));
    }
    boolean valid = StreamProducers.isNote(content);
    if (valid) {
      change(address).changeProducers().apply(content, database.keyspace().wallMs());
    }
    return valid;
  }

  /** A new, empty stream for a key that a lookup for writing has just not found. */
  public Stream create(Arguments words, int key) {
    Stream stream = new Stream(database.contents());
    link(put(words, key, external(Encoding.STREAM)), stream);
    return stream;
  }

  private long put(Arguments words, int key, Records.Shape value) {
    return at(
        database.store().replace(0, words.array(key), words.offset(key), words.length(key), value));
  }

  /**
   * Adds an entry whose fields and values are words in turn; its ID is greater than all others.
   * {@link #record} says where the record is now.
   *
   * @param address 0 for a key that a lookup for writing has just not found
   * @param key the word that is the key
   * @param fields number of fields
   */
  public void append(long address, int key, StreamId id, Arguments words, int first, int fields) {
    boolean added =
        address == 0
            ? createSmall(key, id, words, first, fields)
            : !isBig(address)
                && Stream.admits(config(), array(address), nodeStart(address), words, first, fields)
                && addSmall(address, id, words, first, fields);
    if (!added) {
      Stream stream = address == 0 ? create(words, key) : change(address);
      stream.append(id, words, first, fields);
    }
  }

  /** False, and nothing has changed, when the entry is too long for a small stream. */
  private boolean createSmall(int key, StreamId id, Arguments words, int first, int fields) {
    long bytes =
        IdRow.HEADER_BYTES
            + StreamNode.emptyBytes(words, first, fields)
            + StreamNode.firstEntryBytes(words, first, fields);
    if (bytes > SMALL_BYTES) {
      return false;
    }
    long created = put(words, key, inline(Encoding.STREAM, (int) bytes));
    long block = records().value(created);
    records().pages.putLong(block, 0);
    records().pages.putLong(block + IdRow.MS_AT, id.ms());
    records().pages.putLong(block + IdRow.SEQ_AT, id.seq());
    StreamNode.writeEmpty(array(created), nodeStart(created), words, first, fields);
    return addSmall(created, id, words, first, fields);
  }

  private boolean addSmall(long address, StreamId id, Arguments words, int first, int fields) {
    long block = records().value(address);
    long ms = id.ms() - records().pages.getLong(block + IdRow.MS_AT);
    long seq = id.seq() - records().pages.getLong(block + IdRow.SEQ_AT);
    byte[] array = array(address);
    int start = nodeStart(address);
    addition.measure(array, start, ms, seq, words, first, fields);
    int bytes = IdRow.HEADER_BYTES + Listpack.bytes(array, start) + addition.growth();
    if (bytes > SMALL_BYTES) {
      return false;
    }
    long grown = at(database.store().resize(address, bytes));
    addition.write(array(grown), nodeStart(grown));
    return true;
  }

  /** As {@link Stream#trim}; {@link #record} says where the record is now. */
  public long trim(long address, Stream.Trim trim, boolean whole, long limit) {
    at(address);
    if (!isBig(address) && !removes(trim, whole, get(address))) {
      return 0;
    }
    return change(address).trim(trim, whole, limit);
  }

  private static boolean removes(Stream.Trim trim, boolean whole, Stream small) {
    return switch (trim) {
      case Stream.Trim.ToLength to -> whole ? to.entries() == 0 : small.length() > to.entries();
      case Stream.Trim.ToId to ->
          (whole ? small.lastId() : small.firstId()).compareTo(to.least()) < 0;
    };
  }

  /** A stream has more entries, or fewer groups: who waits for that is served. */
  public void signal(Arguments words, int key) {
    BlockedKeys blocked = database.keyspace().blockedKeys();
    if (!blocked.isEmpty()) {
      blocked.signal(database.index(), words.copy(key));
    }
  }

  @Override
  protected void digest(long record, Digest digest) {
    StreamEntries entries = get(record).entries(StreamId.MIN, StreamId.MAX, false);
    while (entries.next()) {
      digest.mix(entries.id().toString().replace('-', '.'));
      while (entries.nextField()) {
        digest.mix(entries.field(item)).mix(entries.value(item));
      }
    }
  }
}
