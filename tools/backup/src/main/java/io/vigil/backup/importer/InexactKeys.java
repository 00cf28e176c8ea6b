package io.vigil.backup.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.ByteString;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The keys whose writes may replay differently, and those computed from them. They are left out of
 * the comparison, and copied again and compared once the source's writes have stopped.
 */
final class InexactKeys {
  private static final int SEVERAL = -1;

  /** The database of each, which a deletion must match. */
  private final Map<ByteString, Integer> keys = new LinkedHashMap<>();

  private final Set<Dialect> dialects;

  /** Servers whose streams differ from that of Redis 7. A cluster may mix them. */
  enum Dialect {
    BEFORE_REDIS_7,
    VALKEY
  }

  InexactKeys(Set<Dialect> dialects) {
    this.dialects = dialects;
  }

  /** They count in every database. */
  Set<ByteString> names() {
    return keys.keySet();
  }

  /** Takes each command of the stream; {@code name} is in upper case. */
  void note(String name, List<byte[]> command, int database) {
    switch (name) {
      // Ties, the locale, ANY and rounding are up to the server.
      case "SORT", "GEORADIUS", "GEORADIUSBYMEMBER" -> {
        for (int i = 2; i + 1 < command.size(); i++) {
          if (new String(command.get(i), ISO_8859_1).matches("(?i)STORE(DIST)?")) {
            add(command.get(i + 1), database);
          }
        }
      }
      case "GEOSEARCHSTORE", "ZUNIONSTORE", "ZINTERSTORE", "VADD" -> add(command.get(1), database);
      // Before 7.0, Redis propagates a TTL as the client gave it, so the lag would lengthen it.
      case "EXPIRE", "PEXPIRE", "SETEX", "PSETEX" -> add(command.get(1), database);
      case "SET" -> {
        if (hasOption(command, 3, "EX") || hasOption(command, 3, "PX")) {
          add(command.get(1), database);
        }
      }
      case "RESTORE" -> {
        if (command.get(2)[0] != '0' && !hasOption(command, 4, "ABSTTL")) {
          add(command.get(1), database);
        }
      }
      // Before 7.0, a deleted entry stays pending when it is claimed. Since then it is dropped.
      case "XCLAIM" -> {
        if (dialects.contains(Dialect.BEFORE_REDIS_7)) {
          add(command.get(1), database);
        }
      }
      // Along with a field that has changed, these may name one that had expired, and revive it.
      case "HPERSIST", "HPEXPIREAT" -> {
        if (name.equals("HPERSIST")
            ? command.size() > 5
            : dialects.contains(Dialect.VALKEY) && command.size() > 6) {
          add(command.get(1), database);
        }
      }
      default -> {
        // Top-K draws random numbers, and reads change a t-digest without being replicated.
        if (name.startsWith("TOPK.") || name.startsWith("TDIGEST.")) {
          add(command.get(1), database);
        } else {
          spread(name, command, database);
        }
      }
    }
  }

  private static boolean hasOption(List<byte[]> command, int from, String option) {
    for (int i = from; i < command.size(); i++) {
      if (new String(command.get(i), ISO_8859_1).equalsIgnoreCase(option)) {
        return true;
      }
    }
    return false;
  }

  /** Follows the keys through a command that deletes, moves or combines them. */
  void spread(String name, List<byte[]> command, int database) {
    if (keys.isEmpty()) {
      return;
    }
    List<byte[]> arguments = command.subList(1, command.size());
    switch (name) {
      case "DEL", "UNLINK" -> arguments.forEach(key -> keys.remove(ByteString.wrap(key), database));
      case "SWAPDB" -> keys.replaceAll((key, any) -> SEVERAL);
      case "MOVE" -> keys.replace(ByteString.wrap(arguments.getFirst()), SEVERAL);
      case "COPY", "RENAME", "RENAMENX", "LMOVE", "RPOPLPUSH", "SMOVE" -> {
        if (hasAny(arguments.subList(0, 2))) {
          add(arguments.get(0), database);
          add(arguments.get(1), name.equals("COPY") ? SEVERAL : database);
        }
      }
      default -> {
        if (name.endsWith("STORE") && hasAny(arguments)) {
          add(arguments.getFirst(), database);
        }
      }
    }
  }

  private boolean hasAny(List<byte[]> names) {
    return names.stream().map(ByteString::wrap).anyMatch(keys::containsKey);
  }

  void addAll(InexactKeys other) {
    other.keys.forEach((key, database) -> add(key.array(), database));
  }

  void add(byte[] key, int database) {
    keys.merge(ByteString.wrap(key), database, (one, other) -> one.equals(other) ? one : SEVERAL);
  }
}
