package io.vigil.core.persist.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Numbers;
import io.vigil.core.base.Sha1;
import io.vigil.core.env.Disk;
import io.vigil.core.propagation.Position;
import io.vigil.core.rdb.CompressedFile;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueDecoder;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.rdb.VersionCheck;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * Identifies an RDB file by its content, without reading all of it.
 *
 * @param digest of the file's head, its closing checksum and its size
 * @param seconds when it was written, or 0
 * @param position null unless Vigil wrote it
 * @param aof the field {@link #AOF_FIELD}, or empty
 */
public record FileStamp(String digest, long seconds, Position position, String aof) {
  /** Says what the server's AOF held at the save. It precedes the position. */
  public static final String AOF_FIELD = "vigil-aof";

  private static final int HEAD_BYTES = 16 * 1024;

  public static FileStamp of(Disk disk, ValueDecoder types, String path) throws IOException {
    byte[] bytes = new byte[HEAD_BYTES + 2 * Long.BYTES];
    int length;
    try (Disk.DiskFile file = disk.open(path)) {
      length = file.readFully(bytes, 0, HEAD_BYTES);
      file.seek(Math.max(0, file.size() - Long.BYTES));
      file.readFully(bytes, length, Long.BYTES);
      ByteBuffer.wrap(bytes).putLong(length + Long.BYTES, file.size());
    }
    String digest = HexFormat.of().formatHex(Sha1.of(bytes, 0, length + 2 * Long.BYTES));
    Head head = new Head();
    RdbReader reader =
        new RdbReader(types, head, Integer.MAX_VALUE, false).with(VersionCheck.RELAXED);
    try {
      for (int i = 0; i < length && !head.complete; i++) {
        reader.feed(bytes, i, 1);
      }
      if (new String(bytes, 0, length, ISO_8859_1).startsWith(CompressedFile.SIGNATURE)) {
        readFirstBlock(disk, path, length, reader);
      }
    } catch (RdbException reportedByTheLoad) {
      if (!head.complete) {
        return new FileStamp(digest, 0, null, "");
      }
    }
    return new FileStamp(digest, head.seconds, head.position, head.aof);
  }

  /** The head of a compressed file shows only once its first block is complete. */
  private static void readFirstBlock(Disk disk, String path, long offset, RdbReader reader)
      throws IOException, RdbException {
    byte[] bytes = new byte[HEAD_BYTES];
    try (Disk.DiskFile file = disk.open(path)) {
      file.seek(offset);
      for (int length = 1; length > 0 && reader.version() == 0; ) {
        length = file.readFully(bytes, 0, bytes.length);
        reader.feed(bytes, 0, length);
      }
    }
  }

  public boolean has(char flag) {
    return position != null && position.has(flag);
  }

  public String group() {
    return position == null ? "" : position.group();
  }

  private static final class Head implements RdbVisitor {
    private long seconds;
    private Position position;
    private String aof = "";
    private boolean complete;

    @Override
    public void aux(String name, String value) {
      if (name.equals("ctime")) {
        seconds = Numbers.longOr(value, 0);
      } else if (name.equals(AOF_FIELD)) {
        aof = value;
      } else if (name.equals(Position.RDB_FIELD)) {
        position = Position.parse(value);
        complete = true;
      }
    }

    @Override
    public void database(int index) {
      complete = true;
    }

    @Override
    public ValueVisitor entry(RdbEntry entry) {
      return ValueVisitor.SKIP;
    }
  }
}
