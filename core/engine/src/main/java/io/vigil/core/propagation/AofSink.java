package io.vigil.core.propagation;

/** Where effects go besides the replication stream: the append-only file, and a backup. */
public interface AofSink {
  /** What is appended next, up to the next call, is one command of {@code database}. */
  void begin(int database);

  /** Takes bytes of the command; the array may change after the call. */
  void append(byte[] bytes, int offset, int length);
}
