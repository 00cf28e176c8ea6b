package io.vigil.core.type;

import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.structure.ElementSink;
import io.vigil.core.structure.Listpack;
import io.vigil.core.structure.OldEncodings;

/** Validates packed encodings, passes on their entries, and returns how many there are. */
public final class PackedElements {
  private PackedElements() {}

  public static int listpack(byte[] array, int offset, int length, ValueVisitor visitor)
      throws RdbException {
    if (!Listpack.isIntact(array, offset, length)) {
      throw RdbException.corrupt("Listpack integrity check failed.");
    }
    for (int entry = Listpack.first(array, offset);
        entry != Listpack.NONE;
        entry = Listpack.next(array, entry)) {
      byte[] element = Listpack.element(array, entry);
      visitor.element(element, 0, element.length);
    }
    return Listpack.count(array, offset);
  }

  public static int ziplist(byte[] array, int offset, int length, ValueVisitor visitor)
      throws RdbException {
    return old("Ziplist", array, offset, length, visitor);
  }

  /** A zipmap if {@code kind} is "Zipmap", else a ziplist that errors call {@code kind}. */
  public static int old(String kind, byte[] array, int offset, int length, ValueVisitor visitor)
      throws RdbException {
    int[] count = {0};
    ElementSink<RdbException> sink =
        (bytes, from, size) -> {
          count[0]++;
          visitor.element(bytes, from, size);
        };
    boolean intact =
        kind.equals("Zipmap")
            ? OldEncodings.zipmap(array, offset, length, sink)
            : OldEncodings.ziplist(array, offset, length, sink);
    if (!intact || count[0] == 0 && kind.equals("Zipmap")) {
      throw RdbException.corrupt(kind + " integrity check failed.");
    }
    return count[0];
  }

  public static void requirePairs(int entries) throws RdbException {
    if (entries % 2 != 0) {
      throw RdbException.corrupt("a collection of pairs with an odd number of elements");
    }
  }
}
