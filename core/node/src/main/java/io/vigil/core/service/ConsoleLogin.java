package io.vigil.core.service;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.acl.User;

/**
 * What a browser has sent to open the web console.
 *
 * @param password one character per byte, like {@code user}
 */
public record ConsoleLogin(String user, String password) {
  public static final ConsoleLogin NONE = new ConsoleLogin("", "");

  /**
   * True for the default user's password, with any name. Another user must be allowed {@code
   * command}, which shows the configuration, as the console's findings do.
   */
  boolean isValid(AccessControl access, String command) {
    User named = access.user(user);
    return hasPassword(access.defaultUser())
        || (named != null && hasPassword(named) && named.mayRun(command));
  }

  private boolean hasPassword(User candidate) {
    return !candidate.hasNoPassword() && candidate.accepts(password);
  }
}
