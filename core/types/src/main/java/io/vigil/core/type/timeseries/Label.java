package io.vigil.core.type.timeseries;

import io.vigil.core.base.ByteString;

/** A label of a series. Comparable, so that colliding hashes cannot slow the index down. */
record Label(ByteString name, ByteString value) implements Comparable<Label> {
  /** The label's objects and its entry in the index, if no other series has it. */
  static final int OBJECT_BYTES = 320;

  static Label of(String name, String value) {
    return new Label(ByteString.of(name), ByteString.of(value));
  }

  long heapBytes() {
    return OBJECT_BYTES + (long) name.length() + value.length();
  }

  @Override
  public int compareTo(Label other) {
    int order = name.compareTo(other.name);
    return order != 0 ? order : value.compareTo(other.value);
  }
}
