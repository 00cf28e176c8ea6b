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
}
