package io.vigil.core.type.stream;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Invariant;
import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Contents;
import io.vigil.core.keyspace.IdRow;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemStream;
import io.vigil.core.keyspace.Structure;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.Pages;
import io.vigil.core.structure.Listpack;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * A stream: entries in the order of their IDs, appended at one end, and the groups of consumers
 * that read it.
 *
 * <pre>
 *   nodes    row of blocks, each with some hundred entries in one listpack:   [ID of the first entry][node]
 *            a node that has outgrown a block lies in chunks                   [ID of the first entry][root]
 *   groups   by name, each with its consumers and what is pending
 * </pre>
 *
 * <p>Where one node ends and the next begins is decided by Redis's settings and by Redis's rule: it
 * shows, in what an approximate trim leaves and in XINFO, and nodes go into files and DUMP as they
 * are. A reader of a node in chunks copies it whole first.
 *
 * <p>A snapshot reads a {@link StreamImage}; nodes and pending entries are preserved by block.
 */
public final class Stream extends Structure {
  /** Redis's most bytes of a node, whatever the setting. */
  private static final long MOST_NODE_BYTES = 1L << 30;

  /** An entry's fields and values have at most so many bytes. */
  public static final long MAX_ENTRY_BYTES = 1L << 30;

  private static final Predicate<StreamId> ANY = unused -> true;

  private static final int MAX_INLINE = Allocator.MAX_BLOCK_BYTES - IdRow.HEADER_BYTES;

  private final IdRow nodes = new IdRow(this);
  private final StreamNode.Cursor cursor;
  private TreeMap<ByteString, StreamGroup> groups;
  private StreamProducers producers;

  /** What a snapshot has yet to read of them, or null. */
  private StreamProducers.Image producersImage;

  private long length;
  private StreamId lastId = StreamId.MIN;
  private StreamId firstId = StreamId.MIN;
  private StreamId maxDeletedId = StreamId.MIN;
  private long entriesAdded;

  /** What a snapshot reads, or null. */
  private StreamImage image;

  // The node looked at last, in whichever array.
  private byte[] array;
  private int start;

  Stream(Contents contents) {
    super(contents);
    this.cursor = scratch().cursor;
  }

  /** Shared, because there may be many small streams. */
  private static final class Scratch {
    final StreamNode.Cursor cursor = new StreamNode.Cursor();
    final StreamNode.Addition addition = new StreamNode.Addition();
  }

  private Scratch scratch() {
    return (Scratch) contents.scratch(StreamValues.TYPE, Scratch::new);
  }

  /**
   * A small stream, which was only ever added to and whose node lies in its record, to be read: the
   * rest follows from the node.
   *
   * @param block the node, as a block of an {@link IdRow}
   */
  static Stream ofNode(Contents contents, long block) {
    Stream view = new Stream(contents);
    view.open(view.nodes.append(block), view.cursor, true);
    view.cursor.previous();
    StreamId last = new StreamId(view.cursor.ms(), view.cursor.seq());
    StreamId first = new StreamId(view.nodes.ms(block), view.nodes.seq(block));
    long entries = StreamNode.live(view.array, view.start);
    view.setFacts(entries, last, first, StreamId.MIN, entries);
    return view;
  }

  /** The block of which {@link #ofNode} makes this stream again, or null if none does. */
  byte[] smallBytes() {
    if (nodes.blockCount() != 1 || !groups().isEmpty()) {
      return null;
    }
    long block = nodes.block(nodes.first());
    int bytes = used(nodeBytes(block));
    if (bytes > CollectionValues.SMALL_BYTES || !isAsMadeOf(block)) {
      return null;
    }
    byte[] copy = new byte[bytes];
    pages().copyOut(block, copy, 0, bytes);
    Arrays.fill(copy, 0, IdRow.MS_AT, (byte) 0);
    return copy;
  }

  private boolean isAsMadeOf(long block) {
    look(block);
    Stream made = ofNode(contents, block);
    return StreamNode.deleted(array, start) == 0
        && length == made.length
        && firstId.equals(made.firstId)
        && lastId.equals(made.lastId)
        && maxDeletedId.isZero()
        && entriesAdded == made.entriesAdded;
  }

  // ---- Facts ----

  /** Number of entries. */
  public long length() {
    return length;
  }

