package io.vigil.core.config;

import io.vigil.core.base.Invariant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One directive of the configuration: its name, its rules and its current value. Hot code reads the
 * value straight from the directive ({@code settings.timeoutSeconds.get()}).
 *
 * <p>{@link #assign} takes a value; whether it may be taken now (immutable, protected, loading) is
 * for the caller to ask first. Error texts are those of Redis.
 */
public abstract sealed class Directive
    permits ChoiceDirective,
        FlagDirective,
        ListDirective,
        NotifyEvents,
        NumberDirective,
        OutputLimits,
        Protection,
        ReplicaOf,
        SavePoints,
        TextDirective,
        WorkingDirectory {
  /** Rules about when and how a directive may be set. */
  enum Rule {
    /** CONFIG SET refuses it. */
    IMMUTABLE,
    /** CONFIG GET shows it by its exact name only. */
    HIDDEN,
    /** Its value must not appear in logs. */
    SENSITIVE,
    /** CONFIG SET refuses it while the data set is being loaded. */
    DENY_LOADING,
    /** CONFIG SET needs {@code enable-protected-configs}. */
    PROTECTED,
    /** Names a file, so that setting it to what it is makes it be read again. */
    VOLATILE,
    /** Replicated where nodes share state. Every other directive is node-local. */
    GROUP_WIDE,
    /** Setting it to its default has an effect, so CONFIG REWRITE keeps that. */
    ASSIGNMENT_COUNTS,
    /** Takes several words. */
    MULTIPLE
  }

  private final String name;
  private final java.util.EnumSet<Rule> rules = java.util.EnumSet.noneOf(Rule.class);
  private String alias;
  private Supplier<String> unavailable = () -> null;
  private String implied;
  private boolean hasOwnLine;
  private boolean assigned;

  /** What a refused or tentative assignment must put back. */
  record Saved(Object memento, boolean assigned) {}

  Directive(String name) {
    this.name = name;
  }

  /** The name that CONFIG REWRITE writes. */
  public String name() {
    return name;
  }

  /** The older name, or null. */
  public String alias() {
    return alias;
  }

  public boolean isGroupWide() {
    return has(Rule.GROUP_WIDE);
  }

  void setAlias(String older) {
    alias = older;
  }

  void add(Rule rule) {
    rules.add(rule);
  }

  boolean has(Rule rule) {
    return rules.contains(rule);
  }

  /** Declares when the current value asks for what this version does not have. */
  void setUnavailable(Supplier<String> check) {
    unavailable = check;
  }

  /** For a kind of process that supports what a server does not. */
  public void makeAvailable() {
    unavailable = () -> null;
  }

  /** As {@link #setUnavailable}, after the checks that the directive already has. */
  void addUnavailable(Supplier<String> check) {
    Supplier<String> earlier = unavailable;
    unavailable = () -> Optional.ofNullable(earlier.get()).orElseGet(check);
  }

  /**
   * Makes {@code word} the default, because the rest of the configuration implies it.
   *
   * @param stated whether the configuration has a line for this one, which then stays in force
   */
  public void imply(String word, boolean stated) {
    implied = word;
    hasOwnLine = stated;
    if (!stated) {
      Invariant.check(assign(List.of(word)) == null, "an implied value is invalid");
    }
  }

  /** The user has set the value, so it no longer counts as implied. */
  void markStated() {
    hasOwnLine = true;
  }

  /** True once the configuration or CONFIG SET has given a flag or number a value. */
  public boolean isAssigned() {
    return assigned;
  }

  void markAssigned() {
    assigned = true;
  }

  /** True if CONFIG REWRITE must write it even with its default value. */
  boolean isAssignedToEffect() {
    return assigned && has(Rule.ASSIGNMENT_COUNTS);
  }

  Saved save() {
    return new Saved(memento(), assigned);
  }

  void revert(Saved saved) {
    restore(saved.memento());
    assigned = saved.assigned();
  }

  /** True if another directive implies a different value. */
  boolean contradictsImplied() {
    return !text().equals(implied);
  }

  /** True if the value comes from another directive, and not from a line of its own. */
  public boolean isImplied() {
    return !hasOwnLine && text().equals(implied);
  }

  /** As {@link #rewrite}, but an implied value counts as the default. */
  final void rewriteUnlessImplied(ConfigFile file) {
    if (implied == null) {
      rewrite(file);
    } else if (isImplied()) {
      file.processed(name);
    } else {
      file.put(name, name + " " + text(), !text().equals(implied));
    }
  }

  /** Why the current value cannot be honoured by this version, or null when it can. */
  String unavailable() {
    return unavailable.get();
  }

  /** The value as CONFIG GET shows it. */
  public abstract String text();

  /** The accepted values, for the configuration reference. */
  String allowedValues() {
    return has(Rule.MULTIPLE) ? "list" : "text";
  }

  /** The words of a value that comes as one argument. Several are cut at single blanks. */
  List<String> split(String value) {
    if (!has(Rule.MULTIPLE)) {
      return List.of(value);
    }
    return value.isEmpty() ? List.of() : List.of(value.split(" ", -1));
  }

  /** Takes a value of one word or, with {@link Rule#MULTIPLE}, several; returns what is wrong. */
  abstract String assign(List<String> words);

  /** The current value, for {@link #restore} and for telling whether it changed. */
  abstract Object memento();

  abstract void restore(Object memento);

  /** Says what CONFIG REWRITE writes. */
  abstract void rewrite(ConfigFile file);
}
