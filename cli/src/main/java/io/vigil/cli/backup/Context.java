package io.vigil.cli.backup;

import io.vigil.cli.NodeOptions;
import io.vigil.cli.backup.restore.Progress;
import io.vigil.cli.backup.topology.Connector;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** What a command gets from its process. */
public record Context(
    Map<String, String> environment,
    InputStream in,
    PrintStream out,
    PrintStream err,
    boolean terminal) {

  Connector connector(BackupOptions options) throws IOException {
    NodeOptions node = NodeOptions.parse(options.node, environment, in, err);
    return new Connector(node.address(), node.access());
  }

  /** /tmp is often in memory. */
  Path spool(BackupOptions options) throws IOException {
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
