package io.vigil.core.link;

/**
 * What a link authenticates with. Text is ISO 8859-1, one character per byte.
 *
 * @param command the peer's name for AUTH
 * @param user null for the default user
 * @param password null for no authentication
 */
public record Credentials(String command, String user, String password) {
  public static final Credentials NONE = new Credentials(null, null);

  public Credentials(String user, String password) {
    this("AUTH", user, password);
  }

  /** These credentials, or without a password the default user with {@code fallback}. */
  public Credentials orPassword(String fallback) {
    return password != null ? this : new Credentials(command, null, fallback);
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return command + " " + (user == null ? "default" : user);
  }
}
