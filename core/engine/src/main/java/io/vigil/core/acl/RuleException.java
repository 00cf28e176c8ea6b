package io.vigil.core.acl;

/** A rule that cannot be applied. */
final class RuleException extends Exception {
  private static final long serialVersionUID = 1L;

  static final String PASSWORD_HINT =
      "A password needs '>' directly before it, as a key pattern needs '~' and a command '+'.";

  /** What is wrong with it, in Redis's words. */
  enum Problem {
    UNKNOWN_COMMAND("Unknown command or category name in ACL"),
    SYNTAX("Syntax error"),
    DATABASE_OUT_OF_RANGE("The provided database ID is out of range"),
    KEY_AFTER_ALL(
        "Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not"
            + " have any effect. Try 'resetkeys' to start with an empty list of patterns"),
    CHANNEL_AFTER_ALL(
        "Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and does"
            + " not have any effect. Try 'resetchannels' to start with an empty list of channels"),
    NO_SUCH_PASSWORD("The password you are trying to remove from the user does not exist"),
    BAD_HASH(
        "The password hash must be exactly 64 characters and contain only lowercase hexadecimal"
            + " characters"),
    DUPLICATE_USER("Duplicate user found. A user can only be defined once in config files"),
    FIRST_WORD_OF_SUBCOMMAND("Allowing first-arg of a subcommand is not supported");

    final String text;

    Problem(String text) {
      this.text = text;
    }
  }

  private final Problem problem;

  RuleException(Problem problem) {
    super(problem.text, null, false, false);
    this.problem = problem;
  }

  /** Whether the refused rule looks like a password that lacks its {@code >}. */
  boolean mayBePassword(String rule) {
    return problem == Problem.SYNTAX && !rule.matches("(?is)(\\(|%|db=).*");
  }

  /** True if the user is already as the rule would make it. */
  boolean isRepeat() {
    return problem == Problem.NO_SUCH_PASSWORD
        || problem == Problem.KEY_AFTER_ALL
        || problem == Problem.CHANNEL_AFTER_ALL;
  }

  Problem problem() {
    return problem;
  }
}
