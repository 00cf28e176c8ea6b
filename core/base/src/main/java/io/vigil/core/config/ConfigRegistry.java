package io.vigil.core.config;

import io.vigil.core.base.Glob;
import io.vigil.core.config.Directive.Rule;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The directives of {@link Settings} by name: what CONFIG GET and CONFIG SET do, and what the
 * reader of files ({@link ConfigLoader}) and CONFIG REWRITE ({@link ConfigRewriter}) build on. A
 * subsystem that must act when a value changes registers a hook.
 */
public final class ConfigRegistry {
  /** Acts on a changed value, already visible in {@link Settings}. */
  @FunctionalInterface
  public interface ChangeHook {
    /** Returns why the new value cannot be put into effect, or null; then all is rolled back. */
    String changed();
  }

  /**
   * How CONFIG SET is called.
   *
   * @param loading the data set is being loaded
   * @param localClient the client came from this machine
   */
  public record SetContext(boolean loading, boolean localClient) {}

  /** A directive under one of its names. */
  private record Entry(String name, Directive directive) {}

  private final Settings settings;
  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private final Map<String, ChangeHook> hooks = new LinkedHashMap<>();
  private final Map<String, Runnable> lastActions = new LinkedHashMap<>();
  private final List<Runnable> followers = new ArrayList<>();

  public ConfigRegistry(Settings settings) {
    this.settings = settings;
    for (Directive directive : settings.all()) {
      entries.put(directive.name(), new Entry(directive.name(), directive));
      if (directive.alias() != null) {
        entries.put(directive.alias(), new Entry(directive.alias(), directive));
      }
    }
  }

  public Settings settings() {
    return settings;
  }

  /** The directive of either name in any case, or null. */
  public Directive directive(String name) {
    Entry entry = entries.get(name.toLowerCase(Locale.ROOT));
    return entry == null ? null : entry.directive();
  }

  public List<Directive> groupWide() {
    return settings.all().stream().filter(Directive::isGroupWide).toList();
  }

  /** False if {@code value} is the directive's current one, in any spelling, or invalid. */
  public boolean wouldChange(Directive directive, String value) {
    Directive.Saved saved = directive.save();
    String before = directive.text();
    boolean changes =
        directive.assign(directive.split(value)) == null && !directive.text().equals(before);
    directive.revert(saved);
    return changes;
  }

  /** True when the value of the directive must not be shown in logs. */
  public boolean isSensitive(String name) {
    Directive directive = directive(name);
    return directive != null && directive.has(Rule.SENSITIVE);
  }

  /**
   * Calls {@code hook} after CONFIG SET changed the directive. One hook per directive; the same
   * hook for several is called once for all of them.
   *
   * @throws IllegalArgumentException when there is no such directive, or it has a hook
   */
  public void onChange(String name, ChangeHook hook) {
    Directive directive = directive(name);
    if (directive == null || hooks.putIfAbsent(directive.name(), hook) != null) {
      throw new IllegalArgumentException("no directive, or a second hook for it: " + name);
    }
  }

  /**
   * Calls {@code action} after CONFIG SET changed the directive and every hook has agreed: for what
   * could not be taken back by the old value.
   */
  public void afterChange(String name, Runnable action) {
    lastActions.put(name, action);
  }

  /**
   * Runs {@code derive} now and after every CONFIG SET, so that it need not name the directives
   * that it reads. It must change nothing if they have not changed.
   */
  public void follow(Runnable derive) {
    followers.add(derive);
    derive.run();
  }

  // ---- CONFIG GET

  /** Names and values that match any of the names or glob patterns. */
  public Map<String, String> get(List<String> patterns) {
    Map<String, String> found = new LinkedHashMap<>();
    Set<String> seen = new LinkedHashSet<>();
    for (String pattern : patterns) {
      String lower = pattern.toLowerCase(Locale.ROOT);
      if (pattern.indexOf('*') < 0 && pattern.indexOf('?') < 0 && pattern.indexOf('[') < 0) {
        // An exact name is shown as it was asked for.
        if (entries.containsKey(lower) && seen.add(lower)) {
          found.put(pattern, entries.get(lower).directive().text());
        }
        continue;
      }
      String prefix = Glob.literalPrefix(lower);
      for (Map.Entry<String, Entry> each : entries.entrySet()) {
        Entry entry = each.getValue();
        if ((prefix.isEmpty() || each.getKey().charAt(0) == prefix.charAt(0))
            && each.getKey().startsWith(prefix)
            && !entry.directive().has(Rule.HIDDEN)
            && Glob.matchesIgnoringCase(pattern, entry.name())
            && seen.add(entry.name())) {
          found.put(entry.name(), entry.directive().text());
        }
      }
    }
    return found;
  }

