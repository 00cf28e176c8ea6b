package io.vigil.core.spec;

/**
 * Why a command is not run now. Constant refusals are constants, so that refusing allocates
 * nothing.
 *
 * @param kind what happens to the command
 * @param text the error without its leading dash, for {@link Kind#ERROR}
 */
public record Refusal(Kind kind, String text) {
  /** What happens to a command that is not run. */
  public enum Kind {
    /** The client is answered with the text. */
    ERROR,
    /** The same; the text says where to go, and EXEC answers it as it is. */
    ELSEWHERE,
    /** The command waits until clients are no longer paused, then starts over. */
    POSTPONE,
    /** The command, a write, waits until the open snapshot has room, then starts over. */
    DELAY,
    /** The command waits until the data are loaded, or that takes long, then starts over. */
    AWAIT_DATA,
    /** The command waits until the one that has the core to itself ends, then starts over. */
    HOLD,
    /** The command waits until all that others have sent so far is read, then starts over. */
    AFTER_INPUT,
    /** Nothing is answered: the guard has closed or suspended the client. */
    DROP
  }

  public static final Refusal POSTPONE = new Refusal(Kind.POSTPONE, null);
  public static final Refusal DELAY = new Refusal(Kind.DELAY, null);
  public static final Refusal AWAIT_DATA = new Refusal(Kind.AWAIT_DATA, null);
  public static final Refusal HOLD = new Refusal(Kind.HOLD, null);
  public static final Refusal AFTER_INPUT = new Refusal(Kind.AFTER_INPUT, null);
  public static final Refusal DROP = new Refusal(Kind.DROP, null);

  /** The client has to turn to another node, which {@code text} names. */
  public static Refusal elsewhere(String text) {
    return new Refusal(Kind.ELSEWHERE, text);
  }

  /** An error; {@code text} starts with its code word, as in {@code "READONLY You can't ..."}. */
  public static Refusal error(String text) {
    return new Refusal(Kind.ERROR, text);
  }
}
