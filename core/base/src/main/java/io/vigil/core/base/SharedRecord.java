package io.vigil.core.base;

/**
 * A change to the users, scripts and settings that nodes share, in forms that other servers ignore.
 *
 * <pre>
 *   stream and AOF   PING "vigil-shared:NAME VALUE"
 *   RDB              the auxiliary field vigil-shared:NAME
 * </pre>
 *
 * @param name has no spaces
 * @param value null removes the entry
 */
public record SharedRecord(String name, String value) {
  /** How the names begin of the records that hold the replies of forwarded commands. */
  public static final String RELAY = "relay";

  private static final String PREFIX = "vigil-shared:";

  /** Null if {@code text} is no record. */
  public static SharedRecord parse(String text) {
    int space = text.indexOf(' ');
    return space < 0
        ? ofField(text, null)
        : ofField(text.substring(0, space), text.substring(space + 1));
  }

  /** Null if the auxiliary field is no record. */
  public static SharedRecord ofField(String field, String value) {
    return field.startsWith(PREFIX)
        ? new SharedRecord(field.substring(PREFIX.length()), value)
        : null;
  }

  /** True if the command carries a record. */
  public static boolean isCarriedBy(Arguments command) {
    return command.count() == 2
        && command.is(0, "PING")
        && command.text(1, PREFIX.length()).equals(PREFIX);
  }

  /** True if it carries one that changes users, scripts or settings. */
  public static boolean isChange(Arguments command) {
    String relay = PREFIX + RELAY;
    return isCarriedBy(command) && !command.text(1, relay.length()).equals(relay);
  }

  public boolean isOfRelay() {
    return name.startsWith(RELAY);
  }

  public String field() {
    return PREFIX + name;
  }

  public String text() {
    return value == null ? field() : field() + " " + value;
  }

  public Arguments command() {
    return Arguments.of("PING", text());
  }
}
