package io.vigil.it;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Current releases of Redis and Valkey. {@code ./vigil test --all} installs them from {@code
 * dev/packages}, so a test that uses one is tagged {@code slow} and {@code peer}.
 */
public enum Peer {
  REDIS_8("redis-server", "REDIS8_BIN"),
  VALKEY_9("valkey-server", "VALKEY9_BIN");

  private final String packageName;
  private final String variable;

  Peer(String packageName, String variable) {
    this.packageName = packageName;
    this.variable = variable;
  }

  /** The path of a program such as {@code redis-cli}. Valkey installs the Redis names too. */
  public String program(String name) {
    String override = System.getenv(variable);
    Path directory =
        override != null
            ? Path.of(override)
            : Programs.root().resolve(".build/packages/" + packageName + "/bin");
    Path program = directory.resolve(name);
    if (!Files.isExecutable(program)) {
      throw new IllegalStateException(
          program + " is missing: run ./vigil test --all, or set " + variable);
    }
    return program.toString();
  }

  /** The path of the server. */
  public String server() {
    return program("redis-server");
  }
}
