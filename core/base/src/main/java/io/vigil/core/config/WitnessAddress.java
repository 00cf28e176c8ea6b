package io.vigil.core.config;

import io.vigil.core.base.Address;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code vigil-group-witness <host:port>}: the node of {@code vigil-group} that stores no data. All
 * nodes have the same line, so a node knows its part only once it has found itself in the list.
 */
public final class WitnessAddress extends ListDirective<Address> {
  private Address self;
  private boolean thisNode;

  WitnessAddress(String name) {
    super(name, List.of());
    add(Rule.IMMUTABLE);
    add(Rule.HIDDEN);
  }

  public boolean isSet() {
    return !values.isEmpty();
  }

  /** Null if it is not set. */
  public Address address() {
    return isSet() ? values.get(0) : null;
  }

  /** This node has found itself at {@code own}. */
  public void identify(Address own) {
    self = own;
    thisNode = isSet() && address().joined().equalsIgnoreCase(own.joined());
  }

  public boolean isThisNode() {
    return thisNode;
  }

  /** True on the witness, and on any node with this line until it has found itself. */
  public boolean mayBeThisNode() {
    return thisNode || (isSet() && self == null);
  }

  @Override
  public String text() {
    return isSet() ? address().joined() : "";
  }

  /**
   * A second line does not replace the first, since its author may expect two witnesses. An empty
   * one does.
   */
  @Override
  String assign(List<String> words) {
    if (words.isEmpty()) {
      return name() + " needs the host:port of one node of vigil-group.";
    }
    List<Address> named = new ArrayList<>(String.join("", words).isBlank() ? List.of() : values);
    for (String word : String.join(" ", words).split(" ", -1)) {
      String problem = word.isEmpty() ? null : GroupList.problem(word, List.of());
      if (problem != null) {
        return "'" + word + "' " + problem;
      }
      if (!word.isEmpty() && !named.contains(Address.parse(word))) {
        named.add(Address.parse(word));
      }
    }
    if (named.size() > 1) {
      return "A group has at most one witness, but "
          + name()
          + " names "
          + named.get(0).joined()
          + " and "
          + named.get(1).joined()
          + ".";
    }
    values = List.copyOf(named);
    return null;
  }
}
