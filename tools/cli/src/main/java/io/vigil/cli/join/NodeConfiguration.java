package io.vigil.cli.join;

import io.vigil.admin.client.Address.Tcp;
import io.vigil.core.base.Address;
import io.vigil.core.base.Quote;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.ConfigText;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Host;
import io.vigil.core.env.Log;
import io.vigil.transport.SystemDisk;
import io.vigil.transport.SystemHost;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The writable configuration of a joining node. It is rebuilt at every start from the read-only
 * file, so that edits there take effect; only the role and a Sentinel's state carry over.
 */
final class NodeConfiguration {
  private static final Pattern STATE =
      Pattern.compile("#vigil-state |sentinel (myid|(current|config|leader)-epoch|known-\\w+) ");
  private static final Pattern PRIMARY =
      Pattern.compile("(?:replicaof|sentinel monitor (\\S+)) \"?([^ \"]+)\"? (\\d{1,5})");

  private final JoinOptions options;
  private final Path directory;
  private final Disk disk;
  private final Settings settings;
  private final List<String> lines = new ArrayList<>();
  private final List<String> previous;

  /** {@code password} overrides the file's {@code requirepass} unless it is empty. */
  NodeConfiguration(JoinOptions options, String password, Host host, Log log)
      throws IOException, ConfigError {
    this.options = options;
    disk = new SystemDisk(host);
    settings = new Settings(host);
    directory = SystemHost.resolve(host, "");
    if (!Files.isWritable(directory)) {
      throw new IOException(
          "the data directory "
              + directory
              + " is not writable; give this user write access, or start in another");
    }
    String passwordLine = password.isEmpty() ? "" : "requirepass " + Quote.ifNeeded(password);
    ConfigLoader loader =
        new ConfigLoader(
            new ConfigRegistry(settings),
            disk,
            host,
            log,
            options.mode() == JoinOptions.Mode.SENTINEL);
    if (options.mode() == JoinOptions.Mode.GROUP) {
      // The file may have directives that need the vigil-group line. The server checks the whole.
      loader.loadPart(options.config(), null, passwordLine);
    } else {
      loader.load(options.config(), null, passwordLine);
    }
    if (settings.replicaOf.host() != null
        || settings.daemonize.get()
        || !SystemHost.resolve(host, "").equals(directory)) {
      throw new IOException("remove replicaof, daemonize and dir from " + options.config());
    }
    previous = disk.exists(fileName()) ? split(ConfigText.read(disk, fileName())) : List.of();
    lines.add(ConfigLoader.REGENERATED_MARK);
    lines.addAll(split(loader.fileText()));
    lines.add(passwordLine);
  }

  private static List<String> split(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split("\n"));
  }

  static boolean usesTls(Settings settings) {
    return settings.tlsReplication.get() || settings.tlsCluster.get();
  }

  Settings settings() {
    return settings;
  }

  String fileName() {
    return "join-" + options.mode().name().toLowerCase(Locale.ROOT) + ".conf";
  }

  /** The primary when the node last ran, or null if it never has. */
  Tcp savedPrimary() throws IOException {
    for (String line : previous) {
      Matcher named = PRIMARY.matcher(line);
      if (named.lookingAt()) {
        if (named.group(1) != null && !named.group(1).equals(options.name())) {
          throw new IOException(
              fileName() + " belongs to the group " + named.group(1) + "; pass that as --name");
        }
        return new Tcp(named.group(2), Integer.parseInt(named.group(3)));
      }
    }
    return previous.isEmpty() || options.mode() == JoinOptions.Mode.SENTINEL
        ? null
        : options.self();
  }

  /** Overrides the file's {@code vigil-http-password}. */
  void requireHttpPassword(String password) {
    add("vigil-http-password", password);
  }

  /**
   * Keeps a new cluster node's HTTP port closed, so that probes fail until it has its role.
   *
   * @return the port to open then, or 0
   */
  int deferHttpPort() {
    if (disk.exists(settings.clusterConfigFile.get())) {
      return 0;
    }
    add("vigil-http-port 0");
    return settings.vigilHttpPort.getInt();
  }

  /**
   * Writes the file. A node of a cluster or self-managed group finds its role later, and passes
   * itself.
   */
  void write(Tcp primary) throws IOException {
    add(usesTls(settings) ? "tls-port" : "port", options.self().port());
    if (options.mode() == JoinOptions.Mode.SENTINEL) {
      addSentinel(primary);
    } else if (options.mode() == JoinOptions.Mode.GROUP) {
      addGroup();
    } else {
      addServer(primary);
    }
    previous.stream().filter(line -> STATE.matcher(line).lookingAt()).forEach(lines::add);
    disk.replace(
        fileName(),
        fileName() + ".new",
        (String.join("\n", lines) + "\n").getBytes(StandardCharsets.ISO_8859_1));
  }

  /** The server checks the level, and that it is in a group. */
  void durability(String level) {
    add("vigil-group-durability", level);
    add("appendonly", level.equalsIgnoreCase("memory") ? "no" : "yes");
  }

  private void addServer(Tcp primary) {
    String host = options.self().host();
    if (settings.requirePass.isSet() && !settings.masterAuth.isSet()) {
      add("masterauth", settings.requirePass.get());
    }
    if (options.mode() == JoinOptions.Mode.CLUSTER) {
      add("cluster-enabled yes");
      add("cluster-allow-replica-migration no");
      add(
          host.matches("[\\d.]+|.*:.*") ? "cluster-announce-ip" : "cluster-announce-hostname",
          host);
    } else {
      add("replica-announce-ip", host);
    }
    if (!primary.equals(options.self())) {
      add("replicaof", primary.host(), primary.port());
    }
  }

  private void addGroup() {
    add("vigil-group", options.servers().stream().map(NodeConfiguration::joined).toArray());
    if (options.witness() != null) {
      add("vigil-group-witness", joined(options.witness()));
    }
    add("vigil-group-name", options.name());
    add("replica-announce-ip", options.self().host());
  }

  private static String joined(Tcp node) {
    return new Address(node.host(), node.port()).joined();
  }

  private void addSentinel(Tcp primary) {
    add("sentinel resolve-hostnames yes");
    add("sentinel announce-hostnames yes");
    add("sentinel announce-ip", options.self().host());
    add("sentinel monitor", options.name(), primary.host(), primary.port(), options.quorum());
    if (settings.requirePass.isSet()) {
      add("sentinel auth-pass", options.name(), settings.requirePass.get());
    }
    for (Tcp server : options.servers()) {
      if (!server.equals(primary)) {
        add("sentinel known-replica", options.name(), server.host(), server.port());
      }
    }
  }

  private void add(String directive, Object... values) {
    StringBuilder line = new StringBuilder(directive);
    for (Object value : values) {
      line.append(' ').append(Quote.ifNeeded(value.toString()));
    }
    lines.add(line.toString());
  }
}