  /** Everything in it that is given back one by one: entries and what is pending. */
  @Override
  public long count() {
    long count = length;
    for (StreamGroup group : groups()) {
      count += group.pendingCount();
    }
    return count;
  }

  /** The greatest ID there ever was. */
  public StreamId lastId() {
    return lastId;
  }

  /** The ID of the first entry, 0-0 if there is none. */
  public StreamId firstId() {
    return firstId;
  }

  /** The greatest ID that XDEL has removed, or 0-0. */
  public StreamId maxDeletedId() {
    return maxDeletedId;
  }

  /** How many entries were ever added. */
  public long entriesAdded() {
    return entriesAdded;
  }

  public void setLastId(StreamId id) {
    preserves();
    if (id.compareTo(lastId) < 0) {
      dropDeletedAtEnd();
    }
    lastId = id;
  }

  public void setMaxDeletedId(StreamId id) {
    preserves();
    maxDeletedId = id;
  }

  /** Also lowers the groups' read counts: Redis refuses to load one that is greater. */
  public void setEntriesAdded(long entries) {
    preserves();
    entriesAdded = entries;
    groups().forEach(group -> group.setEntriesRead(Math.min(group.entriesRead(), entries)));
  }

  void setFacts(long entries, StreamId last, StreamId first, StreamId maxDeleted, long added) {
    length = entries;
    lastId = last;
    firstId = first;
    maxDeletedId = maxDeleted;
    entriesAdded = added;
  }

  /** Number of nodes, which Redis keeps in a radix tree. */
  public long nodeCount() {
    return nodes.blockCount();
  }

  /** How many nodes a radix tree of Redis has whose keys are the IDs of the nodes here. */
  public long radixTreeNodes() {
    RadixShape shape = new RadixShape();
    for (long place = nodes.first(); place != IdRow.NONE; place = nodes.next(place)) {
      long block = nodes.block(place);
      shape.add(nodes.ms(block), nodes.seq(block));
    }
    return shape.nodes();
  }

  IdRow nodes() {
    return nodes;
  }

  // ---- Nodes ----

  private Pages pages() {
    return records().pages;
  }

  private Settings config() {
    return contents.keyspace.config();
  }

  private int nodeBytes(long block) {
    return nodes.isBig(block)
        ? (int) records().big.length(nodes.root(block))
        : Listpack.bytes(pages().array(block), Pages.index(block) + IdRow.HEADER_BYTES);
  }

  /** The node of a block as one string. */
  Item nodeItem(long block, Item target) {
    if (nodes.isBig(block)) {
      return target.big(records(), nodes.root(block));
    }
    look(block);
    return target.text(array, start, Listpack.bytes(array, start));
  }

  /** Sets {@link #array} and {@link #start} to where the whole node can be read. */
  private void look(long block) {
    if (nodes.isBig(block)) {
      array = new byte[nodeBytes(block)];
      start = 0;
      records().big.read(nodes.root(block), 0, array, 0, array.length);
    } else {
      array = pages().array(block);
      start = Pages.index(block) + IdRow.HEADER_BYTES;
    }
  }

  /** As {@link #look}; of a node in chunks only what stands before its entries. */
  private void lookAtHead(long block) {
    if (nodes.isBig(block)) {
      array = new byte[pages().getInt(block + IdRow.OWN_AT)];
      start = 0;
      records().big.read(nodes.root(block), 0, array, 0, array.length);
    } else {
      look(block);
    }
  }

  /** Opens a cursor at the node in a place. */
  void open(long place, StreamNode.Cursor target, boolean atEnd) {
    long block = nodes.block(place);
    look(block);
    target.open(array, start, nodes.ms(block), nodes.seq(block), atEnd);
  }

  /** Puts a node that was made on the heap in the place of another. */
  private void store(long place, byte[] node, int bytes) {
    long old = nodes.block(place);
    long block = createNode(node, bytes);
    nodes.setId(block, nodes.ms(old), nodes.seq(old));
    nodes.replace(place, block);
    nodes.retire(old);
  }

  private long createNode(byte[] node, int bytes) {
    if (bytes <= MAX_INLINE) {
      long block = nodes.create(IdRow.HEADER_BYTES + bytes, 0);
      pages().copyIn(node, 0, block + IdRow.HEADER_BYTES, bytes);
      return block;
    }
    long block = nodes.createBig(records().big.create(node, 0, bytes));
    pages().putInt(block + IdRow.OWN_AT, headBytes(node));
    return block;
  }

