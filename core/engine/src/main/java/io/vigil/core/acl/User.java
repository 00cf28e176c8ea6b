package io.vigil.core.acl;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.RedisVersion;
import io.vigil.core.observe.UserUsage;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Denial;
import io.vigil.core.spec.Identity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A user: whether it is on, the hashes of its passwords, and its selectors. Sessions refer to it,
 * so it is changed in place, all of it at once ({@link #become}), by a copy to which the rules have
 * been applied.
 */
public final class User implements Identity {
  /** How payloads of RESTORE by this user are to be checked; shown, since all are checked here. */
  enum Sanitizing {
    UNSAID(null),
    SKIP("skip-sanitize-payload"),
    CHECK("sanitize-payload");

    final String rule;

    Sanitizing(String rule) {
      this.rule = rule;
    }
  }

  private static final long PASSWORD_BYTES = 256;

  private final String name;
  private final CommandTable table;
  private final FoundKeys found = new FoundKeys();
  private final Set<String> passwords = new LinkedHashSet<>();
  private final List<Selector> selectors = new ArrayList<>(1);
  private final UserUsage usage = new UserUsage();
  private boolean enabled;
  private boolean noPassword;
  private Sanitizing sanitizing = Sanitizing.UNSAID;
  private boolean unrestricted;
  private String description;
  private RedisVersion descriptionVersion;

  /** A user that is off and may do nothing but, with {@code allChannels}, use every channel. */
  User(String name, boolean allChannels, CommandTable table) {
    this.table = table;
    this.name = name;
    selectors.add(new Selector(allChannels));
  }

  /** A copy to try rules on. */
  User copy() {
    User copy = new User(name, false, table);
    copy.become(this);
    return copy;
  }

  /** Takes over everything of {@code other} but its name. */
  void become(User other) {
    passwords.clear();
    passwords.addAll(other.passwords);
    List<Selector> copies = other.selectors.stream().map(Selector::new).toList();
    selectors.clear();
    selectors.addAll(copies);
    enabled = other.enabled;
    noPassword = other.noPassword;
    sanitizing = other.sanitizing;
    unrestricted = selectors.stream().anyMatch(Selector::allowsEverything);
    description = null;
  }

  // ---- what it is

  @Override
  public String name() {
    return name;
  }

  @Override
  public UserUsage usage() {
    return usage;
  }

  @Override
  public boolean isUnrestricted() {
    return unrestricted;
  }

  @Override
  public boolean isEnabled() {
    return enabled;
  }

  @Override
  public boolean hasNoPassword() {
    return noPassword;
  }

  /** False if {@code other} might be allowed something that this user is not. */
  public boolean hasAllRightsOf(User other) {
    return other.selectors().stream()
        .allMatch(wanted -> selectors().stream().anyMatch(own -> own.includes(wanted)));
  }

  /** Hashes of the passwords, in the order in which they were given. */
  public Collection<String> passwords() {
    return passwords;
  }

  /** The words of its state, as ACL GETUSER shows them. */
  public List<String> flags(RedisVersion version) {
    List<String> flags = new ArrayList<>(3);
    flags.add(enabled ? "on" : "off");
    if (noPassword) {
      flags.add("nopass");
    }
    if (sanitizing.rule != null) {
      flags.add(sanitizing.rule);
    } else if (version.showsAclRulesAsGiven()) {
      flags.add(Sanitizing.CHECK.rule);
    }
    return flags;
  }

  /** About what it takes in memory, with its cached description. */
  long heapBytes() {
    return name.length() * 2L
        + passwords.size() * PASSWORD_BYTES
        + selectors.stream().mapToLong(Selector::heapBytes).sum();
  }

  /** The selector of the user itself. */
  Selector root() {
    return selectors.get(0);
  }

  /** All selectors, the root first. */
  List<Selector> selectors() {
    return selectors;
  }

  /** The rules that make this user, as they stand in files behind its name. */
  String description(RuleText text) {
    if (description == null || descriptionVersion != text.version()) {
      descriptionVersion = text.version();
      description = text.user(this);
    }
    return description;
  }

  // ---- how it is changed

  void enabled(boolean value) {
    enabled = value;
  }

  void sanitizing(Sanitizing value) {
    sanitizing = value;
  }

  /** Forgets all passwords; {@code open}: none is needed. */
  void noPasswords(boolean open) {
    passwords.clear();
    noPassword = open;
  }

  void addPassword(String hash) {
    passwords.add(hash);
    noPassword = false;
  }

  /** False when there is no such password. */
  boolean removePassword(String hash) {
    return passwords.remove(hash);
  }

  void addSelector(Selector selector) {
    selectors.add(selector);
  }

  /** Drops all selectors but the root. */
  void clearSelectors() {
    selectors.subList(1, selectors.size()).clear();
  }

  // ---- what it may do

  /** True when {@code password} makes a client this user. */
  public boolean accepts(String password) {
    boolean right = Passwords.contains(passwords, password);
    return enabled && (noPassword || right);
  }

  @Override
  public Denial check(Command command, Arguments words, int base, int database) {
    if (unrestricted) {
      return null;
    }
    found.forget();
    Denial telling = null;
    for (Selector selector : selectors) {
      Denial denial = selector.check(command, words, base, database, found);
      if (denial == null) {
        return ControlMessages.check(this, table.verbs, command, words, base);
      }
      telling = denial.outranks(telling) ? denial : telling;
    }
    return ControlMessages.isSentinelOrder(this, table.verbs, command, words, base)
        ? null
        : telling;
  }

  @Override
  public boolean mayRun(String commandName) {
    Command command = table.declared(commandName);
    return command != null && selectors.stream().anyMatch(each -> each.allowsCommand(command));
  }

  @Override
  public boolean mayActAsSentinel() {
    return unrestricted || ControlMessages.mayActAsSentinel(this);
  }

  @Override
  public boolean mayUseEveryKey(
      Command command, Arguments words, int database, String prefix, int keyFlags) {
    return unrestricted
        || mayRunWith(
            command, words, database, selector -> selector.allowsEveryKey(prefix, keyFlags));
  }

  @Override
  public boolean mayUseKey(
      Command command, Arguments words, int database, byte[] key, int keyFlags) {
    return unrestricted
        || mayRunWith(
            command,
            words,
            database,
            selector -> selector.allowsKey(Arguments.of(key), 0, keyFlags));
  }

  /** True if one selector both allows the command and satisfies a condition. */
  private boolean mayRunWith(
      Command command, Arguments words, int database, Predicate<Selector> condition) {
    found.forget();
    for (Selector selector : selectors) {
      if (condition.test(selector) && selector.check(command, words, 0, database, found) == null) {
        return true;
      }
    }
    return false;
  }
}
