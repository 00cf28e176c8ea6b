package io.vigil.backup.importer;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Primary;
import io.vigil.backup.capture.Spool;
import io.vigil.backup.capture.SyncLink;
import io.vigil.backup.restore.ExportedFile;
import io.vigil.core.base.ByteString;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.VersionCheck;
import io.vigil.core.type.builtin.BuiltinTypes;
import io.vigil.transport.SystemErrors;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;

/** The data of one shard, as an RDB file. */
final class Image implements Closeable {
  private static final int CHUNK_BYTES = 128 << 10;

  final String name;

  /** Null for the user's file. */
  final Primary primary;

  private final FileChannel file;
  private final VersionCheck versionCheck;

  /** Its place in the replication stream, if it came by PSYNC. */
  SyncLink.Start start;

  /** The names of the keys that count; null for all data. */
  Set<ByteString> selection;

  /** Only while it is read. */
  private RdbReader reader;

  private byte[] chunk = {};
  private long chunkOffset;

  Image(Path path, Path spool, VersionCheck versionCheck) throws IOException {
    this.versionCheck = versionCheck;
    name = path.toString();
    primary = null;
    try {
      file = ExportedFile.open(path, spool);
    } catch (IOException e) {
      throw new Refused(e.getMessage());
    }
  }

  /** An empty one. Its file has no name, so a crash leaves nothing behind. */
  Image(Primary primary, Path spool, VersionCheck versionCheck) throws IOException {
    this.versionCheck = versionCheck;
    name = "the snapshot of " + primary.address();
    this.primary = primary;
    file = Spool.newFile(spool);
  }

  /** Takes only some keys: by DUMP, or from a snapshot if the node is too full or denies that. */
  void fetch(Side side, Set<ByteString> names, Report report) throws IOException {
    selection = names;
    try {
      Dumper.dump(side, this, report);
    } catch (Refused e) {
      report.say("Taking a snapshot instead of single keys: " + e.getMessage());
      file.truncate(0);
      download(side, report);
    }
  }

  void download(Side side, Report report) throws IOException {
    String node = side.describe(primary.address());
    try (RedisConnection connection = side.connector.open(primary.address());
        OutputStream out = output(report)) {
      SyncLink link = SyncLink.toAnyVersion(connection);
      start = link.snapshot();
      link.copyPayload(out);
    } catch (Connector.Refusal e) {
      throw Refused.unlessPassing(
          node + " refuses PSYNC", e.getMessage().strip() + side.withoutPsync());
    } catch (IOException e) {
      throw side.at(primary.address(), e);
    }
    if (ExportedFile.isCompressed(file)) {
      throw new Refused(node + " has sent a compressed snapshot unasked. Set rdbcompression yes");
    }
    if (start.offset() < primary.sample().offset()) {
      throw new IOException(node + " has sent an older snapshot");
    }
  }

  /** Writes from the start of the file. */
  OutputStream output(Report report) throws IOException {
    file.position(0);
    return new BufferedOutputStream(
        new OutputStream() {
          @Override
          public void write(int oneByte) throws IOException {
            write(new byte[] {(byte) oneByte}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
              for (ByteBuffer rest = ByteBuffer.wrap(bytes, offset, length);
                  rest.hasRemaining(); ) {
                report.advance(file.write(rest));
              }
            } catch (IOException e) {
              throw new Refused(
                  "cannot store "
                      + name
                      + ": "
                      + SystemErrors.reason(e)
                      + ". Choose another --spool");
            }
          }
        },
        CHUNK_BYTES);
  }

  long size() throws IOException {
    return file.size();
  }

  /** The visitor may throw an {@link UncheckedIOException}. */
  void read(RdbVisitor visitor, boolean checksum, Report report) throws IOException {
    reader =
        new RdbReader(
                BuiltinTypes.ALL,
                selection == null ? visitor : new Selection(selection, visitor),
                Integer.MAX_VALUE,
                checksum)
            .with(versionCheck);
    try {
      long size = size();
      for (long at = 0; at < size && !reader.isDone(); at += chunk.length) {
        chunk = bytes(at, (int) Math.min(CHUNK_BYTES, size - at));
        chunkOffset = at;
        reader.feed(chunk, 0, chunk.length);
        report.advance(chunk.length);
      }
      reader.end();
      if (!ExportedFile.endsAt(file, reader.offset())) {
        throw new Refused(
            name
                + " goes on after its RDB data, as an AOF does. Start a server on a copy of it, and"
                + " import that server");
      }
    } catch (RdbException e) {
      boolean isNewer = e.kind() == RdbException.Kind.VERSION;
      throw new Refused(
          "cannot import "
              + name
              + ": "
              + e.getMessage()
              + (isNewer ? ". To try, pass --rdb-version-check relaxed" : ""));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } finally {
      reader = null;
      chunk = new byte[0];
    }
  }

  /** How far {@link #read} has come. */
  long position() {
    return reader.offset();
  }

  int version() {
    return reader.version();
  }

  byte[] bytes(long from, int length) throws IOException {
    if (from >= chunkOffset && from + length <= chunkOffset + chunk.length) {
      return Arrays.copyOfRange(
          chunk, (int) (from - chunkOffset), (int) (from - chunkOffset) + length);
    }
    byte[] bytes = new byte[length];
    for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
      if (file.read(rest, from + rest.position()) < 0) {
        throw new Refused(name + " was truncated while it was read");
      }
    }
    return bytes;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