  private int headBytes(byte[] node) {
    cursor.open(node, 0, 0, 0, false);
    return cursor.next() ? cursor.flagsEntry() : Listpack.bytes(node, 0);
  }

  // ---- Adding ----

  /**
   * Adds an entry whose fields and values are words in turn; its ID is greater than all others.
   *
   * @param fields number of fields
   */
  public void append(StreamId id, Arguments words, int first, int fields) {
    preserves();
    long place = nodes.last();
    if (place == IdRow.NONE || !hasRoom(nodes.block(place), words, first, fields)) {
      if (place != IdRow.NONE) {
        nodes.shrink(place, used(nodeBytes(nodes.block(place))));
      }
      place = addNode(id, words, first, fields);
    }
    addEntry(place, id, words, first, fields);
    length++;
    entriesAdded += entriesAdded == Long.MAX_VALUE ? 0 : 1;
    lastId = id;
    if (length == 1) {
      firstId = id;
    }
  }

  private boolean hasRoom(long block, Arguments words, int first, int fields) {
    lookAtHead(block);
    return admits(config(), array, start, words, first, fields);
  }

  /** True when Redis's settings admit one more entry into the node with this head. */
  static boolean admits(
      Settings settings, byte[] head, int at, Arguments words, int first, int fields) {
    long added = 0;
    for (int i = 0; i < 2 * fields; i++) {
      added += words.length(first + i);
    }
    long most = settings.streamNodeMaxBytes.get();
    if (most <= 0 || most > MOST_NODE_BYTES) {
      most = MOST_NODE_BYTES;
    }
    long mostEntries = settings.streamNodeMaxEntries.get();
    return Listpack.bytes(head, at) + added < most
        && (mostEntries <= 0
            || StreamNode.live(head, at) + StreamNode.deleted(head, at) < mostEntries);
  }

  private long addNode(StreamId id, Arguments words, int first, int fields) {
    long bytes = StreamNode.emptyBytes(words, first, fields);
    long block;
    if (bytes <= MAX_INLINE) {
      // The first entry follows at once.
      long entry = StreamNode.firstEntryBytes(words, first, fields);
      long room = bytes + entry <= MAX_INLINE ? bytes + entry : bytes;
      block = nodes.create(IdRow.HEADER_BYTES + (int) room, 0);
      look(block);
      StreamNode.writeEmpty(array, start, words, first, fields);
    } else {
      byte[] node = new byte[Math.toIntExact(bytes)];
      StreamNode.writeEmpty(node, 0, words, first, fields);
      block = createNode(node, node.length);
    }
    nodes.setId(block, id.ms(), id.seq());
    return nodes.append(block);
  }

  private void addEntry(long place, StreamId id, Arguments words, int first, int fields) {
    long block = nodes.block(place);
    lookAtHead(block);
    long ms = id.ms() - nodes.ms(block);
    long seq = id.seq() - nodes.seq(block);
    StreamNode.Addition addition = scratch().addition;
    addition.measure(array, start, ms, seq, words, first, fields);
    int bytes = nodeBytes(block);
    if (!nodes.isBig(block) && bytes + addition.growth() <= MAX_INLINE) {
      long roomy = nodes.own(place, used(bytes), room(block, bytes + addition.growth()));
      look(roomy);
      addition.write(array, start);
    } else if (nodes.isBig(block) && !addition.movesEntries()) {
      addToChunks(place);
    } else {
      byte[] node = copy(block, addition.growth());
      addition.write(node, 0);
      store(place, node, node.length);
    }
  }

  private static int used(int nodeBytes) {
    return IdRow.HEADER_BYTES + nodeBytes;
  }

  /** A node that outgrows its block gets room for some more entries. */
  private int room(long block, int nodeBytes) {
    int wanted = used(nodeBytes);
    return nodes.capacity(block) >= wanted
        ? wanted
        : Math.min(Allocator.MAX_BLOCK_BYTES, wanted + nodeBytes / 2);
  }

  /** A copy of a node on the heap, with room for so many bytes more. */
  private byte[] copy(long block, int more) {
    int bytes = nodeBytes(block);
    byte[] node = new byte[Math.addExact(bytes, more)];
    look(block);
    System.arraycopy(array, start, node, 0, bytes);
    return node;
  }

