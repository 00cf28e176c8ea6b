package io.vigil.core.keyspace;

/** Classes of keyspace events, as the letters of {@code notify-keyspace-events} choose them. */
public enum NotifyClass {
  KEYSPACE('K'),
  KEYEVENT('E'),
  GENERIC('g'),
  STRING('$'),
  LIST('l'),
  SET('s'),
  HASH('h'),
  ZSET('z'),
  EXPIRED('x'),
  EVICTED('e'),
  STREAM('t'),
  KEY_MISS('m'),
  MODULE('d'),
  ARRAY('a'),
  NEW('n');

  /** What the letter {@code A} stands for. */
  public static final int ALL = maskOf("g$lshzxetda");

  private final char letter;

  NotifyClass(char letter) {
    this.letter = letter;
  }

  public char letter() {
    return letter;
  }

  public int mask() {
    return 1 << ordinal();
  }

  private static int maskOf(String letters) {
    int mask = 0;
    for (int i = 0; i < letters.length(); i++) {
      for (NotifyClass value : values()) {
        if (value.letter == letters.charAt(i)) {
          mask |= value.mask();
        }
      }
    }
    return mask;
  }

  private static void append(StringBuilder text, int mask, String letters) {
    for (int i = 0; i < letters.length(); i++) {
      if ((mask & maskOf(letters.substring(i, i + 1))) != 0) {
        text.append(letters.charAt(i));
      }
    }
  }
}
