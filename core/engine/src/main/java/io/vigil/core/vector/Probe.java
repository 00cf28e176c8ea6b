package io.vigil.core.vector;

/** A vector in a graph's {@link Encoding}. It stays valid when the graph changes. */
public final class Probe {
  private final byte[] bytes;

  public Probe(byte[] bytes) {
    this.bytes = bytes;
  }

  public byte[] bytes() {
    return bytes;
  }
}
