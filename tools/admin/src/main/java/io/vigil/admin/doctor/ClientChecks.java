package io.vigil.admin.doctor;

import io.vigil.core.observe.InfoFields;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Names the libraries that give up on a reply before a group has failed over. */
final class ClientChecks {
  private record Library(String name, int timeoutMs) {}

  private static final List<Library> IMPATIENT =
      List.of(new Library("GLIDE", 250), new Library("Jedis", 2000));

  /** What stops a library from resending, by the name that it announces. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "redis-py", "set retry=Retry(NoBackoff(), 0)",
          "go-redis", "set MaxRetries: -1",
          "ioredis", "set autoResendUnfulfilledCommands: false, with a commandTimeout",
          "node-redis", "set maxCommandRediscovers: 0 in createSentinel",
          "lettuce", "set a replayFilter, or use the Spring Boot starter",
          "redisson", "set retryAttempts to 0",
          "unnamed",
              "set reconnect_attempts: 0 if it is redis-rb or Sidekiq, which announce no name");

  private ClientChecks() {}

  /** These are notes, because the counts last until a restart or CONFIG RESETSTAT. */
  static List<String> abandonedWrites(List<InfoFields> nodes) {
    Map<String, Long> counts = new TreeMap<>();
    for (InfoFields node : nodes) {
      InfoFields libraries = node.parts("vigil_abandoned_writes_by_library");
      libraries
          .all()
          .keySet()
          .forEach(name -> counts.merge(name, libraries.number(name), Long::sum));
    }
    return counts.entrySet().stream()
        .map(
            each ->
                "Writes that were applied after their client had left, and that its library may"
                    + " have repeated: "
                    + each.getValue()
                    + " (library: "
                    + each.getKey()
                    + "). Raise its timeout above vigil-group-client-timeout, and "
                    + SETTINGS.getOrDefault(
                        each.getKey().toLowerCase(Locale.ROOT), "turn its retries off")
                    + ".")
        .toList();
  }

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
