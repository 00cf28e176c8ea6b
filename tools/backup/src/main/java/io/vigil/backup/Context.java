package io.vigil.backup;

import io.vigil.admin.discovery.Connector;
import io.vigil.admin.tool.ConnectionOptions;
import io.vigil.admin.tool.Options;
import io.vigil.backup.archive.EncryptedStore;
import io.vigil.backup.archive.Keys;
import io.vigil.backup.archive.Units;
import io.vigil.backup.restore.Progress;
import io.vigil.backup.store.Reloaded;
import io.vigil.backup.store.Store;
import io.vigil.backup.store.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** What a command gets from its process. */
public record Context(
    Map<String, String> environment,
    InputStream in,
    PrintStream out,
    PrintStream err,
    boolean terminal) {

  Store store(BackupOptions options) throws IOException {
    String destination = options.destination();
    List<Path> files = options.all("--recipients-file").stream().map(Path::of).toList();
    Reloaded<List<String>> recipients =
        new Reloaded<>(
            "the recipients",
            files,
            () -> Keys.recipients(options.all("--recipient"), files),
            this::log);
    Map<String, String> identities =
        Keys.identities(options.all("--identity").stream().map(Path::of).toList());
    return new EncryptedStore(Stores.open(destination, this::log), recipients, identities);
  }

  Connector connector(BackupOptions options) throws IOException {
    return connector(ConnectionOptions.of(options), environment, "REDISCLI_AUTH");
  }

  /** {@code password} is the name of the variable that holds it. */
  Connector connector(ConnectionOptions options, Map<String, String> variables, String password)
      throws IOException {
    return NodeOptions.connector(options, variables, password, in, err, this::log);
  }

  private void log(String line) {
    err.println(Units.time(System.currentTimeMillis()) + " " + line);
  }

  /** /tmp is often in memory. */
  Path spool(Options options) throws IOException {
    String usual = Files.isWritable(Path.of("/var/tmp")) ? "/var/tmp" : "/tmp";
    Path directory =
        Path.of(
            options.has("--spool")
                ? options.text("--spool")
                : environment.getOrDefault("TMPDIR", usual));
    if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      throw new IOException(directory + " is not a writable directory; name one with --spool");
    }
    return directory;
  }

  Progress progress() {
    return new Progress(err, terminal);
  }
}
