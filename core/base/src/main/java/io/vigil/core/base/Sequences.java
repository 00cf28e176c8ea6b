package io.vigil.core.base;

import java.util.AbstractList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/** Operations on the ends of ordered collections, which Java 17 lacks. */
public final class Sequences {
  private Sequences() {}

  public static <T> T first(Collection<T> elements) {
    return elements.iterator().next();
  }

  public static <T> T last(List<T> list) {
    return list.get(list.size() - 1);
  }

  public static <T> T removeFirst(Collection<T> elements) {
    Iterator<T> iterator = elements.iterator();
    T first = iterator.next();
    iterator.remove();
    return first;
  }

  public static <T> T removeLast(List<T> list) {
    return list.remove(list.size() - 1);
  }

  /** Adds an element to an insertion-ordered set, or moves it to the end if it is present. */
  public static <T> void addLast(Set<T> set, T element) {
    set.remove(element);
    set.add(element);
  }

  /** Returns a read-only view of a random-access list in reverse order. */
  public static <T> List<T> reversed(List<T> list) {
    return new AbstractList<>() {
      @Override
      public T get(int index) {
        return list.get(list.size() - 1 - index);
      }

      @Override
      public int size() {
        return list.size();
      }
    };
  }
}
