package io.vigil.core.fuzz;

import io.vigil.core.cluster.BusTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The entry points that {@code dev/fuzz} and Jazzer call. */
public final class Fuzz {
  private static FuzzTarget target;

  private Fuzz() {}

  static FuzzTarget target(String name) {
    return switch (name) {
      case "resp" -> new RespTarget();
      case "rdb" -> new RdbTarget();
      case "aof" -> new AofTarget();
      case "bus" -> new BusTarget();
      case "config" -> new ConfigTarget();
      case "json" -> new JsonTarget();
      case "lua" -> new LuaTarget();
      case "query" -> SearchTarget.queries();
      case "aggregate" -> SearchTarget.aggregations();
      default -> throw new IllegalArgumentException("Unknown fuzz target: " + name);
    };
  }

  /** Writes the seeds of a target to a directory: {@code TARGET DIRECTORY}. */
  public static void main(String[] args) throws IOException {
    List<byte[]> seeds = target(args[0]).seeds();
    for (int i = 0; i < seeds.size(); i++) {
      Files.write(Path.of(args[1], "seed-" + i), seeds.get(i));
    }
  }

  public static void fuzzerInitialize(String[] args) {
    target = target(args[0]);
    // Classes are instrumented as they load, which would count against the first input's timeout.
    target.run(target.seeds().getFirst());
  }

  public static void fuzzerTestOneInput(byte[] input) {
    target.run(input);
  }
}
