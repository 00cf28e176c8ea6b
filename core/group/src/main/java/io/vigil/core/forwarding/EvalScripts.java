package io.vigil.core.forwarding;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Sequences;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The latest scripts that EVAL has cached on a primary. A client whose connection stays open
 * expects EVALSHA to work on the next one, and cannot recover from NOSCRIPT inside a transaction.
 */
final class EvalScripts {
  static final int MAX_SCRIPT_BYTES = 256 * 1024;

  private static final int MAX_BYTES = 1 << 20;
  private static final int MAX_SCRIPTS = 500;

  private final Set<ByteString> sources = new LinkedHashSet<>();
  private long bytes;

  /** Oldest first. */
  Iterable<ByteString> sources() {
    return sources;
  }

  long bytes() {
    return bytes;
  }

  void add(ByteString source) {
    bytes += sources.contains(source) ? 0 : source.length();
    Sequences.addLast(sources, source);
    while (bytes > MAX_BYTES || sources.size() > MAX_SCRIPTS) {
      bytes -= Sequences.removeFirst(sources).length();
    }
  }

  void clear() {
    sources.clear();
    bytes = 0;
  }
}
