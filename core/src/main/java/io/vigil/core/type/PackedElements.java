package io.vigil.core.type;

import io.vigil.core.base.Numbers;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.persist.rdb.RdbException;
import io.vigil.core.persist.rdb.RdbException.Kind;
import io.vigil.core.persist.rdb.RdbFormat;
import io.vigil.core.persist.rdb.RdbValue;
import io.vigil.core.persist.rdb.ValueVisitor;
import io.vigil.core.persist.store.ValueTypes;
import io.vigil.core.structure.ElementSink;
import io.vigil.core.structure.Intset;
import io.vigil.core.structure.Listpack;
import io.vigil.core.structure.OldEncodings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Tells the elements of a packed collection, or of a packed node of a list, one by one, as those of
 * other collections are told. It is checked whole first, whatever encoding it comes in.
 */
public final class PackedElements {
  private final ValueVisitor visitor;

  /** Scores stand as text between the members. */
  private final boolean scored;

  private final boolean pairs;
  private boolean firstTold;

  private PackedElements(ValueVisitor visitor, boolean pairs, boolean scored) {
    this.visitor = visitor;
    this.pairs = pairs;
    this.scored = scored;
  }

  /** Tells {@code visitor} the elements of a collection. */
  public static void tell(RdbValue.Packed value, ValueVisitor visitor) throws RdbException {
    ValueType type = ValueTypes.of(value.type());
    boolean scored = type == ValueType.ZSET;
    PackedElements elements = new PackedElements(visitor, scored || type == ValueType.HASH, scored);
    elements.collection(value.type(), value.array(), value.offset(), value.length());
    if (elements.firstTold) {
      throw corrupt("a collection of pairs with an odd number of elements");
    }
  }

  /** Tells {@code visitor} the elements of a node of a list; see {@link ValueVisitor#node}. */
  public static void tellNode(int type, byte[] array, int offset, int length, ValueVisitor visitor)
      throws RdbException {
    PackedElements elements = new PackedElements(visitor, false, false);
    switch (type) {
      case RdbFormat.NODE_PLAIN -> visitor.element(array, offset, length);
      case RdbFormat.NODE_PACKED -> elements.listpack(array, offset, length);
      default -> elements.old("Ziplist", array, offset, length);
    }
  }

  private void collection(int type, byte[] array, int offset, int length) throws RdbException {
    switch (type) {
      case RdbFormat.TYPE_SET_INTSET -> intset(array, offset, length);
      case RdbFormat.TYPE_HASH_LISTPACK,
          RdbFormat.TYPE_ZSET_LISTPACK,
          RdbFormat.TYPE_SET_LISTPACK ->
          listpack(array, offset, length);
      case RdbFormat.TYPE_HASH_LISTPACK_DEADLINES_EARLY, RdbFormat.TYPE_HASH_LISTPACK_DEADLINES ->
          listpackWithDeadlines(array, offset, length);
      case RdbFormat.TYPE_HASH_ZIPMAP -> old("Zipmap", array, offset, length);
      case RdbFormat.TYPE_ZSET_ZIPLIST -> old("Zset ziplist", array, offset, length);
      default -> old("Ziplist", array, offset, length);
    }
  }

  private void listpack(byte[] array, int offset, int length) throws RdbException {
    if (!Listpack.isIntact(array, offset, length)) {
      throw corrupt("Listpack integrity check failed.");
    }
    for (int entry = Listpack.first(array, offset);
        entry != Listpack.NONE;
        entry = Listpack.next(array, entry)) {
      byte[] element = Listpack.element(array, entry);
      item(element, 0, element.length);
    }
  }

  /** A listpack of fields, values and deadlines; a deadline of 0 is none. */
  private void listpackWithDeadlines(byte[] array, int offset, int length) throws RdbException {
    if (!Listpack.isIntact(array, offset, length) || Listpack.count(array, offset) % 3 != 0) {
      throw corrupt("Listpack integrity check failed.");
    }
    int entry = Listpack.first(array, offset);
    while (entry != Listpack.NONE) {
      int value = Listpack.end(array, entry);
      int deadline = Listpack.end(array, value);
      if (!Listpack.isInteger(array, deadline) || Listpack.integer(array, deadline) < 0) {
        throw corrupt("a field expiry time that is not a number");
      }
      if (Listpack.integer(array, deadline) != 0) {
        visitor.fieldDeadline(Listpack.integer(array, deadline));
      }
      byte[] field = Listpack.element(array, entry);
      byte[] text = Listpack.element(array, value);
      visitor.element(field, 0, field.length);
      visitor.element(text, 0, text.length);
      entry = Listpack.next(array, deadline);
    }
  }

  private void intset(byte[] array, int offset, int length) throws RdbException {
    if (!Intset.isIntact(array, offset, length)) {
      throw corrupt("Intset integrity check failed.");
    }
    int count = Intset.count(array, offset);
    for (int i = 0; i < count; i++) {
      byte[] element = Numbers.longBytes(Intset.get(array, offset, i));
      item(element, 0, element.length);
    }
  }

  private void old(String kind, byte[] array, int offset, int length) throws RdbException {
    List<byte[]> elements = new ArrayList<>();
    ElementSink collect =
        (bytes, from, size) -> elements.add(Arrays.copyOfRange(bytes, from, from + size));
    boolean intact =
        kind.equals("Zipmap")
            ? OldEncodings.zipmap(array, offset, length, collect)
            : OldEncodings.ziplist(array, offset, length, collect);
    if (!intact || elements.isEmpty() && kind.equals("Zipmap")) {
      throw corrupt(kind + " integrity check failed.");
    }
    for (byte[] element : elements) {
      item(element, 0, element.length);
    }
  }

  private void item(byte[] array, int offset, int length) throws RdbException {
    if (scored && firstTold) {
      double score = Numbers.parseDouble(array, offset, length);
      if (Double.isNaN(score)) {
        throw corrupt("a score that is not a number");
      }
      visitor.score(score);
    } else {
      visitor.element(array, offset, length);
    }
    firstTold = pairs && !firstTold;
  }

  private static RdbException corrupt(String reason) {
    return new RdbException(Kind.CORRUPT, 0, reason);
  }
}