  /** Adds the entry measured to a node in chunks whose head keeps its length. */
  private void addToChunks(long place) {
    long block = nodes.own(place, IdRow.BIG_BYTES, IdRow.BIG_BYTES);
    long root = nodes.root(block);
    long before = records().big.blockBytes(root);
    int bytes = nodeBytes(block);
    lookAtHead(block);
    byte[] head = array;
    StreamNode.Addition addition = scratch().addition;
    addition.writeHead(head, start, bytes);
    root = records().big.grow(root, (long) bytes + addition.growth());
    records().big.write(root, 0, head, 0, head.length);
    byte[] entry = addition.entryAndEnd();
    records().big.write(root, bytes - 1L, entry, 0, entry.length);
    nodes.setRoot(block, root, before);
  }

  // ---- Looking for an entry ----

  /** True when there is an entry with this ID. */
  public boolean contains(StreamId id) {
    return find(id) != IdRow.NONE;
  }

  /** The place of the node with this entry, at which the cursor is; or {@link IdRow#NONE}. */
  private long find(StreamId id) {
    long place = nodes.floor(id.ms(), id.seq());
    if (place == IdRow.NONE) {
      return IdRow.NONE;
    }
    open(place, cursor, false);
    while (cursor.next()) {
      int order = StreamId.compare(cursor.ms(), cursor.seq(), id.ms(), id.seq());
      if (order >= 0) {
        return order == 0 && !cursor.isDeleted() ? place : IdRow.NONE;
      }
    }
    return IdRow.NONE;
  }

  /** The ID of the first or last entry, or null if there is none. */
  private StreamId edge(boolean atEnd) {
    StreamEntries entries = new StreamEntries(this, StreamId.MIN, StreamId.MAX, atEnd);
    return entries.next() ? entries.id() : null;
  }

  /** The ID of the last entry, 0-0 if there is none. */
  public StreamId lastEntryId() {
    StreamId id = length == 0 ? null : edge(true);
    return id == null ? StreamId.MIN : id;
  }

  /** The ID of the first entry, those marked as deleted included; the greatest if there is none. */
  public StreamId firstStoredId() {
    long place = nodes.first();
    if (place == IdRow.NONE) {
      return StreamId.MAX;
    }
    open(place, cursor, false);
    return cursor.next() ? new StreamId(cursor.ms(), cursor.seq()) : StreamId.MAX;
  }

  /** A walk over the entries from one ID to another, both included. */
  public StreamEntries entries(StreamId from, StreamId to, boolean backwards) {
    return new StreamEntries(this, from, to, backwards);
  }

  // ---- Removing ----

  /** Removes an entry; false if there is none with this ID. */
  public boolean delete(StreamId id) {
    long place = find(id);
    if (place == IdRow.NONE) {
      return false;
    }
    preserves();
    long block = nodes.block(place);
    lookAtHead(block);
    if (StreamNode.live(array, start) == 1) {
      removeNode(place);
    } else {
      Marked marked = new Marked(place);
      marked.mark(cursor.flagsEntry() - startOf(cursor, block));
      marked.done();
    }
    length--;
    boolean wasFirst = id.equals(firstId);
    if (id.compareTo(maxDeletedId) > 0) {
      maxDeletedId = id;
    }
    if (length == 0) {
      firstId = StreamId.MIN;
    } else if (wasFirst) {
      firstId = edge(false);
    }
    return true;
  }

  /** Where a cursor's node begins in its array. */
  private int startOf(StreamNode.Cursor at, long block) {
    return at.array() == pages().array(block) ? Pages.index(block) + IdRow.HEADER_BYTES : 0;
  }

  /** Frees the deleted entries of the last node, so that lower IDs than theirs may follow. */
  void dropDeletedAtEnd() {
    long place = nodes.last();
    if (place != IdRow.NONE) {
      byte[] node = StreamNode.withoutDeleted(copy(nodes.block(place), 0));
      store(place, node, node.length);
    }
  }

  private long removeNode(long place) {
    long block = nodes.block(place);
    long next = nodes.remove(place);
    nodes.retire(block);
    return next;
  }

  /** Entries of one node being marked as deleted. */
  private final class Marked {
    private final long place;
    private final long block;
    private final byte[] node;
    private int count;

