package io.vigil.cli.check;

import io.vigil.core.base.SharedRecord;
import io.vigil.core.persist.store.RdbConverter;
import io.vigil.core.persist.store.RdbTarget;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.rdb.VersionCheck;
import io.vigil.core.search.index.RecordReader;
import io.vigil.core.shared.ImportState;
import io.vigil.core.type.builtin.BuiltinTypes;
import io.vigil.transport.SystemErrors;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** {@code vigil-check-rdb --target}: writes a copy of an RDB file that another server can load. */
final class RdbExport {
  static final String USAGE = "--target redis-X.Y|valkey-X.Y [--drop-unsupported] <input> <output>";

  private final PrintStream err;
  private final RdbTarget target;
  private final boolean mayDrop;
  private long unsupported;

  private RdbExport(PrintStream err, RdbTarget target, boolean mayDrop) {
    this.err = err;
    this.target = target;
    this.mayDrop = mayDrop;
  }

  /** Returns the exit status. */
  static int run(PrintStream out, PrintStream err, List<String> arguments) {
    List<String> rest = new ArrayList<>(arguments);
    boolean mayDrop = rest.remove("--drop-unsupported");
    if (rest.size() != 4 || !rest.getFirst().equals("--target")) {
      err.println("Usage: " + Programs.name("vigil-check-rdb") + " " + USAGE);
      return 1;
    }
    RdbTarget target = RdbTarget.parse(rest.get(1));
    if (target == null) {
      err.println("Unknown target '" + rest.get(1) + "': use redis-6.2, valkey-7.2 or later");
      return 1;
    }
    String failure = "Cannot convert " + rest.get(2) + " to " + rest.get(3) + ": ";
    try {
      new RdbExport(err, target, mayDrop).export(Path.of(rest.get(2)), Path.of(rest.get(3)));
      out.println("Wrote " + rest.get(3) + " in RDB version " + target.version());
      return 0;
    } catch (IOException e) {
      err.println(failure + SystemErrors.describe(e));
    } catch (UncheckedIOException e) {
      err.println(failure + SystemErrors.describe(e.getCause()));
    } catch (RdbException e) {
      err.println(failure + e.getMessage() + " (offset " + e.offset() + ")");
    }
    return 1;
  }

  private void export(Path input, Path output) throws IOException, RdbException {
    if (Files.exists(output)) {
      throw new IOException("the output file exists");
    }
    Path temporary = Files.createTempFile(output.toAbsolutePath().getParent(), "temp-", ".rdb");
    try {
      convert(input, temporary);
      if (unsupported > 0 && !mayDrop) {
        throw new IOException("data would be lost; --drop-unsupported leaves out the items above");
      }
      Files.move(temporary, output);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private void convert(Path input, Path output) throws IOException, RdbException {
    try (InputStream source = Files.newInputStream(input);
        FileOutputStream sink = new FileOutputStream(output.toFile())) {
      RdbWriter writer = new RdbWriter(sink::write, true, true, target.version());
      // No replication id: a copy that lacks data must not qualify for a partial resync.
      writer.begin(Map.of());
      RdbReader reader =
          new RdbReader(
                  BuiltinTypes.ALL,
                  new RdbConverter(
                          BuiltinTypes.ALL, RecordReader::describe, writer, target, this::report)
                      .onAux(RdbExport::requireWhole),
                  Integer.MAX_VALUE,
                  true)
              .with(VersionCheck.RELAXED);
      byte[] piece = new byte[64 * 1024];
      for (int got = source.read(piece); got > 0; got = source.read(piece)) {
        reader.feed(piece, 0, got);
        if (reader.surplusBytes() > 0) {
          throw new IOException("more data follows the RDB; if this is an AOF, load it and SAVE");
        }
      }
      reader.end();
      if (!VersionCheck.STRICT.accepts(reader.version())) {
        err.println(
            "Warning: RDB version " + reader.version() + " is newer than those that Vigil knows");
      }
      writer.finish();
      sink.getFD().sync();
    }
  }

  private static void requireWhole(String field, String value) {
    if (ImportState.marksRestore(SharedRecord.ofField(field, value))) {
      throw new UncheckedIOException(new IOException("it" + ImportState.INCOMPLETE_FILE));
    }
  }

  private void report(String item) {
    unsupported++;
    err.println(target.name() + " cannot hold " + item);
  }
}
