package io.vigil.core.config;

import io.vigil.core.base.Sequences;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A directive that is one of a few words, or several of them where it takes {@link Rule#MULTIPLE}.
 * Then the first word stands for none of the others.
 */
public final class ChoiceDirective extends Directive {
  private final List<String> choices;
  private final String invalidChoice;
  private String initial;
  private String value;
  private List<String> synonym = List.of();
  private List<String> exclusive = List.of();
  private String exclusiveError;

  ChoiceDirective(String name, String initial, String... choices) {
    super(name);
    this.choices = new ArrayList<>(List.of(choices));
    this.invalidChoice = "argument(s) must be one of the following: " + String.join(", ", choices);
    this.initial = initial;
    this.value = initial;
  }

  /** Declares that {@code word} means {@code same}, which stands before it in the choices. */
  ChoiceDirective synonym(String word, String same) {
    synonym = List.of(word, same);
    return this;
  }

  /**
   * Adds choices from Redis 8 or Valkey. The error text stays Redis 7's, which programs may match.
   */
  ChoiceDirective withNewer(String... words) {
    choices.addAll(List.of(words));
    return this;
  }

  /** Declares two words that exclude each other. */
  ChoiceDirective exclusive(String one, String other, String error) {
    exclusive = List.of(one, other);
    exclusiveError = error;
    return this;
  }

  /** Changes the default. Call before the configuration is read. */
  public void defaultTo(String choice) {
    initial = choice;
    value = choice;
  }

  /** The chosen word or words, separated by a blank. */
  public String get() {
    return value;
  }

  /** True when {@code choice} alone is chosen. */
  public boolean is(String choice) {
    return value.equals(choice);
  }

  /** True when {@code choice} is among the chosen words. */
  public boolean includes(String choice) {
    return List.of(value.split(" ")).contains(choice);
  }

  @Override
  public String text() {
    return value;
  }

  @Override
  String allowedValues() {
    return String.join(", ", choices);
  }

  @Override
  String assign(List<String> words) {
    Set<String> chosen = new LinkedHashSet<>();
    for (String word : words) {
      String found = find(word);
      if (found == null) {
        return invalidChoice;
      }
      chosen.add(found);
    }
    if (chosen.isEmpty()) {
      return invalidChoice;
    }
    if (!exclusive.isEmpty() && chosen.containsAll(exclusive)) {
      return exclusiveError;
    }
    if (has(Rule.MULTIPLE)) {
      chosen.remove(choices.get(0));
    }
    List<String> sorted = new ArrayList<>(choices);
    sorted.retainAll(chosen);
    value = sorted.isEmpty() ? choices.get(0) : String.join(" ", sorted);
    return null;
  }

  private String find(String word) {
    for (String choice : choices) {
      if (choice.equalsIgnoreCase(word)) {
        return !synonym.isEmpty() && choice.equals(synonym.get(0))
            ? Sequences.last(synonym)
            : choice;
      }
    }
    return null;
  }

  @Override
  Object memento() {
    return value;
  }

  @Override
  void restore(Object memento) {
    value = (String) memento;
  }

  @Override
  void rewrite(ConfigFile file) {
    file.put(name(), name() + " " + value, !value.equals(initial));
  }
}