  // ---- CONFIG SET

  /**
   * Sets names to values, all or none; {@code words} are name, value, name, value ... Returns the
   * whole error to reply, or null.
   */
  public String set(List<String> words, SetContext context) {
    return set(words, context, true);
  }

  /** The error of {@link #set}, unless only putting the values into effect would show it. */
  public String check(List<String> words, SetContext context) {
    return set(words, context, false);
  }

  private String set(List<String> words, SetContext context, boolean applies) {
    List<Entry> targets = new ArrayList<>();
    String refusal = find(words, context, targets);
    if (refusal != null) {
      return refusal;
    }
    List<Directive.Saved> before = new ArrayList<>();
    for (Entry target : targets) {
      before.add(target.directive().save());
    }
    for (int i = 0; i < targets.size(); i++) {
      Directive directive = targets.get(i).directive();
      String error = directive.assign(directive.split(words.get(2 * i + 1)));
      if (error != null) {
        restore(targets, before);
        return failed(targets.get(i).name(), error);
      }
    }
    String error = firstUnavailable(targets);
    if (error != null || !applies) {
      restore(targets, before);
      return error;
    }
    return apply(targets, before);
  }

  /** Looks the directives up and asks whether they may be set now; the first refusal counts. */
  private String find(List<String> words, SetContext context, List<Entry> targets) {
    for (int i = 0; i < words.size(); i += 2) {
      String name = words.get(i);
      Entry entry = entries.get(name.toLowerCase(Locale.ROOT));
      if (entry == null) {
        return "ERR Unknown option or number of arguments for CONFIG SET - '" + name + "'";
      }
      Directive directive = entry.directive();
      if (directive.has(Rule.IMMUTABLE)) {
        return failed(name, "can't set immutable config");
      }
      if (directive.has(Rule.PROTECTED) && !protectedAllowed(context)) {
        return failed(name, "can't set protected config");
      }
      if (context.loading() && directive.has(Rule.DENY_LOADING)) {
        return "LOADING Redis is loading the dataset in memory";
      }
      if (targets.contains(entry)) {
        return failed(name, "duplicate parameter");
      }
      targets.add(entry);
    }
    return null;
  }

  private boolean protectedAllowed(SetContext context) {
    ChoiceDirective allowed = settings.enableProtectedConfigs;
    return allowed.is("yes") || allowed.is("local") && context.localClient();
  }

  private static String failed(String name, String why) {
    return "ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + why;
  }

  private String firstUnavailable(List<Entry> targets) {
    for (Directive directive : settings.all()) {
      String why = directive.unavailable();
      if (why != null) {
        String name = targets.get(0).name();
        for (Entry target : targets) {
          name = target.directive() == directive ? target.name() : name;
        }
        return failed(name, why);
      }
    }
    return null;
  }

  private static void restore(List<Entry> targets, List<Directive.Saved> before) {
    for (int i = targets.size() - 1; i >= 0; i--) {
      targets.get(i).directive().revert(before.get(i));
    }
  }

  private String apply(List<Entry> targets, List<Directive.Saved> before) {
    Map<ChangeHook, String> calls = new LinkedHashMap<>();
    List<Runnable> last = new ArrayList<>();
    for (int i = 0; i < targets.size(); i++) {
      Directive directive = targets.get(i).directive();
      ChangeHook hook = hooks.get(directive.name());
      boolean changed =
          directive.has(Rule.VOLATILE)
              || !Objects.equals(directive.memento(), before.get(i).memento());
      if (hook != null && changed) {
        calls.putIfAbsent(hook, targets.get(i).name());
      }
      if (changed && lastActions.containsKey(directive.name())) {
        last.add(lastActions.get(directive.name()));
      }
    }
    for (Map.Entry<ChangeHook, String> call : calls.entrySet()) {
      String error = call.getKey().changed();
      if (error != null) {
        restore(targets, before);
        // What was put into effect is taken back; a hook that fails here keeps what it has.
        for (ChangeHook hook : calls.keySet()) {
          hook.changed();
        }
        return failed(call.getValue(), error);
      }
    }
    if (!settings.vigilGroup.isSet()
        && targets.stream().anyMatch(each -> each.directive() == settings.appendOnly)) {
      settings.appendOnly.markStated();
    }
    followers.forEach(Runnable::run);
    last.forEach(Runnable::run);
    return null;
  }
}
