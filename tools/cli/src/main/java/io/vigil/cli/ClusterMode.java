package io.vigil.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.HostChoice;
import io.vigil.admin.tool.InputLine;
import io.vigil.cli.cluster.Access;
import io.vigil.cli.cluster.ClusterManager;
import io.vigil.cli.cluster.ClusterOptions;
import io.vigil.cli.cluster.Surroundings;
import io.vigil.core.resp.Reply;
import io.vigil.transport.TlsClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Map;

/** {@code --cluster}: gives the manager of clusters what the other options say. */
record ClusterMode(
    CliOptions options,
    Map<String, String> environment,
    InputStream in,
    OutputStream out,
    PrintStream err) {

  int run(boolean inputIsTerminal) throws IOException {
    ClusterOptions cluster = options.cluster;
    if (cluster.asksForSourcePassword()) {
      String question = "Please input import source node password: ";
      cluster.setSourcePassword(InputLine.askPassword(question, in, inputIsTerminal));
    }
    if ("1".equals(environment.get("REDISCLI_CLUSTER_YES"))) {
      cluster.sayYes();
    }
    if (options.verbose) {
      cluster.beVerbose();
    }
    chooseEntry(cluster);
    TlsClient tls = options.tlsClient();
    Access.Connector connector =
        tls == null
            ? address ->
                RedisConnection.openWithoutTls(address, options.connectTimeoutMs)
                    .withoutReadTimeout()
            : address ->
                RedisConnection.open(address, tls, options.connectTimeoutMs).withoutReadTimeout();
    boolean colours = environment.getOrDefault("TERM", "").contains("xterm");
    return new ClusterManager(
            cluster,
            new Access(connector, options.user, options.password),
            new Surroundings(in, out, err, colours, Timing.SYSTEM::pause, this::format))
        .run();
  }

  private byte[] format(Reply reply) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    new RawFormat(options.elementDelimiter, options.replyDelimiter).appendBare(text, reply);
    return text.toByteArray();
  }

  /** Replaces a list such as {@code a:7000,b:7000} by its best node. */
  private void chooseEntry(ClusterOptions cluster) throws IOException {
    int index = cluster.entryArgument();
    String text = index < 0 ? "" : new String(cluster.arguments().get(index), UTF_8);
    // An address from CLUSTER NODES has a comma too, after its bus port.
    if (text.matches("[^,@]+:\\d+(,[^,@]+:\\d+)+")) {
      Address list = new Address.Tcp(text, options.port);
      var chosen = (Address.Tcp) HostChoice.of(list, options.access(Map.of())).reachable();
      cluster.arguments().set(index, (chosen.host() + ":" + chosen.port()).getBytes(UTF_8));
    }
  }
}
