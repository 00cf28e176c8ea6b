package io.vigil.core.command.data;

/** Who is told of effects: a script may choose. */
public enum Recipients {
  NONE(false, false),
  FILE(true, false),
  REPLICAS(false, true),
  ALL(true, true);

  private final boolean file;
  private final boolean replicas;

  Recipients(boolean file, boolean replicas) {
    this.file = file;
    this.replicas = replicas;
  }

  /** Those who are told when {@code file} and {@code replicas} say so. */
  public static Recipients of(boolean file, boolean replicas) {
    if (file) {
      return replicas ? ALL : FILE;
    }
    return replicas ? REPLICAS : NONE;
  }

  /** True when they go to the append-only file. */
  public boolean includeFile() {
    return file;
  }

  /** True when they go to the replication stream. */
  public boolean includeReplicas() {
    return replicas;
  }
}
