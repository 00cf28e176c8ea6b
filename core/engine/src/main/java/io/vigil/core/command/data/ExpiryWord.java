package io.vigil.core.command.data;

/** What a word among the options of a command says of the deadline. */
public enum ExpiryWord {
  EX(1000, false),
  PX(1, false),
  EXAT(1000, true),
  PXAT(1, true),
  KEEPTTL(0, false),
  PERSIST(0, false);

  private static final ExpiryWord[] ALL = values();

  private final long unitMs;
  private final boolean absolute;

  ExpiryWord(long unitMs, boolean absolute) {
    this.unitMs = unitMs;
    this.absolute = absolute;
  }

  /**
   * The one at {@code index}, or null.
   *
   * @param untimed the one without a time that the command knows, beside the four with one
   */
  public static ExpiryWord of(DataInvocation call, int index, ExpiryWord untimed) {
    for (ExpiryWord each : ALL) {
      if ((each.isTimed() || each == untimed) && call.is(index, each.name())) {
        return each;
      }
    }
    return null;
  }

  /** True when a time follows. */
  public boolean isTimed() {
    return unitMs > 0;
  }

  /** Milliseconds in one unit of the time that follows: 1 or 1000. */
  public long unitMs() {
    return unitMs;
  }

  /** True when the time that follows is a point in time, false when it counts from now on. */
  public boolean isAbsolute() {
    return absolute;
  }
}
