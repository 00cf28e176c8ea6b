package io.vigil.cli.cluster;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** {@code call}: the same command for every node, or for those of one kind. */
final class CallCommand {
  private final ClusterManager manager;
  private final ClusterOptions options;
  private final Links links;
  private final Report report;

  CallCommand(ClusterManager manager) {
    this.manager = manager;
    this.options = manager.options;
    this.links = manager.links;
    this.report = manager.report;
  }

  boolean run() throws IOException {
    Cluster cluster = manager.reader.read(ClusterManager.address(options.arguments.subList(0, 1)));
    List<byte[]> command = options.arguments.subList(1, options.arguments.size());
    report.info(">>> Calling");
    for (byte[] word : command) {
      report.plain(" ");
      report.plain(word);
    }
    report.plain("\n");
    for (Node node : cluster.nodes) {
      if (!(node.isReplica() ? options.onlyMasters : options.onlyReplicas)) {
        report.plain(answer(node, command));
      }
    }
    return true;
  }

  private byte[] answer(Node node, List<byte[]> command) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    line.writeBytes((node + ": ").getBytes(StandardCharsets.UTF_8));
    try {
      line.writeBytes(manager.around.format().apply(links.ask(node, command)));
    } catch (IOException e) {
      line.writeBytes("Failed!".getBytes(StandardCharsets.US_ASCII));
    }
    line.write('\n');
    return line.toByteArray();
  }
}
