package io.vigil.core.shards;

import io.vigil.core.base.Sha1;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The users, settings, scripts, functions and notes that all shards have in common, at one moment.
 *
 * @param serial grows with every change on this node
 * @param offset of the stream when it was taken
 */
record CopiedState(long serial, long offset, SortedMap<String, String> values, String digest) {
  private static final String LIBRARY = "library:";

  static CopiedState of(
      long serial, long offset, SortedMap<String, String> values, List<byte[]> libraries) {
    for (byte[] source : libraries) {
      values.put(LIBRARY + hash(source), new String(source, StandardCharsets.ISO_8859_1));
    }
    ByteQueue all = new ByteQueue();
    // These names are digests of their values.
    values.forEach(
        (name, value) ->
            all.text(name)
                .text(name.startsWith(LIBRARY) || name.startsWith("script:") ? "" : value));
    return new CopiedState(serial, offset, values, hash(all.copy()));
  }

  private static String hash(byte[] bytes) {
    return HexFormat.of().formatHex(Sha1.of(bytes, 0, bytes.length));
  }

  static List<byte[]> librariesIn(SortedMap<String, String> values) {
    return values.entrySet().stream()
        .filter(each -> each.getKey().startsWith(LIBRARY))
        .map(each -> each.getValue().getBytes(StandardCharsets.ISO_8859_1))
        .toList();
  }

  /** The changes that make {@code base} this state; a null base stands for nothing. */
  byte[] changesFrom(CopiedState base) {
    Map<String, String> before = base == null ? new TreeMap<>() : base.values;
    ByteQueue out = new ByteQueue().text(base == null ? "" : base.digest);
    before.keySet().stream()
        .filter(name -> !values.containsKey(name))
        .forEach(name -> out.text(name).text(null));
    values.forEach(
        (name, value) -> {
          if (!value.equals(before.get(name))) {
            out.text(name).text(value);
          }
        });
    return out.copy();
  }

  /** The values after such changes; null if those start from another state. */
  SortedMap<String, String> valuesAfter(byte[] changes) throws Malformed {
    Fields in = Fields.of(changes);
    String base = in.text();
    if (!base.isEmpty() && !base.equals(digest)) {
      return null;
    }
    SortedMap<String, String> next = base.isEmpty() ? new TreeMap<>() : new TreeMap<>(values);
    while (in.remaining() > 0) {
      String name = in.text();
      String value = in.textOrNull();
      next.compute(name, (any, old) -> value);
    }
    return next;
  }
}
