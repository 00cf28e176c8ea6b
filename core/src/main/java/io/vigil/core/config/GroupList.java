package io.vigil.core.config;

import io.vigil.core.base.Address;
import java.util.ArrayList;
import java.util.List;

/** {@code vigil-group <host:port> ...}: the nodes of a self-managed group, this one included. */
public final class GroupList extends Directive {
  private List<Address> addresses = List.of();

  GroupList() {
    super("vigil-group");
    add(Rule.MULTIPLE);
    add(Rule.IMMUTABLE);
  }

  /** The addresses in the order in which they were written; none outside a group. */
  public List<Address> get() {
    return addresses;
  }

  public boolean isSet() {
    return !addresses.isEmpty();
  }

  @Override
  public String text() {
    return String.join(" ", addresses.stream().map(Address::joined).toList());
  }

  @Override
  String assign(List<String> words) {
    List<Address> parsed = new ArrayList<>();
    for (String word : String.join(" ", words).split(" ", -1)) {
      if (word.isEmpty()) {
        continue;
      }
      Address address = Address.parse(word);
      if (address == null || !address.host().matches("[A-Za-z0-9.:%_-]+")) {
        return "'" + word + "' is not host:port. Separate the addresses with spaces only.";
      }
      if (parsed.contains(address)) {
        return "'" + word + "' is listed twice.";
      }
      parsed.add(address);
    }
    addresses = List.copyOf(parsed);
    return null;
  }

  @Override
  Object memento() {
    return addresses;
  }

  @Override
  @SuppressWarnings("unchecked")
  void restore(Object memento) {
    addresses = (List<Address>) memento;
  }

  @Override
  void rewrite(ConfigFile file) {
    if (isSet()) {
      file.put(name(), name() + " " + text(), true);
    } else {
      file.processed(name());
    }
  }
}
