package io.vigil.cli.cluster;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.NodeView;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.KeySlot;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.List;

/** {@code import}: moves or copies the keys of a server that is in no cluster into one. */
final class ImportCommand {
  private static final int KEYS_AT_A_TIME = 1000;

  private final ClusterManager manager;
  private final ClusterOptions options;
  private final Report report;

  ImportCommand(ClusterManager manager) {
    this.manager = manager;
    this.options = manager.options;
    this.report = manager.report;
  }

  boolean run() throws IOException {
    NodeAddress known = ClusterManager.address(options.arguments);
    NodeAddress from = source();
    report.info(">>> Importing data from " + from + " to cluster " + known + "\n");
    Cluster cluster = manager.reader.read(known);
    if (!manager.check.run(cluster, true)) {
      return false;
    }
    try (RedisConnection source = open(from)) {
      if (NodeView.of(call(source, from, "INFO")).isClustered()) {
        throw report.failure("[ERR] The source node should not be a cluster node.\n");
      }
      long keys = ((Reply.Int) call(source, from, "DBSIZE")).value();
      report.warning("*** Importing " + keys + " keys from DB 0\n");
      String cursor = "0";
      do {
        String count = Integer.toString(KEYS_AT_A_TIME);
        List<Reply> page = call(source, from, "SCAN", cursor, "COUNT", count).elements();
        cursor = page.get(0).utf8();
        for (Reply key : page.get(1).elements()) {
          migrate(source, from, cluster, ((Reply.Bulk) key).bytes());
        }
      } while (!cursor.equals("0"));
    }
    return true;
  }

  private NodeAddress source() {
    if (options.from == null) {
      throw new CommandEnd("[ERR] Option '--cluster-from' is required for subcommand 'import'.");
    }
    NodeAddress address = NodeAddress.parse(options.from);
    if (address == null || address.port() == 0) {
      throw new CommandEnd(
          "[ERR] Invalid --cluster-from host. You need to pass a valid address (ie."
              + " 120.0.0.1:7000).");
    }
    return address;
  }

  /** Connects to the source, which has a password of its own, and never over TLS. */
  private RedisConnection open(NodeAddress from) throws IOException {
    RedisConnection source;
    try {
      source = RedisConnection.open(new Address.Tcp(from.host(), from.port()));
    } catch (IOException e) {
      throw new CommandEnd("Could not connect to Redis at " + from + ": " + e.getMessage() + ".");
    }
    if (options.sourcePassword != null) {
      List<byte[]> words =
          RedisConnection.authentication(options.sourceUser, options.sourcePassword);
      if (source.call(words) instanceof Reply.Failure failure) {
        source.close();
        throw new CommandEnd("AUTH failed: " + failure.utf8());
      }
    }
    return source;
  }

  private Reply call(RedisConnection source, NodeAddress from, String... words) throws IOException {
    return accepted(source.call(words), from);
  }

  private Reply accepted(Reply reply, NodeAddress from) throws IOException {
    if (reply instanceof Reply.Failure failure) {
      throw report.failure("Source " + from + " replied with error:\n" + failure.utf8() + "\n");
    }
    return reply;
  }

  private void migrate(RedisConnection source, NodeAddress from, Cluster cluster, byte[] key)
      throws IOException {
    int slot = KeySlot.of(key, 0, key.length);
    Node target =
        cluster.masters().stream().filter(node -> node.slots.get(slot)).findFirst().orElseThrow();
    report.plain("Migrating ");
    report.plain(key);
    report.plain(" to " + target + ": ");
    List<byte[]> words = SlotMover.migration(target, key, options.timeoutMs);
    words.addAll(manager.links.authentication());
    if (options.copy) {
      words.add(Ascii.bytes("COPY"));
    }
    if (options.replace) {
      words.add(Ascii.bytes("REPLACE"));
    }
    accepted(source.call(words), from);
    report.success("OK\n");
  }
}
