package io.vigil.core.spec;

/** Says whether a command may run now. */
@FunctionalInterface
public interface Guard {
  /**
   * Null to let the command pass, else the first reason against it. {@code flags} are those of the
   * command, with those of its whole queue for EXEC, or what its script says for EVAL.
   */
  Refusal check(CommandContext context, long flags);

  /** Anything may have changed since the last command. */
  default void beginBurst() {}

  /** Repeats the checks whose result may have changed while a command was blocked or queued. */
  default Refusal recheck(CommandContext context) {
    return null;
  }
}
