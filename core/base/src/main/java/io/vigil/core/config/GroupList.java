package io.vigil.core.config;

import io.vigil.core.base.Address;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code vigil-group <host:port> ...}: the nodes of a self-managed group, this one included. */
public final class GroupList extends ListDirective<Address> {
  private static final String HOST_AND_PORT = "([\\w.-]+|\\[[\\w.%-]*:[\\w.:%-]+]):\\d+";

  GroupList(String name) {
    super(name, List.of());
    add(Rule.IMMUTABLE);
  }

  public boolean isSet() {
    return !values.isEmpty();
  }

  /** Tools pass all of CONFIG GET * to CONFIG SET, except the immutable names that they know. */
  @Override
  boolean has(Rule rule) {
    return rule == Rule.HIDDEN ? !isSet() : super.has(rule);
  }

  @Override
  public String text() {
    return String.join(" ", values.stream().map(Address::joined).toList());
  }

  @Override
  String assign(List<String> words) {
    if (words.isEmpty()) {
      return name() + " needs the host:port of every node, this one included.";
    }
    List<Address> parsed = new ArrayList<>();
    for (String word : String.join(" ", words).split(" ", -1)) {
      if (word.isEmpty()) {
        continue;
      }
      String problem = problem(word, parsed);
      if (problem != null) {
        return "'" + word + "' " + problem;
      }
      parsed.add(Address.parse(word));
    }
    values = List.copyOf(parsed);
    return null;
  }

  /** Takes a list that the node has made itself; false if a line with it would be refused. */
  public boolean adjust(List<Address> addresses) {
    return assign(addresses.stream().map(Address::joined).toList()) == null;
  }

  /**
   * Returns {@code file} with {@code line} in place of this directive's last line. Null unless that
   * lists {@code expected}, so that an edit which awaits a restart stays.
   */
  public String replaceIn(String file, List<Address> expected, String line) {
    Matcher found = Pattern.compile("(?im)^[ \\t]*" + name() + "[ \\t]+(.*)$").matcher(file);
    MatchResult last = found.results().reduce((first, second) -> second).orElse(null);
    if (last == null) {
      return null;
    }
    String[] words = last.group(1).replaceAll("[\"']", "").strip().split("\\s+", -1);
    boolean unchanged = Arrays.stream(words).map(Address::parse).toList().equals(expected);
    return unchanged ? file.substring(0, last.start()) + line + file.substring(last.end()) : null;
  }

  static String problem(String word, List<Address> earlier) {
    if (word.contains(",") || word.contains(";")) {
      return "is not host:port. Separate the addresses with spaces only.";
    }
    Address address = Address.parse(word);
    if (address == null || !word.matches(HOST_AND_PORT)) {
      return "is not host:port. Write each node like db1:6379, 10.0.0.1:6379 or [fd00::1]:6379.";
    }
    if (address.host().matches("0\\.0\\.0\\.0|[0:]+")) {
      return "names no machine. List the address at which the other nodes reach it.";
    }
    if (earlier.stream().anyMatch(each -> each.joined().equalsIgnoreCase(address.joined()))) {
      return "is listed twice. Give each node its own host or port.";
    }
    if (!earlier.isEmpty() && isLoopback(earlier.get(0).host()) != isLoopback(address.host())) {
      return "and '"
          + earlier.get(0).joined()
          + "' mix loopback with other addresses. All nodes share one list, so name each as the"
          + " others reach it.";
    }
    return null;
  }

  /** Goes by the text alone: names may not resolve yet when the configuration is read. */
  static boolean isLoopback(String host) {
    return host.matches("(?i)127(\\.\\d+){3}|[0:]*:0*1|(.*\\.)?localhost");
  }

  /** True if there is a group, and its nodes reach each other over the network. */
  public boolean isBeyondLoopback() {
    return isSet() && !isLoopback(get().get(0).host());
  }
}