    Marked(long place) {
      this.place = place;
      this.block = nodes.block(place);
      this.node = copy(block, 2 * Long.BYTES);
    }

    void mark(int flagsEntry) {
      StreamNode.markDeleted(node, flagsEntry);
      count++;
    }

    void done() {
      long live = StreamNode.live(node, 0) - count;
      long deleted = StreamNode.deleted(node, 0) + count;
      StreamNode.setCounts(node, 0, live, deleted);
      int bytes = Listpack.bytes(node, 0);
      if (nodes.isBig(block) || bytes > MAX_INLINE) {
        store(place, node, bytes);
      } else {
        long own = nodes.own(place, used(nodeBytes(block)), used(bytes));
        pages().copyIn(node, 0, own + IdRow.HEADER_BYTES, bytes);
      }
    }
  }

  /** What is to be left by a trim. */
  public sealed interface Trim {
    /** At most so many entries. */
    record ToLength(long entries) implements Trim {}

    /** No entry with a lower ID. */
    record ToId(StreamId least) implements Trim {}
  }

  /**
   * Removes entries from the beginning.
   *
   * @param whole remove whole nodes only
   * @param limit most entries to remove, 0 for no limit
   * @return how many were removed
   */
  public long trim(Trim trim, boolean whole, long limit) {
    return trim(trim, whole, limit, ANY, () -> false);
  }

  /**
   * As {@link #trim(Trim, boolean, long)}, for all but some entries.
   *
   * @param mayGo asked of each entry in turn; it must not change the stream
   * @param isOver true once no other entry may go
   */
  public long trim(
      Trim trim, boolean whole, long limit, Predicate<StreamId> mayGo, BooleanSupplier isOver) {
    long removed = 0;
    long place = nodes.first();
    while (place != IdRow.NONE && !isReached(trim) && !isOver.getAsBoolean()) {
      lookAtHead(nodes.block(place));
      long live = StreamNode.live(array, start);
      if (limit != 0 && removed + live > limit) {
        break;
      }
      if (!goesWhole(trim, place, live)) {
        long gone = whole ? 0 : trimNode(trim, place, mayGo);
        removed += gone;
        if (gone == live) {
          removeNode(place); // Its entries beyond the threshold had been deleted.
        }
        break;
      }
      preserves();
      long gone = live;
      if (mayGo == ANY) {
        length -= live;
      } else {
        gone = trimNode(trim, place, mayGo);
      }
      removed += gone;
      place = gone == live ? removeNode(place) : nodes.next(place);
    }
    if (length == 0) {
      preserves();
      firstId = StreamId.MIN;
    } else if (removed > 0) {
      firstId = edge(false);
    }
    return removed;
  }

  /** True if a trim would remove the first node whole. */
  boolean losesNode(Trim trim) {
    long place = nodes.first();
    if (place == IdRow.NONE) {
      return false;
    }
    lookAtHead(nodes.block(place));
    return goesWhole(trim, place, StreamNode.live(array, start));
  }

  private boolean isReached(Trim trim) {
    return trim instanceof Trim.ToLength to && Long.compareUnsigned(length, to.entries) <= 0;
  }

  private boolean goesWhole(Trim trim, long place, long live) {
    return switch (trim) {
      case Trim.ToLength to -> length - live >= to.entries;
      case Trim.ToId to -> {
        open(place, cursor, true);
        cursor.previous();
        yield isBelow(cursor, to.least);
      }
    };
  }

  private static boolean isBelow(StreamNode.Cursor at, StreamId id) {
    return StreamId.compare(at.ms(), at.seq(), id.ms(), id.seq()) < 0;
  }

  private long trimNode(Trim trim, long place, Predicate<StreamId> mayGo) {
    preserves();
    Marked marked = null;
    open(place, cursor, false);
    int from = startOf(cursor, nodes.block(place));
    long marks = 0;
    while (cursor.next()) {
      boolean enough =
          switch (trim) {
            case Trim.ToLength to -> length <= to.entries;
            case Trim.ToId to -> !isBelow(cursor, to.least);
          };
      if (enough) {
        break;
      }
      if (!cursor.isDeleted() && mayGo.test(new StreamId(cursor.ms(), cursor.seq()))) {
        marked = marked == null ? new Marked(place) : marked;
        marked.mark(cursor.flagsEntry() - from);
        marks++;
        length--;
      }
    }
    if (marked != null) {
      marked.done();
    }
    return marks;
  }

