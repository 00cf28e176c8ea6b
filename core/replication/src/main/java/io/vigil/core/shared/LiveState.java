package io.vigil.core.shared;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.acl.PortableUsers;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Directive;
import io.vigil.core.env.Log;
import io.vigil.core.script.LoadedScripts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The users, settings and scripts that are in effect on this node, read and written as entries. */
final class LiveState {
  static final String DEFAULT_USER = Kind.USER.entry("default");

  private final AccessControl access;
  private final ConfigRegistry config;
  private final LoadedScripts scripts;
  private final Log log;

  /** The shared ones among the cached scripts. */
  private final Set<String> installed = new TreeSet<>();

  /** False while clients may have logged in with an outdated password of this node's files. */
  private boolean hasSharedUsers;

  LiveState(AccessControl access, ConfigRegistry config, LoadedScripts scripts, Log log) {
    this.access = access;
    this.config = config;
    this.scripts = scripts;
    this.log = log;
  }

  Map<String, String> users() {
    Map<String, String> users = new TreeMap<>();
    access.users().forEach(user -> users.put(Kind.USER.entry(user.name()), rulesOf(user.name())));
    return users;
  }

  /** The users as they would be read from a file that is written now. */
  Map<String, String> usersAfterSaving() {
    Map<String, String> users = new TreeMap<>();
    access
        .users()
        .forEach(
            user ->
                users.put(Kind.USER.entry(user.name()), access.portable().rulesAfterSaving(user)));
    return users;
  }

  /** One user of {@link #usersAfterSaving}; null if there is no such user. */
  String rulesAfterSaving(String user) {
    return access.user(user) == null ? null : access.portable().rulesAfterSaving(access.user(user));
  }

  /** Null if there is no such user. */
  String rulesOf(String user) {
    return access.portable().rulesOf(user);
  }

  Map<String, String> settings() {
    Map<String, String> settings = new TreeMap<>();
    for (Directive directive : config.groupWide()) {
      if (isEntry(directive)) {
        settings.put(Kind.SETTING.entry(directive.name()), directive.text());
      }
    }
    return settings;
  }

  /** {@code requirepass} travels as a hash in the default user. */
  private boolean isEntry(Directive directive) {
    return directive != null && directive.isGroupWide() && !config.isSensitive(directive.name());
  }

  Map<String, String> scripts() {
    Map<String, String> loaded = new TreeMap<>();
    scripts.sources().forEach((sha, source) -> loaded.put(Kind.SCRIPT.entry(sha), source));
    return loaded;
  }

  /** The hash of {@code requirepass}, or the empty string if it is not set. */
  String requiredPassword() {
    return hashOf(config.settings().requirePass.get());
  }

  static String hashOf(String password) {
    return password.isEmpty() ? "" : PortableUsers.hash(password);
  }

  void requirePassword(String hash) {
    access.portable().requirePassword(hash);
  }

  /** Puts one entry into effect; a null {@code value} removes it. */
  void apply(String name, String value) {
    if (Kind.USER.includes(name) && value == null) {
      access.portable().remove(Kind.USER.id(name));
    } else if (Kind.USER.includes(name)) {
      access.portable().put(Kind.USER.id(name), value, !hasSharedUsers);
    } else if (Kind.SETTING.includes(name) && value != null) {
      warnOf(name, set(Kind.SETTING.id(name), value));
    } else if (Kind.SCRIPT.includes(name) && value != null) {
      installed.add(name);
      warnOf(name, scripts.install(Kind.SCRIPT.id(name), value));
    }
  }

  /** Replaces a user, or removes it if {@code rules} is null. Unlike an entry, it is not shared. */
  void replaceUser(String name, String rules) {
    if (rules == null) {
      access.portable().remove(name);
    } else {
      access.portable().put(name, rules, false);
    }
  }

  /** Sets a group-wide directive; returns what is wrong, or null. */
  String set(String name, String value) {
    Directive directive = config.directive(name);
    if (!isEntry(directive)) {
      return "ERR It is not a group-wide directive in this version";
    }
    return directive.text().equals(value)
        ? null
        : config.set(List.of(name, value), new ConfigRegistry.SetContext(false, false));
  }

  private void warnOf(String name, String error) {
    if (error != null) {
      log.warning("Cannot apply the shared entry '" + name + "' on this node: " + error);
    }
  }

  /** Puts all entries into effect, except those that {@code held} names. */
  void match(Entries entries, Predicate<String> held) {
    Set<String> names = new TreeSet<>(entries.names(Kind.SETTING));
    names.addAll(entries.names(Kind.USER));
    names.addAll(entries.names(Kind.SCRIPT));
    if (entries.isComplete()) {
      if (!names.containsAll(installed)) {
        flushScripts();
      }
      names.addAll(users().keySet());
    }
    names.stream().filter(held.negate()).forEach(name -> apply(name, entries.get(name)));
    hasSharedUsers |= entries.isComplete();
  }

  /** This node's own users have become the shared ones. */
  void published() {
    hasSharedUsers = true;
  }

  void flushScripts() {
    scripts.flush();
    installed.clear();
  }
}
