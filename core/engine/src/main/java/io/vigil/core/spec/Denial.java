package io.vigil.core.spec;

import io.vigil.core.base.RedisVersion;

/**
 * Why an {@link Identity} may not run a command.
 *
 * @param kind what is not allowed
 * @param position of the key or channel among the words; 0 where the command itself is refused
 * @param lacking the other command whose right the request needs, or null
 */
public record Denial(Kind kind, int position, String lacking) {
  /** What is not allowed, the more telling later: of several denials the last is told. */
  public enum Kind {
    DATABASE("database", "can't access the database"),
    COMMAND("command", "can't run this command or subcommand"),
    KEY("key", "can't access at least one of the keys mentioned in the command arguments"),
    CHANNEL("channel", "can't publish to the channel mentioned in the command");

    private final String wireName;
    private final String sentence;

    Kind(String wireName, String sentence) {
      this.wireName = wireName;
      this.sentence = sentence;
    }

    /** The name of the reason in ACL LOG. */
    public String wireName() {
      return wireName;
    }

    /** What a user cannot do, to follow "The user executing the script". */
    public String sentence() {
      return sentence;
    }
  }

  public static final Denial OF_COMMAND = new Denial(Kind.COMMAND, 0);

  public Denial(Kind kind, int position) {
    this(kind, position, null);
  }

  /** The request does what {@code command} does, which the user may not run. */
  public static Denial lacking(String command) {
    return new Denial(Kind.COMMAND, 0, command);
  }

  /** The name of the command that the user may not run, when {@code sent} was denied. */
  public String commandName(Command sent) {
    return lacking == null ? sent.fullName() : lacking;
  }

  /** True when this says more than {@code other}, which may be null. */
  public boolean outranks(Denial other) {
    if (other == null || kind != other.kind) {
      return other == null || kind.compareTo(other.kind) > 0;
    }
    return position > other.position;
  }

  /** The error for {@code command}, refused when it was sent. */
  public String error(Command command, Identity user, RedisVersion version) {
    if (version.namesUserInAclErrors()) {
      return "NOPERM " + reason(command, user);
    }
    return switch (kind) {
      case DATABASE -> "NOPERM " + reason(command, user);
      case COMMAND ->
          "NOPERM this user has no permissions to run the '" + commandName(command) + "' command";
      case KEY -> "NOPERM this user has no permissions to access one of the keys used as arguments";
      case CHANNEL ->
          "NOPERM this user has no permissions to access one of the channels used as arguments";
    };
  }

  /** The error for a command that a script called. */
  public String errorInScript(Command command, Identity user, RedisVersion version) {
    return version.namesUserInAclErrors()
        ? "ERR ACL failure in script: " + reason(command, user)
        : "ERR The user executing the script " + kind.sentence();
  }

  private String reason(Command command, Identity user) {
    return switch (kind) {
      case DATABASE -> "No permissions to access database";
      case COMMAND ->
          "User "
              + user.name()
              + " has no permissions to run the '"
              + commandName(command)
              + "' command";
      case KEY, CHANNEL -> "No permissions to access a " + kind.wireName();
    };
  }

  /** The error for a command that was queued and is refused by EXEC. */
  public String errorInExec() {
    String reason =
        switch (kind) {
          case DATABASE -> "no permission to access the database";
          case COMMAND -> "no permission to execute the command or subcommand";
          case KEY -> "no permission to touch the specified keys";
          case CHANNEL -> "no permission to access one of the channels used as arguments";
        };
    return "NOPERM ACLs rules changed between the moment the transaction was accumulated and the"
        + " EXEC call. This command is no longer allowed for the following reason: "
        + reason;
  }
}
