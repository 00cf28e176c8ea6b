package io.vigil.backup.restore;

import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.rdb.ValueNote;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.shared.SharedValues;
import io.vigil.core.type.builtin.BuiltinTypes;
import io.vigil.transport.PrivateFiles;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Writes a dataset as an RDB file, in the oldest version that holds it. */
public final class RdbFile {
  private final RdbWriter writer;
  private int database = -1;
  private long keysRead;

  private RdbFile(RdbWriter writer) {
    this.writer = writer;
  }

  /** Creates or replaces {@code file}, once it is complete and reads back. Returns its version. */
  public static int write(Dataset dataset, SharedValues shared, Path file, Progress progress)
      throws IOException {
    int version = dataset.version();
    Path temporary = Files.createTempFile(file.toAbsolutePath().getParent(), "temp-", ".rdb");
    try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
      RdbFile rdb = new RdbFile(new RdbWriter(out::write, true, true, version));
      progress.begin("Writing the RDB file", dataset.keys());
      // No replication id: a server that loads this must not resume anyone's history.
      Map<String, String> fields = new LinkedHashMap<>(Map.of(RdbFormat.SEED_FIELD, "1"));
      fields.putAll(shared.fields());
      rdb.writer.begin(fields);
      for (byte[] library : dataset.libraries()) {
        rdb.writer.library(library);
      }
      dataset.forEachIndexRecord(record -> rdb.writer.indexRecord(record, 0, record.length));
      dataset.forEach(
          entry -> {
            rdb.add(entry);
            progress.advance(1);
          });
      rdb.writer.finish();
      out.getFD().sync();
      rdb.check(temporary, dataset.keys());
      PrivateFiles.rename(temporary, file);
    } finally {
      progress.end();
      Files.deleteIfExists(temporary);
    }
    return version;
  }

  private void add(Dataset.Entry entry) throws IOException {
    if (entry.database() != database) {
      database = entry.database();
      writer.database(database, 0, 0);
    }
    writer.entry().metadata(entry.expiryMs(), RdbEntry.NONE, (int) RdbEntry.NONE);
    entry.writeTo(writer, entry.key());
    for (byte[] note : entry.notes()) {
      writer.aux(ValueNote.FIELD, new ValueNote(entry.key(), note).text());
    }
  }

  private void check(Path file, long keys) throws IOException {
    RdbReader reader =
        new RdbReader(
            BuiltinTypes.ALL,
            new RdbVisitor() {
              @Override
              public boolean takesStringParts() {
                return true;
              }

              @Override
              public ValueVisitor entry(RdbEntry entry) {
                keysRead++;
                return ValueVisitor.SKIP;
              }
            },
            Integer.MAX_VALUE,
            true);
    try (InputStream in = Files.newInputStream(file)) {
      byte[] buffer = new byte[64 << 10];
      for (int length = in.read(buffer); length > 0; length = in.read(buffer)) {
        reader.feed(buffer, 0, length);
      }
      reader.end();
    } catch (RdbException e) {
      throw new IOException("the RDB file does not read back: " + e.getMessage(), e);
    }
    if (keysRead != keys) {
      throw new IOException("the RDB file has " + keysRead + " keys instead of " + keys);
    }
  }
}
