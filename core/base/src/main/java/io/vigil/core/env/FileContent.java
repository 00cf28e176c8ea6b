package io.vigil.core.env;

import java.io.IOException;

/**
 * The bytes of a file, produced in pieces so that a large file needs no copy in memory. Every call
 * writes the same bytes, and may come from any thread.
 */
@FunctionalInterface
public interface FileContent {
  void writeTo(Sink sink) throws IOException;

  /** Takes the pieces, and must not change them. */
  @FunctionalInterface
  interface Sink {
    void write(byte[] piece) throws IOException;
  }

  /** The array must not change afterwards. */
  static FileContent of(byte[] bytes) {
    return sink -> sink.write(bytes);
  }
}
