package io.vigil.core.link;

/**
 * What a link authenticates with. Text is ISO 8859-1, one character per byte.
 *
 * @param command the peer's name for AUTH
 * @param user null for the default user
 * @param password null for no authentication
 * @param nodeKey presented before the password by a node that shares state; otherwise null
 */
public record Credentials(String command, String user, String password, String nodeKey) {
  public static final Credentials NONE = new Credentials(null, null);

  /** The user name that goes with a node key. No user can have a name with a space. */
  public static final String NODE_USER = "vigil node";

  public Credentials(String command, String user, String password) {
    this(command, user, password, null);
  }

  public Credentials withNodeKey(String key) {
    return new Credentials(command, user, password, key);
  }

  public Credentials(String user, String password) {
    this("AUTH", user, password);
  }

  /** These credentials, or without a password the default user with {@code fallback}. */
  public Credentials orPassword(String fallback) {
    return password != null ? this : new Credentials(command, null, fallback, nodeKey);
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return command + " " + (user == null ? "default" : user);
  }

  /** An error for the log. A server on which AUTH is renamed repeats the password in its reply. */
  public static String withoutArguments(String error) {
    return error.replaceFirst("(?s), with args beginning with.*", "");
  }
}
