package io.vigil.core.config;

import io.vigil.core.base.Quote;
import java.util.List;

/**
 * {@code bind <address> ...}: where to listen. {@code *} is all of IPv4, {@code ::*} all of IPv6;
 * an address after a minus may be missing on this machine. An empty list means no TCP listener.
 */
public final class BindAddresses extends ListDirective<String> {
  private static final int MOST = 16;
  private static final List<String> INITIAL = List.of("*", "-::*");

  BindAddresses() {
    super("bind", INITIAL);
  }

  /** Why a required address can be neither an IP address nor a host name, or null. */
  String malformed() {
    for (String address : values) {
      String problem = "'" + address + "' is not an address.";
      if (address.startsWith("-")) {
        continue;
      } else if (address.contains("#") || address.contains("\u00a0")) {
        return problem;
      } else if (address.contains(",") || address.contains(";")) {
        return problem + " Separate addresses with spaces only.";
      } else if (address.matches("[\\w.-]+:\\d+")) {
        return problem + " Set the port with the 'port' directive.";
      } else if (address.contains("/")) {
        return problem + " bind takes addresses of this machine, not networks or URLs.";
      }
    }
    return null;
  }

  @Override
  public String text() {
    return String.join(" ", values);
  }

  @Override
  String assign(List<String> words) {
    if (words.size() > MOST) {
      return "Too many bind addresses specified.";
    }
    boolean none = words.size() == 1 && words.get(0).isEmpty();
    values = none ? List.of() : List.copyOf(words);
    return null;
  }

  @Override
  void rewrite(ConfigFile file) {
    if (values.equals(INITIAL)) {
      file.processed(name());
    } else {
      String quoted = String.join(" ", values.stream().map(Quote::ifNeeded).toList());
      file.put(name(), "bind " + (values.isEmpty() ? "\"\"" : quoted), true);
    }
  }
}
