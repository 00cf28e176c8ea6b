package io.vigil.admin.doctor;

import io.vigil.core.resp.Reply;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A line of ACL LIST, in a form that is equal for rules that differ only in their order. */
final class Account {
  private enum Aspect {
    STATE,
    PASSWORDS,
    COMMANDS,
    KEYS,
    CHANNELS,
    DATABASES,
    SELECTORS
  }

  private static final Pattern RULE = Pattern.compile("\\(.*?\\)(?= \\(|$)|\\S+");

  /** Defaults and flags that only some versions print. */
  private static final Set<String> IMPLIED =
      Set.of("sanitize-payload", "skip-sanitize-payload", "resetchannels", "alldbs", "-@all");

  private final Map<Aspect, Set<String>> rules = new EnumMap<>(Aspect.class);
  private int commandRuns;
  private char lastSign;

  private Account(String text) {
    for (Matcher rule = RULE.matcher(text); rule.find(); ) {
      if (!IMPLIED.contains(rule.group())) {
        add(rule.group());
      }
    }
  }

  /** The users by name. */
  static Map<String, Account> parse(Reply list) {
    Map<String, Account> users = new TreeMap<>();
    for (Reply line : list.elements()) {
      String[] parts = String.valueOf(line.utf8()).split(" ", 3);
      if (parts.length == 3) {
        users.put(parts[1], new Account(parts[2]));
      }
    }
    return users;
  }

  private void add(String rule) {
    char sign = rule.charAt(0);
    switch (sign) {
      case '#', 'n' -> add(Aspect.PASSWORDS, rule);
      case 'o' -> add(Aspect.STATE, rule);
      case '~', '%' -> add(Aspect.KEYS, rule);
      case '&' -> add(Aspect.CHANNELS, rule);
      case '(' ->
          add(Aspect.SELECTORS, new Account(rule.substring(1, rule.length() - 1)).rules.toString());
      case '+', '-' -> {
        // The order matters only between grants and denials.
        commandRuns += sign == lastSign ? 0 : 1;
        lastSign = sign;
        add(Aspect.COMMANDS, commandRuns + rule);
      }
      default -> add(Aspect.DATABASES, rule);
    }
  }

  private void add(Aspect aspect, String rule) {
    rules.computeIfAbsent(aspect, any -> new TreeSet<>()).add(rule);
  }

  /** Names what differs, such as "passwords", and never the rules themselves. */
  List<String> differences(Account other) {
    return Stream.of(Aspect.values())
        .filter(
            each ->
                !rules
                    .getOrDefault(each, Set.of())
                    .equals(other.rules.getOrDefault(each, Set.of())))
        .map(each -> each == Aspect.STATE ? "on or off" : each.name().toLowerCase(Locale.ROOT))
        .toList();
  }
}
