package io.vigil.server;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.tool.Options;
import io.vigil.core.base.Address;
import io.vigil.core.config.ConfigError;
import io.vigil.core.proxy.ProxyConfig;
import java.util.ArrayList;
import java.util.List;

/**
 * The arguments of {@code vigil proxy}.
 *
 * @param directives all but {@code --group}, with the proxy's defaults, as a server takes them
 * @param hasBind without {@code --bind}, only local clients are accepted, but the HTTP port listens
 *     on all addresses, because probes and scrapes come from other machines
 */
record ProxyOptions(List<Address> nodes, List<String> directives, boolean hasBind) {
  static final String USAGE =
      """
      Usage: vigil proxy --group HOST[:PORT]... [OPTION...]

      Forwards its clients to the primary of a vigil-group, so that a failover is only a pause.
      Clients use their usual passwords; the proxy needs none.

        --group HOST[:PORT]...     Nodes of the group. The proxy learns the others from them.
        --port PORT                Default 6379
        --bind ADDRESS...          Default 127.0.0.1 and ::1
        --unixsocket PATH          Also listen on a Unix socket
        --tls-ca-cert-file FILE    Connect to the group with TLS, and trust this CA
        --tls-expected-peer-name NAME
                                   Also accept nodes whose certificates have this name
        --tls-cert-file FILE       The proxy's certificate, for --tls-port or if the group asks for one
        --tls-key-file FILE        Its key
        --tls-port PORT            Accept clients with TLS
        --vigil-http-port PORT     Serve /health, /live and /metrics. Without --bind, on all addresses
        --vigil-group-client-timeout MS
                                   How long commands wait without a primary. If it is not
                                   set: 5000, and longer in a silent network
        --vigil-group-outage-errors yes
                                   Then reply with MASTERDOWN instead of closing

      These directives of the server also apply: tls-*, unixsocketperm, unixsocketgroup,
      bind-source-addr, maxclients, tcp-backlog, tcp-keepalive, shutdown-timeout, loglevel, logfile,
      log-format, supervised, vigil-http-password and vigil-http-tls.
      The heap grows for large values; VIGIL_HEAP fixes it, in MiB.
      """;

  static ProxyOptions parse(List<String> arguments) throws ConfigError {
    Options given =
        new Options(
            new Options.Syntax(
                "",
                "--(group|supervised|vigil-http-(port|password|tls)|"
                    + ProxyConfig.DIRECTIVES
                    + ")",
                "--group",
                true,
                word -> "'" + word + "' is not an option of the proxy"),
            RedisConnection.rawWords(arguments.toArray(String[]::new)));
    List<String> directives = new ArrayList<>(List.of("--save", "", "--bind", "127.0.0.1", "-::1"));
    if (given.has("--tls-ca-cert-file") || given.has("--tls-ca-cert-dir")) {
      directives.addAll(List.of("--tls-replication", "yes"));
    }
    for (String name : given.names()) {
      if (!name.equals("--group")) {
        directives.add(name);
        directives.addAll(given.raw(name));
      }
    }
    List<Address> nodes = new ArrayList<>();
    for (String list : given.raw("--group")) {
      nodes.addAll(ProxyConfig.nodes(list));
    }
    if (nodes.isEmpty()) {
      throw new ConfigError("--group needs the addresses of the group's nodes");
    }
    return new ProxyOptions(nodes, directives, given.has("--bind"));
  }
}
