package io.vigil.core.shards;

import io.vigil.core.base.Sha1;
import io.vigil.core.base.SnapshotMap;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import java.math.BigInteger;
import java.util.HexFormat;

/**
 * The users, settings, scripts, functions and notes that all shards have in common, at one moment.
 *
 * <p>Shards compare states by {@link #sum}, which a change updates without reading the other
 * values. With a shard of 0.9.0 they use {@link #digest}, which has to read all of them.
 */
final class CopiedState {
  static final String LIBRARY = "library:";

  /** Only a sum contains this. */
  private static final String PLUS = "+";

  private final long serial;
  private final long offset;
  private final SnapshotMap<String> values;

  // Apart, so that scripts which a client has chosen cannot cancel out a change of a user.
  private BigInteger codeSum = BigInteger.ZERO;
  private BigInteger otherSum = BigInteger.ZERO;

  private String sum = "0" + PLUS + "0";
  private String digest;

  /** An empty state. */
  CopiedState() {
    this(-1, 0, SnapshotMap.empty());
  }

  private CopiedState(long serial, long offset, SnapshotMap<String> values) {
    this.serial = serial;
    this.offset = offset;
    this.values = values;
  }

  CopiedState next(long nextSerial, long nextOffset, SnapshotMap<String> nextValues) {
    CopiedState next = new CopiedState(nextSerial, nextOffset, nextValues);
    next.codeSum = codeSum;
    next.otherSum = otherSum;
    nextValues.changesSince(values, next::count);
    next.sum = next.codeSum.toString(16) + PLUS + next.otherSum.toString(16);
    return next;
  }

  private void count(String name, String before, String after) {
    BigInteger change = term(name, after).subtract(term(name, before));
    if (isCode(name)) {
      codeSum = codeSum.add(change);
    } else {
      otherSum = otherSum.add(change);
    }
  }

  private static BigInteger term(String name, String value) {
    return value == null
        ? BigInteger.ZERO
        : new BigInteger(1, hash(write(new ByteQueue(), name, value).copy()));
  }

  private static ByteQueue write(ByteQueue out, String name, String value) {
    return out.text(name).text(isCode(name) ? "" : value);
  }

  /** These names are digests of their values. */
  private static boolean isCode(String name) {
    return name.startsWith(LIBRARY) || name.startsWith("script:");
  }

  private static byte[] hash(byte[] bytes) {
    return Sha1.of(bytes, 0, bytes.length);
  }

  static String nameOfLibrary(byte[] source) {
    return LIBRARY + HexFormat.of().formatHex(hash(source));
  }

  /** Grows with every change on this node. */
  long serial() {
    return serial;
  }

  /** Of the stream when the state was taken. */
  long offset() {
    return offset;
  }

  SnapshotMap<String> values() {
    return values;
  }

  String sum() {
    return sum;
  }

  String digest() {
    if (digest == null) {
      ByteQueue all = new ByteQueue();
      values.forEach("", (name, value) -> write(all, name, value));
      digest = HexFormat.of().formatHex(hash(all.copy()));
    }
    return digest;
  }

  /** True if that is this state's sum or digest. */
  boolean isNamedBy(String reported) {
    return reported.equals(reported.contains(PLUS) ? sum : digest());
  }

  /** The changes that make this state out of any other. */
  byte[] whole() {
    return changesFrom(new CopiedState(), "");
  }

  /** The changes that make this state out of {@code base}, which a shard has reported so. */
  byte[] changesFrom(CopiedState base, String reported) {
    ByteQueue out = new ByteQueue().text(reported);
    values.changesSince(base.values, (name, before, value) -> out.text(name).text(value));
    return out.copy();
  }

  /** The values after such changes; null if those start from another state. */
  SnapshotMap<String> valuesAfter(byte[] changes) throws Malformed {
    Fields in = Fields.of(changes);
    String base = in.text();
    if (!base.isEmpty() && !isNamedBy(base)) {
      return null;
    }
    SnapshotMap<String> next = base.isEmpty() ? SnapshotMap.empty() : values;
    while (in.remaining() > 0) {
      next = next.with(in.text(), in.textOrNull());
    }
    return next;
  }
}
