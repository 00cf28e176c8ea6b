package io.vigil.cli.cluster;

import io.vigil.admin.client.RedisConnection;
import io.vigil.transport.PrivateFiles;
import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code backup}: writes the data of each master into a file of its own, and beside them the nodes
 * with their slots.
 */
final class BackupCommand {
  private final ClusterManager manager;
  private final Report report;

  BackupCommand(ClusterManager manager) {
    this.manager = manager;
    this.report = manager.report;
  }

  boolean run() throws IOException {
    List<byte[]> arguments = manager.options.arguments;
    Cluster cluster = manager.reader.read(ClusterManager.address(arguments.subList(0, 1)));
    boolean isSound = manager.check.run(cluster, true);
    String folder = new String(arguments.get(1), StandardCharsets.UTF_8);
    String prefix = folder.endsWith("/") ? folder : folder + "/";
    List<String> nodes = new ArrayList<>();
    for (Node node : cluster.nodes) {
      nodes.add(NodeJson.of(node, isSound ? 0 : manager.check.problems()));
      if (!node.isReplica()) {
        report.info(">>> Node " + node + " -> Saving RDB...\n");
        report.flush();
        save(node, prefix);
      }
    }
    String file = prefix + "nodes.json";
    report.info("Saving cluster configuration to: " + file + "\n");
    try {
      Files.writeString(Path.of(file), "[\n" + String.join(",\n", nodes) + "\n]");
    } catch (IOException e) {
      report.error("Could not save nodes to: " + file + "\n");
      report.success("[ERR] Failed to back cluster!\n");
      return false;
    }
    if (!isSound) {
      report.warning(
          "*** Cluster seems to have some problems, please be aware of it if you're going to"
              + " restore this backup.\n");
    }
    report.success("[OK] Backup created into: " + folder + "\n");
    return true;
  }

  private void save(Node node, String prefix) throws IOException {
    String file =
        prefix
            + ("redis-node-" + node.given.host() + "-" + node.given.port())
            + ("-" + node.id + ".rdb");
    RedisConnection connection = manager.links.connection(node);
    long length = askForData(connection);
    manager
        .around
        .err()
        .println("SYNC sent to master, writing " + length + " bytes to '" + file + "'");
    try (FileChannel out = open(file)) {
      connection.copyRaw(length, Channels.newOutputStream(out));
      manager.around.err().println("Transfer finished with success.");
      out.force(true);
    }
    connection.close(); // else the node goes on and sends its commands
  }

  private static FileChannel open(String file) {
    try {
      return PrivateFiles.open(
          Path.of(file),
          StandardOpenOption.CREATE,
          StandardOpenOption.TRUNCATE_EXISTING,
          StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new CommandEnd("Error opening '" + file + "': " + SystemErrors.reason(e));
    }
  }

  /** Asks for what a replica gets; since no mark at the end is offered, its length comes first. */
  private static long askForData(RedisConnection connection) throws IOException {
    String line = connection.sync();
    if (!line.startsWith("$")) {
      throw new CommandEnd("SYNC with master failed: " + line);
    }
    return Long.parseLong(line.substring(1));
  }
}
