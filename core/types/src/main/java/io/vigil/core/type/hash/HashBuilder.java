package io.vigil.core.type.hash;

import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.TableBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Builds a hash from alternating fields and values. */
final class HashBuilder extends TableBuilder {
  /** The TTLs that are not in the table yet. */
  private final List<FieldTtl> ttls = new ArrayList<>();

  private byte[] field;
  private long expiryMs = Database.NO_DEADLINE;

  record FieldTtl(byte[] field, long expiryMs) {}

  HashBuilder(Database database) {
    super(database, HashValues.TYPE, true);
  }

  @Override
  public void integer(long nextExpiryMs) {
    expiryMs = nextExpiryMs;
  }

  @Override
  public boolean add(byte[] array, int offset, int length) {
    longest = Math.max(longest, length);
    if (field == null) {
      field = Arrays.copyOfRange(array, offset, offset + length);
      return !contains(array, offset, length);
    }
    count++;
    if (expiryMs != Database.NO_DEADLINE) {
      ttls.add(new FieldTtl(field, expiryMs));
      expiryMs = Database.NO_DEADLINE;
    }
    long more = Listpack.entryBytes(field, 0, field.length);
    more += Listpack.entryBytes(array, offset, length);
    if (staysSmall(more)) {
      int at = gap((int) more, 2);
      at = Listpack.writeEntry(small, at, field, 0, field.length);
      Listpack.writeEntry(small, at, array, offset, length);
    } else {
      useTable();
      table.putText(field, 0, field.length, array, offset, length);
      moveTtlsToTable();
    }
    field = null;
    return true;
  }

  private void moveTtlsToTable() {
    for (FieldTtl ttl : ttls) {
      table.setDeadline(ttl.field, 0, ttl.field.length, ttl.expiryMs);
    }
    ttls.clear();
  }

  @Override
  protected Encoding encoding() {
    if (formerEncoding == Encoding.LISTPACK || formerEncoding == Encoding.HASHTABLE) {
      return formerEncoding;
    }
    Settings limits = database.keyspace().config();
    boolean fits =
        count <= limits.hashMaxListpackEntries.get()
            && longest <= limits.hashMaxListpackValue.get();
    return fits ? Encoding.LISTPACK : Encoding.HASHTABLE;
  }

  @Override
  public void attach(byte[] key, int offset, int length, long keyExpiryMs) {
    if (staysSmall(0)) {
      int size = Listpack.bytes(small, 0);
      long record = attachSmall(encoding(), small, size, key, offset, length, keyExpiryMs);
      HashValues hashes = HashValues.of(database);
      for (FieldTtl ttl : ttls) {
        record = hashes.setDeadline(record, ttl.field, 0, ttl.field.length, ttl.expiryMs);
      }
      return;
    }
    useTable();
    moveTtlsToTable();
    long record = attachStructure(table, encoding(), key, offset, length, keyExpiryMs);
    if (table.earliestDeadlineMs() != Long.MAX_VALUE) {
      database.expiry().noteFieldDeadline(record, table.earliestDeadlineMs());
    }
  }
}
