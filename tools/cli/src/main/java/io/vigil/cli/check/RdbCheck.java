package io.vigil.cli.check;

import io.vigil.core.base.SharedRecord;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.rdb.VersionCheck;
import io.vigil.core.search.index.RecordReader;
import io.vigil.core.shared.ImportState;
import io.vigil.core.type.builtin.BuiltinTypes;
import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a data file whole and tells what it finds, in the lines of redis-check-rdb. */
final class RdbCheck implements RdbVisitor {
  private static final int PIECE_BYTES = 64 * 1024;
  private static final ValueVisitor NOBODY = new ValueVisitor() {};

  private final PrintStream out;
  private final long nowMs;
  private final RdbReader reader =
      new RdbReader(BuiltinTypes.ALL, this, Integer.MAX_VALUE, true).with(VersionCheck.RELAXED);
  private long keys;
  private long expires;
  private long expired;
  private boolean halfRestored;

  /** The key whose value is being read, or null. */
  private byte[] key;

  /**
   * @param nowMs wall clock milliseconds, against which deadlines are held
   */
  RdbCheck(PrintStream out, long nowMs) {
    this.out = out;
    this.nowMs = nowMs;
  }

  /**
   * Checks the data file at {@code path}, or at the head of that file.
   *
   * @param name what it is called in what is told
   * @return the offset of the first byte behind it; -1 if it is not sound
   */
  long run(String name, Path path) {
    say(0, "Checking RDB file " + name);
    try (InputStream file = Files.newInputStream(path)) {
      byte[] piece = new byte[PIECE_BYTES];
      for (int got = file.read(piece); got > 0 && !reader.isDone(); got = file.read(piece)) {
        reader.feed(piece, 0, got);
      }
      reader.end();
    } catch (RdbException e) {
      out.println("--- RDB ERROR DETECTED ---");
      say(e.offset(), e.getMessage());
      if (key != null) {
        out.println("[additional info] Reading key '" + text(key) + "'");
      }
      counts();
      return -1;
    } catch (IOException e) {
      out.println("Cannot read file " + name + ": " + SystemErrors.reason(e));
      return -1;
    }
    if (!VersionCheck.STRICT.accepts(reader.version())) {
      say(
          reader.offset(),
          "A server needs rdb-version-check relaxed for RDB version " + reader.version());
    }
    say(
        reader.offset(),
        reader.isSummed()
            ? "Checksum OK"
            : "RDB file was saved with checksum disabled: no check performed.");
    say(
        reader.offset(),
        halfRestored ? name + ImportState.INCOMPLETE_FILE : "\\o/ RDB looks OK! \\o/");
    counts();
    return reader.offset();
  }

  /** That is no fault in the base of an AOF, whose later commands may complete the restore. */
  boolean isHalfRestored() {
    return halfRestored;
  }

  private void say(long offset, String text) {
    out.println("[offset " + offset + "] " + text);
  }

  private void counts() {
    out.println("[info] " + keys + " keys read");
    out.println("[info] " + expires + " expires");
    out.println("[info] " + expired + " already expired");
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public void aux(String name, String value) {
    halfRestored |= ImportState.marksRestore(SharedRecord.ofField(name, value));
    say(reader.offset(), "AUX FIELD " + name + " = '" + value + "'");
  }

  @Override
  public void indexRecord(byte[] record) throws RdbException {
    RecordReader.definitions(record)
        .forEach(each -> say(reader.offset(), "Search index '" + each.schema().name() + "'"));
  }

  @Override
  public void database(int index) {
    say(reader.offset(), "Selecting DB ID " + index);
  }

  @Override
  public ValueVisitor entry(RdbEntry entry) {
    keys++;
    if (entry.deadlineMs() != RdbEntry.NONE) {
      expires++;
      expired += entry.deadlineMs() < nowMs ? 1 : 0;
    }
    key = entry.value() instanceof RdbValue.Text ? null : entry.key();
    return NOBODY; // Unlike SKIP, it has listpacks validated.
  }

  @Override
  public void elementsEnd() {
    key = null;
  }
}
