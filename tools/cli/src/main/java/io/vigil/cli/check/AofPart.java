package io.vigil.cli.check;

import io.vigil.core.base.Latin1;
import io.vigil.core.base.Numbers;
import io.vigil.core.persist.aof.PositionAnnotations;
import io.vigil.core.persist.aof.SectionSums;
import io.vigil.transport.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One file of an AOF: what an edit needs to know about its commands, and a way to rewrite it. */
final class AofPart {
  private static final int PIECE_BYTES = 64 * 1024;
  private static final List<String> BOOKKEEPING = List.of("MULTI", "EXEC", "REPLCONF");
  private static final long MAX_SECONDS = 99_999_999_999L;

  final Path path;
  final boolean isBase;
  final long size;
  final List<Flush> flushes = new ArrayList<>();

  /** The sections whose checksums fail. */
  final List<Range> changed = new ArrayList<>();

  /** Where the commands begin, which is after any RDB preamble. */
  private final long from;

  private final byte[] piece = new byte[PIECE_BYTES];

  /** The length of the prefix whose checksums all hold. */
  long verifiedBytes;

  /** The length that the file states for the preceding one, or -1. */
  long previousBytes = -1;

  /** How many commands it has, without SELECT and {@link #BOOKKEEPING}. */
  long writes;

  /** Why the file cannot be read to its end, or null. */
  String problem;

  private long database;
  private long seconds = -1;

  /**
   * A command that empties a database, all databases or the functions.
   *
   * @param writesBefore in this file
   */
  record Flush(long offset, String description, long writesBefore) {}

  record Range(long from, long to) {}

  /**
   * How a file is to be rewritten.
   *
   * @param editedFrom the replication positions from this offset on no longer describe the data
   * @param dropped the offset of a command to leave out, or -1
   * @param previousBytes the new length of the preceding incremental file, or -1
   */
  record Change(long editedFrom, long dropped, long previousBytes, boolean isLast) {}

  AofPart(Path path, boolean isBase, long from) throws IOException {
    this.path = path;
    this.isBase = isBase;
    this.from = from;
    this.size = Files.size(path);
    survey();
  }

  String name() {
    return path.getFileName().toString();
  }

  private InputStream open() throws IOException {
    return new BufferedInputStream(Files.newInputStream(path), PIECE_BYTES);
  }

  private void survey() throws IOException {
    SectionSums sums = new SectionSums();
    long sectionStart = from;
    try (CommandScan scan = new CommandScan(path, from);
        InputStream bytes = open()) {
      bytes.skipNBytes(from);
      while (scan.peek() >= 0) {
        long start = scan.position();
        String annotation = scan.peek() == '#' ? scan.annotation() : null;
        if (annotation == null && (scan.problem() != null || !scan.command())) {
          problem = "it has no whole command at offset " + start;
          return;
        }
        if (annotation != null && SectionSums.isTrailer(annotation)) {
          bytes.skipNBytes(scan.position() - start);
          // A server verifies no checksums after an RDB preamble.
          if (!sums.verify(annotation) && from == 0) {
            changed.add(new Range(sectionStart, start));
          }
          sectionStart = scan.position();
          verifiedBytes = changed.isEmpty() ? sectionStart : verifiedBytes;
          continue;
        }
        copy(bytes, scan.position() - start, sums, OutputStream.nullOutputStream());
        if (annotation == null) {
          command(start, scan.name().toUpperCase(Locale.ROOT), scan.firstArgument());
        } else if (annotation.startsWith(AofCheck.TIMESTAMP)) {
          seconds = Numbers.longOr(annotation.substring(AofCheck.TIMESTAMP.length()).strip(), -1);
        } else {
          previousBytes = Math.max(previousBytes, SectionSums.previousBytes(annotation));
        }
      }
      problem = scan.inTransaction() ? "its last MULTI has no EXEC" : null;
    }
  }

  private void command(long offset, String name, String argument) {
    if (name.equals("SELECT")) {
      database = Numbers.longOr(argument, -1);
    } else if (!BOOKKEEPING.contains(name)) {
      String flush =
          switch (name) {
            case "FLUSHALL" -> name;
            case "FLUSHDB" -> "FLUSHDB of database " + database;
            case "FUNCTION" -> argument.equalsIgnoreCase("FLUSH") ? "FUNCTION FLUSH" : null;
            default -> null;
          };
      if (flush != null) {
        boolean hasTime = seconds >= 0 && seconds <= MAX_SECONDS;
        String time = hasTime ? " at " + Instant.ofEpochSecond(seconds) : "";
        flushes.add(new Flush(offset, flush + time, writes));
      }
      writes++;
    }
  }

  /** Writes the file with new checksums to {@code target}, and fsyncs that. */
  void rewrite(Path target, Change change, long seed) throws IOException {
    SectionSums sums = new SectionSums();
    Files.deleteIfExists(target);
    try (CommandScan scan = new CommandScan(path, from);
        InputStream bytes = open();
        FileChannel file =
            PrivateFiles.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      OutputStream out = new BufferedOutputStream(Channels.newOutputStream(file), PIECE_BYTES);
      copy(bytes, from, sums, out);
      if (change.previousBytes >= 0) {
        write(SectionSums.link(change.previousBytes), sums, out);
      }
      while (scan.peek() >= 0) {
        long start = scan.position();
        String annotation = scan.peek() == '#' ? scan.annotation() : null;
        if (annotation == null && (scan.problem() != null || !scan.command())) {
          throw new IOException(path + " has changed meanwhile");
        }
        if (annotation == null ? start != change.dropped : stays(annotation, start, change)) {
          copy(bytes, scan.position() - start, sums, out);
          continue;
        }
        bytes.skipNBytes(scan.position() - start);
        if (annotation != null && SectionSums.isTrailer(annotation)) {
          out.write(sums.seal(seed));
        }
      }
      if (change.isLast) {
        write(Latin1.bytes(PositionAnnotations.CUT + "\r\n"), sums, out);
      }
      out.write(sums.seal(seed));
      out.flush();
      file.force(true);
    }
    KeptFiles.inheritOwner(target, path);
  }

  /** A position after the edit would let a replica with other data resynchronize partially. */
  private static boolean stays(String annotation, long offset, Change change) {
    return !SectionSums.isTrailer(annotation)
        && SectionSums.previousBytes(annotation) < 0
        && (offset < change.editedFrom || !PositionAnnotations.isOfPosition(annotation));
  }

  private static void write(byte[] line, SectionSums sums, OutputStream out) throws IOException {
    sums.add(line, line.length);
    out.write(line);
  }

  private void copy(InputStream in, long count, SectionSums sums, OutputStream out)
      throws IOException {
    for (long left = count; left > 0; ) {
      int length = in.read(piece, 0, (int) Math.min(left, piece.length));
      if (length < 0) {
        throw new EOFException(path + " has changed meanwhile");
      }
      sums.add(piece, length);
      out.write(piece, 0, length);
      left -= length;
    }
  }
}
