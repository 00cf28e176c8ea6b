package io.vigil.core.type.json;

import io.vigil.core.keyspace.Database;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.type.ModuleBuilder;

/** Loads a document from an RDB file or a RESTORE payload. */
final class JsonBuilder extends ModuleBuilder {
  private final StoredDocument stored;

  JsonBuilder(Database database) {
    super(database, JsonValues.TYPE);
    stored = new StoredDocument(JsonValues.of(database).hasher(), database.contents());
  }

  @Override
  public void integer(long value) throws RdbException {
    throw StoredDocument.unexpectedField();
  }

  @Override
  public void real(double value) throws RdbException {
    throw StoredDocument.unexpectedField();
  }

  @Override
  protected void string(byte[] array, int offset, int length, long position, long total)
      throws RdbException {
    stored.add(version(), array, offset, length, total);
  }

  @Override
  public void end() throws RdbException {
    stored.end();
  }

  @Override
  public void attach(byte[] key, int offset, int length, long deadlineMs) {
    if (stored.tree() == null) {
      JsonValues.of(database).put(key, offset, length, stored.packed(), deadlineMs);
    } else {
      JsonValues.of(database).put(key, offset, length, stored.tree(), deadlineMs);
    }
  }

  @Override
  public void abandon() {
    if (stored.tree() != null) {
      abandonStructure(stored.tree());
    }
  }
}
