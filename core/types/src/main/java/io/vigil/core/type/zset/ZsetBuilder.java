package io.vigil.core.type.zset;

import io.vigil.core.base.ByteString;
import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.CollectionBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Puts together a sorted set, in any order: as a list on the heap while it is small, then in a
 * table.
 */
final class ZsetBuilder extends CollectionBuilder {
  private record Element(byte[] member, double score) implements Comparable<Element> {
    @Override
    public int compareTo(Element other) {
      return score == other.score
          ? Arrays.compareUnsigned(member, other.member)
          : score < other.score ? -1 : 1;
    }
  }

  private final List<Element> small = new ArrayList<>();
  private final Set<ByteString> members = new HashSet<>();
  private SortedTable table;
  private byte[] member;
  private long longest;
  private long smallBytes = Listpack.EMPTY_BYTES;

  ZsetBuilder(Database database) {
    super(database, ZsetValues.TYPE);
  }

  @Override
  public long count() {
    return table == null ? small.size() : table.count();
  }

  @Override
  public boolean add(byte[] array, int offset, int length) {
    member = Arrays.copyOfRange(array, offset, offset + length);
    return table == null
        ? members.add(ByteString.wrap(member))
        : table.find(member, 0, length) == 0;
  }

  @Override
  public void real(double score) {
    if (Double.isNaN(score)) {
      return;
    }
    longest = Math.max(longest, member.length);
    if (table != null) {
      table.add(member, 0, member.length, score);
      return;
    }
    byte[] scoreText = ZsetText.write(score, true);
    smallBytes +=
        (long) Listpack.entryBytes(member, 0, member.length)
            + Listpack.entryBytes(scoreText, 0, scoreText.length);
    small.add(new Element(member, score));
    if (!staysSmall()) {
      useTable();
    }
  }

  private boolean staysSmall() {
    return smallBytes <= CollectionValues.SMALL_BYTES
        && (encoding() == Encoding.LISTPACK || count() <= CollectionValues.SMALL_COUNT);
  }

  /** Fills a new builder with distinct members, which is fastest if they are sorted. */
  void fill(List<ScoredMember> elements) {
    long listpackEntries = database.keyspace().config().zsetMaxListpackEntries.get();
    if (elements.size() <= Math.max(CollectionValues.SMALL_COUNT, listpackEntries)) {
      elements.forEach(each -> each.addTo(this));
      return;
    }
    useTable();
    table.reserve(elements.size());
    ScoredMember highest = null;
    for (ScoredMember each : elements) {
      if (highest == null || highest.compareTo(each) < 0) {
        table.append(each.member(), each.score());
        highest = each;
      } else {
        table.add(each.member(), 0, each.member().length, each.score());
      }
    }
  }

  private void useTable() {
    SortedTable created = new SortedTable(database.contents());
    for (Element each : small) {
      created.add(each.member, 0, each.member.length, each.score);
    }
    table = created;
    small.clear();
    members.clear();
  }

  /** What Redis calls a sorted set like this. */
  private Encoding encoding() {
    if (formerEncoding == Encoding.LISTPACK || formerEncoding == Encoding.SKIPLIST) {
      return formerEncoding;
    }
    Settings settings = database.keyspace().config();
    boolean listpack =
        count() <= settings.zsetMaxListpackEntries.get()
            && longest <= settings.zsetMaxListpackValue.get();
    return listpack ? Encoding.LISTPACK : Encoding.SKIPLIST;
  }

  @Override
  public void attach(byte[] key, int offset, int length, long deadlineMs) {
    Encoding encoding = encoding();
    if (table == null && !staysSmall()) {
      useTable();
    }
    if (table != null) {
      attachStructure(table, encoding, key, offset, length, deadlineMs);
    } else {
      byte[] bytes = listpack(encoding);
      attachSmall(encoding, bytes, bytes.length, key, offset, length, deadlineMs);
    }
  }

  private byte[] listpack(Encoding encoding) {
    small.sort(null);
    byte[] array = new byte[(int) smallBytes];
    Listpack.writeEmpty(array, 0);
    int at = Listpack.HEADER_BYTES;
    for (Element each : small) {
      byte[] score = ZsetText.write(each.score, encoding != Encoding.LISTPACK);
      int bytes =
          Listpack.entryBytes(each.member, 0, each.member.length)
              + Listpack.entryBytes(score, 0, score.length);
      Listpack.splice(array, 0, at, 0, bytes, 2);
      at = Listpack.writeEntry(array, at, each.member, 0, each.member.length);
      at = Listpack.writeEntry(array, at, score, 0, score.length);
    }
    return Arrays.copyOf(array, Listpack.bytes(array, 0));
  }

  @Override
  public void abandon() {
    if (table != null) {
      abandonStructure(table);
      table = null;
    }
  }
}
