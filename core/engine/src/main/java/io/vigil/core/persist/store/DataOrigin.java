package io.vigil.core.persist.store;

import io.vigil.core.base.Version;
import io.vigil.core.config.Settings;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.observe.InfoText;
import io.vigil.core.propagation.Position;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The server that a dataset came from, if its replies differ from Redis 7.0's. It is read from the
 * auxiliary fields of an RDB file, and passed on in those of every later file.
 */
public final class DataOrigin {
  public static final String RDB_FIELD = "vigil-data-origin";
  public static final String INFO_FIELD = "vigil_data_origin";
  public static final String EFFECT =
      "replies as Redis 7.0 does, where a script stores 19.99 as 19.989999999999998";

  private String writer = "";
  private String inherited = "";
  private boolean writtenByVigil;

  public void aux(String name, String value) {
    switch (name) {
      case "redis-ver" -> writer = writer.isEmpty() ? "Redis " + value : writer;
      case "valkey-ver" -> writer = "Valkey " + value;
      case RDB_FIELD -> inherited = value;
      case Position.RDB_FIELD -> writtenByVigil = true;
      default -> {}
    }
  }

  /** Such as "Redis 7.4.1"; empty for Redis before 7.2, and for data that began in Vigil. */
  public Optional<String> server() {
    return since72(writtenByVigil ? inherited : writer);
  }

  /** Adds to INFO server. */
  public void writeInfo(InfoText out, Settings settings) {
    if (server().isPresent()) {
      out.field(INFO_FIELD, server().get());
      out.field("vigil_redis_version_chosen", settings.vigilRedisVersion.isChosen() ? 1 : 0);
    }
  }

  /** As {@link #server}, for the data of a running server, from its INFO. */
  public static Optional<String> of(InfoFields info) {
    if (repliesAs70(info)) {
      return since72(info.text(INFO_FIELD));
    }
    boolean isValkey = info.has("valkey_version") && !info.has("vigil_version");
    return since72(
        isValkey ? "Valkey " + info.text("valkey_version") : "Redis " + info.text("redis_version"));
  }

  /** What to tell the user who brings data from {@code server} to the node with that INFO. */
  public static Optional<String> warning(String server, InfoFields target) {
    return repliesAs70(target)
        ? Optional.of(
            "Warning: the data come from "
                + server
                + ", but the target "
                + EFFECT
                + ". Set vigil-redis-version 8 there.")
        : Optional.empty();
  }

  /** True for a node with {@code vigil-redis-version 7}. */
  public static boolean repliesAs70(InfoFields info) {
    return info.has("vigil_version") && info.is("redis_version", Version.REDIS);
  }

  private static Optional<String> since72(String server) {
    return Optional.of(server)
        .filter(each -> each.matches("(Redis|Valkey) (7\\.[2-9]|[89]|\\d{2,3})\\.[\\w.-]{1,32}"));
  }

  /** The default reports a later version than the one whose replies it gives. */
  public static void warnIfVersionUnset(Consumer<String> warnings, Settings settings) {
    if (!settings.vigilRedisVersion.isChosen()) {
      warnings.accept(
          "vigil-redis-version is not set, so this server reports 7.2 but "
              + EFFECT
              + ". Set it to 8 if you come from Valkey or from Redis 7.2 or later, or to 7 to keep"
              + " these replies.");
    }
  }
}
