package io.vigil.backup.importer;

import io.vigil.core.base.ByteString;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.replication.verify.KeyPrint;
import io.vigil.core.replication.verify.ValueFingerprinter;
import io.vigil.core.type.Fingerprint;
import io.vigil.core.type.builtin.BuiltinTypes;
import io.vigil.transport.GuestHost;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Compares the images of the two sides in constant memory. Each key's fingerprint is added to a
 * bucket for the source and subtracted for the target, so their shards need not match.
 */
final class Comparison implements RdbVisitor {
  private static final int MOST_NAMED = 10;

  private final Set<ByteString> inexact;
  private final Fingerprint fingerprint;
  private final ValueFingerprinter values;
  private final long[] sums = new long[KeyPrint.BUCKETS];

  /** For the second pass: the buckets whose keys are listed, and the sum for each key. */
  private final BitSet listed = new BitSet();

  private final Map<String, Long> listing = new TreeMap<>();
  private Definitions definitions;
  private int sign;

  // The key being read.
  private RdbEntry current;
  private long id;

  /**
   * @param nowMs what has expired by then counts as absent
   * @param inexact the names of the {@link InexactKeys}, which are compared at the cut-over
   */
  Comparison(long nowMs, Set<ByteString> inexact) {
    this.inexact = inexact;
    fingerprint = new Fingerprint(nowMs);
    values = new ValueFingerprinter(BuiltinTypes.ALL, new GuestHost(status -> {}), fingerprint);
  }

  static void requireNone(List<String> differences, String hint) throws Refused {
    if (!differences.isEmpty()) {
      throw new Refused(
          "the copy differs from the source in\n  " + String.join("\n  ", differences) + hint);
    }
  }

  /** Names some of the differences; empty if there are none. */
  List<String> differences(Images source, Images target, Report report) throws IOException {
    List<String> found =
        new ArrayList<>(add(source, 1, report).differencesFrom(add(target, -1, report)));
    IntStream.range(0, sums.length)
        .filter(i -> sums[i] != 0)
        .limit(MOST_NAMED)
        .forEach(listed::set);
    if (!listed.isEmpty()) {
      add(source, 1, report);
      add(target, -1, report);
      listing.values().removeIf(sum -> sum == 0);
      found.addAll(
          listing.isEmpty()
              ? List.of("a file that has changed")
              : listing.keySet().stream().limit(MOST_NAMED).toList());
    }
    return found;
  }

  private Definitions add(Images images, int factor, Report report) throws IOException {
    sign = factor;
    definitions = new Definitions();
    for (Image image : images.all) {
      image.read(this, true, report);
    }
    return definitions;
  }

  @Override
  public boolean takesStringParts() {
    return true;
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
  public ValueVisitor entry(RdbEntry entry) {
    if (entry.deadlineMs() != RdbEntry.NONE && fingerprint.isExpired(entry.deadlineMs())) {
      return ValueVisitor.SKIP;
    }
    if (!inexact.isEmpty() && inexact.contains(ByteString.wrap(entry.key()))) {
      return ValueVisitor.SKIP;
    }
    current = entry;
    fingerprint.integer(entry.database());
    fingerprint.element(entry.keyArray(), entry.keyOffset(), entry.keyLength());
    id = fingerprint.take();
    ValueVisitor elements = values.begin(entry);
    if (entry.value() instanceof RdbValue.Text) {
      elementsEnd();
    }
    return elements;
  }

  @Override
  public void elementsEnd() {
    int type = values.end(current);
    if (fingerprint.isEmpty()) {
      return; // The key was skipped, or all its fields have expired.
    }
    long value = fingerprint.take();
    fingerprint.integer(id);
    fingerprint.integer(type);
    fingerprint.integer(current.deadlineMs());
    fingerprint.integer(value);
    long term = sign * fingerprint.take();
    sums[KeyPrint.bucketOf(id)] += term;
    if (listed.get(KeyPrint.bucketOf(id))) {
      listing.merge(
          "the key " + Report.key(current.key()) + " in database " + current.database(),
          term,
          Long::sum);
    }
  }
}
