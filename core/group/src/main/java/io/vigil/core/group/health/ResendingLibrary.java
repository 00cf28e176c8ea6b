package io.vigil.core.group.health;

import io.vigil.core.base.ByteString;

/**
 * A library whose Sentinel client closes its connections when it learns of a new primary, and then
 * resends their unanswered commands. Its connections look like those of its plain client.
 */
public enum ResendingLibrary {
  NODE_REDIS("node-redis", 'n'),
  GO_REDIS("go-redis", 'g');

  private final String prefix;
  private final char flag;

  ResendingLibrary(String prefix, char flag) {
    this.prefix = prefix;
    this.flag = flag;
  }

  /** The letter in the {@link Vitals} of a node that has a Sentinel subscriber of this library. */
  public char flag() {
    return flag;
  }

  /** {@code name} is null for a client that has announced none. */
  public boolean hasName(ByteString name) {
    return name != null && name.toString().startsWith(prefix);
  }
}
