package io.vigil.core.acl;

import io.vigil.core.acl.RuleException.Problem;
import io.vigil.core.env.Log;
import java.util.List;
import java.util.function.UnaryOperator;

/** Users as text that recreates them on another node, whatever its settings. */
public final class PortableUsers {
  private final Rules rules;
  private final RuleText text;
  private final Users users;
  private final Log log;

  /** What loading a file makes of a user in it. */
  private final UnaryOperator<User> loading;

  PortableUsers(Rules rules, RuleText text, Users users, UnaryOperator<User> loading, Log log) {
    this.loading = loading;
    this.rules = rules;
    this.text = text;
    this.users = users;
    this.log = log;
  }

  /** The form in which a password is stored and replicated. */
  public static String hash(String password) {
    return Passwords.hash(password);
  }

  public static boolean isHash(String text) {
    return Passwords.isHash(text);
  }

  /** The rules of a user, with hashes for passwords; null if there is no such user. */
  public String rulesOf(String name) {
    return rulesOf(users.named(name));
  }

  /** The same for a user that need not be in effect. */
  public String rulesOf(User user) {
    return user == null ? null : text.portable(user);
  }

  /** The rules that a user would have after it was written to a file and read again. */
  public String rulesAfterSaving(User user) {
    return text.portable(loading.apply(parse(user.name(), user.description(text))));
  }

  /** The user that {@link #put} would create. */
  public User preview(String name, String portableRules) {
    return parse(name, portableRules);
  }

  /**
   * Creates or replaces a user.
   *
   * @param revokes whether its clients are closed if a password stops working
   */
  public void put(String name, String portableRules, boolean revokes) {
    if (portableRules.equals(rulesOf(name)) || Rules.hasBlanks(name)) {
      return;
    }
    User user = parse(name, portableRules);
    User old = users.named(name);
    if (revokes && old != null && !acceptsAllOf(user, old)) {
      users.closeClients(List.of(old), null);
    }
    users.set(user.copy(), null);
  }

  /** True if the user of that name lacks a login or a right that these former rules gave it. */
  public boolean hasLess(String name, String formerRules) {
    User user = users.named(name);
    User former = parse(name, formerRules);
    return user == null || !acceptsAllOf(user, former) || !user.hasAllRightsOf(former);
  }

  private static boolean acceptsAllOf(User next, User old) {
    return next.isEnabled()
        && (next.hasNoPassword()
            || (!old.hasNoPassword() && next.passwords().containsAll(old.passwords())));
  }

  /** A newer node may write rules that this one lacks. None may be lost in the user's favour. */
  private User parse(String name, String portableRules) {
    User user = rules.newUser(name);
    List<String> joined =
        Rules.joinSelectors(List.of(portableRules.split(" ", -1)), new StringBuilder());
    boolean understood = joined != null;
    for (String rule : understood ? joined : List.<String>of()) {
      try {
        rules.apply(user, rule);
      } catch (RuleException e) {
        understood &= e.problem() == Problem.UNKNOWN_COMMAND;
      }
    }
    if (!understood) {
      user.enabled(false);
      log.warning(
          "The shared user '" + name + "' is disabled here: this version cannot read its rules.");
    }
    return user;
  }

  /** Removes a user, unless it is the default one, and closes its clients. */
  public void remove(String name) {
    if (!name.equals(Users.DEFAULT)) {
      users.remove(name, null);
    }
  }

  /** Gives the default user this one password hash, or {@code nopass} if it is empty. */
  public void requirePassword(String hash) {
    User changed = users.defaultUser().copy();
    changed.noPasswords(hash.isEmpty());
    if (!hash.isEmpty()) {
      changed.addPassword(hash);
    }
    users.defaultUser().become(changed);
  }
}
