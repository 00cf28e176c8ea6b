package io.vigil.backup.restore;

import io.vigil.core.base.Numbers;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.shared.SharedValues;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Checks a user's RDB file while it copies it to where a {@link Replay} loads it. */
final class SourceFile implements RdbVisitor {
  private final Path path;
  private final Consumer<String> omissions;
  private final SlotCoverage coverage;
  final SharedValues shared = new SharedValues();
  long savedMs;
  private int databases = 1;

  SourceFile(Path path, Consumer<String> omissions, SlotCoverage coverage) {
    this.path = path;
    this.omissions = omissions;
    this.coverage = coverage;
  }

  Replay.Input copyTo(Path directory) throws IOException {
    savedMs = Files.getLastModifiedTime(path).toMillis();
    RdbReader reader = new RdbReader(BuiltinTypes.ALL, this, Integer.MAX_VALUE, true);
    try (FileChannel file = ExportedFile.open(path, directory);
        OutputStream copy = Files.newOutputStream(directory.resolve("base.rdb"))) {
      ByteBuffer chunk = ByteBuffer.allocate(128 << 10);
      for (long at = 0;
          !reader.isDone() && file.read(chunk.clear(), at) > 0;
          at += chunk.position()) {
        reader.feed(chunk.array(), 0, chunk.position());
        copy.write(
            chunk.array(), 0, reader.isDone() ? (int) (reader.offset() - at) : chunk.position());
      }
      reader.end();
      if (!ExportedFile.endsAt(file, reader.offset())) {
        throw new IOException(
            path
                + " goes on after its RDB data, as an AOF does. Start a server on a copy of it, and"
                + " use the file that its SAVE writes");
      }
    } catch (RdbException e) {
      boolean isNewer = e.kind() == RdbException.Kind.VERSION;
      throw new IOException(
          "cannot restore "
              + path
              + ": "
              + e.getMessage()
              + (isNewer ? ". To try, use vigil import --rdb-version-check relaxed" : ""),
          e);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    // A clock that was ahead must not expire keys early.
    savedMs = Math.clamp(savedMs, 1, System.currentTimeMillis());
    Files.writeString(directory.resolve(ReplayFiles.MANIFEST), "file base.rdb seq 1 type b\n");
    return new Replay.Input(path.toString(), directory, databases);
  }

  @Override
  public void aux(String name, String value) {
    coverage.aux(name, value);
    try {
      ExportedFile.checkField(path.toString(), name, value, omissions);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    SharedRecord record = SharedRecord.ofField(name, value);
    if (record != null) {
      shared.apply(record);
    } else if (name.equals("ctime")) {
      savedMs = Numbers.longOr(value, 0) * 1000;
    }
  }

  @Override
  public void database(int index) {
    databases = Math.max(databases, index + 1);
  }

  @Override
  public boolean takesStringParts() {
    return true;
  }

  @Override
  public ValueVisitor entry(RdbEntry entry) {
    return ValueVisitor.SKIP;
  }
}
