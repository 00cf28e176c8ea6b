package io.vigil.backup.importer;

import io.vigil.admin.discovery.Primary;
import io.vigil.backup.restore.ExportedFile;
import io.vigil.backup.restore.SlotCoverage;
import io.vigil.core.base.KeySlot;
import io.vigil.core.rdb.ModuleId;
import io.vigil.core.rdb.ModuleValue;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueVisitor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Reads the source's images before the target is changed, to learn what they need. */
final class Inventory implements RdbVisitor, ValueVisitor {
  /** A record's header and its place in the table. */
  private static final int KEY_BYTES = 16;

  final Definitions definitions = new Definitions();
  long keys;
  int lastDatabase;

  private final Map<Integer, long[]> bytesByDatabase = new TreeMap<>();
  private final long[] largestBySlot = new long[KeySlot.COUNT];
  final SlotCoverage coverage = new SlotCoverage();
  final Set<String> omissions = new LinkedHashSet<>();
  private final Source source;
  private final Report report;
  private Image image;
  private long[] slotBytes;
  private int slot;
  private RdbEntry current;
  private long elementBytes;
  private boolean warnedOfProtection;

  Inventory(Source source, Images images, Report report) throws IOException {
    this.source = source;
    this.report = report;
    for (Image each : images.all) {
      image = each;
      database(0);
      each.read(this, true, report);
    }
  }

  @Override
  public boolean takesStringParts() {
    return true;
  }

  @Override
  public void aux(String name, String value) {
    coverage.aux(name, value);
    try {
      ExportedFile.checkField(image.name, name, value, omissions::add);
    } catch (IOException e) {
      throw new UncheckedIOException(new Refused(e.getMessage()));
    }
  }

  @Override
  public void library(byte[] source) throws RdbException {
    definitions.addLibrary(source);
  }

  @Override
  public void indexRecord(byte[] record) throws RdbException {
    definitions.addIndexes(record);
  }

  @Override
  public void database(int index) {
    slotBytes = bytesByDatabase.computeIfAbsent(index, any -> new long[KeySlot.COUNT]);
  }

  @Override
  public ValueVisitor entry(RdbEntry entry) {
    slot = KeySlot.of(entry.keyArray(), entry.keyOffset(), entry.keyLength());
    if (image.primary != null && !image.primary.slots().get(slot)) {
      throw new UncheckedIOException(stray(image.primary, entry.key()));
    }
    if (entry.value() instanceof ModuleValue module) {
      source.foundModuleValue(ModuleId.name(module.id()), entry.key(), entry.database());
    }
    if (entry.isProtected() && !warnedOfProtection) {
      warnedOfProtection = true;
      report.sayOnce("Warning: the key " + Report.key(entry.key()) + RdbEntry.LOSES_PROTECTION);
    }
    keys++;
    coverage.keyIn(slot);
    lastDatabase = Math.max(lastDatabase, entry.database());
    slotBytes[slot] += KEY_BYTES + entry.keyLength();
    if (entry.value() instanceof RdbValue.Text text) {
      slotBytes[slot] += text.length();
      return SKIP;
    }
    current = entry;
    elementBytes = entry.value() instanceof RdbValue.Packed packed ? packed.length() : 0;
    return elementBytes > 0 ? SKIP : this;
  }

  static void requireOwned(Primary primary, byte[] key) throws Refused {
    if (!primary.routes() && !primary.slots().get(KeySlot.of(key, 0, key.length))) {
      throw stray(primary, key);
    }
  }

  /** It may be the only copy of a value, so the operator decides. */
  private static Refused stray(Primary primary, byte[] key) {
    return new Refused(
        """
        the source's node %1$s has the key %2$s of slot %3$d, which it does not own. An unfinished slot move has left it, and no client can reach it.
        CLUSTER GETKEYSINSLOT %3$d 100 on that node lists such keys. To delete one, send it these on one connection:
          CLUSTER SETSLOT %3$d IMPORTING <id of the slot's owner>
          ASKING
          DEL %2$s
          CLUSTER SETSLOT %3$d STABLE\
        """
            .formatted(primary.address(), Report.key(key), KeySlot.of(key, 0, key.length)));
  }

  /** Numbers and JSON take less memory than their text. */
  @Override
  public void element(byte[] array, int offset, int length) {
    elementBytes += length - length / 4;
  }

  @Override
  public void part(Part part) {
    elementBytes += part instanceof ModuleValue.LongString ? 0 : part.bytes();
  }

  @Override
  public void elementsEnd() {
    if (current.value() instanceof RdbValue.Elements read && read.omission() != null) {
      omissions.add("the copy would lack Redis's " + read.omission() + ".");
    }
    long serialized = image.position() - current.valueOffset();
    slotBytes[slot] += Math.max(serialized, elementBytes);
    if (current.type() != RdbFormat.TYPE_STRING) {
      largestBySlot[slot] = Math.max(largestBySlot[slot], serialized);
    }
  }

  /** A low estimate, with room for the parts in which the largest value arrives. */
  long bytesFor(Primary shard) {
    long bytes = 0;
    long largest = 0;
    for (Map.Entry<Integer, long[]> database : bytesByDatabase.entrySet()) {
      for (int i = 0; i < KeySlot.COUNT; i++) {
        if (database.getValue()[i] > 0 && shard.holds(database.getKey(), i)) {
          bytes += database.getValue()[i];
          largest = Math.max(largest, largestBySlot[i]);
        }
      }
    }
    return bytes + largest;
  }
}
