package io.vigil.core.type.timeseries;

import io.vigil.core.keyspace.IdRow;
import io.vigil.core.keyspace.Structure;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.BigBytes;
import io.vigil.core.memory.Pages;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The chunks of one series in paged memory, ordered by their first timestamps. None is empty.
 *
 * <p>A block holds a chunk's header and the used part of its stream, and grows with it. A chunk
 * that outgrows the largest block moves to a {@code BigBytes}.
 */
final class ChunkStore {
  private static final int STREAM_AT = IdRow.HEADER_BYTES + Chunk.HEADER_BYTES;
  private static final int MIN_GROWTH_BYTES = 64;

  final IdRow row;
  private final Structure owner;

  /** Shared by all series of a database. */
  private final Chunk tail;

  /** The last block and its capacity, which save an append the search; 0 if unknown or big. */
  private long tailBlock;

  private int tailCapacity;

  /** The bytes of that block that are in use. */
  private int tailBytes;

  /** Set after the first late sample of a TS.MADD until the command ends. */
  Backfill backfill;

  /** Null, or the open chunks by the IDs of their blocks, which are out of date meanwhile. */
  private NavigableMap<Long, OpenChunk> open;

  ChunkStore(Structure owner, Chunk scratch) {
    this.owner = owner;
    this.row = new IdRow(owner);
    this.tail = scratch;
  }

  private Pages pages() {
    return owner.records().pages;
  }

  private BigBytes big() {
    return owner.records().big;
  }

  /** The place of the chunk that holds a timestamp or would take it; NONE without chunks. */
  long placeOf(long timestamp) {
    long place = row.floor(timestamp, 0);
    return place == IdRow.NONE ? row.first() : place;
  }

  /** A chunk without its stream. */
  Chunk header(long block) {
    Chunk chunk = new Chunk(true, 0);
    read(block, 0, chunk.data, Chunk.HEADER_BYTES);
    chunk.readHeader(chunk.data, 0);
    return chunk;
  }

  /** A copy of a whole chunk. */
  Chunk load(long block) {
    Chunk chunk = header(block);
    if (backfill != null) {
      backfill.limit.count(chunk.count);
    }
    return withStream(block, chunk, chunk.bytes());
  }

  /** A cursor over a chunk, which may start as late as {@code from}. */
  ChunkCursor cursor(long block, long from) {
    OpenChunk chunk = opened(block);
    return chunk == null ? new ChunkDecoder(load(block)) : chunk.cursor(from);
  }

  /** The first timestamp of a chunk. */
  long first(long block) {
    OpenChunk chunk = opened(block);
    return chunk == null ? row.ms(block) : chunk.first();
  }

  /** Null unless the chunk is open. */
  OpenChunk opened(long block) {
    return open == null ? null : open.get(row.ms(block));
  }

  /** The chunk for a timestamp, which this opens if it can. Invalidates places and cursors. */
  OpenChunk open(long timestamp) {
    if (backfill == null) {
      return null;
    }
    OpenChunk chunk = opened(row.block(placeOf(timestamp)));
    if (chunk == null && backfill.admit(header(row.block(placeOf(timestamp))).count)) {
      long block = row.block(placeOf(timestamp));
      chunk = new OpenChunk(load(block), backfill);
      if (open == null) {
        open = new TreeMap<>();
        backfill.hasOpenChunks(this);
      }
      open.put(row.ms(block), chunk);
    }
    return chunk;
  }

  /** Stores the chunk for a timestamp if it is open. */
  void close(long timestamp) {
    if (open != null) {
      long place = placeOf(timestamp);
      OpenChunk chunk = open.remove(row.ms(row.block(place)));
      Chunk changed = chunk == null ? null : chunk.close();
      if (changed != null) {
        remove(place);
        add(changed);
      }
    }
  }

  void closeAll() {
    while (open != null && !open.isEmpty()) {
      close(open.lastKey());
    }
    open = null;
  }

  /** The same with zeros up to the chunk's size, as files have it. */
  Chunk loadPadded(long block) {
    Chunk chunk = header(block);
    return withStream(block, chunk, chunk.size);
  }

  private Chunk withStream(long block, Chunk chunk, int bytes) {
    chunk.data = new byte[bytes + Chunk.PADDING];
    read(block, Chunk.HEADER_BYTES, chunk.data, chunk.bytes());
    return chunk;
  }

  private void read(long block, int position, byte[] target, int length) {
    if (row.isBig(block)) {
      big().read(row.root(block), position, target, 0, length);
    } else {
      pages().copyOut(block + IdRow.HEADER_BYTES + position, target, 0, length);
    }
  }

  /** Stores a whole chunk that overlaps no other. */
  void add(Chunk chunk) {
    tailBlock = 0;
    int bytes = STREAM_AT + chunk.bytes();
    long block =
        bytes <= Allocator.MAX_BLOCK_BYTES
            ? row.create(bytes, 0)
            : row.createBig(big().create(bytes - IdRow.HEADER_BYTES));
    row.setId(block, chunk.first, 0);
    write(block, chunk);
    row.insertAfter(row.floor(chunk.first, 0), block);
  }

