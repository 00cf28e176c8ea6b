package io.vigil.backup.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Opens the store that a destination names. */
public final class Stores {
  /** As scp and rsync write it. A name with a time of day, such as at-12:30, is local. */
  private static final Pattern REMOTE = Pattern.compile("[^/]+@[^/]+:.*|[^/]+:([/~].*)?");

  /** Such as nas:backups or orders:daily. */
  private static final Pattern PERHAPS_REMOTE = Pattern.compile("[^/:]+:[A-Za-z.].*");

  private Stores() {}

  public static Store open(String destination) throws IOException {
    return open(destination, System.err::println);
  }

  /**
   * Opens a destination without contacting or creating it. S3's settings come from the environment.
   *
   * @param log gets warnings, and a line when a file of the settings is reloaded
   * @throws IOException with a message for the user, if the destination or its settings are invalid
   */
  public static Store open(String destination, Consumer<String> log) throws IOException {
    if (destination.startsWith("s3:")) {
      return S3Store.open(destination, log);
    }
    if (destination.isEmpty() || destination.contains("://")) {
      throw new IOException("the destination must be a directory or s3://BUCKET[/PREFIX]");
    }
    boolean isRemote = REMOTE.matcher(destination).matches();
    boolean exists = Files.exists(Path.of(destination.split("/", 2)[0]));
    if (isRemote && !exists) {
      throw new IOException(
          "the destination looks like a path on another machine, and SSH is not supported. Mount"
              + " that directory here, or use s3://BUCKET[/PREFIX]. For a local directory of this"
              + " name, put ./ before it");
    }
    if (isRemote || (PERHAPS_REMOTE.matcher(destination).matches() && !exists)) {
      log.accept(
          "Warning: "
              + destination
              + " is a directory on this machine, since SSH is not supported. Put ./ before it if"
              + " you mean that.");
    }
    return new DirectoryStore(Path.of(destination));
  }
}