  // ---- What was read of it ----

  /**
   * How many entries stand behind an ID at most: the whole node in which it lies counts. The count
   * ends at {@code enough}.
   */
  public long mostEntriesBehind(StreamId id, long enough) {
    long entries = 0;
    long floor = nodes.floor(id.ms(), id.seq());
    long place = floor == IdRow.NONE ? nodes.first() : floor;
    while (place != IdRow.NONE && entries < enough) {
      lookAtHead(nodes.block(place));
      entries += StreamNode.live(array, start);
      place = nodes.next(place);
    }
    return Math.min(entries, enough);
  }

  /** True when an entry with an ID of at least this one has been deleted, as far as is known. */
  private boolean hasGapsFrom(StreamId id) {
    return length > 0 && !maxDeletedId.isZero() && id.compareTo(maxDeletedId) <= 0;
  }

  /**
   * How many entries were ever added up to and with an ID, as far as that can be told; {@link
   * StreamGroup#UNKNOWN} else.
   */
  public long entriesUpTo(StreamId id) {
    if (entriesAdded == 0) {
      return 0;
    }
    int order = id.compareTo(lastId);
    if (order == 0 || length == 0 && order < 0) {
      return entriesAdded;
    }
    if (order > 0 || !id.isZero() && id.compareTo(maxDeletedId) < 0) {
      return StreamGroup.UNKNOWN;
    }
    if (maxDeletedId.isZero() || maxDeletedId.compareTo(firstId) < 0) {
      int first = id.compareTo(firstId);
      if (first <= 0) {
        return entriesAdded - length + (first == 0 ? 1 : 0);
      }
    }
    return StreamGroup.UNKNOWN;
  }

  /** True when a group's read count is known, and nothing ahead of it was deleted or trimmed. */
  public boolean hasExactCount(StreamGroup group) {
    return group.entriesRead() != StreamGroup.UNKNOWN
        && group.lastId().compareTo(firstId) >= 0
        && !hasGapsFrom(group.lastId());
  }

  /** How many entries a group has yet to read, if that can be told. */
  public OptionalLong lag(StreamGroup group) {
    if (entriesAdded == 0 || length == 0) {
      return OptionalLong.of(0);
    }
    if (group.lastId().compareTo(firstId) < 0 && maxDeletedId.compareTo(firstId) < 0) {
      return OptionalLong.of(length);
    }
    long read = hasExactCount(group) ? group.entriesRead() : entriesUpTo(group.lastId());
    return read == StreamGroup.UNKNOWN
        ? OptionalLong.empty()
        : OptionalLong.of(entriesAdded - read);
  }

  // ---- Groups ----

  /** All groups, by name. */
  public Collection<StreamGroup> groups() {
    return groups == null ? List.of() : groups.values();
  }

  /** The group of a name, or null. */
  public StreamGroup group(byte[] name) {
    return groups == null ? null : groups.get(ByteString.wrap(name));
  }

  /** A new group; none of that name may be there. The name belongs to it from now on. */
  public StreamGroup addGroup(byte[] name, StreamId readTo, long entriesRead) {
    preserves();
    if (groups == null) {
      groups = new TreeMap<>();
    }
    ByteString key = ByteString.wrap(name);
    StreamGroup group = new StreamGroup(this, key, readTo, entriesRead);
    Invariant.check(groups.put(key, group) == null, "two groups of one name");
    return group;
  }

  /** Removes a group with its consumers and all that is pending. */
  public void removeGroup(StreamGroup group) {
    preserves();
    groups.remove(ByteString.wrap(group.name()));
    group.drop();
  }

  // ---- Producers ----

  /** What is known of its producers, or null if it never had any that can send again. */
  public StreamProducers producers() {
    return producers;
  }

  /** What is known of its producers, to be changed. */
  public StreamProducers changeProducers() {
    preserves();
    if (producers == null) {
      producers = new StreamProducers(this);
    }
    return producers;
  }

  /** Adds a node as it stands in a file, checked and behind all others. */
  void loadNode(StreamId id, byte[] node) {
    long block = createNode(node, node.length);
    nodes.setId(block, id.ms(), id.seq());
    nodes.append(block);
  }

