package io.vigil.cli.backup.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Opens the store that a destination names. */
public final class Stores {
  private Stores() {}

  /** Opens a destination with the settings in the process's environment. */
  public static Store open(String destination) throws IOException {
    return open(destination, System.getenv());
  }

  /**
   * Opens a destination without contacting or creating it.
   *
   * @throws IOException with a message for the user, if the destination or its settings are invalid
   */
  public static Store open(String destination, Map<String, String> environment) throws IOException {
    if (destination.startsWith("s3:")) {
      return S3Store.open(destination, environment);
    }
    if (destination.isEmpty() || destination.contains("://")) {
      throw new IOException("the destination must be a directory or s3://BUCKET[/PREFIX]");
    }
    return new DirectoryStore(Path.of(destination));
  }
}
