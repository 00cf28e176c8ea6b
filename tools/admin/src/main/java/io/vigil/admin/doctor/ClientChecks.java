package io.vigil.admin.doctor;

import io.vigil.core.observe.InfoFields;
import java.util.List;
import java.util.Locale;

/** Names connected libraries that, by default, give up before a group has failed over. */
final class ClientChecks {
  private record Library(String name, int timeoutMs) {}

  private static final List<Library> IMPATIENT =
      List.of(new Library("GLIDE", 250), new Library("Jedis", 2000));

  private ClientChecks() {}

  /** These are notes and not findings, because a server cannot see a client's actual timeout. */
  static List<String> notes(String clientList) {
    List<String> connected =
        clientList
            .lines()
            .map(line -> InfoFields.pairs(line, " ").text("lib-name").toLowerCase(Locale.ROOT))
            .distinct()
            .toList();
    return IMPATIENT.stream()
        .filter(
            library ->
                connected.stream()
                    .anyMatch(name -> name.startsWith(library.name.toLowerCase(Locale.ROOT))))
        .map(
            library ->
                library.name
                    + " is connected, and by default waits "
                    + library.timeoutMs
                    + " ms for a reply. Unless its timeout is above vigil-group-client-timeout, a"
                    + " failover can cause errors.")
        .toList();
  }
}
