package io.vigil.backup.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.backup.capture.Spool;
import io.vigil.transport.SystemErrors;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;

/** The forms in which tools and services hand out an RDB file. */
final class ExportedFile {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int MARK_BYTES = 40;

  private ExportedFile() {}

  /** Opens the file, or an unpacked copy in the spool if it is gzipped. */
  static FileChannel open(Path path, Path spool) throws Refused {
    // A replica may reuse the RDB file of a full sync as its base, which only the name then shows.
    if (path.toString().matches("(?s).*\\.\\d+\\.(base\\.(rdb|aof)|incr\\.aof)(\\.gz)?")) {
      throw partOfAof(path.toString());
    }
    try (InputStream head = Files.newInputStream(path)) {
      boolean gzipped = (head.read() | head.read() << 8) == GZIPInputStream.GZIP_MAGIC;
      return gzipped ? unpack(path, spool) : FileChannel.open(path);
    } catch (IOException e) {
      throw new Refused(path + ": " + SystemErrors.reason(e));
    }
  }

  private static FileChannel unpack(Path path, Path spool) throws IOException {
    FileChannel copy = Spool.newFile(spool);
    try (InputStream packed = Files.newInputStream(path);
        InputStream in = new GZIPInputStream(packed, BUFFER_BYTES)) {
      in.transferTo(Channels.newOutputStream(copy));
      return copy;
    } catch (IOException e) {
      copy.close();
      throw new IOException("cannot unpack it into " + spool + ": " + SystemErrors.reason(e), e);
    }
  }

  /** True if the rest is at most the mark that ends a diskless transfer, and zeros. */
  static boolean endsAt(FileChannel file, long offset) throws IOException {
    InputStream rest =
        new BufferedInputStream(Channels.newInputStream(file.position(offset)), BUFFER_BYTES);
    if (!new String(rest.readNBytes(MARK_BYTES), ISO_8859_1).matches("\\p{XDigit}{40}|\\x00*")) {
      return false;
    }
    int next = 0;
    while (next == 0) {
      next = rest.read();
    }
    return next < 0;
  }

  static Refused partOfAof(String name) {
    return new Refused(
        name
            + " is only one part of an AOF, and is incomplete without the others. Start a server on"
            + " a copy of the whole directory, and import that server or the file that its SAVE"
            + " writes");
  }
}
