package io.vigil.core.config;

import io.vigil.core.base.Quote;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** A directive that is a word of text, of one byte per character. */
public final class TextDirective extends Directive {
  private final String initial;
  private String value;
  private UnaryOperator<String> check = unused -> null;
  private boolean lowerCase;

  /**
   * {@code initial} null: the directive is unset at first, and set to nothing it is unset again.
   */
  TextDirective(String name, String initial) {
    super(name);
    this.initial = initial;
    this.value = initial;
  }

  /** Declares what a value must satisfy: {@code rule} returns what is wrong, or null. */
  TextDirective check(UnaryOperator<String> rule) {
    check = rule;
    return this;
  }

  /** Declares that a value is accepted in any case, and kept in lower case. */
  TextDirective lowerCase() {
    lowerCase = true;
    return this;
  }

  /** The value; empty when unset. */
  public String get() {
    return value == null ? "" : value;
  }

  /** The value; null when unset or empty. */
  public String orNull() {
    return isSet() ? value : null;
  }

  /** True when there is a value and it is not empty. */
  public boolean isSet() {
    return value != null && !value.isEmpty();
  }

  /** Sets the value without any check: for what a node adjusts itself. */
  public void adjust(String adjusted) {
    value = adjusted;
  }

  @Override
  public String text() {
    return get();
  }

  @Override
  String assign(List<String> words) {
    String given = String.join(" ", words);
    String word = lowerCase ? given.toLowerCase(Locale.ROOT) : given;
    String error = check.apply(word);
    if (error == null) {
      value = word.isEmpty() && initial == null ? null : word;
    }
    return error;
  }

  @Override
  Object memento() {
    return get();
  }

  @Override
  void restore(Object memento) {
    value = ((String) memento).isEmpty() && initial == null ? null : (String) memento;
  }

  public boolean isInitial() {
    return Objects.equals(value, initial);
  }

  @Override
  void rewrite(ConfigFile file) {
    if (value == null) {
      file.processed(name());
    } else {
      file.put(name(), name() + " " + Quote.of(value), !Objects.equals(value, initial));
    }
  }
}
