package io.vigil.core.persist.aof;

import java.io.IOException;

/** Writing a value as commands would take more memory than is allowed. */
public final class ValueTooLarge extends IOException {
  public ValueTooLarge() {
    super("a value is too large to be written as commands");
  }
}
