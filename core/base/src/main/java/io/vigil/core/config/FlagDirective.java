package io.vigil.core.config;

import java.util.List;

/** A directive that is {@code yes} or {@code no}. */
public final class FlagDirective extends Directive {
  private final boolean initial;
  private boolean value;
  private List<String> wordsForYes = List.of();
  private List<String> wordsForNo = List.of();

  FlagDirective(String name, boolean initial) {
    super(name);
    this.initial = initial;
    this.value = initial;
  }

  /** Accepts values of Valkey that choose among several ways, of which Vigil has only its own. */
  FlagDirective withWordsForYes(String... words) {
    wordsForYes = List.of(words);
    return this;
  }

  /** Accepts values of Valkey that ask for what Vigil does with {@code no}. */
  FlagDirective withWordsForNo(String... words) {
    wordsForNo = List.of(words);
    return this;
  }

  public boolean get() {
    return value;
  }

  /** Sets the value without any check: for what a node adjusts itself. */
  public void adjust(boolean adjusted) {
    value = adjusted;
  }

  @Override
  public String text() {
    return value ? "yes" : "no";
  }

  @Override
  String allowedValues() {
    return "yes, no";
  }

  @Override
  String assign(List<String> words) {
    boolean yes = means(words.get(0), "yes", wordsForYes);
    if (!yes && !means(words.get(0), "no", wordsForNo)) {
      return "argument must be 'yes' or 'no'";
    }
    value = yes;
    markAssigned();
    return null;
  }

  private static boolean means(String word, String meaning, List<String> synonyms) {
    return word.equalsIgnoreCase(meaning) || synonyms.stream().anyMatch(word::equalsIgnoreCase);
  }

  @Override
  Object memento() {
    return value;
  }

  @Override
  void restore(Object memento) {
    value = (boolean) memento;
  }

  @Override
  void rewrite(ConfigFile file) {
    file.put(name(), name() + " " + text(), value != initial || isAssignedToEffect());
  }
}
