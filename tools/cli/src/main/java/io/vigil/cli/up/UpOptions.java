package io.vigil.cli.up;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.tool.Options;
import io.vigil.core.router.ShardMap;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * What {@code vigil up} was asked for.
 *
 * @param selfManaged whether {@code --group}, or an option that only a group has, was given
 * @param classic whether the options fit only Sentinel, plain replication or a cluster
 * @param witness whether {@code --witness} was given
 * @param shards number of groups that share the keys, or -1 if not said
 * @param cluster number of primaries of a cluster, or -1 if not said
 * @param replicas number of replicas of each primary, or -1 if not said
 * @param standby number of nodes in the standby site of each group, or -1 if not said
 * @param sentinels number of Sentinels, or -1 if not said
 * @param port port of the first node, from which the others are counted, or -1 if not said
 * @param directory where the group lives
 * @param password password of nodes and Sentinels, or null if not said
 * @param consistency {@code async} or {@code strong}, or null if not given
 * @param durability a value of {@code vigil-group-durability}, or null if not given
 * @param serverCommand words that start a node; its configuration file is added
 * @param sentinelCommand words that start a Sentinel; its configuration file is added
 */
record UpOptions(
    boolean selfManaged,
    boolean classic,
    boolean witness,
    int shards,
    int cluster,
    int replicas,
    int standby,
    int sentinels,
    int port,
    Path directory,
    String password,
    String consistency,
    String durability,
    List<String> serverCommand,
    List<String> sentinelCommand) {

  static final int SENTINEL_PORT_DISTANCE = 20_000;
  static final int MAX_MEMBERS = 100;
  static final int DEFAULT_PORT = 6379;

  static final String USAGE =
      """
      Usage: vigil up [OPTIONS]
        Starts a group of three nodes on this machine, as separate processes, or resumes what its directory holds.
        Reports failover events and restarts processes that die. Ctrl-C stops everything.

        --group         start a group even if the port has a Sentinel deployment from a release before 0.10.0
        --witness       a group of two data nodes and a witness, which votes but stores no data;
                        --replicas counts only data nodes, and is 1 by default
        --shards N      start N groups (1 to 16) that share the keys, and serve as one;
                        existing shards, or the group in --dir, grow or are drained to N,
                        and drained nodes' folders are deleted
        --standby N     the group's nodes form the site east, and N more (usually 3 or 1) the standby site west
        --durability L  of a new group: always (default) fsyncs each write, everysec once a second, memory has no data files
        --sentinels N   instead of a group, start a primary, its replicas and N Sentinels (0 to 99);
                        at least 3 are needed to tolerate the loss of one
        --cluster N     instead of a group, start a cluster of N primaries (3 to 33) with their replicas
        --replicas N    replicas of each primary (0 to 99, default 2, in a cluster 1);
                        0 and 1 are too few for a group, and imply --sentinels 3
        --port P        nodes listen on P, P+1, ..., Sentinels on P+20000, ... (default 6379)
        --dir PATH      directory for data, configuration and logs
                        (default: P-group, P-witness, P-sites, P-shards-N, P-sentinel or P-cluster-N,
                        or an earlier release's P, under ~/.local/state/vigil, or a clone's .vigil)
        --password X    password of every node and Sentinel
        --consistency M of a cluster, or else of Sentinels, which it implies: async (default) or strong, which is
                        linearizable and fsyncs before each reply; a strong cluster has 2 replicas per primary by default
        --help          this help
      """;

  UpOptions {
    if (selfManaged && cluster > 0) {
      throw new UpException("A group and --cluster exclude each other: omit the options of one.");
    }
    if (selfManaged && sentinels > 0) {
      throw new UpException("A group does not use Sentinels: omit --sentinels.");
    }
    if (selfManaged && "async".equals(consistency)) {
      throw new UpException("A group is always strong: omit --consistency.");
    }
    if (durability != null && !durability.matches("always|everysec|memory")) {
      throw new UpException(
          "--durability must be always, everysec or memory, not '" + durability + "'.");
    }
    if (witness && (shards > 0 || standby > 0)) {
      throw new UpException(
          "--witness and %s exclude each other: omit one."
              .formatted(shards > 0 ? "--shards" : "--standby"));
    }
    if (witness && replicas == 0) {
      throw new UpException("--witness needs two data nodes, so at least 1 replica.");
    }
    if (selfManaged && !witness && replicas >= 0 && replicas < 2) {
      throw new UpException(
          "A group needs at least 2 replicas to fail over, not %d. With --witness, 1 is enough."
              .formatted(replicas));
    }
  }

  private static final Options.Syntax SYNTAX =
      new Options.Syntax(
          "--(group|witness)",
          "--(shards|cluster|replicas|standby|sentinels|port|dir|password|consistency|durability|(server|sentinel)-command)",
          "",
          false,
          word ->
              "Unknown option '"
                  + word
                  + "' of vigil up. Options are --cluster, --group, --shards, --replicas,"
                  + " --standby, --sentinels, --port, --dir, --password, --consistency,"
                  + " --durability, --witness and --help.");

  /** Whether the arguments ask for help and nothing else. */
  static boolean asksForHelp(String[] arguments) {
    return Arrays.asList(arguments).contains("--help") || Arrays.asList(arguments).contains("-h");
  }

  /** An exception names the option, the value and what is allowed. */
  static UpOptions parse(String[] arguments) {
    Options.require(
        !String.join(" ", arguments).matches("(.* )?--group[ =]\\d.*"),
        "--group takes no value. For five nodes, add --replicas 4.");
    Options given = new Options(SYNTAX, RedisConnection.words(arguments));
    given
        .names()
        .forEach(
            name ->
                Options.require(
                    !given.all(name).contains(""), "The value of " + name + " is empty."));
    int cluster = given.number("--cluster", 3, MAX_MEMBERS / 3, -1);
    int shards = given.number("--shards", 1, ShardMap.MAX_SHARDS, -1);
    int port = given.number("--port", 1, 65_535, -1);
    int replicas = given.number("--replicas", 0, MAX_MEMBERS - 1, -1);
    boolean selfManaged =
        Stream.of("--group", "--witness", "--shards", "--standby", "--durability")
            .anyMatch(given::has);
    boolean classic =
        !selfManaged
            && (Stream.of("--sentinels", "--cluster", "--consistency").anyMatch(given::has)
                || replicas == 0
                || replicas == 1);
    return new UpOptions(
        selfManaged,
        classic,
        given.has("--witness"),
        shards,
        cluster,
        replicas,
        given.number("--standby", 1, MAX_MEMBERS / 2, -1),
        given.number("--sentinels", 0, MAX_MEMBERS - 1, -1),
        port,
        directory(given, port < 0 ? DEFAULT_PORT : port, cluster, shards, selfManaged, classic),
        given.text("--password"),
        given.has("--consistency")
            ? consistency("--consistency", given.text("--consistency"))
            : null,
        given.text("--durability"),
        words(given.text("--server-command"), "server"),
        words(given.text("--sentinel-command"), "sentinel"));
  }

  private static Path directory(
      Options given, int port, int cluster, int shards, boolean selfManaged, boolean classic) {
    if (given.has("--dir")) {
      return Path.of(given.text("--dir")).toAbsolutePath().normalize();
    }
    Path base = Installation.stateDirectory();
    if (given.has("--witness")) {
      return DefaultDirectory.forWitness(base, port);
    }
    if (given.has("--standby")) {
      return DefaultDirectory.forSites(base, port, shards);
    }
    return selfManaged || classic
        ? DefaultDirectory.choose(base, port, cluster, shards, selfManaged)
        : DefaultDirectory.forAnyMode(base, port);
  }

  static String consistency(String name, String value) {
    if (!value.equals("async") && !value.equals("strong")) {
      throw new UpException(name + " must be async or strong, not '" + value + "'.");
    }
    return value;
  }

  /** A command given for development may have several words. */
  private static List<String> words(String command, String program) {
    return command == null ? Installation.command(program) : List.of(command.trim().split(" +"));
  }
}
