package io.vigil.core.config;

import io.vigil.core.base.NumericAddress;
import java.util.List;

/**
 * {@code protected-mode}: which other machines are refused while the default user has no password.
 *
 * <p>The container image has a default between {@code yes} and {@code no}, because its clients are
 * other containers: it admits private networks. That default reads as {@code yes}, is never written
 * to a file, and ends when either value is set.
 */
public final class Protection extends Directive {
  /** The addresses beyond loopback that are refused. */
  private enum Refused {
    NONE,
    PUBLIC,
    ALL
  }

  private Refused initial = Refused.ALL;
  private Refused refused = initial;

  Protection(String name) {
    super(name);
  }

  /** Sets the value without any check: for what a node adjusts itself. */
  public void adjust(boolean on) {
    refused = on ? Refused.ALL : Refused.NONE;
  }

  /** Changes the default. Call before the configuration is read. */
  public void admitPrivateNetworks() {
    initial = Refused.PUBLIC;
    refused = initial;
  }

  /** Whether a host beyond loopback is refused. A name does not count as a public address. */
  public boolean refuses(String host) {
    return refused == Refused.ALL || (refused == Refused.PUBLIC && NumericAddress.isPublic(host));
  }

  /** Whether the nodes of this group would refuse one of their own. */
  public boolean splits(GroupList group) {
    return group.isBeyondLoopback() && group.get().stream().anyMatch(node -> refuses(node.host()));
  }

  @Override
  public String text() {
    return refused == Refused.NONE ? "no" : "yes";
  }

  @Override
  String allowedValues() {
    return "yes, no";
  }

  @Override
  String assign(List<String> words) {
    if (!words.get(0).matches("(?i)yes|no")) {
      return "argument must be 'yes' or 'no'";
    }
    adjust(words.get(0).equalsIgnoreCase("yes"));
    return null;
  }

  @Override
  Object memento() {
    return refused;
  }

  @Override
  void restore(Object memento) {
    refused = (Refused) memento;
  }

  @Override
  void rewrite(ConfigFile file) {
    if (refused != Refused.PUBLIC) {
      file.put(name(), name() + " " + text(), refused != initial);
    }
  }
}
