package io.vigil.core.config;

import java.util.List;

/** {@code notify-keyspace-events}: which classes of keyspace events are published. */
public final class NotifyEvents extends Directive {
  /** Classes in the order in which they are shown; those before {@code n} make up {@code A}. */
  private static final String CLASSES = "g$lshzxetdnaKEm";

  private static final int ALL = (1 << 10) - 1;

  /** Events of arrays, which Redis 8.8 has beside those: who wants all gets them too. */
  private static final int ARRAYS = 1 << 11;

  private int mask;

  NotifyEvents() {
    super("notify-keyspace-events");
  }

  /** True when the class of one character of {@code g$lshzxetdnaKEm} is published. */
  public boolean includes(char eventClass) {
    return (mask & 1 << CLASSES.indexOf(eventClass)) != 0;
  }

  @Override
  public String text() {
    StringBuilder text = new StringBuilder();
    boolean all = (mask & ALL) == ALL;
    if (all) {
      text.append('A');
    }
    for (int i = all ? 12 : 0; i < CLASSES.length(); i++) {
      if ((mask & 1 << i) != 0) {
        text.append(CLASSES.charAt(i));
      }
    }
    return text.toString();
  }

  @Override
  String assign(List<String> words) {
    int given = 0;
    for (char c : words.get(0).toCharArray()) {
      int index = CLASSES.indexOf(c);
      if (c != 'A' && index < 0) {
        return refusal(words.get(0));
      }
      given |= c == 'A' ? ALL : 1 << index;
    }
    mask = (given & ALL) == ALL ? given | ARRAYS : given;
    return null;
  }

  @Override
  Object memento() {
    return mask;
  }

  @Override
  void restore(Object memento) {
    mask = (int) memento;
  }

  @Override
  void rewrite(ConfigFile file) {
    file.put(name(), name() + " \"" + text() + "\"", mask != 0);
  }

  private String refusal(String value) {
    boolean publishesInRedis8 = value.matches("(?=.*[KESTIV])[AocSTIV" + CLASSES + "]+");
    return publishesInRedis8
        ? Settings.missing(name() + " " + value, "overwrite, type-change or subkey events (ocSTIV)")
        : "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.";
  }
}