  // ---- Snapshots ----

  @Override
  public void freeze() {
    image = new StreamImage(this, true);
    producersImage = producers == null ? null : producers.image();
  }

  @Override
  public long frozenCount() {
    return image.nodeCount();
  }

  @Override
  public boolean read(ItemStream out) {
    return image.tell(out)
        || image.tellTimes(out::note)
        || (producersImage != null && producersImage.tell(out::note));
  }

  @Override
  public void thaw() {
    if (image != null) {
      image.abandon();
      producersImage = null;
      image = null;
    }
  }

  @Override
  public void forgetPartEpochs() {
    forEachRow(IdRow::forgetEpochs);
  }

  private void forEachRow(java.util.function.Consumer<IdRow> action) {
    action.accept(nodes);
    for (StreamGroup group : groups()) {
      group.lists().forEach(list -> action.accept(list.row()));
    }
  }

  // ---- Whole ----

  @Override
  public long blockBytes() {
    long[] sum = new long[1];
    forEachRow(row -> sum[0] += row.blockBytes());
    return sum[0];
  }

  @Override
  public long fixedObjectBytes() {
    return 512;
  }

  @Override
  public long reportedObjectBytes() {
    return variableObjectBytes();
  }

  @Override
  public Stream copyTo(Contents other) {
    Stream copy = new Stream(other);
    for (long place = nodes.first(); place != IdRow.NONE; place = nodes.next(place)) {
      long block = nodes.block(place);
      nodes.copyTo(copy.nodes, block, used(nodeBytes(block)));
    }
    copy.setFacts(length, lastId, firstId, maxDeletedId, entriesAdded);
    if (groups != null) {
      copy.groups = new TreeMap<>();
      groups.forEach((name, group) -> copy.groups.put(name, group.copyTo(copy)));
    }
    copy.producers = producers == null ? null : producers.copyTo(copy);
    return copy;
  }

  /** The cursor is the number of a row and of a segment in it. */
  @Override
  public long moveStep(long cursorNow) {
    if (image != null) {
      // The snapshot knows its blocks by their addresses.
      return 0;
    }
    long rowNumber = cursorNow >>> 32;
    int segment = (int) cursorNow;
    IdRow row = rowNumber == 0 ? nodes : pendingRow(rowNumber - 1);
    if (row == null) {
      return 0;
    }
    if (segment < row.segmentCount()) {
      row.moveSegment(segment);
      return cursorNow + 1;
    }
    return rowNumber + 1 << 32;
  }

  private IdRow pendingRow(long number) {
    long left = number;
    for (StreamGroup group : groups()) {
      int lists = 1 + group.consumers().size();
      if (left < lists) {
        return group.lists().get((int) left).row();
      }
      left -= lists;
    }
    return null;
  }

  @Override
  public long reclaim(long workUnits) {
    thaw();
    long used = nodes.reclaim(workUnits);
    while (used < workUnits && groups != null && !groups.isEmpty()) {
      StreamGroup group = groups.firstEntry().getValue();
      for (PendingList list : group.lists()) {
        used += list.row().reclaim(workUnits - used);
      }
      if (used < workUnits) {
        groups.pollFirstEntry();
        used++;
      }
    }
    return used;
  }

  @Override
  public void verify() {
    nodes.verify();
    long live = 0;
    StreamId before = null;
    for (long place = nodes.first(); place != IdRow.NONE; place = nodes.next(place)) {
      long block = nodes.block(place);
      look(block);
      boolean intact =
          StreamNode.isIntact(array, start, nodeBytes(block), nodes.ms(block), nodes.seq(block));
      Invariant.check(intact, "node of a stream is damaged");
      Invariant.check(
          before == null || nodes.ms(block) != 0 || nodes.seq(block) != 0, "node without an ID");
      live += StreamNode.live(array, start);
      before = new StreamId(nodes.ms(block), nodes.seq(block));
    }
    Invariant.check(live == length, "entries of a stream miscounted");
    Invariant.check(lastEntryId().compareTo(lastId) <= 0, "entry behind the last ID");
    StreamId first = length == 0 ? StreamId.MIN : edge(false);
    Invariant.check(firstId.equals(first), "wrong first ID");
    groups().forEach(StreamGroup::verify);
  }

  @Override
  public void dropViews() {
    cursor.close();
    array = null;
  }
}
