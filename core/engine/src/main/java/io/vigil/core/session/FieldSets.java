package io.vigil.core.session;

import io.vigil.core.base.ByteString;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Names that one client has given to rows of fields, to create hashes by their values alone. */
public final class FieldSets {
  /** What a word takes beside its bytes. */
  private static final int WORD_OVERHEAD_BYTES = 32;

  /** Shorter fields first, as hashes made this way have them. */
  private static final Comparator<ByteString> ORDER =
      Comparator.comparingInt(ByteString::length).thenComparing(Comparator.naturalOrder());

  private final Map<ByteString, FieldSet> byName = new LinkedHashMap<>();
  private long memoryBytes;

  /**
   * Fields, shorter ones first.
   *
   * @param given where each stood among those that the client named
   */
  public record FieldSet(List<ByteString> fields, List<Integer> given) {
    /** Null where a field is named twice. */
    public static FieldSet of(List<ByteString> fields) {
      List<Integer> given =
          IntStream.range(0, fields.size())
              .boxed()
              .sorted(Comparator.comparing(fields::get, ORDER))
              .toList();
      List<ByteString> sorted = given.stream().map(fields::get).toList();
      for (int i = 1; i < sorted.size(); i++) {
        if (sorted.get(i).equals(sorted.get(i - 1))) {
          return null;
        }
      }
      return new FieldSet(sorted, given);
    }

    public int count() {
      return fields.size();
    }
  }

  /** Gives a row of fields a name; another that had it is forgotten. */
  public void put(ByteString name, FieldSet fields) {
    remove(name);
    byName.put(name, fields);
    memoryBytes += memoryBytes(name, fields);
  }

  /** The fields with a name, or null. */
  public FieldSet get(ByteString name) {
    return byName.get(name);
  }

  /** False when there were none with that name. */
  public boolean remove(ByteString name) {
    FieldSet removed = byName.remove(name);
    memoryBytes -= removed == null ? 0 : memoryBytes(name, removed);
    return removed != null;
  }

  /** Forgets all; returns how many there were. */
  public int clear() {
    int count = byName.size();
    byName.clear();
    memoryBytes = 0;
    return count;
  }

  long memoryBytes() {
    return memoryBytes;
  }

  private static long memoryBytes(ByteString name, FieldSet fields) {
    long bytes = name.length() + WORD_OVERHEAD_BYTES * (fields.count() + 1L);
    for (ByteString field : fields.fields) {
      bytes += field.length();
    }
    return bytes;
  }
}
