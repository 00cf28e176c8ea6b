package io.vigil.core.search.query;

import io.vigil.core.base.Sequences;
import io.vigil.core.command.data.SlicedReads.Slice;
import io.vigil.core.search.index.Documents;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * A heap of hits, ordered by number, then text, then key. If only a few are wanted, it forgets
 * those that are far behind.
 */
final class Ranking {
  private static final int MAX_PRUNED = 2048;

  /** Kept beyond those wanted, in case writes displace some. */
  private static final int SPARE = 32;

  private final Documents documents;
  private final Slice slice;
  private final boolean reversesText;
  private final Predicate<Hit> isCurrent;
  private final int kept;

  /**
   * Each hit's number and its document with its version. Arrays spare the collector the objects.
   */
  private long[] words = new long[32];

  private String[] texts;
  private int size;

  /** Hits behind this one have been forgotten; null if none has. */
  private Hit cutoff;

  /** {@code version} counts the writes to the document since the query began. */
  record Hit(long number, String text, int document, int version) {}

  Ranking(Evaluation evaluation, long wanted, boolean reversesText, Predicate<Hit> isCurrent) {
    this.documents = evaluation.documents;
    this.slice = evaluation.slice;
    this.reversesText = reversesText;
    this.isCurrent = isCurrent;
    kept = wanted > MAX_PRUNED ? Integer.MAX_VALUE : (int) wanted + SPARE;
  }

  boolean hasForgotten() {
    return cutoff != null;
  }

  private boolean precedes(Hit one, Hit other) {
    if (one.number != other.number) {
      return one.number < other.number;
    }
    slice.spend(2);
    int order = one.text == null ? 0 : one.text.compareTo(other.text);
    return order != 0
        ? order < 0 != reversesText
        : documents.compareKeys(one.document, other.document) < 0;
  }

  /** Compares places of the heap. Most pairs differ in their numbers, and need no objects. */
  private boolean precedes(int one, int other) {
    return words[2 * one] != words[2 * other]
        ? words[2 * one] < words[2 * other]
        : precedes(get(one), get(other));
  }

  private void swap(int one, int other) {
    for (int i = 0; i < 2; i++) {
      long word = words[2 * one + i];
      words[2 * one + i] = words[2 * other + i];
      words[2 * other + i] = word;
    }
    if (texts != null) {
      String text = texts[one];
      texts[one] = texts[other];
      texts[other] = text;
    }
  }

  private Hit get(int at) {
    long id = words[2 * at + 1];
    return new Hit(words[2 * at], texts == null ? null : texts[at], (int) id, (int) (id >>> 32));
  }

  private void set(int at, Hit hit) {
    words[2 * at] = hit.number;
    words[2 * at + 1] = (long) hit.version << 32 | hit.document;
    if (texts != null) {
      texts[at] = hit.text;
    }
  }

  private static long bytes(String text) {
    return text == null ? 0 : 56L + text.length();
  }

  void add(Hit hit) {
    if (cutoff != null && precedes(cutoff, hit)) {
      return;
    }
    if (2 * size == words.length) {
      slice.hold(2L * words.length * Long.BYTES);
      words = Arrays.copyOf(words, 2 * words.length);
      texts = texts == null ? null : Arrays.copyOf(texts, 2 * size);
      slice.hold(-2L * size * Long.BYTES);
    }
    if (hit.text != null) {
      slice.hold(bytes(hit.text));
      texts = texts == null ? new String[words.length / 2] : texts;
    }
    set(size, hit);
    for (int at = size++; at > 0 && precedes(at, (at - 1) / 2); at = (at - 1) / 2) {
      swap(at, (at - 1) / 2);
    }
    if (size / 4 >= kept) {
      prune();
    }
  }

  /** Removes the first hit; null if there is none. */
  Hit poll() {
    if (size == 0) {
      return null;
    }
    Hit first = get(0);
    swap(0, --size);
    int at = 0;
    for (int child = 1; child < size; child = 2 * at + 1) {
      slice.spend(1);
      child += child + 1 < size && precedes(child + 1, child) ? 1 : 0;
      if (!precedes(child, at)) {
        break;
      }
      swap(at, child);
      at = child;
    }
    if (texts != null) {
      texts[size] = null;
      slice.hold(-bytes(first.text));
    }
    return first;
  }

  /** Drops the outdated hits and those far behind, and returns how many are left. */
  int prune() {
    List<Hit> best = new ArrayList<>();
    while (size > 0 && best.size() < kept) {
      Hit hit = poll();
      if (isCurrent.test(hit)) {
        best.add(hit);
      }
    }
    cutoff = size > 0 ? Sequences.last(best) : cutoff;
    for (int i = 0; texts != null && i < size; i++) {
      slice.hold(-bytes(texts[i]));
      texts[i] = null;
    }
    size = 0;
    for (Hit hit : best) {
      slice.hold(bytes(hit.text));
      set(size++, hit);
    }
    return size;
  }
}
