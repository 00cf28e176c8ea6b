package io.vigil.cli.join;

import static io.vigil.admin.tool.Options.require;

import io.vigil.admin.client.Address.Tcp;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.tool.Options;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The arguments of {@code vigil join}.
 *
 * @param self the stable address under which peers and clients reach this node
 * @param witness the one of {@code servers} that is a group's witness, or null
 * @param replicas per shard of a cluster
 * @param config the read-only configuration file, or null
 */
record JoinOptions(
    Mode mode,
    Tcp self,
    List<Tcp> servers,
    List<Tcp> sentinels,
    Tcp witness,
    String name,
    int replicas,
    String config) {
  enum Mode {
    SERVER,
    SENTINEL,
    CLUSTER,
    GROUP
  }

  static final String USAGE =
      """
      Usage: vigil join server|sentinel|cluster|group --self HOST:PORT --servers LIST [OPTIONS]
        Starts one node, which learns its role from its peers. Data and state go to the current directory.
        --self HOST:PORT   this node, as it appears in one of the lists
        --servers LIST     all nodes but Sentinels: HOST:PORT,HOST:PORT,... in the same order everywhere
        --sentinels LIST   all Sentinels (not for a cluster or a group)
        --witness HOST:PORT  the one of a group's --servers that votes, but stores no data
        --name NAME        the group's master name (default mymaster)
        --replicas N       replicas per shard (default 1); consecutive servers form a shard,
                           unless that would put two of them in one availability-zone
        --config FILE      further configuration; it is only read
        The environment variable VIGIL_PASSWORD sets the password of all nodes, and
        VIGIL_HTTP_PASSWORD that of the HTTP port. VIGIL_DURABILITY sets a group's
      vigil-group-durability, and overrides the file's appendonly.
      """;

  private static final Options.Syntax SYNTAX =
      new Options.Syntax(
          "",
          "--(self|servers|sentinels|witness|name|replicas|config)",
          "",
          false,
          word -> "unknown option '" + word + "'");
  private static final Pattern ADDRESS = Pattern.compile("\\[?([\\w.:-]+)]?:([1-9]\\d{0,4})");

  JoinOptions {
    boolean sentinel = mode == Mode.SENTINEL;
    require(
        (sentinel ? sentinels : servers).contains(self),
        "--self " + self + " must be one of " + (sentinel ? "--sentinels" : "--servers"));
    require(
        mode != Mode.CLUSTER || servers.size() % (replicas + 1) == 0,
        "the number of --servers must be a multiple of --replicas plus one");
    require(
        witness == null || servers.contains(witness),
        "--witness " + witness + " must be one of --servers");
    require(name.matches("[\\w.-]+"), "--name may contain letters, digits, '.', '-' and '_'");
  }

  /** Throws {@link CliExit} with a message for the user. */
  static JoinOptions parse(String... arguments) {
    require(
        arguments.length > 0 && arguments[0].matches("server|sentinel|cluster|group"),
        "the first argument must be server, sentinel, cluster or group");
    Mode mode = Mode.valueOf(arguments[0].toUpperCase(Locale.ROOT));
    Options values =
        new Options(SYNTAX, RedisConnection.rawWords(arguments).subList(1, arguments.length));
    boolean hasSentinels = mode == Mode.SERVER || mode == Mode.SENTINEL;
    String foreign = " does not apply to a " + arguments[0];
    require(hasSentinels || !values.has("--sentinels"), "--sentinels" + foreign);
    require(mode == Mode.CLUSTER || !values.has("--replicas"), "--replicas" + foreign);
    require(mode == Mode.GROUP || !values.has("--witness"), "--witness" + foreign);
    require(values.has("--self"), "--self is required");
    return new JoinOptions(
        mode,
        address(values.text("--self")),
        addresses(values, "--servers"),
        hasSentinels ? addresses(values, "--sentinels") : List.of(),
        values.has("--witness") ? address(values.text("--witness")) : null,
        values.has("--name") ? values.text("--name") : "mymaster",
        values.number("--replicas", 0, 99, 1),
        values.has("--config") ? values.raw("--config").getFirst() : null);
  }

  private static List<Tcp> addresses(Options values, String option) {
    require(values.has(option), option + " is required");
    List<Tcp> all =
        Arrays.stream(values.text(option).split(",", -1)).map(JoinOptions::address).toList();
    require(Set.copyOf(all).size() == all.size(), option + " lists an address twice");
    return all;
  }

  private static Tcp address(String text) {
    Matcher parts = ADDRESS.matcher(text);
    require(
        parts.matches() && Integer.parseInt(parts.group(2)) <= 65_535,
        "'" + text + "' is not HOST:PORT");
    return new Tcp(parts.group(1), Integer.parseInt(parts.group(2)));
  }

  List<Tcp> others(List<Tcp> nodes) {
    return nodes.stream().filter(node -> !node.equals(self)).toList();
  }

  int quorum() {
    return sentinels.size() / 2 + 1;
  }
}
