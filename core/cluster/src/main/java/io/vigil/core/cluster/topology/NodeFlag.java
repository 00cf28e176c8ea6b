package io.vigil.core.cluster.topology;

/**
 * What a node is, or is believed to be. Each flag has a bit on the bus and most have a word in
 * CLUSTER NODES and in the file of the configuration, where they stand in this order.
 */
public enum NodeFlag {
  /** This very node. */
  MYSELF(16, "myself"),
  PRIMARY(1, "master"),
  REPLICA(2, "slave"),
  /** It does not answer this node. */
  SUSPECTED(4, "fail?"),
  /** Most primaries could not reach it: it has failed. */
  FAILED(8, "fail"),
  /** Its first answer is awaited; until then its id is made up. */
  HANDSHAKE(32, "handshake"),
  NO_ADDRESS(64, "noaddr"),
  /** It is to be asked to let this node in. */
  MEET(128, null),
  /** It is a primary to which replicas may move when it has none left. */
  WANTS_REPLICAS(256, null),
  /** A replica that does not stand for election by itself. */
  NO_FAILOVER(512, "nofailover");

  private final int bit;
  private final String word;

  NodeFlag(int bit, String word) {
    this.bit = bit;
    this.word = word;
  }

  public int bit() {
    return bit;
  }

  /** True when a set of bits has it. */
  public boolean in(int bits) {
    return (bits & bit) != 0;
  }

  /** The words of a set, by commas; {@code noflags} where there are none. */
  public static String text(int bits) {
    StringBuilder text = new StringBuilder();
    for (NodeFlag flag : values()) {
      if (flag.word != null && flag.in(bits)) {
        text.append(text.isEmpty() ? "" : ",").append(flag.word);
      }
    }
    return text.isEmpty() ? "noflags" : text.toString();
  }

  /** The bits of words, by commas; -1 where one is unknown. */
  static int parse(String words) {
    int bits = 0;
    for (String word : words.split(",")) {
      int bit = bitOf(word);
      if (bit < 0) {
        return -1;
      }
      bits |= bit;
    }
    return bits;
  }

  private static int bitOf(String word) {
    for (NodeFlag flag : values()) {
      if (flag.word != null && flag.word.equalsIgnoreCase(word)) {
        return flag.bit;
      }
    }
    return word.equalsIgnoreCase("noflags") ? 0 : -1;
  }
}
