package io.vigil.core.spec;

/** What a command does with the channels among its words; access control lists ask. */
public enum ChannelUse {
  /** Names no channel, or only ones that it gives up. */
  NONE,
  /** Word 1 is the channel of a message. */
  PUBLISH,
  /** Every word behind the name is a channel. */
  SUBSCRIBE,
  /** Every word behind the name is a pattern of channels. */
  SUBSCRIBE_PATTERN;

  /** Position behind the last channel of a command that ends before {@code end}. */
  public int end(int base, int end) {
    return this == PUBLISH ? Math.min(base + 2, end) : end;
  }
}