  /** Returns the place of the next chunk. */
  long remove(long place) {
    tailBlock = 0;
    row.retire(row.block(place));
    return row.remove(place);
  }

  /**
   * Appends a sample to the last chunk, or replaces the value of its last sample.
   *
   * @return false, with nothing changed, if the chunk has no room
   */
  boolean writeLast(long timestamp, long value, boolean replaces) {
    boolean direct = tailBlock != 0 && !owner.preserves();
    long block = direct ? tailBlock : row.block(row.last());
    // The direct path avoids the copy routines, whose set-up costs more than these few bytes.
    byte[] page = pages().array(block);
    int at = Pages.index(block);
    if (direct) {
      tail.readHeader(page, at + IdRow.HEADER_BYTES);
    } else {
      read(block, 0, tail.data, Chunk.HEADER_BYTES);
      tail.readHeader(tail.data, 0);
    }
    int used = tail.bytes();
    tail.base = replaces ? tail.lastValueOffset() : tail.bits >>> 3;
    if (tail.base < used && direct) {
      tail.data[0] = page[at + STREAM_AT + tail.base];
    } else if (tail.base < used) {
      read(block, Chunk.HEADER_BYTES + tail.base, tail.data, 1);
    }
    if (replaces) {
      tail.replaceLast(value);
    } else {
      tail.append(timestamp, value);
    }
    if (!tail.fits()) {
      return false;
    }
    tailBytes = STREAM_AT + tail.bytes();
    if (direct && tailBytes + Long.BYTES <= tailCapacity) {
      tail.writeHeader(page, at + IdRow.HEADER_BYTES);
      for (int i = 0; i < tail.bytes() - tail.base; i += Long.BYTES) {
        Chunk.LONG.set(page, at + STREAM_AT + tail.base + i, (long) Chunk.LONG.get(tail.data, i));
      }
    } else {
      write(direct && tailBytes <= tailCapacity ? block : ownTail(used), tail);
    }
    return true;
  }

  int tailBytes() {
    return tailBytes;
  }

  /** Loads the header and the end of the last chunk into the CPU cache. */
  long touchTail() {
    if (tailBlock == 0) {
      return 0;
    }
    byte[] page = pages().array(tailBlock);
    int at = Pages.index(tailBlock);
    return page[at]
        + page[at + STREAM_AT / 2]
        + page[at + STREAM_AT - 1]
        + page[at + tailBytes - 1];
  }

  /** Makes the last block writable, and large enough for {@link #tail}. */
  private long ownTail(int usedBytes) {
    long place = row.last();
    long block = row.block(place);
    int needed = STREAM_AT + tail.bytes();
    tailBlock = 0;
    if (row.isBig(block)) {
      return row.own(place, IdRow.BIG_BYTES, IdRow.BIG_BYTES);
    }
    if (needed > Allocator.MAX_BLOCK_BYTES) {
      long source = block + IdRow.HEADER_BYTES;
      int length = Chunk.HEADER_BYTES + usedBytes;
      long moved = row.createBig(big().create(pages().array(source), Pages.index(source), length));
      row.setId(moved, tail.first, 0);
      row.retire(block);
      row.replace(place, moved);
      return moved;
    }
    int wanted = row.capacity(block);
    if (needed > wanted) {
      int limit = Math.min(STREAM_AT + tail.size, Allocator.MAX_BLOCK_BYTES);
      wanted = Math.min(limit, needed + Math.max(MIN_GROWTH_BYTES, needed / 4));
    }
    tailBlock = row.own(place, STREAM_AT + usedBytes, wanted);
    tailCapacity = row.capacity(tailBlock);
    return tailBlock;
  }

  /** Writes a chunk's header and the part of the stream that it holds. */
  private void write(long block, Chunk chunk) {
    int length = chunk.bytes() - chunk.base;
    if (!row.isBig(block)) {
      chunk.writeHeader(pages().array(block), Pages.index(block) + IdRow.HEADER_BYTES);
      pages().copyIn(chunk.data, 0, block + STREAM_AT + chunk.base, length);
      return;
    }
    long root = row.root(block);
    long before = big().blockBytes(root);
    if (big().length(root) < Chunk.HEADER_BYTES + chunk.bytes()) {
      root = big().grow(root, Chunk.HEADER_BYTES + chunk.bytes());
    }
    byte[] header = new byte[Chunk.HEADER_BYTES];
    chunk.writeHeader(header, 0);
    big().write(root, 0, header, 0, header.length);
    big().write(root, Chunk.HEADER_BYTES + chunk.base, chunk.data, 0, length);
    row.setRoot(block, root, before);
  }

  void copyTo(ChunkStore other) {
    for (long place = row.first(); place != IdRow.NONE; place = row.next(place)) {
      long block = row.block(place);
      row.copyTo(other.row, block, STREAM_AT + header(block).bytes());
    }
  }

  void moveSegment(int index) {
    tailBlock = 0;
    row.moveSegment(index);
  }
}
