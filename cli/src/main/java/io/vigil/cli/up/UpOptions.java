package io.vigil.cli.up;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * What {@code vigil up} was asked for.
 *
 * @param selfManaged whether {@code --group} was given
 * @param cluster number of primaries of a cluster, or -1 if not said
 * @param replicas number of replicas of each primary, or -1 if not said
 * @param sentinels number of Sentinels, or -1 if not said
 * @param port port of the first node, from which the others are counted, or -1 if not said
 * @param directory where the group lives
 * @param password password of nodes and Sentinels, or null if not said
 * @param consistency {@code async} or {@code strong}, or null if not given
 * @param serverCommand words that start a node; its configuration file is added
 * @param sentinelCommand words that start a Sentinel; its configuration file is added
 */
record UpOptions(
    boolean selfManaged,
    int cluster,
    int replicas,
    int sentinels,
    int port,
    Path directory,
    String password,
    String consistency,
    List<String> serverCommand,
    List<String> sentinelCommand) {

  static final int SENTINEL_PORT_DISTANCE = 20_000;
  static final int MAX_MEMBERS = 100;
  static final int DEFAULT_PORT = 6379;

  static final String USAGE =
      """
      Usage: vigil up [OPTIONS]
        Starts a primary, its replicas and Sentinels on this machine, as separate processes. Reports failover events
        and restarts processes that die. Ctrl-C stops everything.

        --group         start a group (recommended): three nodes with strong consistency, and no Sentinels
        --cluster N     start a cluster of N primaries (3 to 33) with their replicas, and no Sentinels
        --replicas N    replicas of each primary (0 to 99, default 2, in a cluster 1)
        --sentinels N   Sentinels (0 to 99, default 3); at least 3 are needed to tolerate the loss of one
        --port P        nodes listen on P, P+1, ..., Sentinels on P+20000, ... (default 6379)
        --dir PATH      directory for data, configuration and logs; an existing group is resumed
                        (default: P, P-group or P-cluster-N under ~/.local/state/vigil, or a clone's .vigil)
        --password X    password of every node and Sentinel
        --consistency M async (default) or strong: linearizable, with an AOF that is fsynced before each reply;
                        a strong cluster has 2 replicas per primary by default
        --help          this help
      """;

  UpOptions {
    if (selfManaged && cluster > 0) {
      throw new UpException("--group and --cluster exclude each other: omit one.");
    }
    if (selfManaged && sentinels > 0) {
      throw new UpException("A self-managed group does not use Sentinels: omit --sentinels.");
    }
    if (selfManaged && "async".equals(consistency)) {
      throw new UpException("A self-managed group is always strong: omit --consistency.");
    }
    if (selfManaged && replicas >= 0 && replicas < 2) {
      throw new UpException(
          "--group needs at least 2 replicas to fail over, not " + replicas + ".");
    }
  }

  private static final Set<String> NAMES =
      Set.of(
          "--cluster",
          "--replicas",
          "--sentinels",
          "--port",
          "--dir",
          "--password",
          "--consistency",
          "--server-command",
          "--sentinel-command");

  /** Whether the arguments ask for help and nothing else. */
  static boolean asksForHelp(String[] arguments) {
    return Arrays.asList(arguments).contains("--help") || Arrays.asList(arguments).contains("-h");
  }

  /**
   * Reads the arguments.
   *
   * @throws UpException naming the option, the value and what is allowed
   */
  static UpOptions parse(String[] arguments) {
    boolean selfManaged = false;
    int cluster = -1;
    int replicas = -1;
    int sentinels = -1;
    int port = -1;
    String directory = null;
    String password = null;
    String consistency = null;
    String serverCommand = null;
    String sentinelCommand = null;
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i].equals("--group")) {
        selfManaged = true;
        continue;
      }
      int equals = arguments[i].indexOf('=');
      String name = equals > 0 ? arguments[i].substring(0, equals) : arguments[i];
      if (!NAMES.contains(name)) {
        throw unknown(arguments, i);
      }
      if (equals < 0 && i + 1 == arguments.length) {
        throw new UpException("The option " + name + " needs a value.");
      }
      String value = equals > 0 ? arguments[i].substring(equals + 1) : arguments[++i];
      switch (name) {
        case "--cluster" -> cluster = number(name, value, 3, MAX_MEMBERS / 3);
        case "--replicas" -> replicas = number(name, value, 0, MAX_MEMBERS - 1);
        case "--sentinels" -> sentinels = number(name, value, 0, MAX_MEMBERS - 1);
        case "--port" -> port = number(name, value, 1, 65_535);
        case "--dir" -> directory = nonEmpty(name, value);
        case "--password" -> password = nonEmpty(name, value);
        case "--consistency" -> consistency = consistency(name, value);
        case "--server-command" -> serverCommand = nonEmpty(name, value);
        default -> sentinelCommand = nonEmpty(name, value);
      }
    }
    return new UpOptions(
        selfManaged,
        cluster,
        replicas,
        sentinels,
        port,
        directory != null
            ? absolute(directory)
            : DefaultDirectory.choose(
                Installation.stateDirectory(),
                port < 0 ? DEFAULT_PORT : port,
                cluster,
                selfManaged),
        password,
        consistency,
        words(serverCommand, "server"),
        words(sentinelCommand, "sentinel"));
  }

  private static UpException unknown(String[] arguments, int index) {
    String argument = arguments[index];
    if (argument.startsWith("--group=")
        || (index > 0 && arguments[index - 1].equals("--group") && !argument.startsWith("-"))) {
      return new UpException("--group takes no value. For five nodes, add --replicas 4.");
    }
    return new UpException(
        "Unknown option '"
            + argument
            + "' of vigil up. Options are --cluster, --group, --replicas, --sentinels, --port,"
            + " --dir, --password, --consistency and --help.");
  }

  private static int number(String name, String value, int min, int max) {
    try {
      int number = Integer.parseInt(value);
      if (number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException e) {
      // said below
    }
    throw new UpException(
        name + " requires a number from " + min + " to " + max + ", not '" + value + "'.");
  }

  static String consistency(String name, String value) {
    if (!value.equals("async") && !value.equals("strong")) {
      throw new UpException(name + " must be async or strong, not '" + value + "'.");
    }
    return value;
  }

  private static String nonEmpty(String name, String value) {
    if (value.isEmpty()) {
      throw new UpException("The value of " + name + " is empty.");
    }
    return value;
  }

  /** A path as the user means it: from the folder the launcher was called in. */
  private static Path absolute(String directory) {
    return Path.of(directory).toAbsolutePath().normalize();
  }

  /** A command given for development may have several words. */
  private static List<String> words(String command, String program) {
    return command == null ? Installation.command(program) : List.of(command.trim().split(" +"));
  }
}
