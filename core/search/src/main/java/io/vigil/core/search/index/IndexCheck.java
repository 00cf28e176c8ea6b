package io.vigil.core.search.index;

import io.vigil.core.base.Invariant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Compares a complete index with a scan of the keyspace. For tests and the simulator. */
final class IndexCheck {
  private final SearchIndex index;
  private long documents;
  private long postings;
  private long numbers;
  private long vectors;

  private IndexCheck(SearchIndex index) {
    this.index = index;
  }

  static void run(SearchIndex index) {
    IndexCheck check = new IndexCheck(index);
    List<byte[]> keys = new ArrayList<>();
    index.database().keys().forEach(record -> keys.add(index.database().key(record)));
    for (byte[] key : keys) {
      Extraction found = index.covers(key) ? index.extract(key) : null;
      if (found != null && found.lacksRoom) {
        return;
      }
      if (found != null && found.failure == null) {
        check.document(index.documents.keys.find(key), found);
      }
    }
    index.vectors.forEach(each -> each.graph.verify());
    Invariant.check(
        check.documents == index.documents.size()
            && check.postings == index.terms.postingCount()
            && check.numbers == index.rangedCount()
            && check.vectors == index.vectors.stream().mapToLong(each -> each.graph.count()).sum(),
        "an index holds what no key has");
  }

  private void document(int document, Extraction found) {
    if (document < 0 || !index.documents.isIndexed(document)) {
      Invariant.check(index.build.isPartial, "a key is missing from its index");
      return;
    }
    documents++;
    if (index.database().expiry().earliestFieldMs(index.record(index.documents.key(document)))
        != Long.MAX_VALUE) {
      found.keepExpiryOf(index.documents.entry(document));
    }
    Invariant.check(
        index.documents.hasEntry(document, found.encode(index.terms::find)), "a stale index entry");
    Entry entry = index.documents.entry(document);
    for (int slot = 0; slot < entry.termCount(); slot++, postings++) {
      Invariant.check(index.terms.isPosted(entry.term(slot), document), "a missing posting");
    }
    Set<List<Long>> distinct = new HashSet<>();
    for (int i = 0; i < entry.numberCount(); i++) {
      if (index.rangesOf(entry, i) != null) {
        Invariant.check(
            index.rangesOf(entry, i).contains(entry.number(i), document), "a missing number");
        numbers += distinct.add(List.of((long) entry.numberField(i), entry.number(i))) ? 1 : 0;
      }
    }
    for (VectorField each : index.vectors) {
      int node = each.nodeOf(document);
      Invariant.check(
          each.holds(document, found.vectors[each.field])
              && (node < 0 || each.graph.label(node) == document),
          "a stale vector");
      vectors += node < 0 ? 0 : 1;
    }
  }
}
