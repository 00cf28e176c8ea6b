package io.vigil.core.shared;

import io.vigil.core.acl.PortableUsers;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.base.SnapshotMap;
import java.util.ArrayList;
import java.util.List;

/**
 * The shared state at this node's offset in the stream. Only records change it, so equal offsets
 * mean equal entries. Entries of unknown kinds are kept for the nodes that know them.
 */
final class Entries {
  /** The records between these two replace all entries. They always form one transaction. */
  static final SharedRecord BEGIN = new SharedRecord("begin", "1");

  static final SharedRecord END = new SharedRecord("end", "1");
  static final SharedRecord FLUSH_SCRIPTS = new SharedRecord("flush-scripts", "1");

  private static final int ENTRY_BYTES = 160;

  /** A recovery exports all entries, and sends them in one reply. */
  private static final int RECOVERY_COPIES = 2;

  /** Copies of what is encoded whole: a long script, or the users in the {@link NodeFile}. */
  private static final int FILE_COPIES = 8;

  private static final int PIECE_BYTES = 256 * 1024;

  private final MemoryBudget budget;
  private SnapshotMap<String> values = SnapshotMap.empty();
  private long heapBytes;
  private long spareBytes;
  private boolean complete;
  private boolean replacing;

  /** Grows with every change except a new script, which can come at a high rate. */
  long configChanges;

  Entries(MemoryBudget budget) {
    this.budget = budget;
  }

  void apply(SharedRecord record) {
    configChanges += Kind.SCRIPT.includes(record.name()) ? 0 : 1;
    if (record.name().equals(BEGIN.name())) {
      clear();
      replacing = true;
    } else if (record.name().equals(END.name())) {
      complete = replacing;
      replacing = false;
    } else if (record.name().equals(FLUSH_SCRIPTS.name())) {
      names(Kind.SCRIPT).forEach(name -> put(name, null));
    } else {
      put(record.name(), record.value());
    }
  }

  private void put(String name, String value) {
    String old = values.get(name);
    values = values.with(name, value);
    charge(bytes(name, value) - bytes(name, old), copyBytes(name, value) - copyBytes(name, old));
    Invariant.check(
        values.isEmpty() == (heapBytes == 0), "the shared state's memory is miscounted");
  }

  private static long bytes(String name, String value) {
    return value == null ? 0 : (long) ENTRY_BYTES + name.length() + value.length();
  }

  /** The heap that copies of an entry take at most while it is saved or sent. */
  private static long copyBytes(String name, String value) {
    if (value == null) {
      return 0;
    }
    long length = (long) name.length() + value.length();
    boolean inPieces = Kind.SCRIPT.includes(name) && length <= PIECE_BYTES;
    return length * (inPieces ? RECOVERY_COPIES : FILE_COPIES);
  }

  private void charge(long bytes, long copies) {
    heapBytes += bytes;
    spareBytes += copies;
    budget.chargeState(bytes, copies);
  }

  void clear() {
    configChanges++;
    values = SnapshotMap.empty();
    charge(-heapBytes, -spareBytes);
    complete = false;
    replacing = false;
  }

  /** False until a primary has published its whole state: before that, absence means nothing. */
  boolean isComplete() {
    return complete;
  }

  /** True between {@link #BEGIN} and {@link #END}. */
  boolean isReplacing() {
    return replacing;
  }

  /** Null if there is no such entry. */
  String get(String name) {
    return values.get(name);
  }

  List<String> names(Kind kind) {
    List<String> names = new ArrayList<>();
    values.forEach(kind.entry(""), (name, value) -> names.add(name));
    return names;
  }

  SnapshotMap<String> snapshot() {
    return values;
  }

  static boolean removesScript(SharedRecord record) {
    return record.value() == null && Kind.SCRIPT.includes(record.name());
  }

  long heapBytes() {
    return heapBytes;
  }

  /** The records that recreate these entries. */
  List<SharedRecord> records() {
    List<SharedRecord> records = new ArrayList<>();
    values.forEach("", (name, value) -> records.add(new SharedRecord(name, value)));
    return complete ? framed(records) : records;
  }

  static List<SharedRecord> framed(List<SharedRecord> records) {
    List<SharedRecord> whole = new ArrayList<>(List.of(BEGIN));
    whole.addAll(records);
    whole.add(END);
    return whole;
  }

  String digest() {
    StringBuilder text = new StringBuilder(Boolean.toString(complete));
    values.forEach(
        "",
        (name, value) ->
            text.append('\n').append(Kind.SCRIPT.includes(name) ? name : name + " " + value));
    return PortableUsers.hash(text.toString());
  }
}
