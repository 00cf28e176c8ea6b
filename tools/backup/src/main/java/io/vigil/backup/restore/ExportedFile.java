package io.vigil.backup.restore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.backup.capture.Spool;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.rdb.CompressedFile;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.shared.ImportState;
import io.vigil.transport.SystemErrors;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** The forms in which tools and services hand out an RDB file. */
public final class ExportedFile {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int MARK_BYTES = 40;

  private static final Pattern AOF_PART =
      Pattern.compile("(?s)(.*)\\.\\d+\\.(base\\.(rdb|aof)|incr\\.aof)(\\.gz)?");

  private ExportedFile() {}

  /** Opens the file, or an unpacked copy in the spool if gzip or Valkey has compressed it. */
  public static FileChannel open(Path path, Path spool) throws IOException {
    requireNoLaterWrites(path);
    try (InputStream head = Files.newInputStream(path)) {
      boolean gzipped = (head.read() | head.read() << 8) == GZIPInputStream.GZIP_MAGIC;
      FileChannel file = gzipped ? unpack(path, spool) : FileChannel.open(path);
      if (!isCompressed(file)) {
        return file;
      }
      try (file) {
        return unpackValkey(file, spool);
      }
    } catch (IOException e) {
      throw new IOException(path + ": " + SystemErrors.reason(e), e);
    }
  }

  /** True for a {@link CompressedFile}. */
  public static boolean isCompressed(FileChannel file) throws IOException {
    ByteBuffer head = ByteBuffer.allocate(CompressedFile.SIGNATURE.length());
    file.read(head, 0);
    return new String(head.array(), ISO_8859_1).equals(CompressedFile.SIGNATURE);
  }

  private static FileChannel unpackValkey(FileChannel file, Path spool) throws IOException {
    FileChannel copy = Spool.newFile(spool);
    OutputStream out = Channels.newOutputStream(copy);
    CompressedFile packed =
        new CompressedFile(
            (array, offset, length) -> {
              try {
                out.write(array, offset, length);
              } catch (IOException e) {
                throw new UncheckedIOException(
                    "cannot unpack it into " + spool + ": " + SystemErrors.reason(e), e);
              }
            },
            true);
    try {
      ByteBuffer chunk = ByteBuffer.allocate(BUFFER_BYTES);
      for (long at = 0; !packed.isDone(); at += chunk.position()) {
        if (file.read(chunk.clear(), at) < 0) {
          throw new IOException("it ends within its compressed data");
        }
        packed.feed(chunk.array(), 0, chunk.position());
      }
      if (!endsAt(file, packed.offset())) {
        throw new IOException("it goes on after its compressed data");
      }
      return copy;
    } catch (IOException | RdbException | UncheckedIOException e) {
      copy.close();
      throw new IOException(e.getMessage(), e);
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
  public static boolean endsAt(FileChannel file, long offset) throws IOException {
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

  /** An AOF's base file has all data only while the incremental files beside it have no writes. */
  private static void requireNoLaterWrites(Path path) throws IOException {
    for (Path each : incrementsBeside(path)) {
      if (hasWrites(each)) {
        throw new IOException(
            path
                + " is only one part of an AOF, and is incomplete without the others. Start a"
                + " server on a copy of the whole directory, and use the file that its SAVE"
                + " writes");
      }
    }
  }

  private static List<Path> incrementsBeside(Path path) throws IOException {
    Matcher name = AOF_PART.matcher(path.getFileName().toString());
    if (!name.matches()) {
      return List.of();
    }
    String increment = Pattern.quote(name.group(1)) + "\\.\\d+\\.incr\\.aof(\\.gz)?";
    try (Stream<Path> siblings = Files.list(path.toAbsolutePath().getParent())) {
      return siblings.filter(each -> each.getFileName().toString().matches(increment)).toList();
    }
  }

  private static boolean hasWrites(Path increment) throws IOException {
    try (InputStream file = Files.newInputStream(increment);
        InputStream in = increment.toString().endsWith(".gz") ? new GZIPInputStream(file) : file;
        BufferedReader lines = new BufferedReader(new InputStreamReader(in, ISO_8859_1))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        // A command's name follows the number of its arguments and its own length.
        if (line.startsWith("*")
            && lines.readLine() != null
            && !String.valueOf(lines.readLine()).matches("(?i)select|ping|multi|exec")) {
          return true;
        }
      }
      return false;
    }
  }

  /**
   * Throws if an auxiliary field shows that the data are incomplete, and reports an omission if
   * they may be. A replica can reuse the RDB file of a full sync as its base, which only the file's
   * name shows.
   */
  public static void checkField(String file, String name, String value, Consumer<String> omissions)
      throws IOException {
    if (ImportState.marksRestore(SharedRecord.ofField(name, value))) {
      throw new IOException(file + ImportState.INCOMPLETE_FILE);
    }
    if (name.equals("aof-base")
        && (value.equals("1") || AOF_PART.matcher(file).matches())
        && incrementsBeside(Path.of(file)).isEmpty()) {
      omissions.accept(
          file
              + " is the base file of an AOF. It lacks any writes that followed the last rewrite.");
    }
  }
}
